import { expect, it } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { faults } from "../../../faults/index.ts";
import type { Protocol } from "../../../protocol.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { prepare } from "../../prepare.ts";
import { runOnce } from "../../simulate.ts";
import { shrink } from "./shrink.ts";

it("shrinking keeps enough servers for a protocol to survive those that are gone", () => {
  const register = protocols.find(({ name }) => name === "abd-register")!;
  // It claims to work with half of its replicas, but needs more than half.
  const boastful: Protocol = { ...register, survivesWithout: ({ replica = 0 }) => ({ replica: Math.floor(replica / 2) }) };
  const catalogue = { protocols: [boastful], workloads, faults };
  const text = `
protocol: abd-register
strategy: random
nodes: 4
workload: { register: { operations: 4, within: 1s } }
faults: [{ gone: [n1, n2], how: down, at: 500ms }]
`;
  const prepared = prepare(loadScenario(text, "gone.yaml", catalogue), catalogue);
  const failed = runOnce(prepared, 1);
  expect(failed.violation?.check).toBe("liveness");
  expect(shrink(prepared, catalogue, 1, failed).scenario.servers).toHaveLength(2);
});
