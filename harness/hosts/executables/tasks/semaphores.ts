/**
 * The sets of System V semaphores, and the threads that wait for them. As on Linux, the thread that changes a value also performs the operations
 * that have waited for it, so no other thread can come in between.
 */

import { SEMMNI, SEMVMX } from "../../syscalls/abi/semaphores.ts";
import { errorNumber, fail } from "../../syscalls/failure.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import type { Blocked } from "../../syscalls/task.ts";
import type { LinuxProcess, Thread } from "./tasks.ts";

/** struct sembuf. */
export interface Operation {
  readonly index: number;
  /** 0 waits until the value is zero. */
  readonly change: number;
  readonly mayWait: boolean;
  /** Whether it is reverted when the process ends. */
  readonly isUndone: boolean;
}

export interface Owner {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

interface Waiter {
  readonly thread: Thread;
  readonly operations: readonly Operation[];
  readonly blocked: Blocked;
  /** The first of its operations that cannot be performed. */
  obstacle: Operation;
  /** That of its call, once it is decided. */
  result?: number;
}

export class SemaphoreSet {
  readonly key: number;
  readonly values: number[];
  /** For each semaphore, the process that has used it last. */
  readonly lastPids: number[];
  readonly creator: Owner;
  owner: Owner;
  /** Since the epoch: the last operation, or 0, and the last change by `semctl`. */
  operatedSeconds = 0;
  changedSeconds: number;
  private readonly kernel: Kernel;
  /** What is added to the semaphores when a process ends, by their indexes. */
  private readonly adjustments = new Map<LinuxProcess, Map<number, number>>();
  /** The oldest first. */
  private queue: Waiter[] = [];

  constructor(kernel: Kernel, key: number, count: number, creator: Owner) {
    this.kernel = kernel;
    this.key = key;
    this.values = new Array<number>(count).fill(0);
    this.lastPids = [...this.values];
    this.creator = creator;
    this.owner = creator;
    this.changedSeconds = this.nowSeconds;
  }

  /** Performs all operations at once, as soon as that is possible. `untilMs`: on the clock of `nowMs`. */
  operate(thread: Thread, operations: readonly Operation[], untilMs: number | undefined): number | Blocked {
    const outcome = this.attempt(thread.process, operations);
    if (outcome === 0) this.serveWaiters();
    if (typeof outcome === "number") return outcome;
    const blocked: Blocked = {
      isOver: () => waiter.result !== undefined,
      finish: () => waiter.result!,
      untilMs,
      onTimeout: () => -errorNumber("EAGAIN"),
      onSignal: "fail",
    };
    const waiter: Waiter = { thread, operations, blocked, obstacle: outcome };
    this.queue = [...this.waiters, waiter];
    return blocked;
  }

  /** How many threads wait for a semaphore to become zero, or else to grow. */
  countWaiters(index: number, isForZero: boolean): number {
    return this.waiters.filter(({ obstacle }) => obstacle.index === index && (obstacle.change === 0) === isForZero).length;
  }

  /** Sets the semaphores from `first` on, which also discards their adjustments. */
  assign({ pid }: LinuxProcess, first: number, values: readonly number[]): void {
    for (const [i, value] of values.entries()) {
      this.values[first + i] = value;
      this.lastPids[first + i] = pid;
      for (const adjustments of this.adjustments.values()) adjustments.delete(first + i);
    }
    this.changedSeconds = this.nowSeconds;
    this.serveWaiters();
  }

  changeOwner(owner: Owner): void {
    this.owner = owner;
    this.changedSeconds = this.nowSeconds;
  }

  /** Reverts the operations that a process has made with SEM_UNDO, as far as the range of the values allows. */
  undo(process: LinuxProcess): void {
    const adjustments = this.adjustments.get(process);
    if (adjustments === undefined) return;
    this.adjustments.delete(process);
    for (const [index, adjustment] of adjustments) {
      if (adjustment === 0) continue;
      this.values[index] = Math.max(0, Math.min(SEMVMX, this.values[index]! + adjustment));
      this.lastPids[index] = process.pid;
    }
    this.operatedSeconds = this.nowSeconds;
    this.serveWaiters();
  }

  /** Ends all waits, because the set is removed. */
  close(): void {
    for (const waiter of this.waiters) waiter.result = -errorNumber("EIDRM");
  }

  private get nowSeconds(): number {
    return Math.floor(this.kernel.clock.wallMs / 1_000);
  }

  /** Without those that a signal, a timeout or their end has taken out of the call. */
  private get waiters(): Waiter[] {
    return this.queue.filter(
      ({ thread, blocked, result }) => result === undefined && thread.blocked === blocked && !thread.hasEnded,
    );
  }

  /** Returns the result of the call, or else the operation that has to wait. Unless that is 0, nothing has changed. */
  private attempt(process: LinuxProcess, operations: readonly Operation[]): number | Operation {
    const values = new Map<number, number>();
    const adjustments = new Map(this.adjustments.get(process));
    for (const operation of operations) {
      const { index, change, mayWait, isUndone } = operation;
      const value = (values.get(index) ?? this.values[index]!) + change;
      if (change === 0 ? value !== 0 : value < 0) return mayWait ? operation : -errorNumber("EAGAIN");
      const adjustment = (adjustments.get(index) ?? 0) - (isUndone ? change : 0);
      if (value > SEMVMX || adjustment > SEMVMX || adjustment < -SEMVMX - 1) return -errorNumber("ERANGE");
      values.set(index, value);
      if (isUndone) adjustments.set(index, adjustment);
    }
    for (const [index, value] of values) {
      this.values[index] = value;
      this.lastPids[index] = process.pid;
    }
    if (adjustments.size > 0) this.adjustments.set(process, adjustments);
    this.operatedSeconds = this.nowSeconds;
    return 0;
  }

  /** A success may let an earlier waiter proceed. Those that only wait for zero come first, so that they miss none. */
  private serveWaiters(): void {
    const changes = ({ operations }: Waiter): number => Number(operations.some(({ change }) => change !== 0));
    let hasServed = true;
    while (hasServed) hasServed = this.waiters.sort((a, b) => changes(a) - changes(b)).some((waiter) => this.serve(waiter));
  }

  /** Returns whether its operations were performed. */
  private serve(waiter: Waiter): boolean {
    const { process } = waiter.thread;
    if (process.fatalSignal !== undefined) return false;
    // On Linux, a stop interrupts the call, so a stopped process takes no semaphore.
    const outcome = process.isStopped ? -errorNumber("EINTR") : this.attempt(process, waiter.operations);
    if (typeof outcome === "number") waiter.result = outcome;
    else waiter.obstacle = outcome;
    return outcome === 0;
  }
}

/** All sets, by id. A part of the kernel. */
export class Semaphores {
  readonly byId = new Map<number, SemaphoreSet>();
  private nextId = 1;

  /** Returns its id. @throws Failure ENOSPC */
  add(set: SemaphoreSet): number {
    if (this.byId.size >= SEMMNI) fail("ENOSPC");
    this.byId.set(this.nextId, set);
    return this.nextId++;
  }

  /** @throws Failure EINVAL */
  get(id: number): SemaphoreSet {
    return this.byId.get(id) ?? fail("EINVAL");
  }

  remove(id: number): void {
    this.get(id).close();
    this.byId.delete(id);
  }

  /** Call it when the threads of the process have ended. */
  onExit(process: LinuxProcess): void {
    for (const set of this.byId.values()) set.undo(process);
  }
}
