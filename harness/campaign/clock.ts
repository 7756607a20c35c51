/** Keeps the time that a campaign has spent on its seeds, which `--time` limits. */

import type { Entry } from "./journal/slices.ts";

/** The time for which earlier commands have run the seeds of this journal, in ms. */
export function elapsedIn(entries: readonly Entry[] = []): number {
  return entries.reduce((max, { elapsedMs = 0 }) => Math.max(max, elapsedMs), 0);
}

/** All times are in ms. */
export class CampaignClock {
  /** Undefined if only the number of runs ends the campaign. */
  readonly limitMs: number | undefined;
  /** What earlier commands have spent. */
  readonly earlierMs: number;
  /** From `performance.now()`. It moves forward by the length of each pause. */
  private startedAt = performance.now();

  constructor(limitMs: number | undefined, earlierMs: number) {
    this.limitMs = limitMs;
    this.earlierMs = earlierMs;
  }

  /** The time that counts against the limit. */
  get elapsedMs(): number {
    return this.earlierMs + performance.now() - this.startedAt;
  }

  get isOver(): boolean {
    return this.limitMs !== undefined && this.elapsedMs >= this.limitMs;
  }

  /** When this much will have elapsed, as a time since 1970, which a worker can compare with its own clock. */
  timeAfter(elapsedMs: number): number {
    return performance.timeOrigin + this.startedAt - this.earlierMs + elapsedMs;
  }

  /** Stops the clock. Returns the function that starts it again. */
  pause(): () => void {
    const pausedAt = performance.now();
    return () => {
      this.startedAt += performance.now() - pausedAt;
    };
  }
}
