/** The table of paths under /dev, /etc, /proc and /sys, each with its degree of support: see ../support.ts. PID stands for a process, and the N of cpuN for a processor. */

import { PAGE_SIZE } from "../abi/files.ts";
import { RLIMIT_NOFILE, RLIMIT_STACK } from "../abi/process.ts";
import { SEMMNI, SEMMSL, SEMOPM } from "../abi/semaphores.ts";
import { AF_INET, AF_INET6 } from "../abi/sockets.ts";
import { decodeText } from "../abi/text.ts";
import { credentialsOf } from "../container.ts";
import { fail } from "../failure.ts";
import { type DeviceOptions, nullDevice, zeroDevice } from "../files/device.ts";
import type { Kernel } from "../kernel.ts";
import { maxDescriptors, maxDeviceBytes, maxThreadNameBytes, memoryBytes, userId } from "../limits.ts";
import { kernelRelease, limitOf } from "../process-calls.ts";
import { nameServer } from "../sockets/dns.ts";
import { type ProcessState, randomBytesOf, type Task, type ThreadState } from "../task.ts";
import { mountInfoLines, mountLines } from "./mount-points.ts";
import { networkPaths } from "./network-paths.ts";
import { processorRange, processors, resourcePaths } from "./resource-paths.ts";
import { tcpTable, udpTable, unixTable } from "./socket-tables.ts";
import { absent, file, lines, link, noUsage, type PathTable, residentPages, type SystemPath, value } from "./system-path.ts";

const device = (options: DeviceOptions): SystemPath => ({ degree: "full", device: () => options });

const limitedRead = `One call reads at most ${maxDeviceBytes / 2 ** 20} MiB.`;

function randomDevice(path: string, minor: number): SystemPath {
  const options = (task: Task): DeviceOptions => ({ path, minor, source: (length) => randomBytesOf(task, length) });
  return { degree: "partial", note: `The bytes follow the seed. ${limitedRead}`, device: options };
}

