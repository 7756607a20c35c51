/** The full run gives every shipped scenario all of its seeds. A script stands in for Node.js here, so nothing is simulated. */
// @module-tag gate

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it, onTestFinished } from "vitest";
import { readParts } from "./parts.ts";

const root = join(import.meta.dirname, "../../../..");
const parts = readParts(root)
  .map(({ name }) => name)
  .filter((name) => name.endsWith("scenarios"));

/** Runs `.ci/scenarios` with a seedquake that prints its arguments and reports a violation. */
function runPart(part: string): { readonly status: number | null; readonly paths: string[]; readonly options: string[] } {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-scenarios-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "node"), '#!/bin/sh\nprintf "%s\\n" "$@"\nexit 1\n', { mode: 0o755 });
  const env = { ...process.env, PATH: `${folder}${delimiter}${process.env["PATH"]}` };
  const { status, stdout } = spawnSync(join(root, ".ci/scenarios"), [part], { env, encoding: "utf8" });
  const words = stdout.trim().split("\n").slice(2);
  const firstOption = words.findIndex((word) => word.startsWith("--"));
  return { status, paths: words.slice(0, firstOption), options: words.slice(firstOption) };
}

const filesIn = (paths: readonly string[]): string[] =>
  globSync([...paths], { cwd: root, ignore: ["**/node_modules/**"] }).filter((file) => file.endsWith(".yaml"));

it("runs every scenario file in exactly one part", () => {
  const all = filesIn(["scenarios"]);
  expect(all).toContain("scenarios/go/etcd/etcd.yaml");
  expect(parts.flatMap((part) => filesIn(runPart(part).paths)).sort()).toEqual(all.sort());
});

it.each(parts)("leaves out no seed in the part %s, and fails if seedquake does", (part) => {
  const skips = part === "app-scenarios" ? ["--no-fail-on-skip"] : [];
  expect(runPart(part)).toMatchObject({ status: 1, options: [...skips, "--shrink", "unexpected", "--out", `reports/${part}`] });
});

it("refuses another part", () => {
  expect(runPart("core").status).toBe(2);
});
