/** Checks that the correct protocol passes the scenario that is used to find its mutants. Otherwise a failure may not be the mutant's. */

import { codeOf, extent } from "../../campaign/verdict.ts";
import { readCases } from "../../project/load.ts";
import { replayCommand } from "../../report/index.ts";
import { fullName, type Scenario } from "../../scenario/index.ts";
import type { MutantJob } from "../../studies/mutants.ts";
import { noteProblem, out } from "../terminal.ts";
import type { Study } from "./runner.ts";

/** More runs are made only when finding a mutant takes more. */
const usualRuns = 300;

export class CorrectProtocol {
  private readonly study: Study;
  private readonly baseSeed: number;
  /** The number of runs that each scenario has passed. */
  private readonly known = new Map<string, number>();

  constructor(study: Study, baseSeed: number) {
    this.study = study;
    this.baseSeed = baseSeed;
  }

  /** Whether all of them pass. Prints a line for each. */
  async hold(jobs: readonly MutantJob[], most: number): Promise<boolean> {
    for (const { right, protocol } of jobs) {
      if (right === undefined || this.known.has(keyOf(right))) continue;
      const runs = Math.min(usualRuns, most, extent(right).runs);
      if (!(await this.holds(right, runs))) return false;
      out(
        `${protocol}: the correct protocol passes ${runs} runs of ${fullName(right)} (${right.file}) from seed ${this.baseSeed}`,
      );
    }
    return true;
  }

  /** Whether the correct protocol passes as many runs as it took to find the mutant. */
  async holdsFor({ right }: MutantJob, runs: number): Promise<boolean> {
    return right === undefined || this.holds(right, runs);
  }

  private async holds(right: Scenario, runs: number): Promise<boolean> {
    const before = this.known.get(keyOf(right)) ?? 0;
    if (runs <= before) return true;
    const options = { baseSeed: this.baseSeed + before, runs: runs - before, bail: true, shrink: "none" } as const;
    const [failure] = (await this.study.campaign(right, options)).failures;
    if (failure === undefined) {
      this.known.set(keyOf(right), runs);
      return true;
    }
    const { seed, violation } = failure;
    const failed = `seed ${seed} violates ${violation.check}: ${violation.sentence}`;
    out(`no table: ${fullName(right)} already fails without a mutant. ${failed.replace("s", "S")}`);
    noteProblem(codeOf(violation));
    const written = readCases(right.file, this.study.catalogue).find((one) => keyOf(one) === keyOf(right));
    // If the scenario names a mutant itself, no command can replay it without one.
    if (written?.mutant === undefined)
      out(replayCommand(right.file, seed, right.case, right.strategy === written?.strategy ? undefined : right.strategy));
    return false;
  }
}

function keyOf({ file, case: own }: Scenario): string {
  return JSON.stringify([file, own]);
}
