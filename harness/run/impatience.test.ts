import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { asExplicit, loadScenario, writeExplicit } from "../scenario/index.ts";
import { workloads } from "../workloads/index.ts";
import { prepare } from "./prepare.ts";
import { runOnce, runTraced } from "./simulate.ts";

const catalogue = { protocols, workloads, faults };
const raft = (clients: string) =>
  loadScenario(
    `{ protocol: raft, nodes: 3, network: wan, strategy: random, clients: ${clients}, workload: { key-value: { operations: 30, within: 4s } } }`,
    "raft.yaml",
    catalogue,
  );

it("impatient clients give up operations that patient ones see answered, and such a run replays", () => {
  expect(runOnce(prepare(raft("{ timeout: 10s }"), catalogue), 1).operations.info).toBe(0);
  const scenario = raft("{ timeout: 10s, impatient: 50% }");
  const run = runTraced(prepare(scenario, catalogue), 1);
  expect(run.verdict).toBe("valid");
  expect(run.operations.info).toBeGreaterThan(0);
  const again = loadScenario(writeExplicit(asExplicit(scenario, 1, run.plan, catalogue), catalogue), "again.yaml", catalogue);
  expect(runOnce(prepare(again, catalogue), 1).digest).toBe(run.digest);
});
