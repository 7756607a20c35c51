import { expect, it } from "vitest";
import type { ClusterView } from "../../protocol.ts";
import { equalAtEnd } from "./equal-at-end.ts";

/** Whether a difference is reported if the faults end at 0 ms, n3 joins without the value at `joinMs`, and the run ends at 1000 ms. */
function differs(joinMs: number): boolean {
  let isDifferent = false;
  const cluster = { nodes: ["n1", "n2"], role: () => "server" } as unknown as ClusterView;
  const report = (): void => {
    isDifferent = true;
  };
  const monitor = equalAtEnd({ "equal-at-end": "text" }, cluster, report, () => {});
  for (const node of cluster.nodes) monitor.onState!({ text: "a" }, { node, atMs: 0 });
  monitor.onHeal!(0, new Set());
  monitor.onState!({ text: "a" }, { node: "n1", atMs: joinMs });
  monitor.onMembers!(["n1", "n2", "n3"], []);
  monitor.end!(1000);
  return isDifferent;
}

it("counts a new member's difference from the time at which it joined", () => {
  expect([differs(500), differs(990)]).toEqual([true, false]);
});
