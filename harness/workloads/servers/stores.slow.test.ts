/** `lease-lasts` and `replicas-agree` in whole runs of a small server, and of its broken twins. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { catalogueFor, readScenario } from "../../project/load.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";

const registry = new URL("../../registry.ts", import.meta.url).href;

it.each([
  ["lock", "right", "valid"],
  ["lock", "clock-jump", "valid"],
  ["lock", "ignores-extensions", "ended-early"],
  ["list", "right", "valid"],
  ["list", "strict", "lost"],
  ["list", "keeps-lost-records", "diverged"],
  ["list", "copies-twice", "duplicated"],
])("the %s with the case %s gives %s", async (name, chosen, expected) => {
  const file = join(import.meta.dirname, `../testing/${name}.yaml`);
  const catalogue = await catalogueFor(registry, [file]);
  const prepared = prepare(readScenario(file, catalogue, chosen), catalogue);
  let result = "valid";
  for (let seed = 1; seed <= 4 && result === "valid"; seed++) {
    const run = await inMacrotask(() => runOnce(prepared, seed));
    result = run.violation?.code ?? run.verdict;
  }
  expect(result).toBe(expected);
});
