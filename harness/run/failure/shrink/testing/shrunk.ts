/** Failures to shrink, and what must hold of every shrunk one. */

import { expect, it } from "vitest";
import { protocols } from "../../../../../protocols/index.ts";
import { faults } from "../../../../faults/index.ts";
import { type Catalogue, loadScenario, writeExplicit } from "../../../../scenario/index.ts";
import { workloads } from "../../../../workloads/index.ts";
import type { Scenario } from "../../../../worlds/scenario.ts";
import { prepare } from "../../../prepare.ts";
import type { Prepared } from "../../../prepared.ts";
import type { Run } from "../../../run.ts";
import { runOnce } from "../../../simulate.ts";
import { sameKind, shrink } from "../shrink.ts";

export const catalogue: Catalogue = { protocols, workloads, faults };

export function scenario(protocol: string, mutant: string, more = ""): Scenario {
  const text = `
protocol: ${protocol}
strategy: random
mutant: ${mutant}
nodes: 5
clients: 4
workload: { ${protocol === "raft" ? "key-value" : "register"}: { operations: 60, within: 8s, mix: { read: 5, write: 5 } } }
network: { latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }, loss: 1%, duplicate: 3% }
faults:
  - { partition: any, every: 1s..3s, for: 500ms..2s }
  - { crash: any, between: persists, every: 500ms..2s, for: 10ms..1s }
  - { hold: any, direction: out, clients: keep, every: 1s..3s, for: 500ms..2s }
  - { pause: any, every: 2s..4s, for: 200ms..1s }
${more}`;
  return loadScenario(text, "shrink.yaml", catalogue);
}

export function firstFailure(prepared: Prepared, from = 1): Run {
  for (let seed = from; seed < from + 3_000; seed++) {
    const run = runOnce(prepared, seed);
    if (run.verdict === "invalid") return run;
  }
  throw new Error("no seed fails");
}

/** The tests of one mutant. `from`: the seed at which the search for its failure begins. */
export function testShrunk(protocol: string, mutant: string, from: number): void {
  const prepared = prepare(scenario(protocol, mutant), catalogue);
  const failed = firstFailure(prepared, from);
  const small = shrink(prepared, catalogue, failed.seed, failed);
  const again = prepare(small.scenario, catalogue);
  const { seed, plan } = small.scenario.explicit!;

  it("fails in the same way, and is short", () => {
    expect(sameKind(small.run.violation, failed.violation)).toBe(true);
    expect(small.after.operations).toBeLessThanOrEqual(6);
    expect(small.after.faults).toBeLessThanOrEqual(4);
    expect([small.minimal, small.cutShort]).toEqual([true, false]);
  });

  it("is 1-minimal: without any one operation or fault the failure is gone", () => {
    const fails = (left: typeof plan): boolean => sameKind(runOnce(again, seed, { plan: left }).violation, failed.violation);
    expect(fails(plan)).toBe(true);
    for (const { id } of plan.operations) {
      expect([id, fails({ ...plan, operations: plan.operations.filter((operation) => operation.id !== id) })]).toEqual([
        id,
        false,
      ]);
    }
    for (const { id } of plan.faults) {
      expect([id, fails({ ...plan, faults: plan.faults.filter((fault) => fault.id !== id) })]).toEqual([id, false]);
    }
  });

  it("replays from its file to the same digest", () => {
    const read = loadScenario(writeExplicit(small.scenario, catalogue), "counterexample.yaml", catalogue);
    expect(runOnce(prepare(read, catalogue), seed).digest).toBe(small.run.digest);
  });
}
