/** Counterexamples of apps that 0.1.0 (format 1), 0.2.0 (format 2) and 0.3.0 (format 3) wrote. Each must still show its bug. */
// @module-tag gate

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { catalogueFor, readAny } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";

const folder = join(import.meta.dirname, "../released/apps");
const registry = new URL("../../../registry.ts", import.meta.url).href;

it.each(readdirSync(folder).filter((name) => name.endsWith(".yaml")))("%s still shows its bug", async (name) => {
  const file = join(folder, name);
  const catalogue = await catalogueFor(registry, [file]);
  const scenario = readAny(file, catalogue)[0]!;
  const run = await inMacrotask(() => runTraced(prepare(scenario, catalogue), scenario.explicit!.seed));
  expect(scenario.expect).toMatchObject({ kind: "violation", check: run.violation?.check });
});
