/** How long the test files take in the full run, according to `.ci/durations.tsv`. `.ci/record-durations` writes that file. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The seconds of each test file, by its path in the repository. */
export type Durations = ReadonlyMap<string, number>;

/** For a file without a recorded duration. */
const defaultSeconds = { fast: 1, slow: 60 };
/** Before its tests, a part installs packages and builds. */
const setUpSeconds = 120;
const cores = 2;
const minHeavySeconds = 1;
/** `npm test` keeps a protocol's whole path from its scenario to its report and replay, and the rules for all sources. */
const alwaysFast = [
  "harness/cli/replay/replay.test.ts",
  "harness/tidy.test.ts",
  "harness/links.test.ts",
  "harness/dev/long-functions.test.ts",
  "harness/own-sentences.test.ts",
];

/** @throws Error at a line that is not a number, a tab and a path */
export function readDurations(root: string): Durations {
  const durations = new Map<string, number>();
  const lines = readFileSync(join(root, ".ci", "durations.tsv"), "utf8").split(/\r?\n/);
  for (const [index, line] of lines.entries()) {
    if (line === "") continue;
    const match = /^(\d+(?:\.\d+)?)\t(\S+)$/.exec(line);
    if (match === null) throw new Error(`.ci/durations.tsv:${index + 1}: expected seconds, a tab and a path, found "${line}"`);
    durations.set(match[2]!, Number(match[1]));
  }
  return durations;
}

const isFast = (file: string): boolean => file.endsWith(".test.ts") && !file.endsWith(".slow.test.ts");

/** Returns the test files that need only Node, but take too long for `npm test`. The gate runs them. */
export function heavyFiles(durations: Durations): string[] {
  const files = [...durations.keys()].filter((file) => isFast(file) && !alwaysFast.includes(file));
  return files.filter((file) => secondsOf(file, durations) >= minHeavySeconds);
}

export function secondsOf(file: string, durations: Durations): number {
  return durations.get(file) ?? (isFast(file) ? defaultSeconds.fast : defaultSeconds.slow);
}

/** The seconds that a part with these test files is expected to take. The files share the cores, but each uses only one. */
export function estimateSeconds(files: readonly string[], durations: Durations): number {
  const seconds = files.map((file) => secondsOf(file, durations));
  const total = seconds.reduce((sum, one) => sum + one, 0);
  return setUpSeconds + Math.max(total / cores, ...seconds);
}
