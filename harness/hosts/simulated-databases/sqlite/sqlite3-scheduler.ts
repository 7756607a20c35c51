/**
 * Decides when each call on a connection of the package sqlite3 runs. A call waits in the connection's queue, then for the
 * thread pool, and then for the locks of other connections.
 */

import type { AppProcess } from "../../nodejs/app-process.ts";
import type { Connection } from "./connection.ts";
import { Failure } from "./engine.ts";

interface Call {
  readonly isExclusive: boolean;
  start(connection: Connection): void;
  /** The connection was closed first. */
  refuse(why: string): void;
}

/** The pauses of SQLite's busy handler, in ms. The last one repeats. */
const pausesMs = [1, 2, 5, 10, 15, 20, 25, 25, 25, 50, 50, 100];

export class Scheduler {
  /** Set while it is open. */
  connection: Connection | undefined;
  /** Told of each statement that begins. */
  trace: ((sql: string) => void) | undefined;
  private readonly proc: AppProcess;
  private readonly queue: Call[] = [];
  /** Calls that are in the thread pool. */
  private pending = 0;
  /** The call that began last lets no other run beside it. After `close` that stays so. */
  private isLocked = false;
  private isSerial = false;
  /** While a thread waits for a lock, it holds the connection. These are the jobs that came meanwhile. */
  private held: (() => void)[] | undefined;

  constructor(proc: AppProcess) {
    this.proc = proc;
  }

  private get isClosed(): boolean {
    return this.connection === undefined && this.isLocked;
  }

  schedule(isExclusive: boolean, start: Call["start"], refuse: Call["refuse"]): void {
    if (this.isClosed) refuse("Database is closed");
    else if (this.connection === undefined || ((this.isLocked || isExclusive || this.isSerial) && this.pending > 0)) {
      this.queue.push({ isExclusive: isExclusive || this.isSerial, start, refuse });
    } else {
      this.isLocked = isExclusive;
      start(this.connection);
    }
  }

  /** With `during`, the mode holds only for the calls that it makes. */
  setSerial(isSerial: boolean, during: (() => unknown) | undefined): void {
    const before = this.isSerial;
    this.isSerial = isSerial;
    if (during !== undefined) {
      during();
      this.isSerial = before;
    }
    this.startWaiting();
  }

  private startWaiting(): void {
    if (this.isClosed) for (const { refuse } of this.queue.splice(0)) refuse("Database handle is closed");
    while (this.connection !== undefined && this.queue.length > 0) {
      if ((this.isLocked || this.queue[0]!.isExclusive) && this.pending > 0) return;
      const { isExclusive, start } = this.queue.shift()!;
      this.isLocked = isExclusive;
      start(this.connection);
    }
  }

  /**
   * Does `work` in the thread pool, and calls `then` in a later turn. Work that finds a lock taken is tried again, with its last failure, until
   * the connection's busy timeout has passed. `last` runs after `then`, and before the connection's next calls.
   */
  inPool<T>(work: (earlier?: Failure) => T, then: (outcome: T | Failure) => void, last?: (outcome: T | Failure) => void): void {
    const { proc } = this;
    this.pending++;
    const attempt = (tries: number, waitedMs: number, earlier?: Failure): void => {
      let outcome: T | Failure;
      try {
        outcome = work(earlier);
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        if (waitedMs < error.waitsMs) {
          const ms = Math.min(pausesMs[tries] ?? pausesMs.at(-1)!, error.waitsMs - waitedMs);
          this.held ??= [];
          proc.after(ms, () => attempt(tries + 1, waitedMs + ms, error));
          return;
        }
        outcome = error;
      }
      const { held = [] } = this;
      this.held = undefined;
      for (const job of held) proc.after(0, job);
      proc.after(0, () => {
        // A statement's callback still counts as part of its work.
        if (last === undefined) this.pending--;
        proc.attempt(() => then(outcome));
        if (last !== undefined) this.pending--;
        last?.(outcome);
        this.startWaiting();
      });
    };
    const begin = proc.inContext((): void => {
      if (this.held === undefined) attempt(0, 0);
      else this.held.push(begin);
    });
    proc.soon(begin);
  }
}
