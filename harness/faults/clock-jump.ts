/** clock-jump: a wall clock jumps, and stays there. */

import { z } from "zod";
import { formatUs } from "../text/units.ts";
import { shifts } from "../text/units-schema.ts";
import { checkUs, generateUs } from "./amount.ts";
import { generateUsualShift, usualShift } from "./clock-shift.ts";
import { skewFault } from "./skew.ts";

export const clockJump = skewFault({
  word: "clock-jump",
  doc: "A wall clock jumps, as when an administrator sets it, and stays that way. The stopwatch on which timers run does not change.",
  effect: "the clock was read after it had jumped",
  lasts: "moment",
  whose: "whose clock jumps",
  howMuch: "by how much, forwards or (with a minus) backwards",
  amount: shifts,
  usual: usualShift,
  generateUsual: generateUsualShift,
  least: 1_000,
  check: checkUs,
  draw: generateUs,
  format: formatUs,
  between: z
    .enum(["handlers", "readings"], { error: "expected handlers or readings" })
    .describe(
      "when the jump happens. handlers (default): at once; readings: between two readings of the clock in one of the next handlers",
    )
    .optional(),
  act: (world, id, node, us, between) => world.jumpClock(id, node, us, between),
  undo: () => {},
});
