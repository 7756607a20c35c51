/** Each part of the full run fits its time, according to the recorded durations. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it, onTestFinished } from "vitest";
import { estimateSeconds, heavyFiles, readDurations } from "./durations.ts";
import { partOf, readParts } from "./parts.ts";

const root = join(import.meta.dirname, "../../../..");
const maxPartSeconds = 20 * 60;

it("expects each part to take at most 20 minutes", () => {
  const patterns = ["{harness,protocols,scenarios}/**/*.{test,browser}.ts", "harness/dev/testing/{installed,nodes,npm-*}.ts"];
  const files = globSync(patterns, { cwd: root, ignore: ["**/node_modules/**"] });
  const parts = readParts(root);
  const durations = readDurations(root);
  const estimates = parts.map(({ name }) => {
    const own = files.filter((file) => partOf(file, parts) === name);
    return { name, seconds: Math.round(estimateSeconds(own, durations)) };
  });
  const tooLong = estimates.filter(({ seconds }) => seconds > maxPartSeconds);
  expect(tooLong, `move a folder in .ci/parts.txt; the estimates are ${JSON.stringify(estimates)}`).toEqual([]);
});

it("estimates from the recorded durations, the defaults and the longest file", () => {
  const durations = new Map([
    ["a.slow.test.ts", 19],
    ["long.slow.test.ts", 500],
  ]);
  const unrecorded = ["b.slow.test.ts", "c.browser.ts", "d.test.ts"];
  expect(estimateSeconds(["a.slow.test.ts", ...unrecorded], durations)).toBe(120 + (19 + 60 + 60 + 1) / 2);
  expect(estimateSeconds(["long.slow.test.ts", ...unrecorded], durations)).toBe(120 + 500);
});

it("takes long files out of `npm test`, but not the whole path of a protocol", () => {
  const long = ["long.test.ts", "a.slow.test.ts", "b.browser.ts", "harness/cli/replay/replay.test.ts"];
  const durations = new Map(long.map((file) => [file, 9])).set("short.test.ts", 0.2);
  expect(heavyFiles(durations)).toEqual(["long.test.ts"]);
});

it("records the durations of one part, keeps the others, and drops deleted files", () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-durations-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(root, ".ci"), join(folder, ".ci"), { recursive: true });
  for (const name of ["kept.ts", "new.ts", "slower.ts"]) writeFileSync(join(folder, name), "");
  writeFileSync(join(folder, ".ci/durations.tsv"), "1.0\tdeleted.ts\n2.0\tkept.ts\n3.0\tslower.ts\n");
  writeFileSync(join(folder, "part.tsv"), "30.5\tslower.ts\n4.0\tnew.ts\n");
  execFileSync(join(folder, ".ci/record-durations"), ["part.tsv"], { cwd: folder });
  expect([...readDurations(folder)]).toEqual([
    ["kept.ts", 2],
    ["new.ts", 4],
    ["slower.ts", 30.5],
  ]);
});
