/** The system calls that send and receive. See send(2), recv(2), sendmmsg(2) and recvmmsg(2). */

import { IOV_MAX, O_CLOEXEC } from "../abi/files.ts";
import {
  AF_UNIX,
  MSG_CMSG_CLOEXEC,
  MSG_CONFIRM,
  MSG_CTRUNC,
  MSG_DONTROUTE,
  MSG_DONTWAIT,
  MSG_EOR,
  MSG_ERRQUEUE,
  MSG_FASTOPEN,
  MSG_MORE,
  MSG_NOSIGNAL,
  MSG_OOB,
  MSG_PEEK,
  MSG_PROBE,
  MSG_TRUNC,
  MSG_WAITALL,
  MSG_WAITFORONE,
  MSG_ZEROCOPY,
  SOCK_STREAM,
} from "../abi/sockets.ts";
import { integers, wordIn } from "../abi/structures.ts";
import { lengthOf, readBuffers, scatter } from "../abi/vectors.ts";
import { attempt, waitFor, writeStream } from "../blocking.ts";
import { Failure, fail } from "../failure.ts";
import { maxDataBytes } from "../limits.ts";
import { type CallTable, Flags, full, otherBits, partial } from "../support.ts";
import type { Arguments, Extent, Result, Task } from "../task.ts";
import { addressAt, giveAddress, maxAddressBytes, socketOf } from "./arguments.ts";
import { controlMessages, decodeControl, encodeControl } from "./control-messages.ts";
import { type Envelope, noBytes, type Received, releaseAll, type Socket } from "./socket.ts";

/** The offsets in struct msghdr. struct mmsghdr adds the length of the message. */
const layout = {
  name: 0,
  nameLength: 8,
  vectors: 16,
  count: 24,
  control: 32,
  controlLength: 40,
  flags: 48,
  bytes: 56,
  stride: 64,
} as const;
/** net.core.optmem_max. */
const maxControlBytes = 131_072;

const sendFlags = new Flags(
  "send",
  { MSG_DONTWAIT, MSG_NOSIGNAL, MSG_EOR, MSG_CONFIRM, MSG_DONTROUTE, MSG_MORE, MSG_ZEROCOPY, MSG_WAITALL },
  {
    notes: { MSG_MORE: "A stream sends at once. It is missing for UDP." },
    missing: { MSG_OOB, MSG_PROBE },
    ignored: otherBits,
    absent: { MSG_FASTOPEN },
    error: "EOPNOTSUPP",
  },
);
const receiveFlags = new Flags(
  "recv",
  { MSG_DONTWAIT, MSG_PEEK, MSG_TRUNC, MSG_WAITALL, MSG_WAITFORONE, MSG_CMSG_CLOEXEC, MSG_NOSIGNAL, MSG_ERRQUEUE },
  {
    notes: { MSG_ERRQUEUE: "The queue is always empty.", MSG_WAITALL: "Waiting with MSG_PEEK is missing." },
    missing: { MSG_OOB },
    ignored: otherBits,
  },
);

const has = (flags: number, flag: number): boolean => (flags & flag) !== 0;

// Sending

function senderOf(task: Task, fd: number, flags: number): Socket {
  const socket = socketOf(task, fd);
  sendFlags.check(task, flags);
  const joinsDatagrams = has(flags, MSG_MORE) && socket.type !== SOCK_STREAM && socket.family !== AF_UNIX;
  return joinsDatagrams ? task.kernel.unsupported("send with MSG_MORE on a UDP socket", "EOPNOTSUPP") : socket;
}

function send(task: Task, socket: Socket, bytes: Buffer, flags: number, envelope?: Envelope): Result {
  const raisesSignal = !has(flags, MSG_NOSIGNAL);
  let unsent = envelope;
  const write = (rest: Buffer): number => {
    const count = socket.send(rest, unsent);
    // Files travel with the first bytes.
    unsent = undefined;
    return count;
  };
  return writeStream(task, socket, bytes, write, { mayBlock: !has(flags, MSG_DONTWAIT), raisesSignal });
}

function sendTo(task: Task, fd: number, at: number, length: number, flags: number, toAt: number, toLength: number): Result {
  const socket = senderOf(task, fd, flags);
  if (toAt === 0 || toLength === 0) return send(task, socket, task.payload(at, length), flags);
  const bytes = Buffer.from(task.payload(at, length));
  return send(task, socket, bytes, flags, { task, to: addressAt(task, toAt, toLength) });
}

function buffersOf({ memory }: Task, header: Buffer): readonly Extent[] {
  const count = wordIn(header, layout.count);
  return count < 0 || count > IOV_MAX ? fail("EMSGSIZE") : readBuffers(memory, wordIn(header, layout.vectors), count);
}

