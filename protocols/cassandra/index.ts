/** Cassandra: replicated storage on a ring, without a leader. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { Context, Node, Protocol } from "../../harness/protocol.ts";
import { Coordinator } from "./coordinator.ts";
import type { Message } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { options } from "./settings.ts";

export const cassandra: Protocol = {
  name: "cassandra",
  description:
    "Replicated storage on a ring, without a leader. It has virtual nodes, tunable consistency, hinted handoff, read repair, Merkle trees and tombstones; the last write wins, or vector clocks keep siblings.",
  paper:
    "Lakshman, Malik, Cassandra: A Decentralized Structured Storage System (Operating Systems Review 2010); DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store (SOSP 2007); Preguiça et al., Dotted Version Vectors (2010)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Nodes crash and restart with what they synced. Timestamps need wall clocks that agree. Then a read sees every acknowledged write if R + W > N, and is linearizable if R is also a majority.",
  leavesOut:
    "Gossip and changes of the ring, data centres, columns, digest reads, several SSTables, and lightweight transactions. The commit log is synced before each acknowledgement, which is not Cassandra's default. The coordinator does the read and the merge that Dynamo leaves to its clients.",
  transport: "datagram",
  roles: [{ name: "node", default: 5, min: 1 }],
  workloads: ["cells", "set-full"],
  // A second try would get a new timestamp, and could overwrite a later write.
  client: { target: "any", tryMs: 300, timeoutMs: 700, retry: false },
  options,
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => new Coordinator(ctx as Context<Message>, options) as Node,
  invariants: [
    invariant(
      { "only-grows": "stored.timestamp", per: "key" },
      { name: "no resurrection", states: "No replica stores a version that is older than a write or a delete that it had." },
    ),
  ],
  goals: ["read repair", "hint delivered", "row streamed by repair", "tombstone purged", "siblings"],
  mutants,
};
