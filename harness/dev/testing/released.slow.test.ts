/**
 * The digest of a run of every scenario file. A change here breaks users' saved seeds, so it must be deliberate:
 * SEEDQUAKE_UPDATE=1 rewrites the digests.
 */
// @module-tag gate

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { catalogueFor, findScenarioFiles, inOrder, readAny } from "../../project/load.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce } from "../../run/simulate.ts";
import { isExample } from "../../scenario/example-folders.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";

const root = join(import.meta.dirname, "../../..");
const released = join(import.meta.dirname, "released");
const registry = new URL("../../registry.ts", import.meta.url).href;
// Other apps and programs came later, and have tests of their own.
const isPinned = (file: string): boolean => !isExample(file) || file.endsWith("tabs.yaml");
const files = findScenarioFiles([join(root, "scenarios")]).filter(isPinned);
/** The first seed of the workload `edits` has no faults. */
const seedOf = (file: string): number => (isExample(file) ? 2 : 1);
const catalogue = await catalogueFor(registry, files);

describe("a seed is a seed", () => {
  it("runs every scenario file as it was pinned", async () => {
    const pins = join(released, "digests.json");
    const digests: Record<string, string> = {};
    for (const file of inOrder(files)) {
      // Its first case: the failures of the others are pinned by their counterexamples.
      const [scenario] = readAny(file, catalogue);
      digests[file.slice(file.lastIndexOf("scenarios/"))] = await inMacrotask(
        () => runOnce(prepare(scenario!, catalogue), seedOf(file)).digest,
      );
    }
    if (process.env["SEEDQUAKE_UPDATE"] !== undefined) writeFileSync(pins, `${JSON.stringify(digests, null, 2)}\n`);
    expect(digests).toEqual(JSON.parse(readFileSync(pins, "utf8")));
  });
});
