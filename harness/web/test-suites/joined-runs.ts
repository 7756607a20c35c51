/** Joins what several runs of the tests have found: the shards of a suite, or the passes of a run with a time limit. */

import type { PairCoverage } from "../../check/coverage.ts";
import { observationKey } from "../../observations/observation.ts";
import { keyOfPair, mergeFindings } from "./findings.ts";
import type { SuiteResult } from "./result.ts";

export type Searched = Omit<SuiteResult, "tests" | "problem" | "notes" | "isInterrupted">;

/** A pair counts by its most telling result. `pairs`: by `keyOfPair`. */
export function addPair(pairs: Map<string, PairCoverage>, pair: PairCoverage): void {
  const key = keyOfPair(pair.first, pair.second);
  const known = pairs.get(key);
  const rankOf = ({ status }: PairCoverage): number => ["not-tried", "unknown", "held", "failed"].indexOf(status);
  const best = known !== undefined && rankOf(known) >= rankOf(pair) ? known : pair;
  pairs.set(key, { ...best, interleavings: pair.interleavings + (known?.interleavings ?? 0) });
}

/** A route counts as raced if any run has raced it. */
export function joinRuns(runs: readonly Searched[]): Searched {
  const dataTables = [...new Set(runs.flatMap((run) => run.dataTables))];
  const findings = mergeFindings(
    runs.flatMap((run) => run.findings),
    dataTables,
  );
  const pairs = new Map<string, PairCoverage>();
  for (const pair of runs.flatMap(({ coverage }) => coverage.pairs)) addPair(pairs, pair);
  const all = runs.flatMap(({ coverage }) => coverage.operations);
  const operations = new Map([...all, ...all.filter(({ status }) => status === "exercised")].map((one) => [one.name, one]));
  const [uncalled, ...others] = runs.flatMap((run) => (run.uncalled === undefined ? [] : [run.uncalled]));
  return {
    findings,
    observations: [...new Map(runs.flatMap((run) => run.observations).map((one) => [observationKey(one), one])).values()],
    dataTables,
    testsWithRequests: runs.flatMap((run) => run.testsWithRequests),
    cutShort: runs.flatMap((run) => run.cutShort),
    coverage: { operations: [...operations.values()], pairs: [...pairs.values()], faultPoints: 0, findings: findings.length },
    uncalled: uncalled?.filter((route) => others.every((list) => list.includes(route))),
    attempts: runs.reduce((sum, run) => sum + run.attempts, 0),
  };
}
