/** Adds to a trace where tasks wait, and which tasks an event continues. */

import type { AwaitSite } from "../contract/sites.ts";
import type { EventLoop } from "../core/loop.ts";
import type { TaskNotes } from "../model/trace.ts";
import type { SimNode } from "../node/node.ts";
import type { Recorder } from "../trace/recorder.ts";
import type { Task } from "./task.ts";

/** An `await` or a `then` in the user's code whose promise is not settled. */
interface Wait extends AwaitSite {
  readonly sinceUs: number;
  /** The number of the callback or handler that began the wait. */
  readonly turn: number;
}

export class TaskTrace {
  private readonly loop: EventLoop;
  private readonly recorder: Recorder;
  private readonly nodes: readonly SimNode[];
  private readonly pending = new Map<Task, Map<object, Wait>>();
  /** The tasks that have run during this event, each with the line at which it continued. */
  private readonly running = new Map<Task, string | undefined>();
  private readonly continued = new Map<number, string | undefined>();
  private turn = 0;
  /**
   * The timeouts that were logged as uncaught, by their promises, and the errors of the timeouts that were awaited later, by
   * their log events.
   */
  private readonly timeouts = new Map<object, readonly [event: object, error: Error]>();
  private readonly awaitedLater = new Map<unknown, Error>();

  constructor(loop: EventLoop, recorder: Recorder, nodes: readonly SimNode[]) {
    this.loop = loop;
    this.recorder = recorder;
    this.nodes = nodes;
  }

  waits(promise: object, parent: object, task: Task, place: AwaitSite | undefined): void {
    if (place === undefined) return;
    const own = this.pending.get(task) ?? this.pending.set(task, new Map()).get(task)!;
    // V8 wraps an awaited value that is not a promise in a new promise, which also looks like a wait.
    if (own.get(parent)?.isAwait === true) own.delete(parent);
    own.set(promise, { ...place, sinceUs: this.loop.nowUs, turn: this.turn });
    if (!this.running.has(task)) this.running.set(task, undefined);
  }

  continues(promise: object, task: Task): void {
    this.turn++;
    const own = this.pending.get(task);
    const wait = own?.get(promise);
    if (wait === undefined) return;
    own!.delete(promise);
    if (own!.size === 0) this.pending.delete(task);
    if (!wait.isAwait) return;
    this.running.set(task, this.running.get(task) ?? wait.site);
    this.continued.set(task.record, this.running.get(task));
  }

  /** The response to the call that this record has delivered is being sent. */
  responds(record: number): void {
    if (!this.continued.has(record)) this.continued.set(record, undefined);
  }

  /** The promise was rejected while nothing waited for it, which the log line with this `event` says. */
  unawaited(promise: object, event: object, error: Error): void {
    this.timeouts.set(promise, [event, error]);
  }

  awaitedLate(promise: object): void {
    const timeout = this.timeouts.get(promise);
    if (timeout !== undefined) this.awaitedLater.set(...timeout);
  }

  /** The innermost line at which the task has continued during this event. */
  lastSiteOf(task: Task): string | undefined {
    return this.running.get(task);
  }

  /** All callbacks of the event with this record have run. */
  settled(record: number): void {
    this.turn++;
    const continues = [...this.continued].flatMap(([n, site]) => (n === record ? [] : [{ n, ...(site && { site }) }]));
    const [waitsAt] = [...this.running.keys()].flatMap((task) => (task.record === record ? this.waitsOf(task) : []));
    if (continues.length > 0) this.note(record, { continues });
    if (waitsAt !== undefined) this.note(record, { waitsAt: waitsAt.site });
    this.running.clear();
    this.continued.clear();
  }

  note(n: number, notes: TaskNotes): void {
    const record = this.recorder.trace[n - 1];
    if (record !== undefined) Object.assign(record, { task: { ...record.task, ...notes } });
  }

  /** The run is over. Notes the tasks that still wait, unless a crash has discarded them. */
  close(): void {
    if (this.awaitedLater.size > 0) this.correctTimeouts();
    for (const task of this.pending.keys()) {
      if (!this.nodes.some(({ context }) => context === task.context)) continue;
      const waits = this.waitsOf(task);
      this.note(task.record, { unfinished: { sites: [...new Set(waits.map(({ site }) => site))], sinceUs: waits[0]!.sinceUs } });
    }
    this.pending.clear();
  }

  private correctTimeouts(): void {
    for (const record of this.recorder.trace) {
      const error = record.kind === "log" ? this.awaitedLater.get(record.event) : undefined;
      if (error === undefined) continue;
      const message = `a promise that is awaited later is rejected with ${error.name}: ${error.message}`;
      Object.assign(record, { message, event: { kind: "awaited-later" } });
    }
  }

  /**
   * The innermost wait comes first. A function begins to wait before its caller does, and its later waits begin in later turns.
   */
  private waitsOf(task: Task): Wait[] {
    const all = [...(this.pending.get(task)?.values() ?? [])];
    all.sort((a, b) => Number(b.isAwait) - Number(a.isAwait) || b.turn - a.turn);
    // The task has gone past a `then` from before its last `await`, such as the `then` on the loser of a race.
    return all.filter(({ isAwait, turn }) => isAwait || !all[0]!.isAwait || turn >= all[0]!.turn);
  }
}
