/** Shrinks numbers along the shrink streams of fast-check, and tries rounded ones. */

import * as fc from "fast-check";
import type { Candidate, Search } from "./search.ts";

/** Shrinking stops when a step would cover less than this share of the distance to the minimum. */
const finest = 1 / 10;

/** Bisects a number towards `min`, in multiples of `step`, while the run still fails. */
export function shrinkNumber(
  search: Search,
  value: number,
  min: number,
  make: (value: number) => Candidate,
  step = 1_000,
  max = Number.POSITIVE_INFINITY,
): void {
  const floor = Math.floor(min / step);
  const arbitrary = fc.integer({ min: floor, max: Math.max(floor, Math.floor(value / step)) });
  let [now, refused]: [number, unknown] = [Math.floor(value / step), undefined];
  for (let moved = true; moved;) {
    moved = false;
    for (const { value: next, context } of arbitrary.shrink(now, refused)) {
      if (next * step >= value || next * step < min) continue;
      if (now - next < (now - floor) * finest) break;
      if (!search.accepts(make(next * step), max)) continue;
      [now, refused] = [next, context];
      moved = true;
      break;
    }
  }
}

/** Rounds a time for readability: to 1 s, 100 ms, 10 ms or 1 ms. The run must not gain events. */
export function round(search: Search, us: number, make: (us: number) => Candidate): void {
  const { events } = search.run;
  for (const step of [1_000_000, 100_000, 10_000, 1_000]) {
    const rounded = [Math.round(us / step) * step, Math.ceil(us / step) * step].filter((value) => value > 0);
    if (rounded.some((value) => value === us || search.accepts(make(value), events))) return;
  }
}
