/** Clients that are still waiting for an earlier request when the faults heal: the final verdict claims no more than is known. */

import { describe, expect, it } from "vitest";
import { faults } from "../faults/index.ts";
import { loadScenario } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { prepare } from "./prepare.ts";
import { runOnce } from "./simulate.ts";
import { handover } from "./testing/handover.ts";

/** One server, which has nothing to say or responds at once. */
const responder = (responds: boolean) => ({
  ...handover,
  name: "answering",
  roles: [{ name: "server", default: 1, min: 1 }],
  orders: {},
  invariants: [{ name: "nothing", states: "Nothing is asked for.", monitor: () => ({}) }],
  mutants: [],
  create: (ctx: Parameters<typeof handover.create>[0]) => ({
    onRequest: (request: { readonly id: string }) => {
      if (responds) ctx.reply(request as never, null);
    },
    onMessage: () => undefined,
  }),
});

/** A request is lost on its way shortly before the heal, and its client waits for a second. */
function sentence(settle: string, responds = true): string | undefined {
  const catalogue = { protocols: [responder(responds)], workloads, faults };
  const text = `
format: 1
protocol: answering
nodes: 1
clients: { names: [c1], timeout: 1s, try: 1s, retry: false }
workload: { register: { operations: 1, within: 300ms, mix: { read: 1 } } }
network: { latency: 100ms }
settle: ${settle}
check: [invariants]
seed: 1
heal: 300ms
faults: [{ loss: c1 -> n1, share: 100%, at: 0s, for: 300ms }]
plan: [{ id: o1, client: c1, at: 250ms, f: read }]
`;
  return runOnce(prepare(loadScenario(text, "short.yaml", catalogue), catalogue), 1).violation?.sentence;
}

describe("a settle time that barely exceeds the clients' time-out", () => {
  it("is mentioned if it left a client no time for a new request", () => {
    expect(sentence("800ms")).toMatch(
      /^c1 \(asking: write 1000001\) was not answered within 800ms after everything had healed at 300ms; but c1 never sent a request, because an earlier operation was still pending: the client timeout is 1s, so `settle` should be well above that$/,
    );
    expect(sentence("1s")).toMatch(/; but c1 sent its request only 950ms after the heal, because an earlier operation/);
  });

  it("is not mentioned if there was enough time", () => {
    expect(sentence("3s")).toBeUndefined();
    expect(sentence("3s", false)).toBe(
      "c1 (asking: write 3000001) was not answered within 3s after everything had healed at 300ms",
    );
  });
});
