/** The careless and the careful apps of dev/testing/fixtures/controls/kernel.yaml. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { catalogueFor, readAny } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";

const file = join(import.meta.dirname, "../../../dev/testing/fixtures/controls/kernel.yaml");
const catalogue = await catalogueFor(new URL("../../../registry.ts", import.meta.url).href, [file]);

it.each(readAny(file, catalogue).map((scenario) => [scenario.case, scenario] as const))("%s", async (_, scenario) => {
  const prepared = prepare(scenario, catalogue);
  const expected = scenario.expect.kind === "violation" ? scenario.expect : undefined;
  let found: string | undefined;
  for (let seed = 1; seed <= (expected?.within ?? scenario.runs) && found === undefined; seed++)
    found = (await inMacrotask(() => runOnce(prepared, seed))).violation?.check;
  expect(found).toBe(expected?.check);
});
