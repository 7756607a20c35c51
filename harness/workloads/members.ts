/** members: clients query servers for the list of live members. */

import { type SimpleWorkload, simpleWorkload } from "./simple.ts";
import type { Op } from "./workload.ts";

/** Returns the names of the servers that the asked one considers alive. */
export type Members = { readonly f: "members" };

const spec: SimpleWorkload<unknown, Op, unknown> = {
  name: "members",
  doc: "Clients ask servers which of them are alive. Judged by the protocol's invariants.",
  operations: { members: (): Members => ({ f: "members" }) },
};

export const members = simpleWorkload(spec);
