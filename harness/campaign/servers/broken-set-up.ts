/**
 * Ends a campaign at its first run if neither that nor the dry run has served anything. A dry run that never got ready takes the place of
 * seed 1. Its seed is fixed, so other seeds make their own start: one that hangs only now and then would block the scenario for good.
 */

import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";

/** Sets `Run.brokenSetUp`, and leaves the verdict as it is, so that the seed replays. */
export function markBrokenSetUp(prepared: Prepared, run: Run): Run {
  if (run.verdict === "valid" || run.operations.ok > 0) return run;
  // A crash, a failed assertion, a broken invariant and an expected violation keep their own reports.
  const { violation } = run;
  const isFinding = violation !== undefined && violation.check !== "liveness" && violation.code !== "error-exit";
  if (isFinding || prepared.scenario.expect.kind === "violation") return run;
  const brokenSetUp = prepared.brokenSetUp?.(run.seed);
  return brokenSetUp === undefined ? run : { ...run, brokenSetUp };
}

/** The marked dry run in the place of this seed, unless the seed must be run. `isOverdue`: there is no time for another start. */
export function unrepeatedStart(prepared: Prepared, seed: number, isOverdue: boolean): Run | undefined {
  const failed = prepared.failedStart?.(seed);
  // A dry run that is marked already, as one whose jobs take too long, stands for any seed.
  if (failed === undefined || (seed !== 1 && !isOverdue && failed.brokenSetUp === undefined)) return undefined;
  const run = markBrokenSetUp(prepared, { ...failed, seed });
  // The plans of such a dry run depend on the clock, so they must not be run, whatever the scenario expects.
  if (isOverdue && run.unknownCode === "cannot-host") return { ...run, brokenSetUp: prepared.brokenSetUp!(seed)! };
  return run.brokenSetUp === undefined ? undefined : run;
}

/** What the campaign counts for a marked run: no verdict, and so nothing to shrink. */
export function asBrokenSetUp({ violation: _, ...run }: Run): Run {
  const [problem, ...evidence] = run.brokenSetUp!;
  return {
    ...run,
    verdict: "unknown",
    unknown: problem!,
    unknownCode: run.unknownCode ?? "cannot-host",
    setUpEvidence: [...evidence, `\`seedquake replay\` with --seed ${run.seed} shows the whole run`],
    // The evidence has the exits.
    observations: (run.observations ?? []).filter(({ code }) => code !== "unplanned-exit"),
  };
}
