/** What all kinds of socket can do. Addresses are passed and returned as the kernel encodes them (struct sockaddr). */

import { S_IFSOCK } from "../abi/files.ts";
import { SIOCATMARK, SIOCOUTQ, SO_RCVTIMEO, SO_SNDTIMEO, SOCK_STREAM, SOL_SOCKET } from "../abi/sockets.ts";
import { integers, msOfTimeval } from "../abi/structures.ts";
import type { Identity } from "../container.ts";
import { type ErrorName, fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { OpenFile, type Status, UnnamedInodes } from "../open-file.ts";
import type { Memory, Task } from "../task.ts";
import { describeInterface, interfaceRequests } from "./ioctls.ts";

/** struct cmsghdr. */
export interface ControlMessage {
  readonly level: number;
  readonly type: number;
  readonly data: Buffer;
}

/** What a call sends besides bytes. */
export interface Envelope {
  readonly task: Task;
  readonly to?: Buffer | undefined;
  /** Passed with SCM_RIGHTS. */
  readonly files?: readonly OpenFile[] | undefined;
  /** The fields of the IP header that control messages set. */
  readonly hopLimit?: number | undefined;
  readonly trafficClass?: number | undefined;
}

export interface Received {
  readonly bytes: Buffer;
  /** The address of the sender, if it has one. */
  readonly from?: Buffer | undefined;
  /** The length of the whole datagram. What was not asked for is lost. */
  readonly fullLength?: number;
  /** Passed with SCM_RIGHTS. The caller must release each. */
  readonly files?: readonly OpenFile[] | undefined;
  readonly control?: readonly ControlMessage[];
}

/** The ioctls of sockets. */
export const socketRequests = { SIOCOUTQ, SIOCATMARK, ...interfaceRequests };
export const socketRequestNotes = { SIOCOUTQ: "It counts only data, without overhead.", SIOCATMARK: "There is no urgent data." };

export const noBytes: Buffer = Buffer.alloc(0);
/** The default of net.core.rmem_default and wmem_default. */
export const defaultBufferBytes = 212_992;

/** Identifies an option or a control message. */
export const optionKey = (level: number, name: number): number => level * 0x1_0000 + name;

export function releaseAll(files: readonly OpenFile[] | undefined): void {
  if (files !== undefined) for (const file of files) file.release();
}

/** Whether two sockets both have this option of SOL_SOCKET. */
export const bothHave = (a: Socket, b: Socket, name: number): boolean =>
  a.option(SOL_SOCKET, name) !== 0 && b.option(SOL_SOCKET, name) !== 0;

export abstract class Socket extends OpenFile {
  readonly kernel: Kernel;
  readonly family: number;
  readonly type: number;
  readonly inode: number;
  /** The values that the program has set, by `optionKey`. */
  readonly options = new Map<number, Buffer>();
  /** Whether `accept` has returned it. */
  isAccepted = false;
  /** An error that the next call reports. */
  protected error: ErrorName | undefined;

  constructor(kernel: Kernel, family: number, type: number) {
    super();
    this.kernel = kernel;
    this.family = family;
    this.type = type;
    this.inode = kernel.part(UnnamedInodes).next();
  }

  abstract get localAddress(): Buffer;
  abstract bind(address: Buffer, task: Task): void;
  /** Returns how many bytes it took. It must copy what it keeps. */
  abstract send(bytes: Buffer, envelope?: Envelope): number;
  /** Of `flags`, MSG_PEEK and MSG_DONTWAIT count. */
  abstract receive(length: number, flags: number): Received;

  /** Undefined for the usual one of its family and type. */
  get protocol(): number | undefined {
    return undefined;
  }
  /** Undefined if it has never had a peer. */
  get peerAddress(): Buffer | undefined {
    return undefined;
  }
  get isConnected(): boolean {
    return this.peerAddress !== undefined;
  }
  get isListening(): boolean {
    return false;
  }
  /** The process that has connected, listened or created the pair, for SO_PEERCRED. */
  get peerIdentity(): Identity | undefined {
    return undefined;
  }
  /** What SIOCOUTQ reports. */
  get unsentBytes(): number {
    return 0;
  }
  /** Returns the pending error, and clears it. */
  takeError(): ErrorName | undefined {
    const { error } = this;
    this.error = undefined;
    return error;
  }
  /** Fails with the pending error, if there is one. */
  reportError(): void {
    const error = this.takeError();
    if (error !== undefined) fail(error);
  }
  /** After EINPROGRESS, EALREADY or EAGAIN, a blocking call repeats it when the socket is writable. */
  connect(_address: Buffer, _task: Task): void {
    fail("EOPNOTSUPP");
  }
  listen(_backlog: number, _task: Task): void {
    fail("EOPNOTSUPP");
  }
  accept(): Socket {
    return fail("EOPNOTSUPP");
  }
  shutdown(_reading: boolean, _writing: boolean): void {
    fail("EOPNOTSUPP");
  }
  /** Called after an option was set. */
  applyOptions(): void {}

  override get raisesSigpipe(): boolean {
    return this.type === SOCK_STREAM;
  }
  override read(length: number): Buffer {
    if (length === 0) return noBytes;
    const { bytes, files } = this.receive(length, 0);
    releaseAll(files);
    return bytes;
  }
  override write(bytes: Buffer): number {
    return this.send(bytes);
  }
  override timeoutMs(direction: "read" | "write"): number | undefined {
    const value = this.options.get(optionKey(SOL_SOCKET, direction === "read" ? SO_RCVTIMEO : SO_SNDTIMEO));
    if (value === undefined) return undefined;
    return msOfTimeval(value) || undefined;
  }
  override ioctl(memory: Memory, request: number, at: number): void {
    if (request === SIOCOUTQ) memory.write(at, integers(this.unsentBytes));
    else if (request === SIOCATMARK) memory.write(at, integers(0));
    else describeInterface(this.kernel, memory, request, at);
  }
  status(): Status {
    return { mode: S_IFSOCK | 0o777, inode: this.inode };
  }

  /** The value of an option that is an integer; 0 unless it was set. */
  option(level: number, name: number): number {
    const value = this.options.get(optionKey(level, name));
    return value === undefined || value.length < 4 ? 0 : value.readInt32LE();
  }

  /** The size that the program has set with SO_SNDBUF or SO_RCVBUF. */
  bufferBytes(name: number): number | undefined {
    return this.option(SOL_SOCKET, name) || undefined;
  }
}
