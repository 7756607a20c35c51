/** Starts long test files first, so that none of them runs alone at the end. */

import { readFileSync } from "node:fs";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** In a clean clone vitest knows no durations, and takes a file's size for its length. This follows `.ci/longest-first.txt`. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root } = this.ctx.config;
    const longest = readFileSync(`${root}/.ci/longest-first.txt`, "utf8").split(/\r?\n/);
    const ranks = new Map(longest.map((path, i) => [`${root}/${path}`, i]));
    const rankOf = ({ moduleId }: TestSpecification): number => ranks.get(moduleId) ?? longest.length;
    // A worker that changes its project loads all modules again, so the files of each stay together.
    return (await super.sort(files)).sort((a, b) => a.project.name.localeCompare(b.project.name) || rankOf(a) - rankOf(b));
  }
}
