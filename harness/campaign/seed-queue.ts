/**
 * Hands out the seeds of a campaign in stretches, and returns their results in the same order. It does not depend on clocks or
 * tasks.
 */

import { assertInvariant } from "../sim/core/assert.ts";
import type { Stretch } from "./journal/slices.ts";

/** The stretches that are still to be run, from this index on. */
export type StretchesFrom = (start: number) => Generator<Stretch, undefined>;

export class SeedQueue<Result> {
  /** The number of seeds that are pending or have come back. */
  handedOut = 0;
  private readonly stretchesFrom: StretchesFrom;
  private readonly recorded: readonly Stretch[];
  private todo: Generator<Stretch, undefined>;
  private pending: { readonly stretch: Stretch; readonly result: Result }[] = [];
  /** The index after the last run that was counted. */
  private countedTo = 0;

  /** `recorded` has the stretches that a journal has already counted. */
  constructor(stretchesFrom: StretchesFrom, recorded: readonly Stretch[]) {
    this.stretchesFrom = stretchesFrom;
    this.recorded = recorded;
    this.todo = stretchesFrom(0);
  }

  /** The number of pending stretches. */
  get length(): number {
    return this.pending.length;
  }

  /** Passes the next stretch to `submit`. Returns false if no stretch is left. */
  handOut(submit: (stretch: Stretch) => Result): boolean {
    const stretch = this.todo.next().value;
    if (stretch === undefined) return false;
    this.pending.push({ stretch, result: submit(stretch) });
    this.handedOut += stretch.to - stretch.from;
    return true;
  }

  /** Gives the first seed a result without handing it out. */
  replaceFirst(result: Result): void {
    assertInvariant(this.handedOut === 0, "the first seed is replaced before any is handed out");
    this.pending.push({ stretch: { from: 0, to: 1 }, result });
    this.handedOut = 1;
    this.todo = this.stretchesFrom(1);
  }

  /** Removes the oldest pending stretch. */
  takeOldest(): { readonly stretch: Stretch; readonly result: Result } | undefined {
    return this.pending.shift();
  }

  /** Discards the pending stretches, so that their seeds are handed out again. Returns whether any stretch was pending. */
  takeBack(): boolean {
    const [first] = this.pending;
    if (first === undefined) return false;
    for (const { stretch } of this.pending) this.handedOut -= stretch.to - stretch.from;
    this.pending = [];
    this.todo = this.stretchesFrom(first.stretch.from);
    return true;
  }

  /** Call this before the first `runs` runs of a stretch are added to the totals. */
  assertCountedOnce({ from, to }: Stretch, runs: number): void {
    const isRecorded = this.recorded.some((entry) => entry.from < from + runs && from < entry.to);
    assertInvariant(from >= this.countedTo && from + runs <= to && !isRecorded, "each seed of a campaign is counted once");
    this.countedTo = from + runs;
  }
}
