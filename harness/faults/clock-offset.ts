/** clock-offset: a wall clock is wrong for a while. */

import { formatUs } from "../text/units.ts";
import { shifts } from "../text/units-schema.ts";
import { checkUs, generateUs } from "./amount.ts";
import { generateUsualShift, usualShift } from "./clock-shift.ts";
import { skewFault } from "./skew.ts";

export const clockOffset = skewFault({
  word: "clock-offset",
  doc: "A wall clock is wrong for a while: it jumps, and jumps back at the end. The stopwatch on which timers run does not change.",
  effect: "the clock was read while it was wrong",
  lasts: "for",
  whose: "whose clock is wrong",
  howMuch: "by how much, ahead or (with a minus) behind",
  amount: shifts,
  usual: usualShift,
  generateUsual: generateUsualShift,
  least: 1_000,
  check: checkUs,
  draw: generateUs,
  format: formatUs,
  act: (world, id, node, us) => world.jumpClock(id, node, us),
  undo: (world, id, node, us) => world.jumpClock(id, node, -us),
});
