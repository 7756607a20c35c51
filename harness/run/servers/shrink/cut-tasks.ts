/** The parts of shrinking Linux servers that any worker can do: preparing the plan, and trying one cut. */

import type { Catalogue } from "../../../scenario/index.ts";
import type { ServerActivity } from "../../../sim/servers/activity.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { pinPlan } from "../../failure/shrink/passes.ts";
import type { Candidate, ShrinkCheckpoint, Watch } from "../../failure/shrink/search.ts";
import { openSearch, shrinkBudget } from "../../failure/shrink/shrink.ts";
import type { Prepared } from "../../prepared.ts";
import type { Run } from "../../run.ts";
import { watchingRuns } from "../../simulate.ts";

export interface CutTask {
  readonly kind: "cut";
  readonly scenario: Scenario;
  /** The run that failed. */
  readonly run: Run;
  /** A candidate, and the best plan so far. Without it, the task writes the times of the failing run into its plan. */
  readonly cut?: { readonly candidate: Candidate; readonly best: ShrinkCheckpoint };
  /** Without `cut`: a smaller failure that takes the place of the run as it was found. */
  readonly from?: ShrinkCheckpoint | undefined;
  readonly maxWorkUs: number;
  /** The task ends at this time, in ms since 1970. */
  readonly untilMs?: number | undefined;
}

export interface CutResult {
  /** Undefined if the candidate was rejected. */
  readonly best: ShrinkCheckpoint | undefined;
  readonly runs: number;
  readonly workUs: number;
  /** The time of the campaign has ended, or it was interrupted. */
  readonly isStopped: boolean;
  /** Of the runs that passed, which show a story what is usual. */
  readonly passed: readonly ServerActivity[];
  /** Without `cut`: the ids of the faults that lost data. */
  readonly lossy: readonly string[];
}

export function tryCut(prepared: Prepared, catalogue: Catalogue, task: CutTask, outside: Watch): CutResult {
  const { run, cut, maxWorkUs } = task;
  const passed: ServerActivity[] = [];
  const judged = ({ verdict, activity }: Run): void => void (verdict === "valid" && activity && passed.push(activity));
  const watch = { ...outside, progress: () => {}, judged };
  const best = cut?.best ?? task.from;
  const from = best && { best, runs: 0 };
  const search = openSearch(prepared, catalogue, run.seed, run, shrinkBudget(false), watch, { from, maxWorkUs });
  return watchingRuns({ beat: watch.beat }, () => {
    const result = (isAccepted: boolean, lossy: readonly string[] = []): CutResult => {
      return {
        best: isAccepted ? search.place : undefined,
        runs: search.runs,
        workUs: search.work,
        passed,
        lossy,
        isStopped: outside.interrupted?.() === true,
      };
    };
    if (cut !== undefined) return result(search.accepts(cut.candidate));
    const lossy = search.trace().flatMap((record) => (record.kind === "crash" && record.lost + record.torn > 0 ? record.by : []));
    pinPlan(search);
    return result(true, lossy);
  });
}
