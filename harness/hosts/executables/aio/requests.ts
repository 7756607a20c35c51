/**
 * Carries out a request of asynchronous I/O with the code of the ordinary calls, so that disk faults and unsynced data are the same. As on
 * Linux, only a transfer with O_DIRECT happens after io_submit(2) has returned, and such transfers may overtake each other.
 */

import * as aio from "../../syscalls/abi/aio.ts";
import * as abi from "../../syscalls/abi/files.ts";
import { lengthOf, readBuffers } from "../../syscalls/abi/vectors.ts";
import { errorNameOf, errorNumber, fail } from "../../syscalls/failure.ts";
import { DiskFile } from "../../syscalls/files/disk-file.ts";
import { syncOpenFile } from "../../syscalls/files/sync-calls.ts";
import { read, write } from "../../syscalls/files/transfer-calls.ts";
import type { FileWatcher } from "../../syscalls/open-file.ts";
import { EventCounter } from "../../syscalls/polling/eventfd.ts";
import { withSynonyms } from "../../syscalls/polling/waiting.ts";
import { Choices, Flags } from "../../syscalls/support.ts";
import type { Result } from "../../syscalls/task.ts";
import type { Thread } from "../tasks/tasks.ts";
import type { Context, Request } from "./contexts.ts";

const { IOCB_CMD_PREAD, IOCB_CMD_PWRITE, IOCB_CMD_FSYNC, IOCB_CMD_FDSYNC, IOCB_CMD_POLL, IOCB_CMD_PREADV, IOCB_CMD_PWRITEV } =
  aio;
const { RWF_HIPRI, RWF_DSYNC, RWF_SYNC, RWF_NOWAIT, RWF_APPEND } = abi;

export const commands = new Choices("io_submit", {
  IOCB_CMD_PREAD,
  IOCB_CMD_PWRITE,
  IOCB_CMD_PREADV,
  IOCB_CMD_PWRITEV,
  IOCB_CMD_FSYNC,
  IOCB_CMD_FDSYNC,
  IOCB_CMD_POLL,
});
export const transferFlags = new Flags(
  "io_submit",
  { RWF_HIPRI, RWF_DSYNC, RWF_SYNC, RWF_NOWAIT },
  {
    notes: { RWF_NOWAIT: "No request fails with EAGAIN. As on ext4, a write needs O_DIRECT." },
    missing: { RWF_APPEND },
    error: "EOPNOTSUPP",
  },
);

/** How long the device takes for a transfer with O_DIRECT, in µs. */
const transferUs = { min: 20, max: 200 };

/** Completes the request with the result of `call`, and after its sync if it begins one. */
function perform({ kernel }: Thread, context: Context, request: Request, call: () => Result): void {
  let result: Result;
  try {
    result = call();
  } catch (thrown) {
    const code = errorNameOf(thrown);
    if (code === undefined) throw thrown;
    result = -errorNumber(code);
  }
  const sync = result;
  if (typeof sync !== "object") context.complete(request, sync ?? 0);
  else kernel.clock.addTimer({ dueMs: sync.untilMs!, run: () => context.complete(request, sync.finish!()) });
}

/** Checks a read or a write, and returns the call that makes it. */
function prepareTransfer(thread: Thread, { iocb, file }: Request, writes: boolean): () => Result {
  const { command, buffer: address, count, offset, transferFlags: flags } = iocb;
  transferFlags.check(thread, flags);
  if ((file.flags & abi.O_ACCMODE) === (writes ? abi.O_RDONLY : abi.O_WRONLY)) fail("EBADF");
  if (!file.isSeekable) thread.kernel.unsupported("io_submit of a transfer on a pipe or a socket", "EINVAL");
  const isVectored = command === IOCB_CMD_PREADV || command === IOCB_CMD_PWRITEV;
  const buffers = isVectored ? readBuffers(thread.memory, address, count) : [{ address, length: count }];
  if (offset < 0 || lengthOf(buffers) < 0) fail("EINVAL");
  if (!writes) return () => read(thread, file, buffers, offset);
  return () => {
    if ((flags & RWF_NOWAIT) !== 0 && file instanceof DiskFile && (file.flags & abi.O_DIRECT) === 0) fail("EOPNOTSUPP");
    return write(thread, file, Buffer.concat(buffers.map((one) => thread.payload(one.address, one.length))), offset, flags);
  };
}

