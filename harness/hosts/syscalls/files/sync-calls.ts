/** The system calls that make data durable, and those that change the size of a file or reserve its space. */

import type { Allocation } from "../../machine/disk/changes.ts";
import type { SyncOptions } from "../../machine/disk/disk-model.ts";
import { cleanSyncUs, usualSyncUs } from "../../machine/disk/sync-time.ts";
import type { SlowSync } from "../../machine/disk/syncs.ts";
import {
  FALLOC_FL_COLLAPSE_RANGE,
  FALLOC_FL_INSERT_RANGE,
  FALLOC_FL_KEEP_SIZE,
  FALLOC_FL_PUNCH_HOLE,
  FALLOC_FL_ZERO_RANGE,
  O_ACCMODE,
  O_RDONLY,
  O_SYNC,
  RWF_SYNC,
  S_IFIFO,
  SYNC_FILE_RANGE_WAIT_AFTER,
  SYNC_FILE_RANGE_WAIT_BEFORE,
  SYNC_FILE_RANGE_WRITE,
} from "../abi/files.ts";
import { AssertionSink } from "../assertions/sink.ts";
import { errorNumber, fail } from "../failure.ts";
import { type OpenFile, typeOf } from "../open-file.ts";
import { type CallTable, each, Flags, full, partial } from "../support.ts";
import type { Blocked, Result, Task } from "../task.ts";
import { DiskFile } from "./disk-file.ts";
import type { Inode } from "./mapped-files.ts";
import { ReadOnlyFile } from "./read-only-file.ts";

const allocationModes = new Flags(
  "fallocate",
  { FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE },
  {
    missing: { FALLOC_FL_COLLAPSE_RANGE, FALLOC_FL_INSERT_RANGE },
    error: "EOPNOTSUPP",
  },
);
const rangeFlags = new Flags("sync_file_range", {
  SYNC_FILE_RANGE_WAIT_BEFORE,
  SYNC_FILE_RANGE_WRITE,
  SYNC_FILE_RANGE_WAIT_AFTER,
});

/** Only the caller waits, and only what was written before the sync began becomes durable. */
function awaitSync({ kernel }: Task, begun: SlowSync, result: number, isQuick = false): Blocked {
  const us = isQuick ? cleanSyncUs : usualSyncUs(kernel.host.draw());
  return {
    isOver: () => false,
    untilMs: kernel.nowMs + begun.ms + us / 1_000,
    onSignal: "wait",
    finish(): number {
      begun.finish();
      return result;
    },
  };
}

/** Syncs a file, and then returns `result`. */
function syncFile(task: Task, { files, entry, isVolatile }: Inode, result = 0, options: SyncOptions = {}): Result {
  if (isVolatile) return result;
  const isQuick = task.kernel.container?.hasQuickSyncs === true && files.isClean(entry);
  return awaitSync(task, files.beginSync(entry, options), result, isQuick);
}

/** What msync(2) with MS_SYNC does for this range of a file. */
export function syncMappedRange(task: Task, inode: Inode, at: number, length: number): Result {
  return syncFile(task, inode, 0, { isDataOnly: true, range: [at, at + length] });
}

/** What a write with O_DSYNC or O_SYNC does after it has written `count` bytes from `at` on. `flags`: those of pwritev2(2). */
export function syncWritten(task: Task, file: DiskFile, at: number, count: number, flags = 0): Result {
  const isDataOnly = (file.flags & O_SYNC) !== O_SYNC && (flags & RWF_SYNC) === 0;
  return syncFile(task, file, count, { isDataOnly, range: [at, at + count] });
}

/** What fsync(2) does for any kind of file. */
export function syncOpenFile(task: Task, file: OpenFile, options: SyncOptions): Result {
  if (file instanceof ReadOnlyFile || file instanceof AssertionSink) return 0;
  return syncFile(task, file instanceof DiskFile ? file : fail("EINVAL"), 0, options);
}

function checkSeekable({ descriptors }: Task, fd: number): void {
  if (!descriptors.get(fd).isSeekable) fail("ESPIPE");
}

/** What each valid mode does. */
const allocations = new Map<number, Allocation["how"]>([
  [0, "allocate"],
  [FALLOC_FL_KEEP_SIZE, "allocate"],
  [FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, "punch-hole"],
  [FALLOC_FL_ZERO_RANGE, "zero"],
  [FALLOC_FL_ZERO_RANGE | FALLOC_FL_KEEP_SIZE, "zero"],
]);

function allocate(task: Task, fd: number, mode: number, offset: number, length: number): void {
  const file = task.descriptors.get(fd);
  if (offset < 0 || length <= 0) fail("EINVAL");
  allocationModes.check(task, mode);
  const how = allocations.get(mode) ?? fail("EOPNOTSUPP");
  if ((file.flags & O_ACCMODE) === O_RDONLY) fail("EBADF");
  if (!(file instanceof DiskFile)) fail(typeOf(file.status()) === S_IFIFO ? "ESPIPE" : "ENODEV");
  // As on tmpfs.
  if (how === "zero" && file.isVolatile) fail("EOPNOTSUPP");
  file.allocate(offset, length, how, (mode & FALLOC_FL_KEEP_SIZE) !== 0);
}

export const syncCalls: CallTable = {
  fsync: full((task, fd) => syncOpenFile(task, task.descriptors.get(fd), {})),
  fdatasync: full((task, fd) => syncOpenFile(task, task.descriptors.get(fd), { isDataOnly: true })),
  // Unlike syncfs, sync reports no error.
  sync: full((task) => awaitSync(task, task.kernel.host.files.beginSyncOfAll(), 0)),
  syncfs: full((task, fd) => {
    const file = task.descriptors.get(fd);
    if (!(file instanceof DiskFile) || file.isVolatile) return 0;
    const begun = file.files.beginSyncOfAll();
    return awaitSync(task, begun, begun.hasFailed ? -errorNumber("EIO") : 0);
  }),
  sync_file_range: partial(
    "It makes nothing durable, which Linux does not promise either.",
    (task, fd, offset, length, flags) => {
      const file = task.descriptors.get(fd);
      rangeFlags.check(task, flags);
      if (offset < 0 || length < 0) fail("EINVAL");
      if (!file.isSeekable) fail("ESPIPE");
    },
    rangeFlags,
  ),
  ...each("fadvise64 readahead", partial("The advice has no effect.", checkSeekable)),
  ftruncate: full((task, fd, size) => {
    if (size < 0) fail("EINVAL");
    if (task.descriptors.get(fd) instanceof AssertionSink) return;
    const file = task.descriptors.as(fd, DiskFile, "EINVAL");
    file.changeSize(() => file.handle.resize(size));
  }),
  fallocate: full(allocate, allocationModes),
};
