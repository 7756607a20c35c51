/** Checks that the correct protocol passes the scenario that is used to find its mutants. Otherwise a failure may not be the mutant's. */

import { codeOf } from "../../campaign/verdict.ts";
import { readCases } from "../../project/load.ts";
import { replayCommand } from "../../report/index.ts";
import { fullName, type Scenario } from "../../scenario/index.ts";
import { noteProblem, out } from "../terminal.ts";
import type { Study } from "./runner.ts";

/** Returns a function that says whether the correct protocol passes so many runs. It makes no run twice, and prints why not. */
export function correctProtocol(study: Study, baseSeed: number): (right: Scenario, runs: number) => Promise<boolean> {
  const passed = new Map<string, number>();
  return async (right, runs) => {
    const before = passed.get(keyOf(right)) ?? 0;
    if (runs <= before) return true;
    const options = { baseSeed: baseSeed + before, runs: runs - before, bail: true, shrink: "none" } as const;
    const [failure] = (await study.campaign(right, options)).failures;
    if (failure === undefined) {
      passed.set(keyOf(right), runs);
      return true;
    }
    const { seed, violation } = failure;
    out(
      `no table: ${fullName(right)} already fails without a mutant. Seed ${seed} violates ${violation.check}: ${violation.sentence}`,
    );
    noteProblem(codeOf(violation));
    const written = readCases(right.file, study.catalogue).find((one) => keyOf(one) === keyOf(right));
    // If the scenario names a mutant itself, no command can replay it without one.
    if (written?.mutant === undefined)
      out(replayCommand(right.file, seed, right.case, right.strategy === written?.strategy ? undefined : right.strategy));
    return false;
  };
}

export function keyOf({ file, case: own }: Scenario): string {
  return JSON.stringify([file, own]);
}
