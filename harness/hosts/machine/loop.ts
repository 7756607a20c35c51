/**
 * The event loop of a hosted process. Tasks run in order of due time, then in the order of scheduling. A pause or a slow node makes tasks late,
 * but no fault loses one or changes their order. Callers turn a program's invalid delay into a number, as the real platform does.
 */

import { assertInvariant } from "../../sim/core/assert.ts";
import type { Segment } from "./network/segment.ts";

/** The number of the running handler's record in the trace; 0 without a trace. */
export const running = { record: 0 };

/** The resolution of timers, in ms. The simulator counts in whole microseconds. */
export const tickMs = 0.001;

/** A scheduled callback. */
export class Task {
  readonly scheduledBy = running.record;
  /** When it was scheduled, in ms of the stopwatch. */
  scheduledAtMs = 0;
  dueMs: number;
  readonly order: number;
  run: (() => void) | undefined;
  occasion: Segment | undefined = undefined;
  follows = 0;
  timerSetBy: number | undefined = undefined;
  private readonly referenced: Set<Task>;

  constructor(dueMs: number, order: number, run: () => void, referenced: Set<Task>) {
    this.referenced = referenced.add(this);
    this.dueMs = dueMs;
    this.order = order;
    this.run = run;
  }

  /** Whether it is still to run, and keeps its process alive. */
  get isReferenced(): boolean {
    return this.referenced.has(this);
  }

  cancel(): void {
    this.run = undefined;
    this.unref();
  }

  /** Lets the task keep its process alive, as it does at first. Only for a task that has not run yet. */
  ref(): this {
    if (this.run !== undefined) this.referenced.add(this);
    return this;
  }

  /** Lets the process end before the task is due. */
  unref(): this {
    this.referenced.delete(this);
    return this;
  }
}

export class EventLoop {
  /** The segment that set the current work going. Tasks inherit it. */
  occasion: Segment | undefined = undefined;
  /** The trace record of the input to which the current work belongs, or 0. Tasks inherit it. Only stories use it. */
  follows = 0;
  /** If the current task is a timer that follows no input: the input whose work has set it, or 0. */
  timerSetBy: number | undefined = undefined;
  private readonly heap: Task[] = [];
  private readonly referenced = new Set<Task>();
  private count = 0;
  private readonly now: () => number;

  /** `now`: the stopwatch of the machine, in ms. */
  constructor(now: () => number) {
    this.now = now;
  }

  /** Schedules a task in `ms` milliseconds. Tasks due at the same time keep their order. */
  after(ms: number, run: () => void): Task {
    const task = new Task(this.now() + ms, ++this.count, run, this.referenced);
    task.scheduledAtMs = task.dueMs - ms;
    task.occasion = this.occasion;
    task.follows = this.follows;
    this.push(task);
    return task;
  }

  /** Makes a task due in `ms` milliseconds, whether it is waiting or has just been taken. */
  move(task: Task, ms: number): void {
    const others = this.heap.splice(0).filter((other) => other !== task && other.run !== undefined);
    task.scheduledAtMs = this.now();
    task.dueMs = task.scheduledAtMs + ms;
    for (const one of [...others, task]) this.push(one);
  }

  /** When the next task is due, in ms of the stopwatch; undefined when there is none. */
  get next(): number | undefined {
    while (this.heap.length > 0 && this.heap[0]!.run === undefined) this.pop();
    return this.heap[0]?.dueMs;
  }

  /** Removes and returns the next task, if it is due. */
  takeDue(): Task | undefined {
    const { next } = this;
    if (next === undefined || next > this.now() + tickMs) return undefined;
    const task = this.pop().unref();
    this.occasion = task.occasion;
    this.follows = task.follows;
    this.timerSetBy = task.timerSetBy;
    return task;
  }

  /** The waiting tasks that keep the process alive. */
  get referencedTasks(): readonly Task[] {
    return [...this.referenced];
  }

  /** Whether a task waits that keeps the process alive. */
  get isAlive(): boolean {
    return this.referenced.size > 0;
  }

  clear(): void {
    this.heap.length = 0;
    this.referenced.clear();
  }

  private push(task: Task): void {
    // NaN compares with nothing, so it would silently break the order of the heap.
    assertInvariant(!Number.isNaN(task.dueMs), "a task has a time");
    const { heap } = this;
    let at = heap.length;
    heap.push(task);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!isBefore(task, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = task;
  }

  private pop(): Task {
    const { heap } = this;
    const first = heap[0]!;
    const last = heap.pop()!;
    if (heap.length === 0) return first;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!isBefore(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
    return first;
  }
}

function isBefore(a: Task, b: Task): boolean {
  return a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order);
}
