/**
 * Ends a campaign at its first run if neither that nor the dry run has served anything. The dry run alone does not decide, because its seed
 * is fixed: a start that hangs only now and then would block the scenario for good.
 */

import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";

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
    remarks: (run.remarks ?? []).filter(({ kind }) => kind !== "exit"),
  };
}
