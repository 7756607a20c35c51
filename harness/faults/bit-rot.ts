/** bit-rot: something that is stored on a disk is damaged. */

import * as fc from "fast-check";
import { z } from "zod";
import { type Beyond, beyond, beyondOf, checkTolerated } from "./durable.ts";
import { applyToEach, nodeFault } from "./node-fault.ts";
import { patienceUs } from "./target.ts";

interface Options {
  readonly record?: string | undefined;
  readonly beyond?: boolean | undefined;
}
type Rot = Beyond & { readonly record?: string };

const rotOf = ({ record, ...item }: Options): Rot => ({ ...(record !== undefined && { record }), ...beyondOf(item) });

export const bitRot = nodeFault<"bit-rot", Options, Rot>({
  word: "bit-rot",
  doc: "One durable record or log entry no longer matches its checksum. The node notices when it reads it, usually after a restart. A write replaces it, and a truncate removes it.",
  effect: "the damaged data was read",
  lasts: "moment",
  traits: { destroysState: true },
  whose: "whose disk is damaged",
  options: {
    record: z
      .string({ error: "expected the name of a record or log, such as ballot" })
      .min(1, { error: "expected the name of a record or log, such as ballot" })
      .describe("in which record or log (default: a random durable one)")
      .meta({ examples: ["ballot", "log"] })
      .optional(),
    beyond,
  },
  check: (item, cluster) => checkTolerated("damaged", item, cluster, ["bit-rot"]),
  draw: (item) => fc.constant(rotOf(item)),
  explicit: rotOf,
  waitUs: () => patienceUs,
  begin: (world, id, nodes, params) => applyToEach(nodes, (node) => world.rot(id, node, params.beyond === true, params.record)),
});
