/** Ben-Or's randomised consensus: agreement without clocks and without a leader. */

import type { Protocol } from "../../harness/protocol.ts";
import { BenOr } from "./ben-or.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";

export const benOr: Protocol = {
  name: "ben-or",
  description:
    "Binary consensus without clocks or a leader: rounds of reports and proposals, with a coin flip where they do not decide.",
  paper:
    "Ben-Or, Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols (PODC 1983), protocol A; Aguilera, Toueg, The Correctness Proof of Ben-Or's Randomized Consensus Algorithm (Distributed Computing 2012)",
  assumes:
    "Fewer than half of the servers are down at a time. Messages may be lost, duplicated and delayed without bound. No clocks. Synced data survives a crash. Agreement always holds; termination has probability 1.",
  leavesOut:
    "The paper's protocol B for Byzantine servers, and shared coins, so the expected number of rounds grows quickly with the number of servers.",
  transport: "datagram",
  roles: [{ name: "server", default: 5, min: 1 }],
  workloads: ["propose"],
  /** Proposing a value at two servers has the same effect as at one, so retries are safe. */
  client: { target: "any", tryMs: 300, timeoutMs: 2_000, retry: true },
  options: {
    repeat: { default: "50ms", doc: "How long a server waits for others before it repeats its messages of this round." },
  },
  /** A server that forgets what it has sent can send something else. */
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  create: (ctx, options) => new BenOr(ctx, options),
  invariants,
  goals: [
    "coin flipped",
    "adopted what another had proposed",
    "decided in the first round",
    "decided in a later round",
    "was told the decision",
    "one behind was helped",
    "took its input from another server",
    "came back in the middle of a round",
  ],
  mutants,
};
