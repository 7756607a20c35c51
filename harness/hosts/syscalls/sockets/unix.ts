/** Unix sockets: stream, datagram and sequenced-packet. As in Linux, a sender puts its messages into the queue of the receiver. See unix(7). */

import { PIPE_BUF, POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from "../abi/files.ts";
import {
  AF_UNIX,
  AF_UNSPEC,
  MSG_DONTWAIT,
  MSG_PEEK,
  SO_SNDBUF,
  SOCK_DGRAM,
  SOCK_SEQPACKET,
  SOCK_STREAM,
} from "../abi/sockets.ts";
import { type Identity, identityOf } from "../container.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import type { OpenFile } from "../open-file.ts";
import type { Task } from "../task.ts";
import { defaultBufferBytes, type Envelope, noBytes, type Received, releaseAll, Socket } from "./socket.ts";
import { UnixNames, unnamed } from "./unix-names.ts";

/** About what Linux charges for a small datagram. */
const overheadBytes = 768;

interface Message {
  bytes: Buffer;
  readonly sender: UnixSocket;
  /** It holds a reference to each. */
  files: readonly OpenFile[] | undefined;
}

function retain(files: readonly OpenFile[] | undefined): readonly OpenFile[] | undefined {
  if (files === undefined || files.length === 0) return undefined;
  for (const file of files) file.references++;
  return files;
}

export class UnixSocket extends Socket {
  private readonly names: UnixNames;
  private name: Buffer | undefined;
  /** It stays when the peer is closed. */
  private peer: UnixSocket | undefined;
  private readonly queue: Message[] = [];
  private queuedBytes = 0;
  private capacity = defaultBufferBytes;
  /** Set once it listens. */
  private unaccepted: UnixSocket[] | undefined;
  private backlog = 0;
  /** The process that its peers see. */
  private identity: Identity | undefined;
  private identityOfPeer: Identity | undefined;
  /** The listener or receiver that had no room for its last call. */
  private awaited: UnixSocket | undefined;
  /** The sockets that wait for room in it. */
  private readonly waiting = new Set<UnixSocket>();
  private isReadShut = false;
  private isWriteShut = false;
  private isClosed = false;

  constructor(kernel: Kernel, type: number) {
    super(kernel, AF_UNIX, type);
    this.names = kernel.part(UnixNames);
  }

  /** Creates the other socket of a pair. */
  createPeer(identity: Identity): UnixSocket {
    const other = new UnixSocket(this.kernel, this.type);
    this.join(other, identity);
    other.join(this, identity);
    return other;
  }

  private join(peer: UnixSocket, identity: Identity | undefined): void {
    this.peer = peer;
    this.identityOfPeer = identity;
  }

  // Its state

  /** Whether it needs a connection, and has none. */
  private get isUnconnected(): boolean {
    return this.type !== SOCK_DGRAM && this.peer === undefined && this.unaccepted === undefined;
  }
  private get hasInput(): boolean {
    return this.queue.length > 0 || this.isReadShut || (this.unaccepted !== undefined && this.unaccepted.length > 0);
  }
  override get isReadable(): boolean {
    return this.hasInput || this.isUnconnected || this.error !== undefined;
  }
  override get isWritable(): boolean {
    const target = this.awaited ?? this.peer;
    if (target === undefined) return this.type === SOCK_DGRAM;
    return this.hasRoomIn(target) || this.isWriteShut;
  }
  override get events(): number {
    let events = this.hasInput ? POLLIN : 0;
    if (this.unaccepted === undefined && (this.peer === undefined || this.hasRoomIn(this.peer))) events |= POLLOUT;
    if (this.error !== undefined) events |= POLLERR;
    if (this.isReadShut) events |= POLLRDHUP;
    if (this.isUnconnected || (this.isReadShut && this.isWriteShut)) events |= POLLHUP;
    return events;
  }
  override get unreadBytes(): number {
    if (this.isListening) fail("EINVAL");
    return this.type === SOCK_DGRAM ? (this.queue[0]?.bytes.length ?? 0) : this.queuedBytes;
  }
  override get unsentBytes(): number {
    return this.peer?.queuedBytes ?? 0;
  }
  get localAddress(): Buffer {
    return this.name ?? unnamed;
  }
  override get peerAddress(): Buffer | undefined {
    return this.peer?.localAddress;
  }
  override get isListening(): boolean {
    return this.unaccepted !== undefined;
  }
  override get peerIdentity(): Identity | undefined {
    return this.identityOfPeer ?? this.identity;
  }

  private hasRoomIn(target: UnixSocket): boolean {
    if (target.isClosed) return true;
    if (target.unaccepted !== undefined) return target.unaccepted.length <= target.backlog;
    if (this.type === SOCK_STREAM) return this.capacity - target.queuedBytes >= PIPE_BUF;
    return target.queuedBytes + overheadBytes * target.queue.length < this.capacity;
  }

  private waitForRoomIn(target: UnixSocket): never {
    this.awaited = target;
    target.waiting.add(this);
    return fail("EAGAIN");
  }

  private wakeSenders(): void {
    for (const sender of this.waiting) {
      if (!sender.hasRoomIn(this)) continue;
      this.waiting.delete(sender);
      sender.notify(POLLOUT);
    }
  }

  override applyOptions(): void {
    const capacity = this.bufferBytes(SO_SNDBUF) ?? defaultBufferBytes;
    if (capacity === this.capacity) return;
    this.capacity = capacity;
    this.peer?.waiting.add(this);
    this.peer?.wakeSenders();
  }

  // Connecting

  bind(address: Buffer, task: Task): void {
    this.name = this.names.bind(task, this, address);
  }

  override listen(backlog: number, task: Task): void {
    if (this.type === SOCK_DGRAM) fail("EOPNOTSUPP");
    if (this.name === undefined || this.peer !== undefined) fail("EINVAL");
    this.unaccepted ??= [];
    this.backlog = backlog;
    this.identity = identityOf(task.process);
    this.wakeSenders();
  }

  override accept(): Socket {
    if (this.type === SOCK_DGRAM) fail("EOPNOTSUPP");
    if (this.unaccepted === undefined) fail("EINVAL");
    const socket = this.unaccepted.shift() ?? fail(this.isReadShut && !this.isNonBlocking ? "EINVAL" : "EAGAIN");
    this.wakeSenders();
    return socket;
  }

  override connect(address: Buffer, task: Task): void {
    this.awaited = undefined;
    if (this.type === SOCK_DGRAM) {
      this.setPeer(address.readUInt16LE() === AF_UNSPEC ? undefined : this.checkAccepts(this.names.find(task, address, this)));
      return;
    }
    const listener: UnixSocket = this.names.find(task, address, this);
    if (listener.unaccepted === undefined || listener.isReadShut) fail("ECONNREFUSED");
    if (!this.hasRoomIn(listener)) this.waitForRoomIn(listener);
    if (!this.isUnconnected) fail(this.isListening ? "EINVAL" : "EISCONN");
    const accepted = new UnixSocket(this.kernel, this.type);
    accepted.name = listener.name;
    accepted.join(this, identityOf(task.process));
    this.join(accepted, listener.identity);
    listener.unaccepted.push(accepted);
    listener.notify(POLLIN);
  }

  /** A datagram socket that is connected takes nothing from others. */
  private checkAccepts(target: UnixSocket): UnixSocket {
    return target.peer === undefined || target.peer === this ? target : fail("EPERM");
  }

  /** A datagram socket that leaves its peer drops what it has not read. */
  private setPeer(peer: UnixSocket | undefined): void {
    const old = this.peer;
    this.peer = peer;
    if (old === undefined || old === peer || this.queue.length === 0) return;
    this.dropQueue();
    if (old.isClosed || old.peer !== this) return;
    old.error = "ECONNRESET";
    old.notify();
  }

  // Sending and receiving

  send(bytes: Buffer, envelope?: Envelope): number {
    this.awaited = undefined;
    const target = this.type === SOCK_STREAM ? this.targetOfStream(envelope) : this.targetOfMessage(bytes, envelope);
    let count = bytes.length;
    if (this.type === SOCK_STREAM) {
      if (count === 0) return 0;
      const room = this.capacity - target.queuedBytes;
      if (room < Math.min(count, PIPE_BUF)) this.waitForRoomIn(target);
      count = Math.min(count, room);
    } else if (!this.hasRoomIn(target)) this.waitForRoomIn(target);
    target.queue.push({ bytes: Buffer.from(bytes.subarray(0, count)), sender: this, files: retain(envelope?.files) });
    target.queuedBytes += count;
    if (!this.hasRoomIn(target)) target.waiting.add(this);
    target.notify(POLLIN);
    return count;
  }

  override resumeWrite(): void {
    this.reportError();
    if (this.isWriteShut) fail("EPIPE");
  }

  private targetOfStream(envelope: Envelope | undefined): UnixSocket {
    if (envelope?.to !== undefined) fail(this.peer === undefined ? "EOPNOTSUPP" : "EISCONN");
    const peer = this.peer ?? fail("ENOTCONN");
    return this.isWriteShut ? fail("EPIPE") : peer;
  }

  private targetOfMessage(bytes: Buffer, envelope: Envelope | undefined): UnixSocket {
    if (this.type === SOCK_SEQPACKET) this.reportError();
    const to = this.type === SOCK_DGRAM ? envelope?.to : undefined;
    if (this.type === SOCK_SEQPACKET && this.peer === undefined) fail("ENOTCONN");
    if (bytes.length > this.capacity - 32) fail("EMSGSIZE");
    this.reportError();
    if (this.isWriteShut) fail("EPIPE");
    const target = to === undefined ? (this.peer ?? fail("ENOTCONN")) : this.names.find<UnixSocket>(envelope!.task, to, this);
    if (target.isClosed) {
      this.setPeer(undefined);
      fail("ECONNREFUSED");
    }
    return this.checkAccepts(target).isReadShut ? fail("EPIPE") : target;
  }

  receive(length: number, flags: number): Received {
    if (this.type !== SOCK_DGRAM && this.peer === undefined) fail(this.type === SOCK_STREAM ? "EINVAL" : "ENOTCONN");
    if (this.type !== SOCK_STREAM || this.queue.length === 0) this.reportError();
    if (this.queue.length === 0) {
      const neverEnds = this.type === SOCK_DGRAM && (this.isNonBlocking || (flags & MSG_DONTWAIT) !== 0);
      return this.isReadShut && !neverEnds ? { bytes: noBytes } : fail("EAGAIN");
    }
    const peeks = (flags & MSG_PEEK) !== 0;
    const received = this.type === SOCK_STREAM ? this.takeBytes(length, peeks) : this.takeMessage(length, peeks);
    if (peeks) retain(received.files);
    else this.wakeSenders();
    return received;
  }

  private takeMessage(length: number, peeks: boolean): Received {
    const { bytes, sender, files } = this.queue[0]!;
    if (!peeks) {
      this.queue.shift();
      this.queuedBytes -= bytes.length;
    }
    return { bytes: bytes.subarray(0, length), from: sender.name, files, fullLength: bytes.length };
  }

  /** Joins messages, up to the first that passes files. */
  private takeBytes(length: number, peeks: boolean): Received {
    const parts: Buffer[] = [];
    let count = 0;
    let used = 0;
    let files: Message["files"];
    for (const message of this.queue) {
      const part = message.bytes.subarray(0, length - count);
      parts.push(part);
      count += part.length;
      files = message.files;
      if (part.length === message.bytes.length) used++;
      else if (!peeks) {
        message.bytes = message.bytes.subarray(part.length);
        message.files = undefined;
      }
      if (count === length || files !== undefined) break;
    }
    if (!peeks) {
      this.queue.splice(0, used);
      this.queuedBytes -= count;
    }
    return { bytes: parts.length === 1 ? parts[0]! : Buffer.concat(parts), from: this.peer!.name, files };
  }

  // The end

  override shutdown(reading: boolean, writing: boolean): void {
    this.shutOwnEnd(reading, writing);
    if (this.type !== SOCK_DGRAM) this.peer?.shutOwnEnd(writing, reading);
  }

  private shutOwnEnd(reading: boolean, writing: boolean): void {
    this.isReadShut ||= reading;
    this.isWriteShut ||= writing;
    this.notify();
  }

  /** Its listener was closed before the program accepted it. */
  private closeUnaccepted(): void {
    this.peer!.error = "ECONNRESET";
    this.close();
  }

  override close(): void {
    this.isClosed = true;
    this.names.unbind(this);
    for (const socket of this.unaccepted ?? []) socket.closeUnaccepted();
    const { peer } = this;
    if (peer !== undefined && this.type !== SOCK_DGRAM) {
      peer.isReadShut = true;
      peer.isWriteShut = true;
      if (this.queue.length > 0) peer.error = "ECONNRESET";
      peer.notify();
    }
    this.dropQueue();
  }

  private dropQueue(): void {
    this.queuedBytes = 0;
    for (const { files } of this.queue.splice(0)) releaseAll(files);
    this.wakeSenders();
  }
}
