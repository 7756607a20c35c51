/** A lock with a token that an elected coordinator lends to clients. */

import type { Protocol } from "../../harness/protocol.ts";
import { holder, nodesOf } from "../locking/index.ts";
import { invariants } from "./invariants.ts";
import type { CoordinatorFact } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { correctParts } from "./nodes.ts";

export const lockToken: Protocol = {
  name: "lock-token",
  description:
    "A coordinator, elected by a majority for a renewable term, lends out a single token. If the holder fails, the token expires with its lease, and the resource rejects tokens of earlier epochs.",
  paper:
    "Tanenbaum and van Steen, Distributed Systems (the centralised algorithm); Garcia-Molina, Elections in a Distributed Computing System (1982); Gray and Cheriton, Leases (SOSP 1989)",
  assumes:
    "Clocks that differ by less than 1 % over a lease. Synced data survives a crash. Messages may be lost, duplicated, late and reordered. A minority of the servers may be down or cut off. The resource additionally needs clients that are never paused beyond a lease, or fencing (the default).",
  leavesOut: "The ring and bully elections of the textbooks, as a majority elects here, and changes of the set of servers.",
  transport: "datagram",
  roles: [
    { name: "server", default: 3, min: 1 },
    { name: "resource", default: 1, min: 0, max: 1 },
  ],
  workloads: ["lock"],
  /** The protocol has its own client, which ignores these settings. */
  client: { target: "any", tryMs: 100, timeoutMs: 20_000, retry: false, role: "server" },
  options: {
    fencing: { default: true, doc: "The resource rejects writes with an older token than the newest it has seen." },
    "longest-lease": {
      default: "1s",
      doc: "The maximum lease of the token. A new coordinator waits this long before its first grant.",
    },
    reign: { default: "300ms", doc: "How long after a coordinator's heartbeat a server votes for no other candidate." },
    heartbeat: { default: "60ms", doc: "How often a coordinator renews its term." },
    "election-timeout": {
      default: "350ms..700ms",
      doc: "How long a server waits for a coordinator before it becomes a candidate; drawn again each time.",
    },
    silent: { default: "500ms", doc: "A waiting client is skipped if it has not asked for this long." },
    try: { default: "100ms", doc: "How often a client asks whether its turn has come." },
    "back-off": { default: "20ms..80ms", doc: "How long a client waits for a new attempt if the token arrived too late." },
    patience: { default: "30s", doc: "How long a client keeps asking before the operation fails." },
  },
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  survivesWithout: ({ server = 0 }) => ({ server: Math.ceil(server / 2) - 1 }),
  ...nodesOf(correctParts),
  invariants,
  selectors: {
    holder,
    coordinator: {
      states: "the server that was elected in the highest epoch so far, while it is up",
      track() {
        let newest: { readonly epoch: number; readonly node: string } | undefined;
        return {
          facts: {
            coordinator({ epoch }: CoordinatorFact, { node }): void {
              if (epoch > (newest?.epoch ?? 0)) newest = { epoch, node };
            },
          },
          onCrash(node): void {
            if (newest?.node === node) newest = { epoch: newest.epoch, node: "" };
          },
          current: () => newest?.node || undefined,
        };
      },
    },
  },
  goals: [
    "coordinator deposed",
    "token lost with its holder",
    "gone from the queue",
    "lease extended",
    "lock lost while held",
    "granted too late to be used",
    "held past its lease",
    "stale write refused",
  ],
  mutants,
};
