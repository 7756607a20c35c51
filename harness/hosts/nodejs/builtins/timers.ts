/** Implements node:timers, node:timers/promises and the global timer functions on the machine's simulated monotonic clock. */

import { promisify } from "node:util";
import { earlyByUs } from "../../../sim/ambient/early.ts";
import type { Task } from "../../machine/loop.ts";
import { isMutated } from "../acts.ts";
import type { AppProcess } from "../app-process.ts";
import { forLineOfNow } from "../places.ts";
import { checkDuration, checkFunction } from "./arguments.ts";

const longest = 2 ** 31 - 1;
/** This many immediates in a row take no time. Each further one takes 1 ms. */
const freeImmediates = 5_000;

/** Normalizes a delay as Node does: whole ms, and 1 if it is invalid or out of range. */
function delay(ms: unknown): number {
  const whole = Math.trunc(Number(ms));
  return whole >= 1 && whole <= longest ? whole : 1;
}

/**
 * How much earlier than after `ms` a timer runs. A client is not under test, and the instruments of the workload `api` know a timer by its
 * delay, so their timers are exact.
 */
function earlyByMs({ host, pid }: AppProcess, ms: number): number {
  if (ms === 0 || host.isClient || host.instruments !== undefined) return 0;
  // Slightly less than all of it, so that rounding cannot swap two timers that would be due at the same time.
  return earlyByUs(pid, Math.round((host.elapsed() + ms) * 1_000)) * 0.000_999;
}

/** Timers by their numbers, and the last number given. */
type Numbers = Map<number, Timeout> & { last: number };
type Callback = (...args: unknown[]) => void;

/** What setTimeout and setInterval return. */
class Timeout {
  /** Packages read this field of Node's timers. */
  _idleTimeout: number;
  private readonly proc: AppProcess;
  private readonly ms: number;
  private readonly run: () => void;
  private readonly repeats: boolean;
  private readonly numbers: Numbers;
  private task: Task | undefined;
  private isClosed = false;
  private hasReference = true;
  private number: number | undefined;

  constructor(proc: AppProcess, numbers: Numbers, ms: number, run: () => void, repeats: boolean) {
    this.proc = proc;
    this.numbers = numbers;
    this.ms = ms;
    this._idleTimeout = ms;
    this.run = proc.inContext(forLineOfNow(run));
    this.repeats = repeats;
    this.set();
  }

  private set(): void {
    const ms = this.proc.polls.delayFor(this.ms);
    this.task = this.proc.schedule(
      ms - earlyByMs(this.proc, ms),
      () => {
        this.task = undefined;
        this.proc.polls.onTimer(ms - this.ms);
        if (this.repeats) this.set();
        else this.forget();
        this.run();
      },
      this.repeats,
    );
    if (!this.hasReference) this.task.unref();
    if (this.proc.hasIndependentTimers && (this.ms > 1 || this.repeats))
      Object.assign(this.task, { follows: 0, timerSetBy: this.task.follows });
  }

  /** Packages read this field of Node's timers. */
  get _destroyed(): boolean {
    return this.task === undefined;
  }

  refresh(): this {
    if (this.isClosed) return this;
    this.task?.cancel();
    this.set();
    return this;
  }

  close(): this {
    this.isClosed = true;
    this._idleTimeout = -1;
    this.task?.cancel();
    this.task = undefined;
    this.forget();
    return this;
  }

  private forget(): void {
    if (this.number !== undefined) this.numbers.delete(this.number);
  }

  ref(): this {
    this.hasReference = true;
    this.task?.ref();
    return this;
  }
  unref(): this {
    this.hasReference = false;
    this.task?.unref();
    return this;
  }
  hasRef(): boolean {
    return this.hasReference;
  }

  /** Some programs keep a timer as a number. */
  [Symbol.toPrimitive](): number {
    if (this.number === undefined) {
      // Numbers are never reused, because a program may clear a timer that fired long ago.
      this.number = ++this.numbers.last;
      this.numbers.set(this.number, this);
    }
    return this.number;
  }

  [Symbol.dispose ?? Symbol.for("nodejs.dispose")](): void {
    this.close();
  }
}

