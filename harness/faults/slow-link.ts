/** slow-link: messages on some links take longer. */

import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkUs, generateUs, shrinkAmount } from "./amount.ts";
import { linkFault } from "./link-fault.ts";

const usual = "20ms..500ms";
const minUs = 1_000;

interface Options {
  readonly extra?: string | undefined;
}

export const slowLink = linkFault<"slow-link", Options, { readonly extraUs: number }>({
  word: "slow-link",
  doc: "Messages on some links take longer.",
  effect: "a message was delayed",
  traits: { delaysMessages: true },
  whose: "whose messages take longer",
  examples: ["n1 -> n2", "any", "leader"],
  filtersMessages: true,
  options: {
    extra: durations.describe(`how much longer each message takes, or a range (default ${usual})`).optional(),
  },
  check: (item) => checkUs(item.extra, "extra"),
  draw: (item) => generateUs(item.extra ?? usual).map((extraUs) => ({ extraUs })),
  explicit: ({ extraUs }) => ({ extra: formatUs(extraUs) }),
  milder: ({ extraUs }) => shrinkAmount(extraUs, minUs).map((less) => ({ extraUs: less })),
  // A zero delay must not count as an effect.
  begin: (world, id, link, { extraUs, types }) =>
    world.degradeLink(id, link, extraUs === 0 ? {} : { extraLatency: { kind: "constant", us: extraUs }, types }),
  end: (world, id, link) => world.restoreLink(id, link),
});
