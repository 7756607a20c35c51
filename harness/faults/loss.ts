/** loss: messages are lost at random. */

import { formatShare } from "../text/units.ts";
import { shares } from "../text/units-schema.ts";
import { checkPpm, generatePpm, shrinkAmount } from "./amount.ts";
import { linkFault } from "./link-fault.ts";

const usual = "5%..50%";
/** Below 1 % the shrinker gains nothing that a reader would see. */
const minPpm = 10_000;

interface Options {
  readonly share?: string | undefined;
}
type Loss = { readonly ppm: number };

export const loss = linkFault<"loss", Options, Loss>({
  word: "loss",
  doc: "Some messages are lost, in addition to the network's own loss. Streams retransmit them, so they arrive late.",
  effect: "a message was lost that would have arrived without it",
  whose: "whose messages are lost",
  filtersMessages: true,
  options: {
    share: shares.describe(`the share of messages, a percentage or a range (default ${usual})`).optional(),
  },
  check: (item) => checkPpm(item.share, "share", [0, 1_000_000]),
  draw: (item) => generatePpm(item.share ?? usual).map((ppm) => ({ ppm })),
  explicit: ({ ppm }) => ({ share: formatShare(ppm) }),
  milder: ({ ppm }) => shrinkAmount(ppm, minPpm).map((less) => ({ ppm: less })),
  begin: (world, id, link, { ppm, types }) => world.degradeLink(id, link, { lossPpm: ppm, types }),
  end: (world, id, link) => world.restoreLink(id, link),
});
