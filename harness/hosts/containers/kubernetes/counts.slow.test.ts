/** Guards the speed of a chart by counts, which the load of the machine does not change. */

import { expect, it } from "vitest";
import type { SimulationCosts } from "../../../worlds/reasons.ts";
import { delayedRedis, primary, replica } from "./testing/delayed-redis.ts";

const { describe, read, seedquake } = delayedRedis();

/** Each is about a tenth above its count, and a fifth for round trips, which follow the installed libraries. */
const limits = {
  "dry-run": { count: 1, virtualUs: 196_000_000, events: 21_400, roundTrips: 45_000 },
  seed: { count: 1, virtualUs: 188_000_000, events: 20_900, roundTrips: 20_300 },
} as const;

it("runs three pods with delayed probes within its counts", { timeout: 200_000 }, async () => {
  const faults = [{ recreate: "db-2", at: "1s", for: "1s" }];
  const workload = { "set-full": { operations: 20, within: "20s" } };
  // A quiet cluster would be watched for longer, since that costs little.
  const servers = [primary, replica, replica].map((server) => `${server} --hz 30`);
  describe(servers, { faults, workload, check: ["replicas-agree", "invariants"] });
  const { status, said } = await seedquake();
  expect(status, said).toBe(0);
  const costs: SimulationCosts = JSON.parse(read("reports/summary.json")).campaigns[0].timing.simulations;
  const reasons = Object.entries(costs).flatMap(([reason, { count }]) => (count > 0 ? reason : []));
  expect(reasons).toEqual(["start", ...Object.keys(limits)]);
  // The dry run and the seed each start the pods once.
  expect(costs.start!.count).toBe(2);
  for (const reason of ["dry-run", "seed"] as const)
    for (const figure of ["count", "virtualUs", "events", "roundTrips"] as const)
      expect.soft(costs[reason]![figure], `${figure} of ${reason}`).toBeLessThanOrEqual(limits[reason][figure]);
});
