/** The registries of this repository under the scenario language: every file loads, and an editor accepts it. */

import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { workloads } from "../web/workloads.ts";
import type { Catalogue } from "./catalogue.ts";
import { jsonSchema } from "./docs/json-schema.ts";
import { isExample } from "./example-folders.ts";
import { loadScenarios } from "./load.ts";
import { accepts } from "./testing/draft7.ts";
import { survives, swappedValueArbitrary } from "./testing/nonsense.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const schema = jsonSchema(catalogue);
const folder = new URL("../../scenarios/", import.meta.url);
const all = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
  (file) => file.endsWith(".yaml") && !file.includes("/templates/"),
);
// Apps and programs are bundled before they can be read, and have tests of their own.
const files = all.filter((file) => !isExample(file));

test("an editor accepts the scenarios of apps and programs", () => {
  const written = all.filter(isExample).map((file) => [file, parse(readFileSync(new URL(file, folder), "utf8"))] as const);
  const scenarios = written.filter(([, data]) => "workload" in data);
  expect(scenarios.length).toBeGreaterThan(20);
  expect(scenarios.filter(([, data]) => !accepts(schema, data)).map(([file]) => file)).toEqual([]);
});

describe.each(files)("%s", (file) => {
  const text = readFileSync(new URL(file, folder), "utf8");

  test("loads, and an editor agrees", () => {
    for (const { name } of loadScenarios(text, `scenarios/${file}`, catalogue)) expect(name).toBe(file.replace(".yaml", ""));
    expect(accepts(schema, parse(text))).toBe(true);
  });
});

test("faults and workloads check whatever passes their schemas", () => {
  const texts = files.map((file) => readFileSync(new URL(file, folder), "utf8"));
  fc.assert(
    fc.property(swappedValueArbitrary(texts), (text) => {
      survives(text, catalogue);
    }),
    { numRuns: 150, seed: 4 },
  );
});

test("every fault has a branch, under its own word, with no option that an item has already", () => {
  const items = schema["properties"] as { faults: { items: { anyOf: { required: string[]; properties: object }[] } } };
  // The last two branches are for `tolerated` and for user modules.
  const branches = items.faults.items.anyOf.slice(0, -2);
  expect(branches.map(({ properties }) => Object.keys(properties)[0])).toEqual(faults.map(({ word }) => word));
  for (const fault of faults)
    for (const key of ["name", "at", "every", "when", "before", "after", "for"])
      expect(fault.schema).not.toHaveProperty(["shape", key]);
});
