/** The findings of a search, which successive seeds run in turn. A campaign reports each of them, however many runs it was asked for. */

import type { Run } from "../run/run.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { type Dispatch, type Steps, wait } from "./dispatch.ts";

/** Which finding a run shows, from 0 for the most serious; undefined if there is no search, or it has found nothing. */
export function findingOf({ seed, coverage }: Run): number | undefined {
  const findings = coverage?.findings ?? 0;
  return findings === 0 ? undefined : (seed + findings - 1) % findings;
}

/** The part of a campaign's totals that is needed here. */
interface Totals {
  readonly runs: number;
  readonly coverage: Run["coverage"];
  add(run: Run): void;
}

/** Adds runs of the following seeds to `totals`, which has those from `baseSeed` on, until each finding has had one. */
export function* runRemainingFindings(dispatch: Dispatch, scenario: Scenario, totals: Totals, baseSeed: number): Steps<void> {
  const findings = totals.coverage?.findings ?? 0;
  while (totals.runs < findings) {
    const task = { kind: "batch", scenario, firstSeed: baseSeed + totals.runs, count: findings - totals.runs } as const;
    const runs = (yield* wait(dispatch.batch(task))) ?? [];
    if (runs.length === 0) return;
    for (const run of runs) totals.add(run);
  }
}
