/** bandwidth: a link carries a limited number of messages a second, and the others queue. */

import { z } from "zod";
import type { Problem } from "./fault.ts";
import { linkFault } from "./link-fault.ts";
import { checkRate, generateRate, perSecond } from "./rate.ts";

const usual = "20/s..200/s";
/** Faster than this, no protocol of ours would notice. */
const maxPerSecond = 1_000;

interface Options {
  readonly rate?: string | undefined;
  readonly queue?: number | undefined;
}
type Bandwidth = { readonly perSecond: number; readonly queue?: number };

export const bandwidth = linkFault<"bandwidth", Options, Bandwidth>({
  word: "bandwidth",
  doc: "Some links carry a limited number of messages per second. Further messages queue, so the delay grows with the load.",
  effect: "a message had to queue behind others, or found the queue full",
  traits: { delaysMessages: true },
  whose: "whose links are rate-limited",
  options: {
    rate: perSecond.describe(`how many messages per second each link carries, or a range (default ${usual})`).optional(),
    queue: z
      .int({ error: "expected a count of messages, 0 or more" })
      .min(0)
      .describe("how many messages may queue; a full queue drops further ones (default: no limit)")
      .optional(),
  },
  bad: checkQueueLimit,
  check: (item) => checkRate(item.rate, "rate"),
  draw: ({ rate, queue }) =>
    generateRate(rate ?? usual).map((generated) => ({ perSecond: generated, ...(queue === undefined ? {} : { queue }) })),
  explicit: ({ perSecond: rate, queue }) => ({ rate: `${rate}/s`, ...(queue === undefined ? {} : { queue }) }),
  milder({ perSecond: rate, queue }) {
    const wider = rate >= maxPerSecond ? [] : [{ perSecond: rate * 2, ...(queue === undefined ? {} : { queue }) }];
    return queue === undefined ? wider : [{ perSecond: rate }, ...wider];
  },
  begin: (world, id, link, rate) => world.degradeLink(id, link, { rate }),
  end: (world, id, link) => world.restoreLink(id, link),
});

function checkQueueLimit({ queue }: Options, { transport }: { readonly transport?: "datagram" | "stream" }): Problem | undefined {
  if (queue === undefined || transport !== "stream") return undefined;
  const message =
    'this protocol uses streams, which lose nothing in a queue; remove "queue" to let messages wait without a limit';
  return { path: ["queue"], code: "wrong-value", message };
}
