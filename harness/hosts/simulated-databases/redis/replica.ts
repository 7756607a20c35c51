/**
 * Simulates a Redis replica as a prefix of the primary's log. It is kept off the primary's disk, so that faults of that disk do not
 * reach it.
 */

import type { AppProcess } from "../../nodejs/app-process.ts";
import type { LogEntry } from "./server.ts";

/** How long after a write the replica has it, in ms. */
const lagMs = { min: 1, max: 100 };

export class RedisReplica {
  readonly address = "replica";
  private log: LogEntry[] = [];
  private inTransit: LogEntry[] = [];
  private isPromoted = false;
  private dueMs = 0;

  /** How many entries it has. */
  get offset(): number {
    return this.log.length;
  }

  /** What the next primary starts from, if a fail-over is under way. */
  get inheritance(): readonly LogEntry[] | undefined {
    return this.isPromoted ? this.log : undefined;
  }

  promote(): void {
    this.isPromoted = true;
  }

  /** Copies a primary that has just started. As in Redis, the replica thereby forgets what that primary has lost. */
  follow(log: readonly LogEntry[]): void {
    [this.log, this.inTransit, this.isPromoted, this.dueMs] = [[...log], [], false, 0];
  }

  /** A primary that shuts down waits until the replica has all of its log. */
  catchUp(): void {
    this.log = this.log.concat(this.inTransit.splice(0));
  }

  /** The entry is lost if the primary's process ends before it arrives. */
  send(proc: AppProcess, entry: LogEntry, acknowledged: () => void): void {
    const { host } = proc;
    // A microsecond between two entries keeps them in order, whatever the rounding.
    this.dueMs = Math.max(this.dueMs + 0.001, host.elapsed() + lagMs.min + (host.draw() % (lagMs.max - lagMs.min)));
    this.inTransit.push(entry);
    proc.after(this.dueMs - host.elapsed(), () => {
      this.log.push(this.inTransit.shift()!);
      acknowledged();
    });
  }
}
