/** bias: the latency of some links is sampled from one end of its range. */

import * as fc from "fast-check";
import { z } from "zod";
import type { Toward } from "../sim/model/fault-target.ts";
import { linkFault } from "./link-fault.ts";

interface Options {
  readonly toward?: Toward | undefined;
}

export const bias = linkFault<"bias", Options, { readonly toward: Toward }>({
  word: "bias",
  doc: "Messages on some links are always among the slowest or the fastest that their latency allows. This adds no delay that the network does not have anyway.",
  effect: "a message was sent on such a link",
  ordinary: true,
  whose: "whose messages",
  examples: ["n1 -> n2", "any", "leader"],
  options: {
    toward: z
      .enum(["late", "early", "either"], { error: "expected late, early or either" })
      .describe(
        "late: their delay is in the slowest sixteenth of the latency distribution (default); early: it is in the fastest half; either: each message is late or early",
      )
      .optional(),
  },
  draw: ({ toward }) => fc.constant({ toward: toward ?? "late" }),
  explicit: ({ toward }) => ({ toward }),
  begin: (world, id, link, { toward }) => world.degradeLink(id, link, { toward }),
  end: (world, id, link) => world.restoreLink(id, link),
});
