/** Remembers the system calls that have failed because of the disk or of another server. They may explain why a process stops. */

import type { NodeId } from "../../../protocol.ts";
import { DiskErrors } from "../../machine/disk/disk-errors.ts";
import { systemErrorName } from "../../machine/linux-numbers.ts";
import type { Exit, PeerError } from "../../machine/process.ts";
import { isDiskError } from "../dispatch.ts";
import { errorNumber } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import type { OpenFile } from "../open-file.ts";
import { TcpSocket } from "../sockets/tcp.ts";
import { UdpSocket } from "../sockets/udp.ts";
import type { Arguments, Blocked, ProcessState, Task } from "../task.ts";

const syncCalls = new Set(["sync", "fsync", "fdatasync", "msync"]);
const receivingCalls = new Set(["read", "readv", "recvfrom", "recvmsg"]);
/** The calls by which a program learns about the connection in their first argument. */
const socketCalls = new Set([...receivingCalls, "write", "writev", "sendto", "sendmsg", "sendfile", "connect", "getsockopt"]);
const connectionErrors = (["ECONNREFUSED", "ECONNRESET", "EPIPE", "ETIMEDOUT"] as const).map((name) => -errorNumber(name));

type Loss = Required<Omit<PeerError, "isLastEvent">> & { readonly atMs: number };

/** What a process has sent or received last over TCP. */
export interface Transfer {
  readonly socket: TcpSocket;
  readonly isSend: boolean;
  readonly atMs: number;
}

/** A thread that is giving up may wait so long for a lock. After a longer wait it has taken up other work. */
const maxLockWaitMs = 10;

/** FUTEX_WAIT or FUTEX_WAIT_BITSET, with any flags. */
function isFutexWait(name: string, args: Readonly<Arguments>): boolean {
  return name === "futex" && [0, 9].includes(args[1] & 0x7f);
}

