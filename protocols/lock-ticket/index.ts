/** A lock with tickets that a single server issues and calls in order. */

import type { Protocol } from "../../harness/protocol.ts";
import { holder, nodesOf } from "../locking/index.ts";
import { invariants } from "./invariants.ts";
import { mutants } from "./mutants.ts";
import { correctParts } from "./nodes.ts";

export const lockTicket: Protocol = {
  name: "lock-ticket",
  description:
    "A server issues ticket numbers and calls them in order. It skips clients that do not answer and ends leases that are over. The ticket number is the fencing token.",
  paper:
    "Lamport, A New Solution of Dijkstra's Concurrent Programming Problem (CACM 1974: the bakery); Mellor-Crummey and Scott, Algorithms for Scalable Synchronization (TOCS 1991: the ticket lock); Gray and Cheriton, Leases (SOSP 1989)",
  assumes:
    "Clocks that differ by less than 1 % over a lease. Synced data survives a crash. Messages may be lost, duplicated, late and reordered. The lock is unavailable while the server is down. The resource additionally needs clients that are never paused beyond a lease, or fencing (the default).",
  leavesOut: "The bakery's agreement without a server, and any replication of the server.",
  transport: "datagram",
  roles: [
    { name: "server", default: 1, min: 1, max: 1 },
    { name: "resource", default: 1, min: 0, max: 1 },
  ],
  workloads: ["lock"],
  /** The protocol has its own client, which ignores these settings. */
  client: { target: "any", tryMs: 100, timeoutMs: 20_000, retry: false, role: "server" },
  options: {
    fencing: { default: true, doc: "The resource rejects writes with a smaller ticket number than the greatest it has seen." },
    silent: { default: "500ms", doc: "A ticket is skipped if its client has not asked for this long." },
    try: { default: "100ms", doc: "How often a client asks whether its ticket has been called." },
    "back-off": { default: "20ms..80ms", doc: "How long a client waits for a new attempt if its ticket was called too late." },
    patience: { default: "30s", doc: "How long a client keeps asking before the operation fails." },
  },
  ignoresWallClock: true,
  tolerates: () => ({ wiped: 0 }),
  ...nodesOf(correctParts),
  invariants,
  selectors: { holder },
  goals: [
    "ticket passed over",
    "holder timed out",
    "ticket being served at a restart",
    "lease extended",
    "lock lost while held",
    "granted too late to be used",
    "held past its lease",
    "stale write refused",
  ],
  mutants,
};
