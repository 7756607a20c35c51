/**
 * Every scenario file of this repository survives being written and read: its generated plans, its cases, and its formatted
 * text.
 */

import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { workloads } from "../web/workloads.ts";
import type { FaultItem } from "../worlds/scenario.ts";
import type { Catalogue } from "./catalogue.ts";
import { jsonSchema } from "./docs/json-schema.ts";
import { isExample } from "./example-folders.ts";
import { asExplicit } from "./explicit.ts";
import { loadScenario, loadScenarios } from "./load.ts";
import { writeCase } from "./plan/expand.ts";
import { generatePlan } from "./plan/plan.ts";
import { accepts } from "./testing/draft7.ts";
import { source } from "./testing/source.ts";
import { formatScenario } from "./text/fmt.ts";
import { writeExplicit } from "./text/write.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const schema = jsonSchema(catalogue);
const folder = new URL("../../scenarios/", import.meta.url);
const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
  // Apps and programs are bundled before they can be read, and have tests of their own.
  (file) => file.endsWith(".yaml") && !isExample(file),
);

/** A plan has hundreds of entries that differ only in their numbers, and reading YAML is slow. SEEDQUAKE_ALL keeps them all. */
function firstOfEachShape<Entry>(entries: readonly Entry[]): readonly Entry[] {
  if (process.env["SEEDQUAKE_ALL"] !== undefined) return entries;
  const shapes = entries.map((entry) => JSON.stringify(entry).replace(/\d+/g, "0"));
  return entries.filter((_, i) => shapes.indexOf(shapes[i]!) === i);
}

describe.each(files.map((file, i) => [file, i + 1] as const))("%s", (file, seed) => {
  const text = readFileSync(new URL(file, folder), "utf8");
  const scenarios = loadScenarios(text, file, catalogue);

  test("its plans are written and read back", () => {
    for (const scenario of scenarios) {
      const plan = generatePlan(scenario, catalogue, source(seed));
      const explicit = asExplicit(scenario, seed, { ...plan, operations: firstOfEachShape(plan.operations) }, catalogue);
      const written = writeExplicit(explicit, catalogue);
      expect(accepts(schema, parse(written))).toBe(true);
      expect(loadScenario(written, file, catalogue).explicit).toEqual(explicit.explicit);
    }
  });

  test("a case that is written out is the same scenario", () => {
    for (const scenario of scenarios) {
      const { case: one, claim, line: _line, aliases: _aliases, faults, ...rest } = scenario;
      const own = one === undefined && claim !== undefined ? { ...rest, claim } : rest;
      const alone = loadScenario(writeCase(text, scenario.case), file, catalogue);
      const lineless = ({ line: _nowhere, ...item }: FaultItem) => item;
      expect(alone).toMatchObject({ ...own, description: alone.description });
      expect(alone.faults.map(lineless)).toEqual(faults.map(lineless));
    }
  });

  test("is formatted, and fmt is idempotent and preserves its meaning", () => {
    const tidy = formatScenario(text, file);
    expect(parse(tidy)).toEqual(parse(text));
    expect(formatScenario(tidy, file)).toBe(tidy);
    expect(tidy.match(/#.*/g)?.length).toBe(text.match(/#.*/g)?.length);
  });
});
