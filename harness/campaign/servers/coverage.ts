/** The code coverage of a campaign, by file, function and block. */

import type { BlockCounts } from "../../run/servers/metrics/code.ts";
import type { CodeFile, CodeFunction, CodeMap } from "../../sim/servers/activity.ts";

interface CoveredFunction extends CodeFunction {
  /** For each block: in how many runs it ran. */
  readonly runs: readonly number[];
}

export interface CoveredFile extends CodeFile {
  readonly functions: readonly CoveredFunction[];
}

/** A file that several programs share is listed once, and each of its blocks has the largest of their counts. */
export function coveredFiles(maps: readonly CodeMap[], counts: BlockCounts): CoveredFile[] {
  const byName = new Map<string, CoveredFile>();
  for (const { program, files } of maps) {
    const own = counts.of(program);
    let block = 0;
    for (const file of files) {
      const earlier = byName.get(file.name)?.functions;
      const functions = file.functions.map((one, i) => ({
        ...one,
        runs: one.blocks.map((_, j) => Math.max(own[block++] ?? 0, earlier?.[i]?.runs[j] ?? 0)),
      }));
      byName.set(file.name, { ...file, functions });
    }
  }
  return [...byName.values()];
}