/** A part of the kernel. */
export class FailedCalls {
  readonly lastTransfers = new WeakMap<ProcessState, Transfer>();
  private readonly kernel: Kernel;
  /** Those of all processes together. */
  private readonly disk = new DiskErrors();
  private readonly diskByProcess = new WeakMap<ProcessState, DiskErrors>();
  private lastDiskError = "";
  private failed: { readonly name: string; readonly file: OpenFile | undefined } | undefined;
  /** The sockets on which something was sent, and nothing received since. */
  private readonly awaitingResponse = new WeakSet<TcpSocket>();
  private shortWrites: number;
  /** The latest loss of a peer that has sent nothing since. */
  private loss: Loss | undefined;
  /** For each thread that has neither waited nor received anything since it noticed a loss. */
  private readonly unhandled = new Map<Task, Loss>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.shortWrites = kernel.host.files.shortWrites;
  }

  /** Called with the result of every system call. */
  onResult(task: Task, name: string, args: Readonly<Arguments>, result: number | Blocked): void {
    const { nowMs, host } = this.kernel;
    this.noteFailedLookUp(task, name, args[0], result);
    const isShort = host.files.shortWrites > this.shortWrites && host.life !== undefined;
    this.shortWrites = host.files.shortWrites;
    if (isDiskError(result) || isShort) {
      const own = this.diskByProcess.get(task.process) ?? new DiskErrors();
      this.diskByProcess.set(task.process, own);
      this.failed = { name, file: task.descriptors.find(args[0]) };
      own.onFailure(nowMs);
      this.disk.onFailure(nowMs);
      this.lastDiskError = isShort ? `a full disk cut ${name} short` : `${name} failed with ${systemErrorName(result as number)}`;
    } else if (syncCalls.has(name) || this.repeatsFailedCall(task, name, args[0], result)) {
      this.disk.onSuccess(nowMs);
      this.diskByProcess.get(task.process)?.onSuccess(nowMs);
    } else if (typeof result !== "number") return;
    else if (isFutexWait(name, args) && nowMs > (this.unhandled.get(task)?.atMs ?? nowMs) + maxLockWaitMs) this.onWait(task);
    else if (socketCalls.has(name)) this.onSocketCall(task, name, args[0], result);
    // Runtimes implement the timeout of a socket by polling it alone.
    else if (name === "poll" && result === 0 && args[1] === 1 && args[2] > 0)
      this.onSocketCall(task, name, task.memory.read(args[0], 4).readInt32LE(), -errorNumber("EAGAIN"));
  }

  /** The server whose response this call of the thread would read. Undefined for any other call. */
  awaitedPeer(task: Task, name: string, fd: number): NodeId | undefined {
    const socket = receivingCalls.has(name) ? task.descriptors.find(fd) : undefined;
    return socket instanceof TcpSocket && this.awaitingResponse.has(socket) ? socket.remote?.node : undefined;
  }

  /** The thread waits for new work, so it has dealt with any loss. */
  onWait(task: Task): void {
    if (this.unhandled.size > 0) this.unhandled.delete(task);
  }

  /** What may explain the end of this thread's process. One that merely exits may pass on the failure of another, as a script does. */
  explain(task: Task, isCrash: boolean): Pick<Exit, "followsDiskError" | "diskError" | "peerError"> {
    const disk = isCrash ? this.diskByProcess.get(task.process) : this.disk;
    const own = this.unhandled.get(task);
    const loss = own ?? this.loss;
    return {
      followsDiskError: this.disk.isPending,
      diskError: disk?.isPending === true ? this.lastDiskError : undefined,
      peerError: loss && { ...loss, isLastEvent: own !== undefined },
    };
  }

  /** A name that does not resolve because its container has stopped is the same loss as a refused connection. */
  private noteFailedLookUp(task: Task, name: string, fd: number, result: number | Blocked): void {
    if (this.kernel.container === undefined || typeof result !== "number" || result <= 0 || !receivingCalls.has(name)) return;
    const socket = task.descriptors.find(fd);
    const peer = socket instanceof UdpSocket ? socket.stoppedPeer : undefined;
    if (peer === undefined) return;
    this.loss = { atMs: this.kernel.nowMs, peer, what: `the name of ${this.kernel.host.ctx.roleOf(peer)} did not resolve` };
    this.unhandled.set(task, this.loss);
  }

  /** Whether the call that failed last has now succeeded on the same file. */
  private repeatsFailedCall({ descriptors }: Task, name: string, fd: number, result: number | Blocked): boolean {
    if (this.failed?.name !== name || this.kernel.host.life === undefined) return false;
    return typeof result === "number" && result > 0 && descriptors.find(fd) === this.failed.file;
  }

  private onSocketCall(task: Task, name: string, fd: number, result: number): void {
    const socket = task.descriptors.find(fd);
    if (!(socket instanceof TcpSocket)) return;
    const { remote } = socket;
    if (result > 0) this.lastTransfers.set(task.process, { socket, isSend: !receivingCalls.has(name), atMs: this.kernel.nowMs });
    if (result > 0 && receivingCalls.has(name)) {
      this.awaitingResponse.delete(socket);
      this.unhandled.delete(task);
      if (this.loss?.peer === remote?.node) this.loss = undefined;
      return;
    }
    const { host, container } = this.kernel;
    // A server must survive whatever happens to its clients.
    if (remote === undefined || !host.ctx.servers.includes(remote.node)) return;
    // Only in a pod can a fault strike another process of the same machine.
    if (remote.node === host.id && container?.sandbox === undefined) return;
    const hasWaited = name === "poll" || (!socket.isNonBlocking && socket.timeoutMs("read") !== undefined);
    // An idle connection times out too, so the peer must owe a response or be unavailable.
    const isOverdue = this.awaitingResponse.has(socket) || host.life?.isUnavailable(remote.node) === true;
    const hasTimedOut = result === -errorNumber("EAGAIN") && hasWaited && (isOverdue || !socket.isConnected);
    if (result > 0) this.awaitingResponse.add(socket);
    const isCutShort = result === 0 && receivingCalls.has(name) && remote.process?.isDead === true;
    if (!connectionErrors.includes(result) && !socket.hasFailed && !hasTimedOut && !isCutShort) return;
    this.loss = { atMs: this.kernel.nowMs, peer: remote.node, what: `a connection to ${host.ctx.roleOf(remote.node)} failed` };
    this.unhandled.set(task, this.loss);
  }
}
