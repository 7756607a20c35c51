/** Redlock while two of its five servers never answer. */

import { expect, it } from "vitest";
import { faults } from "../../../harness/faults/index.ts";
import type { Protocol } from "../../../harness/protocol.ts";
import { prepare } from "../../../harness/run/prepare.ts";
import { runOnce } from "../../../harness/run/simulate.ts";
import { loadScenario } from "../../../harness/scenario/index.ts";
import { workloads } from "../../../harness/workloads/index.ts";
import { named, Story } from "../../testing/story.ts";
import { redlock } from "../index.ts";

/** The checks that fail in ten runs with four rivals. */
function violations(protocol: Protocol, backOff: string): string[] {
  const catalogue = { protocols: [protocol], workloads, faults };
  const text = `
protocol: redlock
options: { try: 250ms, back-off: ${backOff} }
strategy: random
clients: 4
workload: { lock: { operations: 12, within: 100ms, lease: 600ms, hold: 10ms..50ms } }
network: { latency: 1ms..20ms }
faults: [{ gone: [redis1, redis2], at: 1ms }]
settle: 12s
check: [invariants]`;
  const prepared = prepare(loadScenario(text, "minority.yaml", catalogue), catalogue);
  return Array.from({ length: 10 }, (_, i) => runOnce(prepared, i + 1)).flatMap(({ violation }) => violation?.check ?? []);
}

it("serves every rival if the back-off varies enough", () => {
  expect(violations(redlock, "20ms..600ms")).toEqual([]);
});

it("does not claim so for a narrow back-off, under which rivals starve", () => {
  expect(() => violations(redlock, "20ms..30ms")).toThrow("does not claim to survive");
  expect(violations({ ...redlock, survivesWithout: () => ({ redis: 2 }) }, "20ms..30ms")).toContain("liveness");
});

it("rejects a client that still waits after the third grant", () => {
  const cluster = { nodes: ["r1", "r2", "r3", "r4", "r5"], role: () => "redis" };
  const granted = { type: "granted", owner: "a" };
  const withTwo = (): Story =>
    new Story(named(redlock.invariants, "majorities suffice"), cluster)
      .fact("c1", "asked", { owner: "a" })
      .receive("r1", "c1", granted)
      .receive("r2", "c1", granted);
  expect(withTwo().receive("r2", "c1", granted).codes).toEqual([]);
  expect(withTwo().receive("r3", "c1", granted, (story) => story.fact("c1", "acquired", { owner: "a" })).codes).toEqual([]);
  expect(withTwo().receive("r3", "c1", granted).codes).toEqual(["majority-ignored"]);
});
