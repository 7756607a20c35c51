/** Remembers the system calls that have failed because of the disk or of another server. They may explain why a process stops. */

import { getSystemErrorName } from "node:util";
import { DiskErrors } from "../machine/disk/disk-errors.ts";
import type { Exit, PeerError } from "../machine/process.ts";
import { isDiskError } from "./dispatch.ts";
import { errorNumber } from "./failure.ts";
import type { Kernel } from "./kernel.ts";
import { TcpSocket } from "./sockets/tcp.ts";
import type { Arguments, Blocked, ProcessState, Task } from "./task.ts";

const receivingCalls = new Set(["read", "readv", "recvfrom", "recvmsg"]);
/** The calls by which a program learns about the connection in their first argument. */
const socketCalls = new Set([...receivingCalls, "write", "writev", "sendto", "sendmsg", "sendfile", "connect", "getsockopt"]);
const connectionErrors = (["ECONNREFUSED", "ECONNRESET", "EPIPE", "ETIMEDOUT"] as const).map((name) => -errorNumber(name));

type Loss = Omit<PeerError, "isLastEvent">;

/** A part of the kernel. */
export class FailedCalls {
  private readonly kernel: Kernel;
  /** Those of all processes together. */
  private readonly disk = new DiskErrors();
  private readonly diskByProcess = new WeakMap<ProcessState, DiskErrors>();
  private lastDiskError = "";
  /** The latest loss of a peer that has sent nothing since. */
  private loss: Loss | undefined;
  /** For each thread that has neither waited nor received anything since it noticed a loss. */
  private readonly unhandled = new Map<Task, Loss>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  /** Called with the result of every system call. */
  onResult(task: Task, name: string, args: Readonly<Arguments>, result: number | Blocked): void {
    const { nowMs } = this.kernel;
    if (isDiskError(result)) {
      const own = this.diskByProcess.get(task.process) ?? new DiskErrors();
      this.diskByProcess.set(task.process, own);
      own.onFailure(nowMs);
      this.disk.onFailure(nowMs);
      this.lastDiskError = `${name} failed with ${getSystemErrorName(result as number)}`;
    } else if (name.endsWith("sync")) {
      this.disk.onSuccess(nowMs);
      this.diskByProcess.get(task.process)?.onSuccess(nowMs);
    } else if (typeof result !== "number") return;
    else if (socketCalls.has(name)) this.onSocketCall(task, name, args[0], result);
    // Runtimes implement the timeout of a socket by polling it alone.
    else if (name === "poll" && result === 0 && args[1] === 1 && args[2] > 0)
      this.onSocketCall(task, name, task.memory.read(args[0], 4).readInt32LE(), -errorNumber("ETIMEDOUT"));
  }

  /** The thread waits for new work, so it has dealt with any loss. */
  onWait(task: Task): void {
    this.unhandled.delete(task);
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

  private onSocketCall(task: Task, name: string, fd: number, result: number): void {
    const socket = task.descriptors.find(fd);
    if (!(socket instanceof TcpSocket)) return;
    const { remote } = socket;
    if (result > 0 && receivingCalls.has(name)) {
      this.unhandled.delete(task);
      if (this.loss?.peer === remote?.node) this.loss = undefined;
      return;
    }
    const { host } = this.kernel;
    // A server must survive whatever happens to its clients.
    if (remote === undefined || remote.node === host.id || !host.ctx.servers.includes(remote.node)) return;
    const hasTimedOut = result === -errorNumber("EAGAIN") && !socket.isNonBlocking && socket.timeoutMs("read") !== undefined;
    const isCutShort = result === 0 && receivingCalls.has(name) && remote.process?.isDead === true;
    if (!connectionErrors.includes(result) && !socket.hasFailed && !hasTimedOut && !isCutShort) return;
    this.loss = { peer: remote.node, what: `a connection to ${host.ctx.roleOf(remote.node)} failed` };
    this.unhandled.set(task, this.loss);
  }
}
