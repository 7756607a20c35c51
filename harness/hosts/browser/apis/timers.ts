/**
 * A page's timers, animation frames and idle callbacks.
 *
 * A hidden tab gets no frames, and Chromium throttles each of its timers by how it was set. A timer is *nested* if the callback of another
 * has set it, and each repetition of an interval is nested one level deeper.
 *
 *     no delay, and not deeply nested     it is not throttled
 *     a delay, and not deeply nested      it waits for the next whole second
 *     deeply nested                       the same for five minutes. Then such timers run together, once a minute
 */

import type { Task } from "../../machine/loop.ts";
import type { PageLoad } from "../page-load.ts";
import { isCallOn } from "./receivers.ts";

type Callback = (...args: unknown[]) => unknown;

/** As in the HTML standard, timers that are nested deeper than this wait at least `nestedMs`. */
const maxNesting = 5;
const nestedMs = 4;
const secondMs = 1_000;
const minuteMs = 60_000;
/** A tab that has been hidden for this long is throttled intensively. */
const graceMs = 5 * minuteMs;
const frameMs = 16;

/** The time until the next multiple of `periodMs`. An interval is due a few microseconds after the wake-up that has started it, and must not wait. */
function untilNext(periodMs: number, nowMs: number): number {
  const sinceMs = nowMs % periodMs;
  return sinceMs < 0.005 ? 0 : periodMs - sinceMs;
}

/** Timers that are due in a hidden tab, and wait for the same wake-up. */
class ThrottledQueue {
  /** By the stopwatch of the machine, in ms. */
  lastWakeUpMs = Number.NEGATIVE_INFINITY;
  private readonly load: PageLoad;
  private readonly overdue: (() => void)[] = [];
  private wakeUp: Task | undefined;

  constructor(load: PageLoad) {
    this.load = load;
    load.onVisibility.push(() => load.isHidden || this.wake());
  }

  add(run: () => void, waitMs: number): void {
    this.overdue.push(run);
    this.wakeUp ??= this.load.app.loop.after(waitMs, () => this.wake());
  }

  private wake(): void {
    this.lastWakeUpMs = this.load.machine.elapsed();
    this.wakeUp?.cancel();
    this.wakeUp = undefined;
    for (const run of this.overdue.splice(0)) this.load.app.loop.after(0, run);
  }
}

class Timers {
  private readonly load: PageLoad;
  private readonly global: object;
  /** By id. A timer that waits for the next wake-up of a hidden tab keeps its last task. */
  private readonly active = new Map<number, Task>();
  private readonly throttled: ThrottledQueue;
  private readonly intensive: ThrottledQueue;
  private hiddenSinceMs: number;
  private lastId = 0;
  private nesting = 0;

  constructor(load: PageLoad, global: object) {
    this.load = load;
    this.global = global;
    this.throttled = new ThrottledQueue(load);
    this.intensive = new ThrottledQueue(load);
    this.hiddenSinceMs = load.machine.elapsed();
    load.onVisibility.push(() => {
      this.hiddenSinceMs = load.machine.elapsed();
    });
  }

  set(handler: unknown, timeout: unknown, args: readonly unknown[], repeats: boolean, id = ++this.lastId): number {
    const { load, active } = this;
    const depth = this.nesting;
    const askedMs = Math.max(0, Number(timeout) | 0);
    const run = (): void => {
      if (!active.has(id) || load.isUnloaded) return;
      this.nesting = depth + 1;
      load.afterTask(() => {
        this.nesting = 0;
      });
      if (repeats) this.set(handler, timeout, args, true, id);
      else active.delete(id);
      if (typeof handler === "function") Reflect.apply(handler, this.global, args);
    };
    const isDeep = depth > maxNesting;
    const delayMs = isDeep ? Math.max(askedMs, nestedMs) : askedMs;
    // A chain of promises resets no nesting, but one through a message does. So even the shortest timer takes some time.
    active.set(
      id,
      load.app.loop.after(Math.max(delayMs, 0.01), () => (load.isHidden && delayMs > 0 ? this.postpone(run, isDeep) : run())),
    );
    return id;
  }

