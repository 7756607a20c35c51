/**
 * Stops the test's time while it waits for seedquake. It works on Node's timer objects, not on `setTimeout`, so it covers the timeouts of
 * all runners, of sockets and of `AbortSignal`, and fake timers do not affect it.
 */

import { currentRequest } from "./context.ts";
import { clearTimeout, monotonicMs, setTimeout } from "./hooks.ts";

const callback = Symbol("callback");
const postponed = Symbol("postponed");
const neverStops = Symbol("never stops");

interface Timer {
  [callback]?: unknown;
  [neverStops]?: true;
  /** Its own start, and the one that postponing it has set. */
  [postponed]?: { readonly startMs: number; readonly restartMs: number } | undefined;
  _idleStart: number;
  _idleTimeout: number;
  readonly _repeat: number | null;
  refresh(): void;
}

/** A period in which the timers that had started before `cutoffMs` stood still. Periods do not overlap. */
interface Stop {
  readonly cutoffMs: number;
  readonly fromMs: number;
  toMs?: number;
}

const minPollMs = 5;
/** A shorter timer may be one that a database driver needs. */
const minJobIntervalMs = 100;
let stopsJobs = false;
const stops: Stop[] = [];
const holds = new Set<{ readonly cutoffMs: number }>();
let stoppedSinceMs: number | undefined;
let earlierStopsMs = 0;

/** The clock of Node's timers. */
export function timerNowMs(): number {
  const probe = setTimeout(() => {}, 1);
  clearTimeout(probe);
  return (probe as unknown as Timer)._idleStart;
}

/** For how long the test's time has stood still in all. */
export const stoppedMs = (): number => earlierStopsMs + (stoppedSinceMs === undefined ? 0 : monotonicMs() - stoppedSinceMs);

function holdsChanged(): void {
  const nowMs = timerNowMs();
  const last = stops.at(-1);
  if (last !== undefined) last.toMs ??= nowMs;
  if (holds.size > 0) stops.push({ cutoffMs: Math.max(...[...holds].map(({ cutoffMs }) => cutoffMs)), fromMs: nowMs });
  earlierStopsMs = stoppedMs();
  stoppedSinceMs = holds.size > 0 ? monotonicMs() : undefined;
}

/** Stops the timers that have started before `cutoffMs`, by default all, until the returned function is called. Later ones run. */
export function stopTime(cutoffMs = timerNowMs() + 1): () => void {
  const hold = { cutoffMs };
  holds.add(hold);
  holdsChanged();
  return () => {
    if (holds.delete(hold)) holdsChanged();
  };
}

/** Stops the timers that have started so far, until the returned function is called, and at most for `maxMs`. */
export function stopTimeFor(maxMs: number): () => void {
  const resume = stopTime();
  const limit = Object.assign(setTimeout(resume, maxMs).unref(), { [neverStops]: true });
  return () => {
    clearTimeout(limit);
    resume();
  };
}

/** Takes the place of the callback of a timer that is due by the real clock. */
function fireOrPostpone(this: Timer, ...args: unknown[]): unknown {
  const earlier = this[postponed];
  const isRestarted = earlier === undefined || (this._repeat === null && earlier.restartMs !== this._idleStart);
  const startMs = isRestarted ? this._idleStart : earlier.startMs;
  const nowMs = timerNowMs();
  let owedMs = 0;
  for (let i = stops.length - 1; i >= 0 && (stops[i]!.toMs ?? nowMs) >= startMs; i--) {
    const { cutoffMs, fromMs, toMs = nowMs } = stops[i]!;
    if (startMs < cutoffMs) owedMs += toMs - Math.max(fromMs, startMs);
  }
  const last = stops.at(-1)!;
  const durationMs = this._idleTimeout;
  const isJob = stopsJobs && durationMs >= minJobIntervalMs && currentRequest()?.isAttempt !== true;
  const isStopped = last.toMs === undefined && (startMs < last.cutoffMs || isJob);
  const leftMs = startMs + durationMs + owedMs - nowMs;
  if (!isStopped && (owedMs === 0 || leftMs < 1 || this._repeat !== null)) {
    this[postponed] = undefined;
    return Reflect.apply(this[callback] as () => unknown, this, args);
  }
  // Node restarts an interval by itself, right after this call, so it only misses a tick.
  if (this._repeat === null) {
    this._idleTimeout = Math.max(leftMs, isStopped ? minPollMs : 1);
    this.refresh();
    this._idleTimeout = durationMs;
  }
  this[postponed] = { startMs, restartMs: this._idleStart };
  return undefined;
}

/** `withJobs`: timers that start while the time stands still wait too, unless a request has set them. That keeps pollers quiet. */
export function watchTimers(withJobs: boolean): void {
  stopsJobs = withJobs;
  const probe = setTimeout(() => {}, 1);
  clearTimeout(probe);
  Object.defineProperty(Object.getPrototypeOf(probe), "_onTimeout", {
    configurable: true,
    get(this: Timer) {
      return stops.length > 0 && this[callback] && !this[neverStops] ? fireOrPostpone : this[callback];
    },
    set(this: Timer, value: unknown) {
      if (value !== fireOrPostpone) this[callback] = value;
    },
  });
  const now = performance.now.bind(performance);
  Object.defineProperty(performance, "now", {
    configurable: true,
    writable: true,
    // The app may wait for this clock, so it goes on for the requests of attempts.
    value: () => now() - (currentRequest()?.isAttempt === true ? earlierStopsMs : stoppedMs()),
  });
}
