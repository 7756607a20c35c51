/** Turns a dry run in which the set-up did not work into the result that ends its campaign. */

import type { Recording } from "../check/checkers/recording.ts";
import type { Plan } from "../worlds/scenario.ts";
import { judgeRun } from "./judge.ts";
import type { Prepared } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import type { Run } from "./run.ts";
import { record } from "./simulate.ts";

/** Undefined if the set-up works, or if the scenario expects a violation, which may be this very failure. */
export function setUpFailure(prepared: Prepared, seed: number, plan: Plan, recording: Recording): Run | undefined {
  const { brokenSetUp } = recording;
  if (brokenSetUp === undefined || prepared.scenario.expect.kind === "violation") return undefined;
  const { violation, unknownCode, ...run } = judgeRun(prepared, seed, plan, recording, rerunsOf(prepared, record));
  // A crash, a failed assertion or a broken invariant keeps its own report.
  const isFinding = violation !== undefined && violation.check !== "liveness" && violation.code !== "error-exit";
  if (run.verdict === "valid" || isFinding) return undefined;
  // The evidence has the exits, and the warnings belong to no seed.
  const remarks = (run.remarks ?? []).filter(({ kind }) => kind === "warning").map((remark) => ({ ...remark, times: 0 }));
  return {
    ...run,
    remarks,
    verdict: "unknown",
    unknown: brokenSetUp[0]!,
    unknownCode: unknownCode ?? "cannot-host",
    isDryRun: true,
  };
}