/** Of version 4 and variant 1, as RFC 9562 defines them. */
function randomUuid(task: Task): string {
  const bytes = randomBytesOf(task, 16);
  bytes[6] = 0x40 | (bytes[6]! & 0x0f);
  bytes[8] = 0x80 | (bytes[8]! & 0x3f);
  return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** Servers look up the account without rights even when they cannot change to it. */
function accounts(root: string, own: string, withoutRights: string): SystemPath {
  return lines(() => [root, own, withoutRights]);
}

const onlyOpenSockets = "It lists only sockets that have a descriptor, and none of their timers.";
const virtualPages = 25_600;
const kB = (bytes: number): string => `${bytes / 1_024} kB`;
const stateNames = { R: "running", S: "sleeping", T: "stopped", Z: "zombie" } as const;
const tickNs = 1e7;
/** A zombie still counts its main thread. */
const threadCountOf = ({ threads, mainThread }: ProcessState): number => threads.length + (mainThread.state === "Z" ? 1 : 0);
const uptimeSeconds = ({ clock }: Kernel): number => clock.monotonicNs / 1e9;

/** The features of the one processor model that programs see. */
const processorFlags =
  "fpu tsc cx8 cmov clflush mmx fxsr sse sse2 ht syscall nx rdtscp lm constant_tsc nonstop_tsc pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt aes xsave avx f16c lahf_lm abm bmi1 avx2 bmi2 erms";

function describeProcessor(cpu: number, { cpus }: Kernel): string[] {
  const fields = {
    processor: cpu,
    vendor_id: "GenuineIntel",
    "cpu family": 6,
    model: 63,
    "model name": "Simulated x86-64-v3 processor",
    "cpu MHz": "1000.000",
    "physical id": 0,
    siblings: cpus,
    "core id": cpu,
    "cpu cores": cpus,
    flags: processorFlags,
  };
  return [...Object.entries(fields).map(([name, text]) => `${name}\t: ${text}`), ""];
}

/** See proc_pid_stat(5). */
function describeProcess(process: ProcessState, { tid, name, state }: ThreadState): string {
  const { parentPid, groupId, sessionId, startedNs } = process;
  const ids = `${tid} (${name}) ${state} ${parentPid} ${groupId} ${sessionId}`;
  const terminal = "0 -1";
  const scheduling = `20 0 ${threadCountOf(process)} 0 ${Math.floor(startedNs / tickNs)}`;
  const memory = `${virtualPages * PAGE_SIZE} ${residentPages}`;
  // The fields 9 to 17 and 25 to 52 are zero.
  return `${ids} ${terminal}${" 0".repeat(9)} ${scheduling} ${memory}${" 0".repeat(28)}`;
}

function describeLimit(name: string, process: ProcessState, resource: number, unit: string): string {
  const limits = limitOf(process, resource).map((limit) => String(limit < 0 ? "unlimited" : limit).padEnd(21));
  return `${name.padEnd(26)}${limits.join("")}${unit}`;
}

const maxOomScoreAdjustment = 1_000;

/** A negative value needs CAP_SYS_RESOURCE, which neither an ordinary user nor a container has. */
function adjustOomScore(process: ProcessState, bytes: Buffer): void {
  const text = decodeText(bytes).split("\0")[0]!.trim();
  const adjustment = Number(text);
  if (!/^[+-]?\d+$/.test(text) || Math.abs(adjustment) > maxOomScoreAdjustment) fail("EINVAL");
  if (adjustment < 0) fail("EACCES");
  process.oomScoreAdjustment = adjustment;
}

const mounts = lines(({ kernel }) => mountLines(kernel));

export const systemPaths: PathTable = {
  "/dev/null": device(nullDevice),
  "/dev/zero": { ...device(zeroDevice), degree: "partial", note: limitedRead },
  "/dev/full": device({ ...zeroDevice, path: "/dev/full", minor: 7, isFull: true }),
  "/dev/random": randomDevice("/dev/random", 8),
  "/dev/urandom": randomDevice("/dev/urandom", 9),
  "/dev/fd": link(() => "/proc/self/fd"),
  "/dev/stdin": link(() => "/proc/self/fd/0"),
  "/dev/stdout": link(() => "/proc/self/fd/1"),
  "/dev/stderr": link(() => "/proc/self/fd/2"),
  ...absent(
    "The machine has no terminal, system log or watchdog.",
    "/dev/tty /dev/console /dev/log /dev/kmsg /dev/watchdog /proc/tty /proc/PID/ctty",
  ),

  "/etc/hosts": lines(({ kernel: { host } }) => {
    const nodes = new Set([host.id, ...host.ctx.servers]);
    return ["127.0.0.1 localhost", ...[...nodes].map((id) => `${host.address(id)} ${id}`)];
  }),
  "/etc/resolv.conf": value(`nameserver ${nameServer.address}`),
  "/etc/nsswitch.conf": value("hosts: files dns"),
  "/etc/hostname": lines(({ kernel }) => [kernel.hostname]),
  "/etc/passwd": accounts(
    "root:x:0:0:root:/root:/bin/sh",
    `app:x:${userId}:${userId}:app:/data:/bin/sh`,
    "nobody:x:65534:65534:nobody:/:/bin/false",
  ),
  "/etc/group": accounts("root:x:0:", `app:x:${userId}:`, "nogroup:x:65534:"),
  "/etc/timezone": value("Etc/UTC"),
  "/etc/os-release": lines(() => ['NAME="Linux"', "ID=linux", 'PRETTY_NAME="Linux"']),
  "/etc/mtab": link(() => "/proc/mounts"),

  "/proc/self": link(({ process }) => String(process.pid)),
  "/proc/thread-self": link(({ process, tid }) => `${process.pid}/task/${tid}`),
  "/proc/PID/exe": link((_task, { executable }) => executable),
  "/proc/PID/cwd": link((_task, { directory }) => directory),
  "/proc/PID/root": link(() => "/"),
  "/proc/PID/cmdline": file(
    (_task, { argv }, { state }) => (state === "Z" ? "" : argv.map((one) => `${one}\0`).join("")),
    "A changed title does not show.",
  ),
  "/proc/PID/environ": file((_task, { environment }) => environment.map((one) => `${one}\0`).join("")),
  "/proc/PID/comm": {
    ...lines((_task, _process, { name }) => [name]),
    write: (task, process, thread) => (bytes) => {
      if (task.process !== process) fail("EINVAL");
      thread.name = decodeText(bytes.subarray(0, maxThreadNameBytes)).split("\0")[0]!;
    },
  },
  "/proc/PID/oom_score_adj": {
    ...lines(
      (_task, { oomScoreAdjustment = 0 }) => [String(oomScoreAdjustment)],
      "It takes decimal values from 0 to 1000, which have no effect.",
    ),
    write: (_task, process) => (bytes) => adjustOomScore(process, bytes),
  },
  "/proc/PID/wchan": file(() => "0", "It names no function of the kernel."),
  "/proc/PID/maps": file((_task, process) => process.describeMappings(), "It is empty for a Go role."),
  "/proc/PID/stat": lines(
    (_task, process, thread) => [describeProcess(process, thread)],
    `${noUsage} Outside a container, process 1 and the parent of the first process are not in /proc.`,
  ),
  "/proc/PID/statm": lines(() => [`${virtualPages} ${residentPages} 0 0 0 ${residentPages} 0`], noUsage),
  "/proc/PID/status": lines(({ kernel }, process, thread) => {
    const { uid, gid } = credentialsOf(process);
    const ids = { Uid: [...uid, uid[1]].join("\t"), Gid: [...gid, gid[1]].join("\t") };
    const identity = {
      Name: thread.name,
      State: `${thread.state} (${stateNames[thread.state]})`,
      Tgid: process.pid,
      Pid: thread.tid,
      PPid: process.parentPid,
    };
    const memory = {
      VmSize: kB(virtualPages * PAGE_SIZE),
      VmHWM: kB(residentPages * PAGE_SIZE),
      VmRSS: kB(residentPages * PAGE_SIZE),
    };
    const threads = { Threads: threadCountOf(process), Cpus_allowed_list: processorRange(kernel) };
    return Object.entries({ ...identity, TracerPid: 0, ...ids, ...memory, ...threads }).map(
      ([name, text]) => `${name}:\t${text}`,
    );
  }, `${noUsage} It has no lines about signals or capabilities.`),
  "/proc/PID/limits": lines(
    (_task, process) => [
      "Limit                     Soft Limit           Hard Limit           Units",
      describeLimit("Max stack size", process, RLIMIT_STACK, "bytes"),
      describeLimit("Max open files", process, RLIMIT_NOFILE, "files"),
    ],
    "It has only the stack and the open files.",
  ),
  "/proc/PID/mounts": mounts,
  "/proc/PID/mountinfo": lines(({ kernel }) => mountInfoLines(kernel)),
  "/proc/mounts": mounts,
  "/proc/net": link(() => "self/net"),
  "/proc/PID/net/tcp": lines((task) => tcpTable(task, AF_INET), onlyOpenSockets),
  "/proc/PID/net/tcp6": lines((task) => tcpTable(task, AF_INET6), onlyOpenSockets),
  "/proc/PID/net/udp": lines((task) => udpTable(task, AF_INET), onlyOpenSockets),
  "/proc/PID/net/udp6": lines((task) => udpTable(task, AF_INET6), onlyOpenSockets),
  "/proc/PID/net/unix": lines(unixTable, onlyOpenSockets),
  ...absent(
    "As in a kernel without these protocols.",
    "raw raw6 packet netlink icmp icmp6 udplite udplite6 sctp ax25 ipx sockstat6".replace(/\w+/g, "/proc/PID/net/$&"),
  ),
  "/proc/cpuinfo": lines(({ kernel }) => processors(kernel).flatMap((cpu) => describeProcessor(cpu, kernel))),
  "/proc/meminfo": lines(() => {
    const sizes = ["MemTotal", "MemFree", "MemAvailable"].map((name) => `${name}: ${kB(memoryBytes)}`);
    return [...sizes, ...["Buffers", "Cached", "SwapTotal", "SwapFree"].map((name) => `${name}: 0 kB`)];
  }, noUsage),
  "/proc/stat": lines(({ kernel }) => {
    const times = ["cpu ", ...processors(kernel).map((cpu) => `cpu${cpu}`)].map((name) => name + " 0".repeat(10));
    return [...times, "ctxt 0", `btime ${Math.floor(kernel.clock.wallMs / 1_000 - uptimeSeconds(kernel))}`];
  }, noUsage),
  "/proc/loadavg": lines(({ process }) => [`0.00 0.00 0.00 1/1 ${process.pid}`], noUsage),
  "/proc/uptime": lines(({ kernel }) => [`${uptimeSeconds(kernel).toFixed(2)} 0.00`]),
  "/proc/version": value(`Linux version ${kernelRelease} #1`),
  "/proc/filesystems": lines(() => ["nodev\tproc", "nodev\tsysfs", "nodev\ttmpfs", "\text4"]),
  "/proc/sys/fs/file-max": value(maxDescriptors * 64),
  "/proc/sys/kernel/hostname": lines(({ kernel }) => [kernel.hostname]),
  "/proc/sys/kernel/osrelease": value(kernelRelease),
  "/proc/sys/kernel/cap_last_cap": value(40),
  "/proc/sys/kernel/core_pattern": value("core"),
  "/proc/sys/kernel/sem": value([SEMMSL, SEMMSL * SEMMNI, SEMOPM, SEMMNI].join("\t")),
  "/proc/sys/kernel/pid_max": value(2 ** 22),
  "/proc/sys/kernel/ngroups_max": value(65_536),
  "/proc/sys/kernel/random/uuid": lines((task) => [randomUuid(task)], "The bytes follow the seed."),
  "/proc/sys/net/core/somaxconn": value(4_096),
  "/proc/sys/vm/max_map_count": value(262_144),
  "/proc/sys/vm/mmap_min_addr": value(65_536),
  "/proc/sys/vm/overcommit_memory": lines(() => ["1"], "As this setting says, no allocation is refused for its size."),
  ...resourcePaths,
  ...networkPaths,
  "/proc/PID/cgroup": {
    ...lines(() => ["0::/"], "Only a container has it."),
    isOnlyInContainers: true,
  },
  ...absent("As in a kernel without version 1 of control groups, or other controllers.", "/proc/PID/cpuset /sys/fs/cgroup"),
  ...absent(
    "As in a kernel without NUMA, or other settings of memory.",
    "/sys/kernel/mm /sys/devices/system/node /proc/PID/numa_maps /proc/sys/vm/zone_reclaim_mode",
  ),
  ...absent(
    "As in a kernel without IPv6.",
    "/proc/net/if_inet6 /proc/PID/net/if_inet6 /proc/PID/net/ipv6_route /proc/sys/net/ipv6",
  ),
  ...absent(
    "As in a kernel without these options.",
    "/sys/fs/selinux /proc/sys/crypto /proc/sys/fs/pipe-max-size /proc/pressure /proc/PID/attr /proc/PID/io /proc/PID/smaps /proc/PID/smaps_rollup /proc/PID/coredump_filter /proc/PID/loginuid /proc/version_signature",
  ),
  ...absent(
    "As in a container, where nothing is mounted there or the engine hides it.",
    `/sys/kernel/security /sys/kernel/debug /sys/kernel/tracing /sys/kernel/config /sys/fs/bpf /sys/fs/pstore /sys/fs/smackfs
    /sys/fs/resctrl /sys/fs/fuse/connections /proc/sys/fs/binfmt_misc /proc/acpi /proc/asound /proc/scsi`,
  ),
  ...absent(
    "As in a virtual machine that describes no hardware.",
    "/sys/block /sys/dev /sys/bus /sys/class /sys/firmware /sys/hypervisor /sys/devices /proc/xen /proc/vz /proc/diskstats /dev/fcta /dev/scta /dev/sfdv0n1",
  ),
};
