/** Faults begin just after rare events, in a protocol that records no facts. */

import { expect, test } from "vitest";
import { faults } from "../../faults/index.ts";
import type { Protocol } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce, runTraced } from "../../run/simulate.ts";
import { asExplicit, loadScenario, writeExplicit } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

/** After the order "burst", a node sends a tick at once and two more 10 ms apart. It ignores the order "nothing". */
const ticker: Protocol = {
  name: "ticker",
  description: "",
  transport: "datagram",
  roles: [{ name: "server", default: 2, min: 2 }],
  workloads: ["echo"],
  client: { target: "any", tryMs: 50, timeoutMs: 50, retry: false },
  orders: { burst: { doc: "" }, nothing: { doc: "" } },
  tolerates: () => ({ wiped: 0 }),
  invariants: [],
  mutants: [],
  create: (ctx) => ({
    onOrder(order) {
      if (order === "burst") for (const ms of [0, 10, 20]) ctx.setTimer(`tick ${ms}`, ms);
    },
    onTimer: () => ctx.broadcast({ type: "tick" }),
    onRequest: (request) => ctx.reply(request, Object(request.op).value),
    onMessage() {},
  }),
};
const catalogue = { protocols: [ticker], workloads, faults };

function prepared(...items: string[]) {
  const text = `protocol: ticker\nnetwork: { latency: 1ms }\nworkload: { echo: { operations: 2, within: 10s } }\nfaults: [${items.join(", ")}]`;
  return prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
}

const order = (name: string, at: string): string => `{ operate: n1, order: ${name}, at: ${at} }`;

test.each([
  ["{ order: any }", 1_000],
  ["{ order: burst, nth: 2, delay: 3ms }", 2_003],
  ["{ send: tick, nth: 2 }", 1_010],
  ["{ send: tick, nth: 2, quiet: 15ms }", 2_000],
  ["{ receive: any, by: n2, nth: 2, quiet: 15ms, delay: 1ms }", 2_002],
  ["{ restart: any }", 3_050],
])("a fault that waits for %s begins at %i ms", (moment, ms) => {
  const events = [order("nothing", "500ms"), order("burst", "1s"), order("burst", "2s")];
  const crash = "{ crash: n1, between: handlers, at: 3s, for: 50ms }";
  const scenario = prepared(...events, crash, `{ name: waiting, pause: n2, when: ${moment}, for: 1ms }`);
  const { trace } = runTraced(scenario, 1, { sites: false });
  expect(trace.find((record) => record.kind === "fault" && record.id === "waiting")?.atUs).toBe(ms * 1_000);
});

test.each(["{ order: any }", "{ restart: any }", "{ send: tick, delay: 1ms }"])("no fault can begin before %s", (moment) => {
  expect(() => prepared(`{ pause: n2, before: ${moment} }`)).toThrow(/cannot be used with "before"/);
});

test("the default strategy starts faults within a few round trips of an order, and those runs replay from a file", () => {
  const scenario = prepared(order("burst", "1s..9s"), "{ hold: any, every: 3s..5s, for: 20ms }");
  const hits = Array.from({ length: 100 }, (_, i) => i + 1).filter((seed) => {
    const { trace } = runTraced(scenario, seed, { sites: false });
    const orderedUs = trace.find(({ kind }) => kind === "order")!.atUs;
    const waiting = scenario.plan(seed).faults.filter(({ moment }) => moment?.what === "order");
    return trace.some(
      (record) => record.kind === "fault" && waiting.some(({ id }) => id === record.id) && record.atUs - orderedUs <= 4_000,
    );
  });
  // Faults at random times would be this close in one run of a thousand.
  expect(hits.length).toBeGreaterThanOrEqual(5);
  for (const seed of hits) {
    const text = writeExplicit(asExplicit(scenario.scenario, seed, scenario.plan(seed), catalogue), catalogue);
    expect(runOnce(prepare(loadScenario(text, "x.yaml", catalogue), catalogue), 1).digest).toBe(runOnce(scenario, seed).digest);
  }
});
