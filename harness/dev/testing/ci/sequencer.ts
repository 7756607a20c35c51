/** Starts long test files first, so that none of them runs alone at the end. */

import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { readDurations, secondsOf } from "./durations.ts";

/** In a clean clone vitest knows no durations, and takes a file's size for its length. This follows `.ci/durations.tsv`. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root } = this.ctx.config;
    const durations = readDurations(root);
    const seconds = ({ moduleId }: TestSpecification): number => secondsOf(relative(root, moduleId), durations);
    // A worker that changes its project loads all modules again, so the files of each stay together.
    return (await super.sort(files)).sort((a, b) => a.project.name.localeCompare(b.project.name) || seconds(b) - seconds(a));
  }
}
