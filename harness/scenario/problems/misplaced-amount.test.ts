/** An amount where a fault's target belongs: the suggested fix can be pasted unchanged. */

import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { workloads } from "../../workloads/index.ts";
import { loadScenario } from "../load.ts";

const catalogue = { protocols, workloads, faults };

const scenario = (fault: string): string =>
  `protocol: raft
nodes: 3
clients: 2
workload: { key-value: { operations: 20, within: 2s } }
faults:
  - { ${fault} }
`;

function problem(fault: string): string {
  try {
    loadScenario(scenario(fault), "x.yaml", catalogue);
  } catch (error) {
    return String(error);
  }
  return "read";
}

test.each([
  ["loss: 5%", ["loss: all, share: 5%"]],
  ["loss: 0.05", ["loss: all, share: 5%", "loss: all, share: 0.05%"]],
  ["pause: 200 ms", ["pause: any, for: 200ms"]],
  ["crash: 2s", ["crash: any, for: 2s"]],
  ["slow-link: 100ms..200ms", ["slow-link: all, extra: 100ms..200ms"]],
  ["clock-drift: -300ppm", ["clock-drift: any, by: -300ppm"]],
])("%s", (fault, proposals) => {
  const message = problem(fault);
  expect(message).toContain("x.yaml:6:");
  for (const proposal of proposals) {
    expect(message).toContain(`"${proposal}"`);
    expect(problem(proposal)).toBe("read");
  }
});

test("a count of servers is a target, and what no option takes stays an unknown name", () => {
  expect(problem("crash: 2")).toBe("read");
  expect(problem("crash: 50%")).toContain('"50%" is not a node');
});
