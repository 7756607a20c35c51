/** A naive primary-backup store: wrong on purpose, to show that its scenario finds the mistakes. */

import type { FactSource, NodeId, Protocol, Selector } from "../../harness/protocol.ts";
import { PrimaryBackup } from "./primary-backup.ts";

const primary: Selector = {
  states: "The latest server to become primary among those that consider themselves primary.",
  track() {
    let primaries: NodeId[] = [];
    const remove = (node: NodeId): void => {
      primaries = primaries.filter((other) => other !== node);
    };
    return {
      facts: {
        primary: (_data: object, { node }: FactSource) => void primaries.push(node),
        backup: (_data: object, { node }: FactSource) => remove(node),
      },
      onCrash: remove,
      current: () => primaries.at(-1),
    };
  },
};

export const primaryBackup: Protocol = {
  name: "primary-backup",
  description:
    "A store whose primary answers before it replicates, and whose backups take over after a timeout. Deliberately wrong: an example of what the harness finds.",
  paper:
    "None. Correct designs: Budhiraja, Marzullo, Schneider, Toueg, The Primary-Backup Approach (Distributed Systems, 1993), and lab 2 of MIT 6.824 and of DSLabs",
  assumes:
    "A silent server is dead, no message is lost, and no primary fails before its backups have received its writes. None of this holds.",
  leavesOut: "On purpose, what makes the real designs safe: agreement on views, and waiting for the backups.",
  transport: "datagram",
  roles: [{ name: "server", default: 3, min: 1 }],
  workloads: ["key-value", "register"],
  /**
   * Any server redirects to the primary, as behind a load balancer. No retries, because a retried write cannot be told from a new
   * one.
   */
  client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false },
  options: {
    heartbeat: { default: "50ms", doc: "How often a server sends a heartbeat." },
    failover: { default: "200ms", doc: "How long after its last heartbeat a server is considered dead." },
  },
  tolerates: () => ({ wiped: 0 }),
  create: (ctx, options) => new PrimaryBackup(ctx, options),
  /** None: the servers promise each other nothing, and the mistakes show in what clients observe. */
  invariants: [],
  selectors: { primary },
  goals: ["a backup took over", "two primaries at once"],
  /** None: the protocol itself is wrong. */
  mutants: [],
};
