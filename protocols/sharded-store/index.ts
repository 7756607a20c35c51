/** A sharded store: several Raft groups, shards that move between them, and transactions across them by two-phase commit. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { Node, NodeId, Protocol, Selector, Sending } from "../../harness/protocol.ts";
import { options } from "./layout.ts";
import { mutants } from "./mutants.ts";
import { Server } from "./server.ts";

const coordinator: Selector = {
  states: "The server that last began a transaction.",
  track() {
    let last: NodeId | undefined;
    const Prepare = (_message: unknown, { from }: Sending): void => {
      last = from;
    };
    return { messages: { Prepare }, current: () => last };
  },
};

export const shardedStore: Protocol = {
  name: "sharded-store",
  description:
    "Strictly serializable transactions on shards that move between Raft groups. Two-phase commit with locks spans the groups, and its votes and decisions are entries in their logs.",
  paper:
    "Corbett et al., Spanner: Google's Globally-Distributed Database (OSDI 2012), §2.2 and §4.2.1; Mohan, Lindsay, Obermarck, Transaction Management in the R* Distributed Database Management System (TODS 1986)",
  assumes:
    "Messages may be lost, duplicated, delayed and reordered. Servers crash and restart with what they synced. Clocks may be arbitrarily wrong. It answers while a majority of each group is up.",
  leavesOut:
    "TrueTime, old versions and reads without locks; interactive transactions and wound-wait; a placement driver, as leaders move shards at random; copying a shard in the background; splitting shards; forgetting old decisions.",
  transport: "datagram",
  roles: [{ name: "server", default: 6, min: 1 }],
  workloads: ["list-append"],
  client: { target: "leader", tryMs: 300, timeoutMs: 3_000, retry: true },
  options,
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => new Server(ctx, options) as Node,
  invariants: [
    invariant(
      { agree: "resolved.outcome", per: "txn" },
      { name: "atomic commit", states: "All participants of a transaction commit it, or all abort it." },
    ),
    invariant(
      { after: "prepared", eventually: "resolved", per: ["txn", "group"] },
      {
        name: "nobody waits for ever",
        states: "Every prepared transaction is committed or aborted in the end, and frees its locks.",
      },
    ),
    invariant(
      { after: "released", eventually: "installed", per: ["shard", "version"] },
      { name: "no key lost", states: "Every shard that a group gives away is installed in another." },
    ),
  ],
  selectors: { coordinator },
  goals: [
    "shard moved",
    "transaction across groups",
    "transaction tried again",
    "participant inquired",
    "second leader elected",
    "leader stepped down",
    "log overwritten",
    "retried request answered from the session",
  ],
  mutants,
};
