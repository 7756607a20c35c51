/** Moves a random delay towards one end of its range. The network could also have generated the result without the bias. */

import type { Toward } from "../model/fault-target.ts";

/** Late random numbers come from the slowest sixteenth of the range, and early numbers from the fastest half. */
const lateFrom = 15 * 2 ** 28;

/** Moves a random number to that end. `side` is another random number, which decides for "either". */
export function applyBias(random: number, toward: Toward, side: number): number {
  const late = toward === "late" || (toward === "either" && side < 0x8000_0000);
  return late ? lateFrom + (random >>> 4) : random >>> 1;
}
