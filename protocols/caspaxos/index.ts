/** CASPaxos: a replicated register without a log or a leader. It is the example of a protocol with async handlers. */

import type { Protocol } from "../../harness/protocol.ts";
import { CasPaxos } from "./caspaxos.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";

export const casPaxos: Protocol = {
  name: "caspaxos",
  description:
    "A register with compare-and-set that needs no log and no leader: each change is one round of Paxos. Written with async handlers.",
  paper: "Rystsov, CASPaxos: Replicated State Machines without logs (arXiv 1802.07000, 2018)",
  assumes:
    "Asynchronous datagrams, which may be lost, duplicated, delayed and reordered. Servers crash and recover from disk. Fewer than half stay down.",
  leavesOut: "The optimisation that saves the first round trip, the deletion of keys, and changes of the set of servers.",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1, max: 99 }],
  workloads: ["register", "key-value"],
  client: { target: "any", tryMs: 500, timeoutMs: 1_500, retry: true },
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  create: (ctx) => new CasPaxos(ctx),
  invariants,
  goals: ["proposers competed", "acceptors disagreed"],
  mutants,
};
