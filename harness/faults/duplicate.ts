/** duplicate: messages arrive twice or more, possibly much later. */

import * as fc from "fast-check";
import { formatShare, formatUs } from "../text/units.ts";
import { durations, shares } from "../text/units-schema.ts";
import { checkPpm, checkUs, generatePpm, generateUs, shrinkAmount } from "./amount.ts";
import { type Count, checkCount, counts, generateCount } from "./counts.ts";
import { linkFault } from "./link-fault.ts";

const usual = "5%..50%";
const minPpm = 10_000;
const minUs = 1_000;
const maxCopies = 100;

interface Options {
  readonly share?: string | undefined;
  readonly copies?: Count | undefined;
  readonly late?: string | undefined;
}
type Duplicate = { readonly ppm: number; readonly copies?: number; readonly lateUs?: number };

export const duplicate = linkFault<"duplicate", Options, Duplicate>({
  word: "duplicate",
  doc: "Some messages arrive twice or more. Each copy has its own delay, and may arrive after the receiver has restarted.",
  effect: "a message was duplicated (with several or late copies: a copy was handled)",
  whose: "whose messages are duplicated",
  filtersMessages: true,
  options: {
    share: shares.describe(`the share of messages, a percentage or a range (default ${usual})`).optional(),
    copies: counts.describe("how many additional copies arrive, or a range (default 1)").optional(),
    late: durations
      .describe(
        "how much later the copies arrive, or a range (default: at about the same time as the original); none arrives after the heal",
      )
      .optional(),
  },
  bad: (_item, { transport }) =>
    transport === "stream"
      ? {
          path: ["duplicate"],
          code: "transport",
          message: "this protocol uses streams, on which every message arrives once: duplicate does not apply; remove it",
        }
      : undefined,
  check: (item) => [
    ...checkPpm(item.share, "share", [0, 1_000_000]),
    ...checkCount(item.copies, "copies", maxCopies),
    ...checkUs(item.late, "late"),
  ],
  draw(item) {
    const ppm = generatePpm(item.share ?? usual);
    if (item.copies === undefined && item.late === undefined) return ppm.map((generated) => ({ ppm: generated }));
    const copies = item.copies === undefined ? fc.constant(undefined) : generateCount(item.copies);
    const late = item.late === undefined ? fc.constant(undefined) : generateUs(item.late);
    return fc.tuple(ppm, copies, late).map(([generated, count, us]) => ({
      ppm: generated,
      ...(count === undefined ? {} : { copies: count }),
      ...(us === undefined ? {} : { lateUs: us }),
    }));
  },
  explicit: ({ ppm, copies, lateUs }) => ({
    share: formatShare(ppm),
    ...(copies === undefined ? {} : { copies }),
    ...(lateUs === undefined ? {} : { late: formatUs(lateUs) }),
  }),
  milder(params) {
    const { ppm, copies, lateUs } = params;
    const plain = copies === undefined && lateUs === undefined ? [] : [{ ppm }];
    const fewer = copies === undefined ? [] : shrinkAmount(copies, 1).map((count) => ({ ...params, copies: count }));
    const sooner = lateUs === undefined ? [] : shrinkAmount(lateUs, minUs).map((us) => ({ ...params, lateUs: us }));
    return [...plain, ...shrinkAmount(ppm, minPpm).map((less) => ({ ...params, ppm: less })), ...fewer, ...sooner];
  },
  begin(world, id, link, { ppm, copies, lateUs, types }) {
    const several = copies !== undefined || lateUs !== undefined;
    world.degradeLink(id, link, {
      duplicatePpm: ppm,
      types,
      ...(several ? { copies: { count: copies ?? 1, lateUs: lateUs ?? 0 } } : {}),
    });
  },
  end: (world, id, link) => world.restoreLink(id, link),
});
