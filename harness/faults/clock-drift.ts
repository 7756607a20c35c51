/** clock-drift: both clocks of a node run too fast or too slowly. */

import { formatShare } from "../text/units.ts";
import { rates } from "../text/units-schema.ts";
import { checkPpm, generatePpm, nearerEndPpm } from "./amount.ts";
import { type Skew, skewFault } from "./skew.ts";

export const clockDrift = skewFault({
  word: "clock-drift",
  doc: "Both clocks of a node, and so its timers, run too fast or too slowly.",
  effect: "a drifting clock was read, or a timer was set on it",
  lasts: "for",
  traits: {
    timerErrorPpm(params) {
      const skew = params as Skew;
      return Math.max(0, ...("select" in skew ? [skew.by] : Object.values(skew.each)).map(Math.abs));
    },
  },
  whose: "whose clocks drift",
  howMuch: "how much faster or (with a minus) slower",
  amount: rates,
  usual: "-5%..5%",
  least: 100,
  // The bounds exclude a clock that stops or runs backwards, which is not drift.
  check: (text, field) => checkPpm(text, field, [-900_000, 9_000_000]),
  draw: generatePpm,
  nearerEnd: nearerEndPpm,
  format: formatShare,
  // Zero drift must not count as an effect.
  act: (world, id, node, ppm) => {
    if (ppm !== 0) world.drift(id, node, ppm);
  },
  undo: (world, id, node, ppm) => {
    if (ppm !== 0) world.undrift(id, node);
  },
});
