/** The system calls that read and write a descriptor of any kind. See read(2), readv(2) and sendfile(2). */

import {
  O_APPEND,
  RWF_APPEND,
  RWF_DSYNC,
  RWF_HIPRI,
  RWF_NOWAIT,
  RWF_SYNC,
  SEEK_CUR,
  SEEK_DATA,
  SEEK_END,
  SEEK_HOLE,
  SEEK_SET,
} from "../abi/files.ts";
import { wordIn, words } from "../abi/structures.ts";
import { lengthOf, readBuffers, scatter } from "../abi/vectors.ts";
import { attempt, writeStream } from "../blocking.ts";
import { fail } from "../failure.ts";
import { maxDataBytes, maxDeviceBytes } from "../limits.ts";
import type { OpenFile } from "../open-file.ts";
import { absent, type CallTable, Choices, Flags, full, missing, partial } from "../support.ts";
import type { Extent, Result, Task } from "../task.ts";
import { Device } from "./device.ts";
import { DiskFile } from "./disk-file.ts";
import { syncWritten } from "./sync-calls.ts";

const noHoles = "A file outside the simulated disk has no holes before its end.";
const origins = new Choices(
  "lseek",
  { SEEK_SET, SEEK_CUR, SEEK_END, SEEK_DATA, SEEK_HOLE },
  { notes: { SEEK_DATA: noHoles, SEEK_HOLE: noHoles } },
);
const transferFlags = new Flags(
  "preadv2 or pwritev2",
  { RWF_HIPRI, RWF_DSYNC, RWF_SYNC },
  { absent: { RWF_NOWAIT }, missing: { RWF_APPEND }, error: "EOPNOTSUPP" },
);

/** The file of a call that has an offset, unless that is undefined. */
function fileAt({ descriptors }: Task, fd: number, offset: number | undefined): OpenFile {
  if (offset !== undefined && offset < 0) fail("EINVAL");
  const file = descriptors.get(fd);
  return offset === undefined || file.isSeekable ? file : fail("ESPIPE");
}

/** Without `offset`, it reads at the position of the file. */
export function read(task: Task, file: OpenFile, buffers: readonly Extent[], offset?: number): Result {
  const wanted = lengthOf(buffers);
  if (wanted < 0) fail("EINVAL");
  if (!file.isSeekable)
    return attempt(task, file, "read", () => scatter(task.memory, buffers, file.read(Math.min(wanted, maxDataBytes))));
  const bytes = file.read(file instanceof Device ? Math.min(wanted, maxDeviceBytes) : wanted, offset);
  try {
    return scatter(task.memory, buffers, bytes);
  } catch (thrown) {
    if (offset === undefined) file.seek(-bytes.length, SEEK_CUR);
    throw thrown;
  }
}

/** Without `offset`, it writes at the position of the file. `flags`: those of pwritev2(2). */
export function write(task: Task, file: OpenFile, bytes: Buffer, offset?: number, flags = 0): Result {
  if (!file.isSeekable) return writeStream(task, file, bytes, (rest) => file.write(rest));
  if (!(file instanceof DiskFile)) return file.write(bytes, offset);
  const at = file.handle.startOfWrite(offset);
  const count = file.write(bytes, offset);
  const syncs = file.syncsWrites || (flags & (RWF_DSYNC | RWF_SYNC)) !== 0;
  return syncs && count > 0 ? syncWritten(task, file, at, count, flags) : count;
}

function readVectors(task: Task, fd: number, at: number, count: number, offset?: number): Result {
  const file = fileAt(task, fd, offset);
  return read(task, file, readBuffers(task.memory, at, count), offset);
}

function writeVectors(task: Task, fd: number, at: number, count: number, offset?: number, flags = 0): Result {
  const file = fileAt(task, fd, offset);
  return write(task, file, task.payloadOfVectors(at, count), offset, flags);
}

function sendFile(task: Task, outFd: number, inFd: number, offsetAt: number, count: number): Result {
  const { descriptors, memory } = task;
  const [source, target] = [descriptors.get(inFd), descriptors.get(outFd)];
  if (!source.isSeekable) fail(offsetAt === 0 ? "EINVAL" : "ESPIPE");
  if ((target.flags & O_APPEND) !== 0 || count < 0) fail("EINVAL");
  const from = offsetAt === 0 ? source.seek(0, SEEK_CUR) : wordIn(memory.read(offsetAt, 8), 0);
  const bytes = Buffer.from(source.read(Math.min(count, maxDataBytes), from));
  if (bytes.length === 0) return 0;
  return attempt(task, target, "write", () => {
    const sent = target.write(bytes);
    if (offsetAt === 0) source.seek(from + sent, SEEK_SET);
    else memory.write(offsetAt, words(from + sent));
    return target instanceof DiskFile && target.syncsWrites
      ? syncWritten(task, target, target.handle.position - sent, sent)
      : sent;
  });
}

/** The offset -1 of preadv2 and pwritev2 stands for the position of the file. */
const optionalOffset = (offset: number): number | undefined => (offset === -1 ? undefined : offset);

export const transferCalls: CallTable = {
  read: full((task, fd, address, length) => read(task, task.descriptors.get(fd), [{ address, length }])),
  pread64: full((task, fd, address, length, offset) => read(task, fileAt(task, fd, offset), [{ address, length }], offset)),
  readv: full((task, fd, at, count) => readVectors(task, fd, at, count)),
  preadv: full((task, fd, at, count, offset) => readVectors(task, fd, at, count, offset)),
  preadv2: full((task, fd, at, count, offset, _high, flags) => {
    transferFlags.check(task, flags);
    return readVectors(task, fd, at, count, optionalOffset(offset));
  }, transferFlags),
  write: full((task, fd, at, length) => write(task, task.descriptors.get(fd), task.payload(at, length))),
  pwrite64: full((task, fd, at, length, offset) => write(task, fileAt(task, fd, offset), task.payload(at, length), offset)),
  writev: full((task, fd, at, count) => writeVectors(task, fd, at, count)),
  pwritev: full((task, fd, at, count, offset) => writeVectors(task, fd, at, count, offset)),
  pwritev2: full((task, fd, at, count, offset, _high, flags) => {
    transferFlags.check(task, flags);
    return writeVectors(task, fd, at, count, optionalOffset(offset), flags);
  }, transferFlags),
  lseek: full((task, fd, offset, whence) => {
    const file = task.descriptors.get(fd);
    origins.check(task, whence);
    return file.seek(offset, whence);
  }, origins),
  sendfile: partial("One call sends at most 1 MiB, and may send less even to a blocking socket. It raises no SIGPIPE.", sendFile),
  copy_file_range: absent("As between two file systems. Callers then read and write.", "EXDEV"),
  splice: absent("As for files that do not support it. Callers then read and write.", "EINVAL"),
  tee: missing(),
  vmsplice: missing(),
  io_setup: absent(
    "For Go roles, as in a kernel without asynchronous I/O. Executables [have it](#asynchronous-io-of-executables).",
  ),
  io_uring_setup: absent("As in a kernel or container without io_uring."),
};