function beginTransfer(thread: Thread, context: Context, request: Request, writes: boolean): void {
  const { kernel } = thread;
  const call = prepareTransfer(thread, request, writes);
  context.add(request);
  const transfer = (): void => {
    kernel.clock.cancelTimer(timer);
    request.transfer = undefined;
    perform(thread, context, request, call);
  };
  // Appends keep their order, since Linux chooses their offsets when they are submitted.
  const isQueued = (request.file.flags & (abi.O_DIRECT | abi.O_APPEND)) === abi.O_DIRECT;
  const delayMs = isQueued ? (transferUs.min + kernel.choose(transferUs.max - transferUs.min)) / 1_000 : 0;
  const timer = isQueued ? kernel.clock.addTimer({ dueMs: kernel.nowMs + delayMs, run: transfer }) : undefined;
  if (isQueued) request.transfer = transfer;
  else transfer();
}

/** It does not wait for the transfers that are in flight, and so does not cover them. */
function beginSync(thread: Thread, context: Context, request: Request): void {
  const { iocb, file } = request;
  if (iocb.buffer !== 0 || iocb.offset !== 0 || iocb.count !== 0 || iocb.transferFlags !== 0 || !file.isSeekable) fail("EINVAL");
  context.add(request);
  perform(thread, context, request, () => syncOpenFile(thread, file, { isDataOnly: iocb.command === IOCB_CMD_FDSYNC }));
}

function beginPoll({ kernel }: Thread, context: Context, request: Request): void {
  const { iocb, file } = request;
  if (iocb.buffer < 0 || iocb.buffer > 0xffff || iocb.offset !== 0 || iocb.count !== 0 || iocb.transferFlags !== 0)
    fail("EINVAL");
  const ready = (): number => withSynonyms(file.events) & (iocb.buffer | abi.POLLERR | abi.POLLHUP);
  if (!file.isPollable && ready() === 0) fail("EINVAL");
  const end = (events: number): void => {
    file.watchers.delete(watcher);
    context.complete(request, events);
  };
  const check = (): void => (context.requests.has(request) && ready() !== 0 ? end(ready()) : undefined);
  // A file may change while the machine receives a packet, when the memory of its programs is not in use.
  const watcher: FileWatcher = { onChange: () => void kernel.clock.addTimer({ dueMs: kernel.nowMs, run: check }) };
  context.add(request);
  request.cancel = () => end(0);
  file.watchers.add(watcher);
  check();
}

/** Submits the struct iocb at an address. @throws Failure if it is refused. Any later error is in its event. */
export function submit(thread: Thread, context: Context, address: number): void {
  const { memory, descriptors } = thread;
  const iocb = aio.decodeIocb(address, memory.read(address, aio.iocbBytes));
  if (iocb.reserved !== 0 || iocb.count < 0) fail("EINVAL");
  context.checkRoom();
  const file = descriptors.get(iocb.fd);
  const counter = iocb.resultFd === undefined ? undefined : descriptors.as(iocb.resultFd, EventCounter, "EINVAL");
  memory.write(address + aio.iocbKeyOffset, Buffer.alloc(4));
  const { command } = iocb;
  commands.check(thread, command);
  const request = { iocb, file, counter };
  if (command === IOCB_CMD_POLL) beginPoll(thread, context, request);
  else if (command === IOCB_CMD_FSYNC || command === IOCB_CMD_FDSYNC) beginSync(thread, context, request);
  else beginTransfer(thread, context, request, command === IOCB_CMD_PWRITE || command === IOCB_CMD_PWRITEV);
}
