import { expect, it } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { invariantName } from "../../../check/invariants/shapes.ts";
import { faults } from "../../../faults/index.ts";
import { prepare } from "../../../run/prepare.ts";
import { flow, loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { suggest } from "./suggest.ts";

const catalogue = { protocols, workloads, faults };
const text = `protocol: raft
nodes: 3
workload: { key-value: { operations: 6, within: 2s } }
faults: [{ crash: leader, every: 500ms..900ms, for: 5ms..50ms }]
strategy: random
check: [linearizable]
`;

it("suggests Raft's election safety, nothing that a restart breaks, and only what a scenario accepts", () => {
  const search = suggest(prepare(loadScenario(text, "raft.yaml", catalogue), catalogue), 1, 12, 4);
  let step = search.next();
  while (step.done !== true) step = search.next();
  const shapes = step.value.suggestions.map(({ shape }) => shape);
  expect(shapes.map(invariantName)).toContain("at-most-one leader per term once");
  expect(shapes.map(invariantName)).not.toContain("only-grows commitIndex");
  // The log takes several writes between two syncs, of which a crash may keep any.
  expect(shapes.map(invariantName).filter((name) => /^survives-restart.*lastLog/.test(name))).toEqual([]);
  expect(shapes.length).toBeLessThanOrEqual(20);
  expect(loadScenario(`${text}invariants: ${flow(shapes)}`, "raft.yaml", catalogue).invariants).toEqual(shapes);
});
