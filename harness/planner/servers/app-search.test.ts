/** The search of an app keeps to what its scenario allows. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { catalogueFor, readAny } from "../../project/load.ts";
import { prepare } from "../../run/prepare.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";

it("adds one lost segment at most to a network that loses 0.1 %, and makes no outage longer than its for", async () => {
  const file = join(import.meta.dirname, "../../dev/testing/fixtures/controls/controls.yaml");
  const catalogue = await catalogueFor(new URL("../../registry.ts", import.meta.url).href, [file]);
  const scenario = readAny(file, catalogue).find((one) => one.case === "pause")!;
  const { plan } = prepare({ ...scenario, weather: { ...scenario.weather, lossPpm: 1_000 } }, catalogue);
  const plans = await inMacrotask(() => Array.from({ length: 100 }, (_, seed) => plan(seed + 1).faults));
  expect(Math.max(...plans.map((faults) => faults.filter(({ fault }) => fault === "loss").length))).toBe(1);
  const pauses = plans.flat().filter(({ fault }) => fault === "pause");
  expect(Math.max(...pauses.map(({ forUs }) => forUs!))).toBeLessThanOrEqual(700_000);
});
