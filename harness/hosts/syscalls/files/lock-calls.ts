/** The system calls for advisory locks. See flock(2) and fcntl_locking(2). */

import {
  F_GETLK,
  F_OFD_GETLK,
  F_OFD_SETLKW,
  F_RDLCK,
  F_SETLKW,
  F_UNLCK,
  F_WRLCK,
  LOCK_EX,
  LOCK_NB,
  LOCK_SH,
  LOCK_UN,
  O_ACCMODE,
  O_RDONLY,
  O_WRONLY,
  SEEK_CUR,
  SEEK_END,
  SEEK_SET,
} from "../abi/files.ts";
import { words } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import type { OpenFile } from "../open-file.ts";
import { type CallTable, partial } from "../support.ts";
import type { Result, Task } from "../task.ts";
import { DiskFile } from "./disk-file.ts";
import { endOfOffsets, type FileLock, Locks } from "./locks.ts";

type Mode = FileLock["mode"];

const rangeModes: Readonly<Record<number, Mode>> = { [F_RDLCK]: "shared", [F_WRLCK]: "exclusive", [F_UNLCK]: "none" };
const flockModes: Readonly<Record<number, Mode>> = { [LOCK_SH]: "shared", [LOCK_EX]: "exclusive", [LOCK_UN]: "none" };

/** No event tells a container that another has released a lock, so it looks this often, in ms. */
const pollMs = 10;

function conflictOf({ kernel }: Task, lock: FileLock): FileLock | undefined {
  const all = [kernel.part(Locks), ...(kernel.container?.otherLocks?.() ?? [])];
  return all.map((locks) => locks.conflictWith(lock)).find((other) => other !== undefined);
}

function take(task: Task, lock: FileLock, waits: boolean): Result {
  const { kernel } = task;
  const isOver = (): boolean => conflictOf(task, lock) === undefined;
  if (isOver()) {
    kernel.part(Locks).set(lock);
    return 0;
  }
  if (!waits) fail("EAGAIN");
  const poll = (): void => {
    if (!isOver()) kernel.clock.addTimer({ dueMs: kernel.nowMs + pollMs, run: poll });
  };
  if (kernel.container?.otherLocks !== undefined) poll();
  return { isOver };
}

/** A struct flock has the mode and the origin in 16 bits each, the start, the length, and a process id. */
function rangeOf(file: OpenFile, request: Buffer): Pick<FileLock, "start" | "end"> {
  const whence = request.readInt16LE(2);
  let from = request.readBigInt64LE(8);
  if (whence === SEEK_CUR) from += BigInt(file.seek(0, SEEK_CUR));
  else if (whence === SEEK_END) from += BigInt(file.status().size ?? 0);
  else if (whence !== SEEK_SET) fail("EINVAL");
  const length = request.readBigInt64LE(16);
  if (from >= endOfOffsets || from + length > endOfOffsets) fail("EOVERFLOW");
  if (from < 0n || from + length < 0n) fail("EINVAL");
  if (length < 0n) return { start: from + length, end: from };
  return { start: from, end: length === 0n ? endOfOffsets : from + length };
}

/** The commands of fcntl(2) that lock a range. */
export function lockRange(task: Task, file: OpenFile, command: number, at: number): Result {
  const pidAt = 24;
  const request = task.memory.read(at, pidAt + 4);
  const range = rangeOf(file, request);
  const mode = rangeModes[request.readInt16LE()] ?? fail("EINVAL");
  const isTest = command === F_GETLK || command === F_OFD_GETLK;
  if (command === F_GETLK && mode === "none") fail("EINVAL");
  const forbidden = { shared: O_WRONLY, exclusive: O_RDONLY, none: undefined }[mode];
  if (!isTest && (file.flags & O_ACCMODE) === forbidden) fail("EBADF");
  if (command >= F_OFD_GETLK && request.readInt32LE(pidAt) !== 0) fail("EINVAL");
  // The locks of a process conflict with those of its open files, but not with each other.
  const owner = command >= F_OFD_GETLK ? { owner: file } : { owner: task.descriptors, pid: task.process.pid };
  // Nothing can write to any other file, so its locks protect nothing.
  if (!(file instanceof DiskFile)) return isTest ? reportConflict(task, at, undefined) : 0;
  const lock: FileLock = { kind: "range", file: file.key, mode, ...owner, ...range };
  if (isTest) return reportConflict(task, at, conflictOf(task, lock));
  return take(task, lock, command === F_SETLKW || command === F_OFD_SETLKW);
}

function reportConflict({ memory }: Task, at: number, other: FileLock | undefined): undefined {
  if (other === undefined) {
    memory.write(at, Buffer.of(F_UNLCK, 0));
    return;
  }
  const found = words(other.mode === "shared" ? F_RDLCK : F_WRLCK, 0, 0, other.pid ?? -1);
  found.writeBigInt64LE(other.start, 8);
  found.writeBigInt64LE(other.end === endOfOffsets ? 0n : other.end - other.start, 16);
  memory.write(at, found);
}

/** Identifies a file that is not on a disk, such as a script that locks itself, and releases its lock when it is closed. */
function watchOtherFile({ kernel }: Task, file: OpenFile): string {
  const path = file.path ?? kernel.unsupported("flock of a pipe or a socket", "EINVAL");
  file.watchers.add({ onChange() {}, onFileClosed: () => kernel.part(Locks).releaseAll(file, path) });
  return path;
}

export const lockCalls: CallTable = {
  flock: partial("A mapping of the file does not keep the lock once its last descriptor is closed.", (task, fd, operation) => {
    const mode = flockModes[operation & ~LOCK_NB] ?? fail("EINVAL");
    const file = task.descriptors.get(fd);
    const key = file instanceof DiskFile ? file.key : watchOtherFile(task, file);
    const lock: FileLock = { kind: "flock", file: key, owner: file, start: 0n, end: 1n, mode };
    // Linux releases the old lock even if the new one is refused.
    task.kernel.part(Locks).set({ ...lock, mode: "none" });
    return take(task, lock, (operation & LOCK_NB) === 0);
  }),
};
