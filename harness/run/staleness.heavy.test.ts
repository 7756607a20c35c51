import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { asExplicit, loadScenario, writeExplicit } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { FigureTotals } from "./metrics/figures.ts";
import { prepare } from "./prepare.ts";
import { runOnce, runTraced } from "./simulate.ts";

const catalogue = { protocols, workloads, faults };
const raft = (more: string) =>
  loadScenario(
    `protocol: raft
nodes: 3
strategy: random
clients: { target: sticky }
workload: { register: { operations: 60, within: 4s } }
faults: [{ partition: leader, with: one client, at: 1s, for: 2s }]
${more}`,
    "raft.yaml",
    catalogue,
  );
const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
const ages = (more: string) => seeds.map((seed) => runOnce(prepare(raft(more), catalogue), seed).figures.staleness![0]!);
const oldLeader = "mutant: local-reads\ncheck: [bounded-staleness]";

it("the reads of a correct Raft are never old", () => {
  expect(ages("check: [bounded-staleness]")).toEqual(seeds.map(() => 0));
});

it("a leader that is cut off and answers from its own state gives old reads, and the campaign knows the oldest", () => {
  const totals = new FigureTotals([]);
  for (const seed of seeds) totals.add(seed, runOnce(prepare(raft(oldLeader), catalogue), seed).figures);
  const oldest = Math.max(...ages(oldLeader));
  expect(oldest).toBeGreaterThan(0);
  expect(oldest).toBeLessThan(2_500_000);
  expect(totals.figures()).toEqual({ staleness: oldest });
});

it("a limit is exact to the microsecond, and its counterexample keeps it", () => {
  const all = ages(oldLeader);
  const oldest = Math.max(...all);
  const seed = seeds[all.indexOf(oldest)]!;
  const within = (us: number) => raft(`${oldLeader}\nlimits: { staleness: ${us / 1000}ms }`);
  expect(runOnce(prepare(within(oldest), catalogue), seed).verdict).toBe("valid");
  const run = runTraced(prepare(within(oldest - 1), catalogue), seed);
  expect(run.violation).toMatchObject({ check: "bounded-staleness", code: "too-stale" });
  const text = writeExplicit(asExplicit(within(oldest - 1), seed, run.plan, catalogue), catalogue);
  expect(runOnce(prepare(loadScenario(text, "again.yaml", catalogue), catalogue), seed).violation).toEqual(run.violation);
});

it("a limit that nothing measures is refused", () => {
  expect(() => raft("limits: { staleness: 1s }")).toThrow('nothing measures it; add bounded-staleness to "check"');
});
