/** Protocols of a few lines, for tests of whole campaigns. */

import { faults } from "../../faults/index.ts";
import type { Protocol } from "../../protocol.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

/** A catalogue with the protocol `tiny`, whose clients send each request once, to any server. */
export function tinyCatalogue(create: Protocol["create"], more: Partial<Protocol> = {}): Catalogue {
  const protocol: Protocol = {
    name: "tiny",
    description: "A protocol for a test.",
    transport: "datagram",
    roles: [{ name: "server", default: 1, min: 1 }],
    workloads: ["register", "unique-ids"],
    client: { target: "any", tryMs: 50, timeoutMs: 100, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create,
    ...more,
  };
  return { protocols: [protocol], workloads, faults };
}