export interface Timers {
  readonly setTimeout: (run: Callback, ms?: unknown, ...args: unknown[]) => Timeout;
  readonly setInterval: (run: Callback, ms?: unknown, ...args: unknown[]) => Timeout;
  readonly setImmediate: (run: Callback, ...args: unknown[]) => Timeout;
  readonly clearTimeout: (timer: unknown) => void;
  readonly clearInterval: (timer: unknown) => void;
  readonly clearImmediate: (timer: unknown) => void;
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

/** An object that is its own timer, by the functions that Node had before `refresh`. */
interface Enrolled {
  _idleTimeout?: number;
  _idleStart?: number;
  _idleNext?: unknown;
  _idlePrev?: unknown;
  _onTimeout?: () => void;
}

/** Node's own versions of these would start real timers. */
function makeEnrolling(proc: AppProcess, timers: Timers): object {
  const running = new WeakMap<Enrolled, Timeout>();
  const start = (item: Enrolled): Timeout | undefined => {
    if (item instanceof Timeout) return item.refresh();
    running.get(item)?.close();
    if (item._idleTimeout === undefined || item._idleTimeout < 0) return undefined;
    const timer = timers.setTimeout(() => item._onTimeout?.(), item._idleTimeout);
    Object.assign(item, { _idleStart: Math.floor(proc.host.elapsed() - proc.startedMs) + 1, _idleNext: timer, _idlePrev: timer });
    running.set(item, timer);
    return timer;
  };
  const unenroll = (item: Enrolled): void => {
    (item instanceof Timeout ? item : running.get(item))?.close();
    Object.assign(item, { _idleTimeout: -1 });
  };
  return {
    unenroll,
    enroll(item: Enrolled, ms: number) {
      checkDuration("msecs", ms);
      unenroll(item);
      item._idleTimeout = Math.min(ms, longest);
    },
    active: (item: Enrolled) => void start(item),
    _unrefActive: (item: Enrolled) => void start(item)?.unref(),
  };
}

export function makeTimers(proc: AppProcess): { readonly timers: Timers; readonly promises: object; enrolling(): object } {
  const numbers = Object.assign(new Map<number, Timeout>(), { last: 0 });
  const make = (run: Callback, ms: number, args: unknown[], repeats: boolean): Timeout => {
    checkFunction("callback", run);
    const timer: Timeout = new Timeout(proc, numbers, ms, () => Reflect.apply(run, timer, args), repeats);
    return ms > 0 && isMutated(proc, "timer") ? timer.close() : timer;
  };
  let lastImmediateMs = Number.NEGATIVE_INFINITY;
  let inARow = 0;
  /**
   * The delay of the next immediate. Time advances only when all processes wait, so polling with no delay would freeze
   * it.
   */
  const immediateMs = (): number => {
    const now = proc.host.elapsed();
    inARow = now - lastImmediateMs < 0.01 ? inARow + 1 : 0;
    const ms = inARow > freeImmediates ? 1 : 0;
    lastImmediateMs = now + ms;
    return ms;
  };
  const clear = (timer: unknown): void => {
    const found = timer instanceof Timeout ? timer : timer == null ? undefined : numbers.get(Number(timer));
    found?.close();
  };
  const immediates = new WeakSet<object>();
  const clearTimer = (timer: unknown): void => void (immediates.has(timer as object) || clear(timer));
  const timers: Timers = {
    setTimeout: (run, ms, ...args) => make(run, delay(ms), args, false),
    setInterval: (run, ms, ...args) => make(run, delay(ms), args, true),
    setImmediate(run, ...args) {
      const immediate = make(run, immediateMs(), args, false);
      immediates.add(immediate);
      return immediate;
    },
    clearTimeout: clearTimer,
    clearInterval: clearTimer,
    clearImmediate: clear,
  };

  const wait = (plan: (done: () => void) => Timeout, value: unknown, { signal, ref }: WaitOptions = {}): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const aborted = (): Error =>
        Object.assign(new Error("The operation was aborted", { cause: signal!.reason }), {
          name: "AbortError",
          code: "ABORT_ERR",
        });
      if (signal?.aborted === true) {
        reject(aborted());
        return;
      }
      const abort = (): void => {
        timer.close();
        reject(aborted());
      };
      const timer = plan(() => {
        signal?.removeEventListener("abort", abort);
        resolve(value);
      });
      if (ref === false) timer.unref();
      signal?.addEventListener("abort", abort, { once: true });
    });
  const later = (ms?: unknown, value?: unknown, options?: WaitOptions): Promise<unknown> =>
    wait((done) => timers.setTimeout(done, ms), value, options);
  const next = (value?: unknown, options?: WaitOptions): Promise<unknown> =>
    wait((done) => timers.setImmediate(done), value, options);
  const promises = {
    setTimeout: later,
    setImmediate: next,
    async *setInterval(ms?: unknown, value?: unknown, options?: WaitOptions) {
      for (;;) {
        await later(ms, undefined, options);
        yield value;
      }
    },
    scheduler: { wait: (ms: unknown, options?: WaitOptions) => later(ms, undefined, options), yield: () => next() },
  };
  Object.defineProperty(timers.setTimeout, promisify.custom, { value: later });
  Object.defineProperty(timers.setImmediate, promisify.custom, { value: next });
  return { timers, promises, enrolling: () => makeEnrolling(proc, timers) };
}
