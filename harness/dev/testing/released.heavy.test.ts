/**
 * The counterexamples that the suite of 0.1.0 wrote, and the baseline that knows them. A change here breaks users' saved files
 * or CI gates.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { isKnown, readBaseline } from "../../campaign/baseline/index.ts";
import type { Campaign } from "../../campaign/campaign.ts";
import { catalogueFor, findScenarioFiles } from "../../project/load.ts";
import { signature } from "../../run/failure/signature.ts";
import { prepare } from "../../run/prepare.ts";
import { runTraced } from "../../run/simulate.ts";
import { isExample } from "../../scenario/example-folders.ts";
import { loadScenario } from "../../scenario/index.ts";

const root = join(import.meta.dirname, "../../..");
const released = join(import.meta.dirname, "released");
const registry = new URL("../../registry.ts", import.meta.url).href;
// Apps came later, and have tests of their own.
const files = findScenarioFiles([join(root, "scenarios")]).filter((file) => !isExample(file));
const catalogue = await catalogueFor(registry, files);

describe("files of the first release", () => {
  const folder = join(released, "counterexamples");
  const known = readBaseline(readFileSync(join(released, "baseline.json"), "utf8"), "baseline.json");
  const found = readdirSync(folder).map((file) => {
    const scenario = loadScenario(readFileSync(join(folder, file), "utf8"), file, catalogue);
    const run = runTraced(prepare(scenario, catalogue), scenario.explicit!.seed);
    return { name: file.replace(/\.yaml$/, ""), scenario, run };
  });

  it("counterexamples violate the check that they name", () => {
    const others = found.filter(({ scenario, run }) => run.violation?.check !== scenario.violated);
    expect(others.map(({ name, run }) => `${name}: ${run.violation?.check}`)).toEqual([]);
  });

  it("a baseline recognises the failures that it knew, and no others", () => {
    const wrong: string[] = [];
    for (const { name, scenario, run } of found) {
      const failure = { scenario, violation: run.violation!, signature: signature(scenario, run), shrinkRuns: 1 };
      // As if all were failures of one scenario that ought to hold.
      const asked = { ...scenario, name: "released", expect: { kind: "valid" }, limits: [] };
      const campaign = { scenario: asked, verdict: "violation", failures: [failure], figures: {} } as unknown as Campaign;
      for (const entry of known)
        if (isKnown(campaign, [entry]) !== entry.note!.split(" ").includes(name)) wrong.push(`${name}: ${entry.signature}`);
    }
    expect(wrong).toEqual([]);
  });
});
