/** Every test file has a part of the full run, and CI runs every part. file-list.slow.test.ts asks vitest itself. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { partOf, readParts } from "./parts.ts";

const root = join(import.meta.dirname, "../../../..");
const parts = readParts(root);
const names = parts.map(({ name }) => name);

it("gives a file to the first part that matches", () => {
  expect(partOf("harness/hosts/apps/go/store.slow.test.ts", parts)).toBe("executables");
  expect(partOf("harness/hosts/executables/new.slow.test.ts", parts)).toBe("executables");
  expect(partOf("harness/hosts/apps/app.slow.test.ts", parts)).toBe("apps");
});

it("gives a file that no part names to a part that exists", () => {
  expect(names).toContain(partOf("new-folder/new.test.ts", parts));
});

it("names only paths at which a file begins", () => {
  const files = globSync("harness/**/*.ts", { cwd: root, ignore: ["**/node_modules/**"] });
  const prefixes = parts.flatMap((part) => part.prefixes);
  expect(prefixes.filter((prefix) => !files.some((file) => file.startsWith(prefix)))).toEqual([]);
});

it("runs each part once in the nightly workflow, except the one that needs outside data", () => {
  const workflow = parse(readFileSync(join(root, ".github/workflows/full.yml"), "utf8"));
  expect(workflow.jobs.full.strategy.matrix.part).toEqual(names.filter((name) => name !== "cases"));
  expect(new Set(names).size).toBe(names.length);
});
