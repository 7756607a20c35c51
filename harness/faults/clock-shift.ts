/** The default amount by which a wall clock is wrong. */

import * as fc from "fast-check";
import { generateBySize } from "./amount.ts";

export const usualShift = "-1h..1h, small ones as often as large ones";

/** In milliseconds, from an NTP correction to a wrong time zone, so that some shifts matter for any lease length. */
const stepsMs = [10, 30, 100, 300, 1_000, 3_000, 10_000, 30_000, 100_000, 300_000, 1_000_000, 3_600_000];

/** In microseconds, ahead as often as behind. */
export function generateUsualShift(): fc.Arbitrary<number> {
  return fc.tuple(generateBySize(stepsMs), fc.boolean()).map(([ms, ahead]) => (ahead ? ms : -ms) * 1_000);
}
