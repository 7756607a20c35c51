/** jam: messages pile up at a link whose queue is short, and what does not fit is lost. */

import { z } from "zod";
import { type Count, checkCount, counts, generateCount } from "./counts.ts";
import { linkFault } from "./link-fault.ts";

const usual = "1..10";

interface Options {
  readonly keeps?: Count | undefined;
  readonly drops?: "oldest" | "newest" | "any" | undefined;
}
type Jam = { readonly keeps: number; readonly drops: "oldest" | "newest" | "any" };

export const jam = linkFault<"jam", Options, Jam>({
  word: "jam",
  doc: "Messages wait in a short queue at the end of a link, and are delivered in order afterwards. A full queue drops messages; `hold` keeps them all.",
  effect: "a message had to wait, or was pushed out of the queue",
  traits: { delaysMessages: true },
  whose: "whose links are clogged",
  options: {
    keeps: counts.describe(`how many messages may wait at each link, or a range (default ${usual})`).optional(),
    drops: z
      .enum(["oldest", "newest", "any"], { error: "expected oldest, newest or any" })
      .describe(
        "which message is lost when the queue is full. oldest (default): the one that has waited longest; newest: the one that arrives; any: a random one",
      )
      .optional(),
  },
  bad: (_item, { transport }) =>
    transport === "stream"
      ? {
          path: ["jam"],
          code: "transport",
          message: "this protocol uses streams, which lose nothing in a queue: jam does not apply; write hold, or bandwidth",
        }
      : undefined,
  check: (item) => checkCount(item.keeps, "keeps"),
  draw: (item) => generateCount(item.keeps ?? usual).map((keeps) => ({ keeps, drops: item.drops ?? "oldest" })),
  explicit: ({ keeps, drops }) => ({ keeps, drops }),
  milder: ({ keeps, drops }) => (drops === "oldest" ? [] : [{ keeps, drops: "oldest" }]),
  instead: "hold",
  begin: (world, id, link, how) => world.gate(id, link, { kind: "jam", ...how }),
  end: (world, id, link) => world.ungate(id, link),
});
