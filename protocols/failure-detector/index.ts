/** Failure detectors: heartbeats with a fixed or an accrual timeout, and SWIM. */

import type { Protocol } from "../../harness/protocol.ts";
import { HeartbeatDetector } from "./heartbeats.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";

export { swim } from "./swim/index.ts";

export const failureDetector: Protocol = {
  name: "failure-detector",
  description:
    "Servers send each other heartbeats and suspect those that fall silent, after a fixed time or as soon as the silence is improbably long.",
  paper:
    "Chandra, Toueg, Unreliable Failure Detectors for Reliable Distributed Systems (JACM 1996); Hayashibara, Défago, Yared, Katayama, The φ Accrual Failure Detector (SRDS 2004)",
  assumes:
    "Messages may be lost, delayed and duplicated, and servers may crash and restart. Suspicions are accurate once messages arrive in time; until then there are false alarms. A server's stopwatch is at most a quarter too fast or too slow.",
  leavesOut: "Changes of the set of servers, gossip of heartbeats, and the consensus that Chandra and Toueg build on a detector.",
  transport: "datagram",
  roles: [{ name: "server", default: 5, min: 1 }],
  workloads: ["members"],
  client: { target: "any", tryMs: 300, timeoutMs: 1_500, retry: true },
  options: {
    timeout: {
      default: "fixed",
      choices: ["fixed", "accrual"],
      doc: "How long silence lasts before suspicion: a fixed time that grows after false alarms, or computed from the usual gaps.",
    },
    interval: { default: "100ms", doc: "The time between two heartbeats." },
    shortest: { default: "350ms", doc: "The shortest timeout: no server is suspected sooner." },
    longest: { default: "1500ms", doc: "The longest timeout: a server that is silent for this long is always suspected." },
    phi: { default: 8, min: 1, doc: "With `timeout: accrual`: suspect when the chance that the server is alive is 10^-phi." },
  },
  ignoresWallClock: true,
  /** A server without its disk counts its incarnations from 1 again, and the others ignore it. */
  tolerates: () => ({ wiped: 0 }),
  /** Each answers for itself. */
  survivesWithout: ({ server = 0 }) => ({ server: Math.floor((server - 1) / 2) }),
  create: (ctx, options) => new HeartbeatDetector(ctx, options),
  invariants,
  goals: ["a live server was suspected", "a restarted server was trusted again", "an old heartbeat was ignored"],
  mutants,
};
