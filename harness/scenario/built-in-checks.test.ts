/** What `check` and `settle` mean for an app, and that a counterexample keeps that meaning. */

import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { workloads } from "../workloads/index.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { System } from "../worlds/world.ts";
import { worldOf } from "./catalogue.ts";
import { asExplicit } from "./explicit.ts";
import { loadScenario } from "./load.ts";
import { loadSavedRun, savedRunOf } from "./saved-runs.ts";
import { writeExplicit } from "./text/write.ts";

const raft = protocols.find(({ name }) => name === "raft")!;
const store: System = {
  ...raft,
  name: "store",
  options: {},
  invariants: [{ ...raft.invariants[0]!, name: "starts" }],
  world: { ...worldOf(raft), runs: "app", hasCompleteServers: true, settleUs: 20_000_000 },
};
const catalogue = { protocols: [raft, store], workloads, faults };
const workload = "workload: { register: { operations: 4, within: 2s } }";
const load = (...lines: string[]): Scenario => loadScenario(["app: store", workload, ...lines].join("\n"), "x.yaml", catalogue);
const explicitOf = (scenario: Scenario): Scenario =>
  asExplicit(scenario, 1, { operations: [], faults: [], healAtUs: 0 }, catalogue);
const reloaded = (scenario: Scenario): Scenario =>
  loadScenario(writeExplicit(explicitOf(scenario), catalogue), "c.yaml", catalogue);
const old = ["format: 11", "seed: 1", "plan: []"];

it.each(["responses", "[starts]", "[liveness, contract, starts]"])("keeps the default checks under check: %s", (check) => {
  expect(load(`check: ${check}`).check).toEqual(["linearizable", "invariants"]);
});

it("lets other names choose, and a built-in check be expected without naming it", () => {
  expect(load("check: [sequential, responses]", "expect: { violation: starts }").check).toEqual(["sequential", "responses"]);
  expect(load("check: [invariants]").check).toEqual(["invariants"]);
});

it("does not add the workload's checks to an old counterexample that had none", () => {
  expect(load(...old, "check: [responses]").check).toEqual(["invariants"]);
});

it.each([
  ["", true],
  ["settle: 20s", false],
  ["settle: 30s", false],
])("saves whether the scenario with %j accepts a slow recovery", (line, accepts) => {
  const allow = accepts ? [{ code: "slow-recovery" }] : undefined;
  expect(reloaded(load(line)).allow).toEqual(allow);
  expect(reloaded(reloaded(load(line))).allow).toEqual(allow);
});

it.each([
  ["20s", true],
  ["45s", true],
  ["3s", false],
])("gives an old counterexample with settle: %s the deadline that it had", (settle, isSoft) => {
  expect(load(...old, `settle: ${settle}`).allow).toEqual(isSoft ? [{ code: "slow-recovery" }] : undefined);
});

it("judges an old run of a baseline by the deadline that its scenario states", () => {
  const scenario = load("settle: 30s");
  const saved = savedRunOf(explicitOf(scenario), scenario, catalogue);
  const loaded = loadSavedRun({ ...saved, run: { ...saved.run, format: 11 } }, scenario, catalogue);
  expect(loaded).toHaveProperty("settleUs", 30_000_000);
  expect(loaded).not.toHaveProperty("allow");
});
