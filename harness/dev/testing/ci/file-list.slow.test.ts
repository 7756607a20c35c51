/** No test file drops out of CI: each is in one area of the gate, and in one part of the full run. vitest only lists the files here. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { globSync } from "tinyglobby";
import { beforeAll, describe, expect, it } from "vitest";
import { areas } from "./areas.ts";
import { readParts } from "./parts.ts";

const root = join(import.meta.dirname, "../../../..");

interface Listed {
  readonly file: string;
  readonly projectName: string;
}

/** Returns what vitest selects for an area or a part, or without either for the whole run. */
function list({ area = "", part = "" }): readonly Listed[] {
  const vitest = join(root, "node_modules/vitest/vitest.mjs");
  const env = { ...process.env, SEEDQUAKE_AREA: area, SEEDQUAKE_PART: part };
  const out = execFileSync(process.execPath, [vitest, "list", "--filesOnly", "--json"], {
    cwd: root,
    env,
    encoding: "utf8",
    stdio: "pipe",
  });
  return JSON.parse(out) as Listed[];
}

const pathsOf = (files: readonly Listed[]): string[] => files.map(({ file }) => relative(root, file)).sort();

let whole: readonly Listed[];
beforeAll(() => {
  whole = list({});
});

describe("every test file", { tags: "gate" }, () => {
  it("is in exactly one project", () => {
    const onDisk = globSync("{harness,protocols,scenarios}/**/*.{test,browser}.ts", {
      cwd: root,
      ignore: ["**/node_modules/**"],
    });
    expect(onDisk.length).toBeGreaterThan(100);
    expect(pathsOf(whole).filter((file) => /\.(?:test|browser)\.ts$/.test(file))).toEqual(onDisk.sort());
  });

  it("is in a project that exactly one step of .ci/run names", () => {
    const steps = readFileSync(join(root, ".ci/run"), "utf8").matchAll(/^ *step \S+ run_projects (.+)$/gm);
    const run = [...steps].flatMap(([, projects]) => projects!.split(" "));
    expect(run.sort()).toEqual([...new Set(whole.map(({ projectName }) => projectName))].sort());
  });

  it("is in exactly one area", () => {
    expect(pathsOf(areas.flatMap((area) => list({ area })))).toEqual(pathsOf(whole));
  });
});

it("runs every test file in exactly one part", () => {
  expect(pathsOf(readParts(root).flatMap(({ name }) => list({ part: name })))).toEqual(pathsOf(whole));
});

it("refuses an area or a part that does not exist", () => {
  expect(() => list({ area: "sever" })).toThrow(/SEEDQUAKE_AREA: expected one of .*servers.*, found sever/);
  expect(() => list({ part: "cor" })).toThrow(/SEEDQUAKE_PART: expected one of .*core.*, found cor/);
});
