/** Multi-Paxos: a replicated log under a linearizable key-value store, available while a majority of the servers is up. */

import type { Protocol } from "../../harness/protocol.ts";
import { invariants, leader } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { Server } from "./server.ts";

export const multiPaxos: Protocol = {
  name: "multi-paxos",
  description:
    "A replicated log with one instance of Paxos per slot and phase 1 once per leader. A key-value store with exactly-once requests, checkpoints and catch-up; reads go through the log or use a lease.",
  paper:
    "Lamport, Paxos Made Simple (2001), §3; van Renesse, Altinbuken, Paxos Made Moderately Complex (ACM Computing Surveys 2015), https://www.cs.cornell.edu/courses/cs7412/2011sp/paxos.pdf; Chandra, Griesemer, Redstone, Paxos Made Live (PODC 2007)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Servers crash and restart with their disks. The service answers while a majority is up and connected. Clocks affect only progress, except for reads under a lease, where the clocks of two servers may differ in speed by at most the option drift.",
  leavesOut: "Changes of membership, and the recovery from a damaged disk that Paxos Made Live describes.",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1 }],
  workloads: ["key-value", "register"],
  client: { target: "leader", tryMs: 300, timeoutMs: 1_500, retry: true },
  options: {
    heartbeat: { default: "50ms", doc: "How often a leader sends heartbeats." },
    "election-timeout": {
      default: "200ms..400ms",
      doc: "How long a server waits for a leader before it starts a scout; drawn again each time. For the minimum of this range, acceptors that have received a heartbeat promise nothing to other servers.",
    },
    checkpoint: {
      default: 100,
      vary: [3, 12],
      min: 1,
      doc: "After how many slots a server stores its state and garbage-collects the pvalues before it.",
    },
    reads: {
      default: "log",
      choices: ["log", "lease"],
      varyWithSteadyTimers: ["lease"],
      doc: "log: a read is a command like any other. lease: a leader with a valid lease answers reads by itself, otherwise through the log.",
    },
    drift: {
      default: 10,
      doc: "By how many per cent a lease is shorter than the time for which acceptors refuse other leaders. This covers a slow clock at the leader.",
    },
  },
  ignoresWallClock: true,
  /**
   * An acceptor that forgets its promise or an accepted pvalue can help to decide a different command. A server that detects a
   * damaged disk stops, and fewer than half may stay down.
   */
  tolerates: (servers) => ({ wiped: 0, damaged: Math.ceil(servers / 2) - 1 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  create: (ctx, options) => new Server(ctx, options),
  invariants,
  selectors: { leader },
  goals: [
    "dueling prepares",
    "second leader elected",
    "leader stepped down",
    "recovered proposal",
    "hole filled",
    "command decided in two slots",
    "caught up by decisions",
    "caught up by a checkpoint",
    "leader learned from a checkpoint",
    "scout turned away by the loyal",
    "read under a lease",
    "request redirected",
    "retried request answered from the session",
  ],
  mutants,
};
