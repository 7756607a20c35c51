/** A counterexample becomes a regression, so it must keep what corrected code needs. */

import { expect, it } from "vitest";
import { loadScenario } from "../../../scenario/index.ts";
import { prepare } from "../../prepare.ts";
import { runOnce } from "../../simulate.ts";
import { shrink } from "./shrink.ts";
import { catalogue, firstFailure } from "./testing/shrunk.ts";

const lateGrant = `
protocol: lock-redis
mutant: lease-taken-whole
strategy: random
options: { fencing: true, try: 700ms }
nodes: { redis: 1, resource: 1 }
clients: 1
workload: { lock: { operations: 1, within: 10ms, lease: 600ms, write: resource } }
faults: [{ hold: redis, direction: out, at: 0s, for: 680ms }]`;

it("keeps a server of each role, and the amounts that the scenario sets", () => {
  const prepared = prepare(loadScenario(lateGrant, "a.yaml", catalogue), catalogue);
  const failed = firstFailure(prepared);
  const { mutant: _, ...corrected } = shrink(prepared, catalogue, failed.seed, failed, 200).scenario;
  const { seed, plan } = corrected.explicit!;
  expect(corrected.servers.map(({ role }) => role)).toEqual(["redis", "resource"]);
  expect(plan.operations).toMatchObject([{ op: { lease: 600 } }]);
  expect(runOnce(prepare(corrected, catalogue), seed).verdict).toBe("valid");
});
