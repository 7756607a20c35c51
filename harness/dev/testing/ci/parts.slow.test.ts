/** The parts of the full run together have every test file exactly once. vitest only lists the files here, and runs none. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { readParts } from "./parts.ts";

const root = join(import.meta.dirname, "../../../..");

interface Listed {
  readonly file: string;
  readonly projectName: string;
}

/** What vitest selects for a part, or without one for the whole run. */
function list(part: string | undefined): readonly Listed[] {
  const vitest = join(root, "node_modules/vitest/vitest.mjs");
  const env = { ...process.env, SEEDQUAKE_PART: part };
  const out = execFileSync(process.execPath, [vitest, "list", "--filesOnly", "--json"], {
    cwd: root,
    env,
    encoding: "utf8",
    stdio: "pipe",
  });
  return JSON.parse(out) as Listed[];
}

const pathsOf = (files: readonly Listed[]): string[] => files.map(({ file }) => relative(root, file)).sort();

it("runs every test file in exactly one part", () => {
  const whole = list(undefined);
  const onDisk = globSync("{harness,protocols,scenarios}/**/*.{test,browser}.ts", { cwd: root, ignore: ["**/node_modules/**"] });
  expect(onDisk.length).toBeGreaterThan(100);
  expect(pathsOf(whole)).toEqual(expect.arrayContaining(onDisk));

  const inParts = pathsOf(readParts(root).flatMap(({ name }) => list(name)));
  expect(inParts).toEqual([...new Set(pathsOf(whole))]);

  // .ci/run names each project in one step.
  const steps = readFileSync(join(root, ".ci/run"), "utf8").matchAll(/^ *step \S+ run_projects (.+)$/gm);
  const run = [...steps].flatMap(([, projects]) => projects!.split(" "));
  expect(run.sort()).toEqual([...new Set(whole.map(({ projectName }) => projectName))].sort());
});

it("refuses a part that does not exist", () => {
  expect(() => list("sever")).toThrow(/SEEDQUAKE_PART: expected one of .*servers.*, found sever/);
});
