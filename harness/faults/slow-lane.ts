/** slow-lane: a few of the messages on some links come much later than the others. */

import * as fc from "fast-check";
import { formatShare, formatUs } from "../text/units.ts";
import { durations, shares } from "../text/units-schema.ts";
import { checkPpm, checkUs, generatePpm, generateUs, shrinkAmount } from "./amount.ts";
import { linkFault } from "./link-fault.ts";

const usualShare = "2%..20%";
const usualExtra = "100ms..1s";
const minPpm = 10_000;
const minUs = 1_000;

interface Options {
  readonly share?: string | undefined;
  readonly extra?: string | undefined;
}
type Lane = { readonly ppm: number; readonly extraUs: number };

export const slowLane = linkFault<"slow-lane", Options, Lane>({
  word: "slow-lane",
  doc: "Some messages arrive much later than those sent after them. On streams the later ones wait.",
  effect: "a message was delayed behind later ones",
  traits: { delaysMessages: true },
  whose: "whose messages may be late",
  filtersMessages: true,
  options: {
    share: shares.describe(`the share of messages, a percentage or a range (default ${usualShare})`).optional(),
    extra: durations.describe(`how much later they arrive, or a range (default ${usualExtra})`).optional(),
  },
  check: (item) => [...checkPpm(item.share, "share", [0, 1_000_000]), ...checkUs(item.extra, "extra")],
  draw: (item) =>
    fc
      .tuple(generatePpm(item.share ?? usualShare), generateUs(item.extra ?? usualExtra))
      .map(([ppm, extraUs]) => ({ ppm, extraUs })),
  explicit: ({ ppm, extraUs }) => ({ share: formatShare(ppm), extra: formatUs(extraUs) }),
  milder: (lane) => [
    ...shrinkAmount(lane.ppm, minPpm).map((ppm) => ({ ...lane, ppm })),
    ...shrinkAmount(lane.extraUs, minUs).map((extraUs) => ({ ...lane, extraUs })),
  ],
  // A zero delay must not count as an effect.
  begin: (world, id, link, { ppm, extraUs, types }) =>
    world.degradeLink(id, link, extraUs === 0 ? {} : { slowLane: { ppm, extraUs }, types }),
  end: (world, id, link) => world.restoreLink(id, link),
});
