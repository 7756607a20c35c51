/** corrupt: a field of a message is not what its sender wrote. */

import { formatShare } from "../text/units.ts";
import { shares } from "../text/units-schema.ts";
import { checkPpm, generatePpm, shrinkAmount } from "./amount.ts";
import { fieldOption, lyingFault } from "./lying.ts";

const usual = "5%..50%";
const minPpm = 10_000;

interface Options {
  readonly share?: string | undefined;
  readonly field?: string | undefined;
}
type Corrupt = { readonly ppm: number; readonly field?: string };

const ofField = (field: string | undefined): { readonly field?: string } => (field === undefined ? {} : { field });

export const corrupt = lyingFault<"corrupt", Options, Corrupt>({
  word: "corrupt",
  byzantine: "corrupt",
  doc: "Some messages of a server have one field changed in transit: a bit of a number, a boolean, or a character of a string.",
  effect: "a message that was changed was handled",
  whose: "whose messages are changed",
  options: {
    share: shares.describe(`the share of messages, a percentage or a range (default ${usual})`).optional(),
    ...fieldOption,
  },
  check: (item) => checkPpm(item.share, "share", [0, 1_000_000]),
  draw: ({ share, field }) => generatePpm(share ?? usual).map((ppm) => ({ ppm, ...ofField(field) })),
  explicit: ({ ppm, field }) => ({ share: formatShare(ppm), ...ofField(field) }),
  milder: ({ ppm, field }) => shrinkAmount(ppm, minPpm).map((less) => ({ ppm: less, ...ofField(field) })),
  lie: ({ ppm, field }) => ({ kind: "corrupt", ppm, ...ofField(field) }),
});
