/** The names that a real container may have at the top of /dev, /proc and /sys. A program that finds no other has missed nothing. */

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** By folder. The engine creates those in /dev, and the others depend on the options of the kernel. */
const realNames: Readonly<Record<string, ReadonlySet<string>>> = {
  "/dev": setOf(`console core fd full mqueue null ptmx pts random shm stderr stdin stdout
    termination-log tty urandom zero`),
  "/sys": setOf("block bus class dev devices firmware fs hypervisor kernel module power"),
  "/proc": setOf(`PID acpi allocinfo asound bootconfig buddyinfo bus cgroups cmdline config.gz consoles
    cpuinfo crypto devices diskstats dma driver dynamic_debug execdomains fb filesystems fs
    interrupts iomem ioports irq kallsyms kcore key-users keys kmsg kpagecgroup kpagecount
    kpageflags latency_stats loadavg locks mdstat meminfo misc modules mounts mtrr net
    pagetypeinfo partitions pressure sched_debug schedstat scsi self slabinfo softirqs stat swaps
    sys sysrq-trigger sysvipc thread-self timer_list tty uptime version vmallocinfo vmstat zoneinfo`),
  "/proc/sys": setOf("abi crypto debug dev fs kernel net sunrpc user vm"),
  "/proc/PID": setOf(`arch_status attr autogroup auxv cgroup children clear_refs cmdline comm
    coredump_filter cpu_resctrl_groups cpuset cwd environ exe fd fdinfo gid_map io
    ksm_merging_pages ksm_stat latency limits loginuid map_files maps mem mountinfo mounts
    mountstats net ns numa_maps oom_adj oom_score oom_score_adj pagemap patch_state personality
    projid_map root sched schedstat sessionid setgroups smaps smaps_rollup stack stat statm status
    syscall task timens_offsets timers timerslack_ns uid_map wchan`),
};

/** Whether a real container without privileges lacks this path too. `key`: the path, with PID for a process. */
export function isAbsentInContainers(key: string): boolean {
  return Object.entries(realNames).some(([folder, names]) => {
    if (!key.startsWith(`${folder}/`)) return false;
    return !names.has(key.slice(folder.length + 1).split("/")[0]!);
  });
}
