/** FloodSet: consensus in f + 1 rounds for a synchronous network. */

import type { Protocol } from "../../harness/protocol.ts";
import { FloodSet } from "./floodset.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";

export const floodSet: Protocol = {
  name: "floodset",
  description:
    "Consensus in f + 1 rounds in which every server sends all values that it knows. Correct if every message arrives within half a round.",
  paper:
    "Lynch, Distributed Algorithms (1996), section 6.2.1; the bound of f + 1 rounds: Fischer, Lynch, A Lower Bound for the Time to Assure Interactive Consistency (IPL 1982)",
  assumes:
    "No message is lost or takes longer than a known bound, and a round is longer than two such delays. No pauses, and little clock drift. At most f servers are faulty during a decision: those that crash while it is made, even while sending, and those that restarted less than f + 2 rounds before. If servers restart, n > 2f.",
  leavesOut: "Stopping early, the variant that sends fewer values, and Byzantine servers.",
  transport: "datagram",
  roles: [{ name: "server", default: 5, min: 1 }],
  workloads: ["propose"],
  client: { target: "any", tryMs: 300, timeoutMs: 2_000, retry: true },
  options: {
    f: { default: 2, doc: "How many servers may crash. A decision takes f + 1 rounds." },
    round: {
      default: "20ms",
      doc: "The length of a round. Must exceed twice the message delay plus the clock drift over f rounds.",
    },
  },
  /** A server that forgets a decision can make a different one. */
  tolerates: () => ({ wiped: 0 }),
  // It tolerates f crashes during a decision, but `tolerated` cannot keep to that bound.
  doesNotTolerate: ["crash", "pause", "partition", "hold", "loss", "slow-lane"],
  create: (ctx, options) => new FloodSet(ctx, options),
  invariants,
  goals: [
    "several inputs met",
    "a value came after the first round",
    "an input came too late",
    "took no part as it had come back",
    "was told what it had missed",
  ],
  mutants,
};
