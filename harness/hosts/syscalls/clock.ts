/** The clocks of a machine as its programs read them, and the timers of its kernel. */

import type { ProcessHost } from "../machine/process.ts";
import { CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_TAI } from "./abi/process.ts";
import { msOfTimespec, wordIn } from "./abi/structures.ts";

export interface Timer {
  /** On the clock of `nowMs`. */
  readonly dueMs: number;
  run(): void;
}

/** The simulator counts in whole microseconds, so a time that is this close has come. */
export const toleranceMs = 0.001;

/** Programs seed their random numbers with the time. Servers that all read the same time would choose the same election timeouts forever. */
const maxWallOffsetNs = 100_000;

const isWallClock = (id: number): boolean => id === CLOCK_REALTIME || id === CLOCK_REALTIME_COARSE || id === CLOCK_TAI;

export class Clock {
  /** The time since the machine started. All deadlines are on this clock. */
  nowMs = 0;
  /** What CLOCK_MONOTONIC shows when `nowMs` is 0. */
  readonly bootNs: number;
  /** CLOCK_REALTIME is ahead of CLOCK_MONOTONIC by the sum of these two. One number could not hold it exactly. */
  epochSeconds = 0;
  wallAheadNs = 0;
  /** How far CLOCK_REALTIME is ahead of the simulator's time. */
  private readonly wallOffsetNs: number;
  private readonly host: ProcessHost;
  private readonly timers = new Set<Timer>();

  constructor(host: ProcessHost, bootNs: number) {
    this.host = host;
    this.bootNs = bootNs;
    this.wallOffsetNs = bootNs % maxWallOffsetNs;
  }

  get monotonicNs(): number {
    return this.bootNs + Math.round(this.nowMs * 1e6);
  }

  /** In ms since 1970. */
  get wallMs(): number {
    return this.epochSeconds * 1_000 + (this.monotonicNs + this.wallAheadNs) / 1e6;
  }

  /** Takes the time of the machine. A program whose calls take time may be ahead of that, and stays there. */
  update(): void {
    const { host } = this;
    const [elapsedMs, wallMs] = [host.elapsed(), host.ctx.now()];
    this.nowMs = Math.max(this.nowMs, elapsedMs);
    this.epochSeconds = Math.round((host.now() - wallMs) / 1_000);
    const aheadUs = Math.round(wallMs * 1_000) - Math.round(elapsedMs * 1_000);
    this.wallAheadNs = aheadUs * 1_000 - this.bootNs + this.wallOffsetNs;
  }

  /** What a clock shows. The clocks of CPU time follow the monotonic one. */
  read(id: number): [seconds: number, ns: number] {
    const ns = this.monotonicNs + (isWallClock(id) ? this.wallAheadNs : 0);
    const seconds = Math.floor(ns / 1e9);
    return [seconds + (isWallClock(id) ? this.epochSeconds : 0), ns - seconds * 1e9];
  }

  /** When a clock will show the time in this struct timespec, on the clock of `nowMs`. @throws Failure EINVAL */
  deadlineOf(id: number, time: Buffer, at = 0): number {
    msOfTimespec(time, at);
    const [seconds, ns] = this.read(id);
    return this.nowMs + (wordIn(time, at) - seconds) * 1_000 + (wordIn(time, at + 8) - ns) / 1e6;
  }

  hasReached(deadlineMs: number | undefined): boolean {
    return deadlineMs !== undefined && deadlineMs <= this.nowMs;
  }

  addTimer(timer: Timer): Timer {
    this.timers.add(timer);
    return timer;
  }

  cancelTimer(timer: Timer | undefined): void {
    if (timer !== undefined) this.timers.delete(timer);
  }

  /** Infinite if there is no timer. */
  get nextTimerMs(): number {
    let next = Number.POSITIVE_INFINITY;
    if (this.timers.size === 0) return next;
    for (const { dueMs } of this.timers) next = Math.min(next, dueMs);
    return next;
  }

  runDueTimers(): void {
    if (this.timers.size === 0) return;
    for (const timer of this.timers) {
      if (!this.hasReached(timer.dueMs)) continue;
      this.timers.delete(timer);
      timer.run();
    }
  }
}
