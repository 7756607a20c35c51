/** SWIM: the group membership protocol behind Serf, Consul and memberlist. */

import type { Protocol } from "../../../harness/protocol.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { Swim } from "./swim.ts";

export const swim: Protocol = {
  name: "swim",
  description:
    "Members ping one another in turn, suspect the silent ones, and declare them dead if they do not refute the suspicion.",
  paper: "Das, Gupta, Motivala, SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol (DSN 2002)",
  assumes:
    "Messages may be lost, delayed and duplicated, and members may crash and restart. Nothing is kept on disk. A member's stopwatch is at most a quarter too fast or too slow.",
  leavesOut: "Lifeguard's adaptive time-outs, and the periodic exchange of the whole state that memberlist adds.",
  transport: "datagram",
  roles: [{ name: "server", default: 5, min: 1 }],
  workloads: ["members"],
  client: { target: "any", tryMs: 300, timeoutMs: 1_500, retry: true },
  options: {
    period: { default: "100ms", doc: "Each member pings one other in this time." },
    answer: { default: "30ms", doc: "After this time without an answer, others are asked to ping the silent member." },
    suspicion: { default: "500ms", doc: "How long a suspected member has to refute the suspicion." },
    helpers: { default: 3, min: 0, doc: "How many other members are asked to ping a silent one." },
  },
  tolerates: (servers) => ({ wiped: servers }),
  /** Each answers for itself. */
  survivesWithout: ({ server = 0 }) => ({ server: Math.floor((server - 1) / 2) }),
  create: (ctx, options) => new Swim(ctx, options),
  invariants,
  goals: ["a live member refuted its suspicion", "a member answered through another one", "a member returned from the dead"],
  mutants,
};
