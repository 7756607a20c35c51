/** The system calls for memory, signals and processes, as a Go role has them. Its runtime does most of this by itself. */

import { O_ACCMODE, O_RDONLY, O_WRONLY, PAGE_SIZE } from "../../syscalls/abi/files.ts";
import {
  MAP_32BIT,
  MAP_FIXED,
  MAP_FIXED_NOREPLACE,
  MAP_GROWSDOWN,
  MAP_HUGETLB,
  MAP_LOCKED,
  MAP_NORESERVE,
  MAP_POPULATE,
  MAP_PRIVATE,
  MAP_SHARED,
  MAP_SHARED_VALIDATE,
  MAP_SYNC,
  MAP_TYPE,
  MS_ASYNC,
  MS_INVALIDATE,
  MS_SYNC,
  PROT_WRITE,
} from "../../syscalls/abi/memory.ts";
import { SIGRTMAX } from "../../syscalls/abi/signals.ts";
import { fail } from "../../syscalls/failure.ts";
import { DiskFile } from "../../syscalls/files/disk-file.ts";
import { syncMappedRange } from "../../syscalls/files/sync-calls.ts";
import { absent, type CallTable, each, Flags, missing, partial } from "../../syscalls/support.ts";
import type { Result } from "../../syscalls/task.ts";
import { pathAt } from "../../syscalls/tree/tree.ts";
import type { Mapping } from "./mappings.ts";
import type { GoTask } from "./task.ts";

const mapFlags = new Flags(
  "mmap",
  { MAP_SHARED, MAP_PRIVATE, MAP_FIXED, MAP_NORESERVE, MAP_POPULATE, MAP_LOCKED },
  {
    absent: { MAP_SYNC },
    ignored: ~(MAP_TYPE | MAP_32BIT | MAP_GROWSDOWN | MAP_HUGETLB | MAP_FIXED_NOREPLACE),
    error: "EOPNOTSUPP",
  },
);
const syncFlags = new Flags("msync", { MS_ASYNC, MS_INVALIDATE, MS_SYNC });

const inPages = (length: number): number => Math.ceil(length / PAGE_SIZE) * PAGE_SIZE;
const isWhole = (mapping: Mapping, address: number, length: number): boolean =>
  address === mapping.address && inPages(length) >= mapping.length;

/** The process has reserved the address already. */
function mapFile(
  task: GoTask,
  address: number,
  length: number,
  protection: number,
  flags: number,
  fd: number,
  offset: number,
): number {
  const file = task.descriptors.get(fd);
  const isShared = (flags & MAP_SHARED) !== 0;
  const isWritable = (protection & PROT_WRITE) !== 0;
  const accessMode = file.flags & O_ACCMODE;
  const hasUnknownFlags = mapFlags.check(task, flags) !== flags;
  if (hasUnknownFlags && (flags & MAP_TYPE) === MAP_SHARED_VALIDATE) fail("EOPNOTSUPP");
  if (offset % PAGE_SIZE !== 0) fail("EINVAL");
  if (!file.isSeekable) fail("ENODEV");
  if (!(file instanceof DiskFile)) return task.kernel.unsupported("mmap of a file that is not on the disk", "ENODEV");
  if (accessMode === O_WRONLY || (accessMode === O_RDONLY && isShared && isWritable)) fail("EACCES");
  if (file.entry.kind !== "file") fail("ENODEV");
  task.mappings.add({ address, length: inPages(length), inode: file, offset, followsFile: isShared || !isWritable });
  return address;
}

function remap(
  { kernel, mappings }: GoTask,
  address: number,
  length: number,
  newLength: number,
  _flags: number,
  to: number,
): number {
  const old = mappings.at(address);
  if (to === 0 || old?.followsFile !== true || !isWhole(old, address, length))
    return kernel.unsupported("mremap of anything but a whole, shared or read-only mapping of a file");
  mappings.remove(old);
  mappings.add({ ...old, address: to, length: inPages(newLength) });
  return to;
}

function syncMapping(task: GoTask, address: number, length: number, flags: number): Result {
  syncFlags.check(task, flags);
  if (address % PAGE_SIZE !== 0 || (flags & (MS_ASYNC | MS_SYNC)) === (MS_ASYNC | MS_SYNC)) fail("EINVAL");
  const mapping = task.mappings.at(address);
  if (mapping === undefined || (flags & MS_SYNC) === 0) return 0;
  return syncMappedRange(task, mapping.inode, mapping.offset + address - mapping.address, inPages(length));
}

function kill(task: GoTask, target: number, number: number): void {
  if (target !== task.pid && target !== 0) fail("ESRCH");
  if (number < 0 || number >= SIGRTMAX) fail("EINVAL");
  if (number !== 0) task.signal(number);
}

const noChildren = "For child processes, build the program and name it as `executable`.";
const alone = "The process is alone on its machine.";

export const goCalls: CallTable<GoTask> = {
  mmap: partial(
    "A mapping of a file is a copy. It reads zeroes past the end of the file, and two mappings agree only after the next system call. A store into a hole succeeds on a full disk.",
    mapFile,
    mapFlags,
  ),
  mremap: partial("It moves only a whole mapping of a file.", remap),
  munmap: partial("It removes the mapping of a file only as a whole.", ({ kernel, mappings }: GoTask, address, length) => {
    const mapping = mappings.at(address)!;
    if (!isWhole(mapping, address, length)) kernel.unsupported("munmap of a part of a mapped file");
    mappings.remove(mapping);
  }),
  mprotect: partial("It is missing for mapped files.", ({ kernel }) => kernel.unsupported("mprotect of a mapped file")),
  madvise: partial("Only MADV_DONTNEED has an effect.", () => 0),
  msync: partial("The range must lie in one mapping.", syncMapping, syncFlags),

  ...each(
    "getpgrp getpgid getsid setsid",
    partial(alone, ({ process }) => process.pid),
  ),
  setpgid: partial(alone, () => 0),
  ...each(
    "wait4 waitid",
    partial(alone, () => fail("ECHILD")),
  ),
  ...each("kill tkill", partial(alone, kill)),
  tgkill: partial(alone, (task: GoTask, target, _thread, number) => kill(task, target, number)),
  ...each("clone clone3 fork vfork", missing(noChildren)),
  execve: {
    ...missing(noChildren),
    handler: (task, at) => task.kernel.unsupported(`a child process (${pathAt(task, at)})`),
  },
  ...each(
    "rt_sigaction rt_sigprocmask",
    partial("Only os/signal decides what a signal does.", () => 0),
  ),
  sched_yield: partial("It has no effect.", () => 0),
  setitimer: partial("The timer never fires, so a CPU profile is empty.", () => 0),
  timer_create: absent("The runtime then uses setitimer.", "EINVAL"),
  prctl: absent("As for an option that the kernel does not have.", "EINVAL"),
};
