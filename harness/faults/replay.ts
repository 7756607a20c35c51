/** replay: an old message of a node is sent again. */

import * as fc from "fast-check";
import { formatShare, formatUs } from "../text/units.ts";
import { durations, shares } from "../text/units-schema.ts";
import { checkPpm, checkUs, generatePpm, generateUs, shrinkAmount } from "./amount.ts";
import { lyingFault } from "./lying.ts";

const usualShare = "5%..50%";
const usualLater = "100ms..2s";
const minPpm = 10_000;
const minUs = 1_000;

interface Options {
  readonly share?: string | undefined;
  readonly later?: string | undefined;
}
type Replay = { readonly ppm: number; readonly afterUs: number };

export const replay = lyingFault<"replay", Options, Replay>({
  word: "replay",
  byzantine: "replay",
  doc: "Some messages of a server are sent again later, as if the server had repeated them; also on streams, which otherwise never duplicate.",
  effect: "an old message was handled once more",
  whose: "whose messages are sent again",
  options: {
    share: shares.describe(`the share of messages, a percentage or a range (default ${usualShare})`).optional(),
    later: durations
      .describe(`how much later, or a range (default ${usualLater}); nothing is sent again when the fault is over`)
      .optional(),
  },
  check: (item) => [...checkPpm(item.share, "share", [0, 1_000_000]), ...checkUs(item.later, "later")],
  draw: (item) =>
    fc
      .tuple(generatePpm(item.share ?? usualShare), generateUs(item.later ?? usualLater))
      .map(([ppm, afterUs]) => ({ ppm, afterUs })),
  explicit: ({ ppm, afterUs }) => ({ share: formatShare(ppm), later: formatUs(afterUs) }),
  milder: (params) => [
    ...shrinkAmount(params.ppm, minPpm).map((ppm) => ({ ...params, ppm })),
    ...shrinkAmount(params.afterUs, minUs).map((afterUs) => ({ ...params, afterUs })),
  ],
  lie: ({ ppm, afterUs }) => ({ kind: "replay", ppm, afterUs }),
});
