/** The thread that makes a system call, and the form of a handler: its arguments, its result, and how it waits. */

import type { Credentials } from "./container.ts";
import type { Descriptors } from "./descriptors.ts";
import type { Kernel } from "./kernel.ts";
import type { Memory } from "./memory.ts";

export type { Memory };

/** A range of memory. */
export interface Extent {
  readonly address: number;
  readonly length: number;
}

/** What /proc shows of a thread. */
export interface ThreadState {
  readonly tid: number;
  name: string;
  /** Running, sleeping, stopped, or a zombie. */
  readonly state: "R" | "S" | "T" | "Z";
}

/** What the threads of a process share. */
export interface ProcessState {
  readonly pid: number;
  readonly parentPid: number;
  readonly descriptors: Descriptors;
  /** The working directory, without symbolic links. */
  directory: string;
  umask: number;
  /** The value of /proc/PID/oom_score_adj. Default: 0. */
  oomScoreAdjustment?: number | undefined;
  /** Only in a container. */
  credentials?: Credentials | undefined;
  /** Its source of random bytes, if that is not the kernel's. */
  readonly randomBytes?: ((length: number) => Buffer) | undefined;
  /** The limits that it has set, by resource. */
  readonly limits: Map<number, readonly [soft: number, hard: number]>;
  /** The path that the program sees as its own. */
  readonly executable: string;
  readonly argv: readonly string[];
  /** Each as NAME=value. */
  readonly environment: readonly string[];
  readonly groupId: number;
  readonly sessionId: number;
  /** On the monotonic clock. */
  readonly startedNs: number;
  /** Those that have not ended. */
  readonly threads: readonly ThreadState[];
  /** The thread that has the id of the process, even if it has ended. */
  readonly mainThread: ThreadState;
  /** The text of /proc/PID/maps. */
  describeMappings(): string;
}

/** A thread. */
export interface Task {
  readonly kernel: Kernel;
  readonly process: ProcessState;
  readonly tid: number;
  readonly memory: Memory;
  readonly descriptors: Descriptors;
  /** The bytes that `write`, `pwrite64` or `sendto` passes; possibly only the first of them. They are valid until memory is read. */
  payload(address: number, length: number): Buffer;
  /** The same for `writev` and `pwritev`, which pass a list of struct iovec. */
  payloadOfVectors(at: number, count: number): Buffer;
  /** All processes of the machine by id, with the zombies. */
  readonly processes: ReadonlyMap<number, ProcessState>;
  /** Another process of the machine, or this one. Undefined for a zombie. */
  findProcess(pid: number): ProcessState | undefined;
  /** Sends SIGPIPE to the thread. */
  onBrokenPipe(): void;
  /** Replaces the signal mask by the one at this address until the call returns, as `ppoll` does. 0 changes nothing. */
  maskSignalsDuringCall(at: number): void;
}

/** A call that cannot return yet. */
export interface Blocked {
  /** Whether the call should be made again now. It is asked often, so it must be cheap and change nothing. */
  isOver(): boolean;
  /** When it is made again at the latest, on the clock of `nowMs`. */
  readonly untilMs?: number | undefined;
  /** Handles the repeated call, instead of the usual handler. It must take pointers from its own arguments, since a stack may move. */
  readonly resume?: Handler;
  /** Gives the result if `untilMs` has come and the wait is not over. It must not fail. */
  readonly onTimeout?: () => number;
  /** Gives the result of a call that needs nothing more from the process, which then does not repeat it. It must not fail. */
  readonly finish?: () => number;
  /**
   * What follows when a signal handler is to run. "restart", the default: the call fails with EINTR, unless the handler has SA_RESTART.
   * "fail": it always does. "wait": the handler runs after the call. A function gives the result of the call.
   */
  readonly onSignal?: "restart" | "fail" | "wait" | (() => number);
}

export type Arguments = [a: number, b: number, c: number, d: number, e: number, f: number];

/** No result means 0. */
export type Result = number | Blocked | undefined;

/** Gets the arguments of a call, as signed integers: see abi/arguments.ts. @throws Failure, FileError or DiskError */
export type Handler<T extends Task = Task> = ((task: T, ...args: Arguments) => Result) | ((task: T, ...args: Arguments) => void);

export function randomBytesOf({ process, kernel }: Task, length: number): Buffer {
  return process.randomBytes?.(length) ?? kernel.randomBytes(length);
}

/** Writes a result to where the program has asked for it. The address 0 means that it has not. */
export function giveOptional({ memory }: Task, address: number, bytes: Uint8Array): void {
  if (address !== 0) memory.write(address, bytes);
}
