/** What leads to scenarios on a command line, and what does not. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { findScenarioFiles } from "./load.ts";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "load-"));
  for (const name of ["counter.yaml", "counter.app.ts"]) writeFileSync(join(folder, name), "");
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Found paths have forward slashes on Windows too. */
const pathIn = (parent: string, name: string): string => join(parent, name).replaceAll(sep, "/");

it("finds the scenarios of a folder that also holds code", () => {
  expect(findScenarioFiles([folder])).toEqual([pathIn(folder, "counter.yaml")]);
});

it("skips the OpenAPI document that init writes, but not a scenario with a misplaced key", () => {
  const own = mkdtempSync(join(tmpdir(), "load-"));
  onTestFinished(() => rmSync(own, { recursive: true }));
  writeFileSync(join(own, "shop.openapi.yaml"), "# The requests.\n\nopenapi: 3.1.0\npaths: {}\n");
  writeFileSync(join(own, "shop.yaml"), "workload: { api: {} }\nopenapi: ./shop.openapi.yaml\n");
  expect(findScenarioFiles([own])).toEqual([pathIn(own, "shop.yaml")]);
});

it("skips a chart's own files and the values that a scenario names, but not a scenario inside the chart", () => {
  const own = mkdtempSync(join(tmpdir(), "load-"));
  onTestFinished(() => rmSync(own, { recursive: true }));
  for (const name of ["db/templates", "db/ci"]) mkdirSync(join(own, name), { recursive: true });
  const files = {
    "db/Chart.yaml": "apiVersion: v2",
    "db/values.yaml": "workload: large",
    "db/templates/all.yaml": '{{ include "all" . }}',
    "db/ci/small-values.yaml": "replicas: 1",
    "db/ci/test.yaml": "kubernetes: { values: ../../ha.yaml }\nold: { kubernetes: { values: [../../before.yaml] } }",
    "ha.yaml": "replicas: 3",
    "before.yaml": "replicas: 1",
    "other.yaml": "replicas: 2",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(own, name), text);
  expect(findScenarioFiles([own])).toEqual([pathIn(own, "db/ci/test.yaml"), pathIn(own, "other.yaml")]);
});

it("sends whoever names an app's file to the scenario that uses it", () => {
  const app = join(folder, "counter.app.ts");
  expect(() => findScenarioFiles([app])).toThrow(
    `${app}: expected a scenario file (.yaml), found code; name the scenario that uses it, or a folder of scenarios`,
  );
});