  clear(id: unknown): void {
    this.active.get(Number(id))?.cancel();
    this.active.delete(Number(id));
  }

  private postpone(run: () => void, isDeep: boolean): void {
    const { throttled, intensive } = this;
    const nowMs = this.load.machine.elapsed();
    if (!isDeep || nowMs - this.hiddenSinceMs < graceMs) {
      throttled.add(run, untilNext(secondMs, nowMs));
      if (isDeep) intensive.lastWakeUpMs = nowMs;
      return;
    }
    // A minute without a wake-up also permits one, so that a long interval is not late.
    const quietMs = Math.max(nowMs, intensive.lastWakeUpMs + minuteMs);
    intensive.add(run, Math.min(untilNext(minuteMs, nowMs), quietMs - nowMs + untilNext(secondMs, quietMs)));
  }
}

function createFrames(load: PageLoad): Record<string, unknown> {
  const { app, machine } = load;
  const callbacks = new Map<number, Callback>();
  let lastId = 0;
  let isRequested = false;
  const paint = (): void => {
    isRequested = false;
    const atMs = load.now();
    for (const [id, callback] of [...callbacks]) if (!load.isHidden && callbacks.delete(id)) app.act(() => callback(atMs));
  };
  const requestFrame = (): void => {
    if (isRequested || load.isHidden || callbacks.size === 0) return;
    isRequested = true;
    // A task may run a microsecond early, and must not get the same frame again.
    app.loop.after(frameMs - ((machine.elapsed() + 0.005) % frameMs) + 0.005, paint);
  };
  load.onVisibility.push(requestFrame);
  return {
    requestAnimationFrame(callback: Callback): number {
      if (typeof callback !== "function") throw new TypeError("The callback of requestAnimationFrame is not a function.");
      callbacks.set(++lastId, callback);
      requestFrame();
      return lastId;
    },
    cancelAnimationFrame: (id: number): void => void callbacks.delete(id),
  };
}

/** Makes functions refuse to be called as methods of any object but `global`, as a browser's do. */
function onlyOn(global: object, functions: Record<string, unknown>): Record<string, unknown> {
  const checked = ([name, call]: [string, unknown]): [string, unknown] => [
    name,
    function (this: unknown, ...args: unknown[]): unknown {
      if (!isCallOn(global, this)) throw new TypeError("Illegal invocation");
      return (call as Callback)(...args);
    },
  ];
  return Object.fromEntries(Object.entries(functions).map(checked));
}

/** `global`: the receiver of the callbacks. */
export function createTimers(load: PageLoad, global: object): Record<string, unknown> {
  const timers = new Timers(load, global);
  const clear = (id: unknown): void => timers.clear(id);
  // No time passes during a task, so a loop that works until the deadline must see it come closer.
  const idle = (callback: Callback) => (): void => {
    let remainingMs = 50;
    callback({ didTimeout: false, timeRemaining: () => (remainingMs = Math.max(0, remainingMs - 1)) });
  };
  return onlyOn(global, {
    setTimeout: (handler: unknown, timeout?: unknown, ...args: unknown[]) => timers.set(handler, timeout, args, false),
    setInterval: (handler: unknown, timeout?: unknown, ...args: unknown[]) => timers.set(handler, timeout, args, true),
    clearTimeout: clear,
    clearInterval: clear,
    ...(load.worker === undefined && {
      requestIdleCallback: (callback: Callback) => timers.set(idle(callback), 1 + load.random() * frameMs, [], false),
      cancelIdleCallback: clear,
    }),
    ...((load.worker?.kind ?? "dedicated") === "dedicated" && createFrames(load)),
  });
}
