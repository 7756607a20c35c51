/** A violation that comes after the last response, while a lemma keeps the run going. */

import { expect, it } from "vitest";
import { raft } from "../../../../protocols/raft/index.ts";
import { faults } from "../../../faults/index.ts";
import type { Invariant } from "../../../protocol.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { prepare } from "../../prepare.ts";
import { runOnce } from "../../simulate.ts";
import { shrink } from "./shrink.ts";

const invariants: readonly Invariant[] = [
  { name: "waits", lemma: true, states: "It waits until the end.", monitor: () => ({ awaits: () => true, end() {} }) },
  {
    name: "falls silent",
    states: "No heartbeat is sent after 4 s.",
    monitor: (_, fail) => ({ messages: { AppendEntries: (_message, { atMs }) => atMs > 4_000 && fail("It goes on.") } }),
  },
];

it("shows again in its counterexample", () => {
  const catalogue = { protocols: [{ ...raft, invariants }], workloads, faults };
  const text =
    "protocol: raft\nstrategy: random\nworkload: { register: { operations: 1, within: 1s } }\nsettle: 5s\nexpect: { violation: any }";
  const prepared = prepare(loadScenario(text, "late.yaml", catalogue), catalogue);
  const { scenario } = shrink(prepared, catalogue, 1, runOnce(prepared, 1), 0);
  expect(scenario.check).toContain("waits");
  expect(runOnce(prepare(scenario, catalogue), 1).violation?.check).toBe("falls silent");
});
