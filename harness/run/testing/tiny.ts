/** Makes a scenario of a protocol that consists of a few handlers. */

import { faults } from "../../faults/index.ts";
import type { Protocol } from "../../protocol.ts";
import { type Catalogue, loadScenario } from "../../scenario/index.ts";
import { simpleWorkload } from "../../workloads/simple.ts";
import { prepare } from "../prepare.ts";
import type { Prepared } from "../prepared.ts";

const ping = simpleWorkload({ name: "ping", doc: "Clients ping.", operations: { ping: () => ({ f: "ping" }) } });

const echo: Protocol = {
  name: "tiny",
  description: "Each server responds at once.",
  transport: "datagram",
  roles: [{ name: "server", default: 2, min: 1 }],
  workloads: ["ping"],
  client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: (ctx) => ({ onMessage() {}, onRequest: (request) => ctx.reply(request, null) }),
};

/** `keys` are further lines of the scenario. */
export function tiny(changes: Partial<Protocol>, keys: string): Prepared & { catalogue: Catalogue } {
  const catalogue: Catalogue = { protocols: [{ ...echo, ...changes }], workloads: [ping], faults };
  const text = `protocol: tiny\nworkload: { ping: { operations: 10, within: 2s } }\n${keys}`;
  return { ...prepare(loadScenario(text, "tiny.yaml", catalogue), catalogue), catalogue };
}
