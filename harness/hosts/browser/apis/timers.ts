/** A page's timers, animation frames and idle callbacks. A hidden tab gets no frames, and its timers only at whole seconds. */

import type { Task } from "../../machine/loop.ts";
import type { PageLoad } from "../page-load.ts";

type Callback = (...args: unknown[]) => unknown;

/** As in the HTML standard, timers that are nested deeper than this wait at least `nestedMs`. */
const maxNesting = 5;
const nestedMs = 4;
const throttledMs = 1_000;
const frameMs = 16;

class Timers {
  private readonly load: PageLoad;
  /** By id. A timer that waits for the next wake-up of a hidden tab keeps its last task. */
  private readonly active = new Map<number, Task>();
  private readonly overdue: (() => void)[] = [];
  private wakeUp: Task | undefined;
  private lastId = 0;
  private nesting = 0;

  constructor(load: PageLoad) {
    this.load = load;
    load.onVisibility.push(() => load.isHidden || this.wake());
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
      if (typeof handler === "function") (handler as Callback)(...args);
    };
    const delayMs = depth > maxNesting ? Math.max(askedMs, nestedMs) : askedMs;
    // A chain of promises resets no nesting, but one through a message does. So even the shortest timer takes some time.
    active.set(
      id,
      load.app.loop.after(Math.max(delayMs, 0.01), () => (load.isHidden ? this.postpone(run) : run())),
    );
    return id;
  }

  clear(id: unknown): void {
    this.active.get(Number(id))?.cancel();
    this.active.delete(Number(id));
  }

  private postpone(run: () => void): void {
    const { app, machine } = this.load;
    this.overdue.push(run);
    // An interval of a second is due a few microseconds after the wake-up that has started it, and must not wait for another second.
    const sinceMs = machine.elapsed() % throttledMs;
    this.wakeUp ??= app.loop.after(sinceMs < 0.005 ? 0 : throttledMs - sinceMs, () => this.wake());
  }

  private wake(): void {
    this.wakeUp?.cancel();
    this.wakeUp = undefined;
    for (const run of this.overdue.splice(0)) this.load.app.loop.after(0, run);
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

export function createTimers(load: PageLoad): Record<string, unknown> {
  const timers = new Timers(load);
  const clear = (id: unknown): void => timers.clear(id);
  // No time passes during a task, so a loop that works until the deadline must see it come closer.
  const idle = (callback: Callback) => (): void => {
    let remainingMs = 50;
    callback({ didTimeout: false, timeRemaining: () => (remainingMs = Math.max(0, remainingMs - 1)) });
  };
  return {
    setTimeout: (handler: unknown, timeout?: unknown, ...args: unknown[]) => timers.set(handler, timeout, args, false),
    setInterval: (handler: unknown, timeout?: unknown, ...args: unknown[]) => timers.set(handler, timeout, args, true),
    clearTimeout: clear,
    clearInterval: clear,
    requestIdleCallback: (callback: Callback) => timers.set(idle(callback), 1 + load.random() * frameMs, [], false),
    cancelIdleCallback: clear,
    ...createFrames(load),
  };
}