function gather({ memory }: Task, buffers: readonly Extent[]): Buffer {
  const parts: Buffer[] = [];
  for (const { address, length } of buffers) {
    for (let done = 0; done < length; done += maxDataBytes)
      parts.push(memory.read(address + done, Math.min(length - done, maxDataBytes)));
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
}

function readMessage(task: Task, socket: Socket, at: number): Envelope & { readonly bytes: Buffer } {
  const header = task.memory.read(at, layout.bytes);
  const bytes = gather(task, buffersOf(task, header));
  const nameAt = wordIn(header, layout.name);
  const nameLength = Math.min(header.readInt32LE(layout.nameLength), maxAddressBytes);
  const to = nameAt === 0 || nameLength === 0 ? undefined : addressAt(task, nameAt, nameLength);
  const controlLength = wordIn(header, layout.controlLength);
  if (controlLength === 0) return { task, bytes, to };
  if (controlLength < 0 || controlLength > maxControlBytes) fail("ENOBUFS");
  return { task, bytes, to, ...decodeControl(task, socket, task.memory.read(wordIn(header, layout.control), controlLength)) };
}

function sendMessage(task: Task, fd: number, at: number, flags: number): Result {
  const socket = senderOf(task, fd, flags);
  const message = readMessage(task, socket, at);
  return send(task, socket, message.bytes, flags, message);
}

function sendMessages(task: Task, fd: number, at: number, count: number, flags: number): Result {
  const socket = senderOf(task, fd, flags);
  const sendAll = (): number => {
    const total = Math.min(count >>> 0, IOV_MAX);
    for (let i = 0; i < total; i++) {
      const own = at + i * layout.stride;
      try {
        const message = readMessage(task, socket, own);
        const sent = socket.send(message.bytes, message);
        task.memory.write(own + layout.bytes, integers(sent));
        if (sent < message.bytes.length) return i + 1;
      } catch (thrown) {
        if (i === 0 || !(thrown instanceof Failure)) throw thrown;
        return i;
      }
    }
    return total;
  };
  return attempt(task, socket, "write", sendAll, !has(flags, MSG_DONTWAIT));
}

// Receiving

/** Where a call wants what it receives. */
interface Destination {
  readonly buffers: readonly Extent[];
  /** Passes on everything but the bytes. */
  giveDetails(received: Received): void;
}

function plainDestination(task: Task, [, address, length, , fromAt, lengthAt]: Arguments): Destination {
  if (length < 0) fail("EINVAL");
  return { buffers: [{ address, length }], giveDetails: ({ from = noBytes }) => giveAddress(task, fromAt, lengthAt, from) };
}

function messageDestination(task: Task, at: number, flags: number): Destination {
  const { memory } = task;
  const header = memory.read(at, layout.bytes);

  function giveDetails(received: Received): void {
    const { bytes, from = noBytes, fullLength = 0 } = received;
    giveAddress(task, wordIn(header, layout.name), at + layout.nameLength, from, header.readInt32LE(layout.nameLength));
    let resultFlags = (flags & MSG_CMSG_CLOEXEC) | (fullLength > bytes.length ? MSG_TRUNC : 0);
    let controlLength = 0;
    if (received.files !== undefined || received.control !== undefined) {
      const controlAt = wordIn(header, layout.control);
      const room = controlAt === 0 ? 0 : Math.min(wordIn(header, layout.controlLength), maxControlBytes);
      const control = encodeControl(task, received, room, has(flags, MSG_CMSG_CLOEXEC) ? O_CLOEXEC : 0);
      controlLength = memory.write(controlAt, control.bytes);
      if (control.isTruncated) resultFlags |= MSG_CTRUNC;
    }
    memory.write(at + layout.controlLength, integers(controlLength, 0, resultFlags));
  }
  return { buffers: buffersOf(task, header), giveDetails };
}

function withoutFirst(buffers: readonly Extent[], count: number): readonly Extent[] {
  if (count === 0) return buffers;
  let left = count;
  return buffers.map(({ address, length }) => {
    const skipped = Math.min(left, length);
    left -= skipped;
    return { address: address + skipped, length: length - skipped };
  });
}

/** Receives once, after the first `done` bytes of the buffers. `isFinal`: nothing may be appended to it. */
function receiveOnce(
  task: Task,
  socket: Socket,
  destination: Destination,
  flags: number,
  done = 0,
): { readonly count: number; readonly isFinal: boolean } {
  const buffers = withoutFirst(destination.buffers, done);
  const wanted = lengthOf(buffers);
  const received = socket.receive(Math.min(wanted, maxDataBytes), flags);
  const { bytes, files, fullLength = bytes.length } = received;
  try {
    const discards = has(flags, MSG_TRUNC) && socket.type === SOCK_STREAM && socket.family !== AF_UNIX;
    if (!discards) scatter(task.memory, buffers, bytes);
    destination.giveDetails(received);
  } finally {
    releaseAll(files);
  }
  const isFinal = bytes.length === 0 || bytes.length === wanted || files !== undefined;
  return { count: has(flags, MSG_TRUNC) ? fullLength : bytes.length, isFinal };
}

function receiverOf(task: Task, fd: number, flags: number): Socket {
  const socket = socketOf(task, fd);
  receiveFlags.check(task, flags);
  return has(flags, MSG_ERRQUEUE) ? fail("EAGAIN") : socket;
}

type DestinationOf = (task: Task, args: Arguments) => Destination;

function receive(task: Task, args: Arguments, flags: number, destinationOf: DestinationOf): Result {
  const socket = receiverOf(task, args[0], flags);
  const mayBlock = !has(flags, MSG_DONTWAIT);
  const waitsForAll = has(flags, MSG_WAITALL) && socket.type === SOCK_STREAM && mayBlock && !socket.isNonBlocking;
  const use = (): Result => {
    const { count, isFinal } = receiveOnce(task, socket, destinationOf(task, args), flags);
    if (!waitsForAll || isFinal) return count;
    if (has(flags, MSG_PEEK)) task.kernel.unsupported("recv with MSG_WAITALL and MSG_PEEK", "EINVAL");
    return receiveRest(task, socket, flags, destinationOf, count);
  };
  return attempt(task, socket, "read", use, mayBlock);
}

/** MSG_WAITALL: waits until the buffers are full, or a signal, a timeout, an error or the end of the stream comes. */
function receiveRest(task: Task, socket: Socket, flags: number, destinationOf: DestinationOf, first: number): Result {
  let done = first;
  const { isOver, untilMs } = waitFor(task, socket, "read");

  function resume(caller: Task, ...args: Arguments): Result {
    // The next call reports an error.
    if (socket.unreadBytes === 0) return done;
    socket.refresh();
    const { count, isFinal } = receiveOnce(caller, socket, destinationOf(caller, args), flags, done);
    done += count;
    return isFinal ? done : blocked;
  }
  const blocked = { isOver, untilMs, resume, onSignal: () => done };
  return blocked;
}

/** See recvmmsg(2). */
export function receiveMessages(task: Task, fd: number, listAt: number, count: number, flags: number, timeoutAt: number): Result {
  const socket = receiverOf(task, fd, flags);
  const mayBlock = !has(flags, MSG_DONTWAIT) && !socket.isNonBlocking;
  const total = Math.min(count >>> 0, IOV_MAX);
  const waitsForAll = mayBlock && !has(flags, MSG_WAITFORONE);
  if (waitsForAll && timeoutAt !== 0) task.kernel.unsupported("recvmmsg with a timeout", "EINVAL");
  let done = 0;

  function proceed(caller: Task, _fd: number, at: number): Result {
    while (done < total) {
      if (done > 0 && !socket.isReadable) break;
      const own = at + done * layout.stride;
      try {
        const { count: length } = receiveOnce(caller, socket, messageDestination(caller, own, flags), flags);
        caller.memory.write(own + layout.bytes, integers(length));
      } catch (thrown) {
        if (done === 0 || !(thrown instanceof Failure)) throw thrown;
        return done;
      }
      done++;
    }
    if (done === total || !waitsForAll) return done;
    socket.refresh();
    return { ...waitFor(caller, socket, "read"), resume: proceed, onSignal: () => done, onTimeout: () => done };
  }
  return attempt(task, socket, "read", () => proceed(task, fd, listAt), mayBlock);
}

export const socketTransferCalls: CallTable = {
  sendto: full(sendTo, sendFlags),
  sendmsg: full(sendMessage, controlMessages),
  sendmmsg: partial("It waits only for room for the first message, and never raises SIGPIPE.", sendMessages),
  recvfrom: full((task: Task, ...args: Arguments) => receive(task, args, args[3], plainDestination), receiveFlags),
  recvmsg: full((task: Task, ...args: Arguments) =>
    receive(task, args, args[2], (caller, own) => messageDestination(caller, own[1], own[2])),
  ),
  recvmmsg: partial(
    "Waiting for several messages with a timeout is missing. An error after the first message is lost.",
    receiveMessages,
  ),
};
