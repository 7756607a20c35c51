/** The options of chain replication, and its fixed times. */

import type { OptionSpec } from "../../harness/protocol.ts";
import { raftOptions } from "../raft/index.ts";

export const options = {
  reads: {
    default: "tail",
    choices: ["tail", "craq"],
    vary: ["craq"],
    doc: "Who answers reads: the tail, or any server, which asks the tail while its newest version of the key is dirty (CRAQ).",
  },
  lease: { default: "600ms", doc: "The master removes a server that has been silent for this long." },
  heartbeat: raftOptions.heartbeat,
  "election-timeout": raftOptions["election-timeout"],
} as const satisfies Readonly<Record<string, OptionSpec>>;

/** How often a server sends a heartbeat, and repeats what its successor has not acknowledged. */
export const tickMs = 120;

/** How much a clock may drift, in per cent. */
export const driftBound = 10;
