import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";

const register = protocols.find(({ name }) => name === "abd-register")!;
const ofProcesses = {
  ...register,
  name: "processes",
  world: { ...simulated, nodeKind: "processes" as const, policy: policies.program },
};
const catalogue = { protocols: [register, ofProcesses], workloads, faults };

/** How many of 100 plans begin with an outage of at least 30 % of the run, during which no other fault begins. */
function countLoneOutages(protocol: string, item: string): number {
  const text = `protocol: ${protocol}\nworkload: { ${register.workloads[0]}: { operations: 10, within: 1s } }\nfaults: [${item}]`;
  const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  return Array.from({ length: 100 }, (_, i) => prepared.plan(i + 1)).filter(({ faults: [first, ...others], healAtUs }) => {
    const forUs = first?.forUs ?? 0;
    return forUs >= 0.3 * healAtUs && others.every(({ atUs }) => atUs >= first!.atUs + forUs);
  }).length;
}

test("some runs of processes under the tolerated faults keep one server away while nothing else happens", () => {
  expect(countLoneOutages("processes", "tolerated")).toBeGreaterThanOrEqual(8);
  expect(countLoneOutages("abd-register", "tolerated")).toBeLessThanOrEqual(2);
  expect(countLoneOutages("processes", "{ pause: any, every: 100ms..200ms, for: 10ms }")).toBe(0);
});
