/** The files that describe processors, memory and a container's control group. See the kernel's cputopology, transhuge and cgroup-v2 pages. */

import { PAGE_SIZE } from "../abi/files.ts";
import type { Kernel } from "../kernel.ts";
import { lines, marked, noUsage, type PathTable, residentPages, type SystemPath, value, within } from "./system-path.ts";

export const processors = ({ cpus }: Kernel): number[] => Array.from({ length: cpus }, (_, i) => i);
export const processorRange = ({ cpus }: Kernel): string => (cpus === 1 ? "0" : `0-${cpus - 1}`);

/** In hexadecimal, with a digit for every four processors of the machine, and commas between words of 32 bits. */
function mask(bits: bigint, { cpus }: Kernel): string {
  return bits
    .toString(16)
    .padStart(Math.ceil(cpus / 4), "0")
    .replace(/\B(?=(?:.{8})+$)/g, ",");
}

const allProcessors = lines(({ kernel }) => [processorRange(kernel)]);
const ownProcessor = lines((_task, _process, _thread, cpu) => [String(cpu)]);
const allMask = lines(({ kernel }) => [mask((1n << BigInt(kernel.cpus)) - 1n, kernel)]);
const ownMask = lines(({ kernel }, _process, _thread, cpu) => [mask(1n << BigInt(cpu), kernel)]);

const topology = within("/sys/devices/system/cpu/cpuN/topology", {
  ...{ physical_package_id: value(0), core_id: ownProcessor },
  ...{ thread_siblings: ownMask, thread_siblings_list: ownProcessor, core_cpus: ownMask, core_cpus_list: ownProcessor },
  ...{ core_siblings: allMask, core_siblings_list: allProcessors, package_cpus: allMask, package_cpus_list: allProcessors },
});

const turnedOff = "Huge pages are turned off.";
const hugePages = within("/sys/kernel/mm/transparent_hugepage", {
  enabled: value("always madvise [never]", turnedOff),
  defrag: value("always defer defer+madvise madvise [never]", turnedOff),
  hpage_pmd_size: value(2 ** 21),
});

const onlyContainers = "Only a container has it. `statfs` does not report the type cgroup2.";
const setting = (text: string | number): SystemPath => value(text, `It sets no limit. ${onlyContainers}`);
const usage = (...rows: string[]): SystemPath => lines(() => rows, `${noUsage} ${onlyContainers}`);
const zeroes = (names: string): string[] => names.split(" ").map((name) => `${name} 0`);
const usedBytes = residentPages * PAGE_SIZE;
const controllers = ["cpuset", "cpu", "memory", "pids"];
const ownProcessors: SystemPath = { ...allProcessors, degree: "partial", note: onlyContainers };

const controlGroup: PathTable = {
  // The hierarchy 0 tells the JVM that these belong to version 2.
  "/proc/cgroups": lines(
    () => [
      "#subsys_name\thierarchy\tnum_cgroups\tenabled",
      ...[...controllers, "cpuacct", "blkio"].map((name) => `${name}\t0\t1\t1`),
    ],
    "Only a container has it.",
  ),
  ...within("/sys/fs/cgroup", {
    "cgroup.controllers": value(controllers.join(" "), onlyContainers),
    "cpuset.cpus.effective": ownProcessors,
    "cpuset.mems.effective": value(0, onlyContainers),
    ...{ "cpuset.cpus": setting(""), "cpuset.mems": setting(""), "cpu.max": setting("max 100000"), "cpu.weight": setting(100) },
    ...{ "memory.max": setting("max"), "memory.high": setting("max"), "memory.low": setting(0), "memory.min": setting(0) },
    ...{ "memory.swap.max": setting("max"), "pids.max": setting("max") },
    "cpu.stat": usage(...zeroes("usage_usec user_usec system_usec nr_periods nr_throttled throttled_usec")),
    ...{ "memory.current": usage(String(usedBytes)), "memory.peak": usage(String(usedBytes)), "memory.swap.current": usage("0") },
    "memory.stat": usage(`anon ${usedBytes}`, ...zeroes("file kernel sock shmem inactive_file active_file slab_reclaimable")),
    "memory.events": usage(...zeroes("low high max oom oom_kill")),
    "pids.current": lines(
      ({ processes }) => [String([...processes.values()].reduce((sum, { threads }) => sum + threads.length, 0))],
      onlyContainers,
    ),
  }),
};

export const resourcePaths: PathTable = {
  ...within("/sys/devices/system/cpu", { online: allProcessors, possible: allProcessors, present: allProcessors }),
  ...marked({ degree: "partial", note: "There is one package, with one thread in each core." }, topology),
  ...hugePages,
  ...marked({ isOnlyInContainers: true }, controlGroup),
};
