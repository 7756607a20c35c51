/** The second half of the campaign loop: shrinks the failures, and puts those of one bug together. */

import { findingOf } from "../check/coverage.ts";
import type { Failure, FailureTask, FoundFailure } from "../run/failure/failure.ts";
import { shrinkBudget } from "../run/failure/shrink/shrink.ts";
import { ServerTotals } from "../run/metrics/servers.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { type Dispatch, type Pending, type Steps, wait } from "./dispatch.ts";
import { compareFailures, distinctBugs, failuresToShrink, otherSeedsOf } from "./failure-groups.ts";
import { cutDown } from "./servers/cut-down.ts";
import { canCutDown, isTracedAsFound } from "./servers/failure-handling.ts";
import type { CampaignTotals, FailureGroup } from "./totals.ts";
import { isExpected } from "./verdict.ts";

/** Which failing seeds are shrunk. "first": the lowest of each shape. "unexpected": the same, but skips expected violations. */
export type Shrinking = "first" | "unexpected" | "all" | "none";

/** With "none", a run that took this long is not repeated to check its determinism. A failure is still repeated for its trace. */
export const maxRepeatedMs = 30_000;

/** Several failures of Linux servers share the work for shrinking, but each gets at least the share that one of so many would. */
const maxSharing = 3;

export interface ShrinkOptions {
  /** Default: "first". */
  readonly shrink?: Shrinking;
  /** Overrides the number of continuations that are run on each side of a failure's point of no return. */
  readonly futures?: number | undefined;
  /** False leaves it to the caller to analyse the failures: see findings/analyses.ts. */
  readonly analyses?: boolean | undefined;
  /** How many runs shrinking one violation may take, instead of the usual number. */
  readonly shrinkRuns?: number | undefined;
  /** Asked before each batch and each failure: true ends the campaign, keeping what was found. */
  readonly interrupted?: () => boolean;
  /** Called when all runs are done. Shrinking their failures follows, which seldom needs more than one worker. */
  readonly onRan?: () => void;
  /** Gets each unexpected failure of Linux servers as it was found, because shrinking it takes minutes. */
  readonly onUnshrunk?: ((failure: Failure) => void) | undefined;
}

export function* shrinkFailures(
  dispatch: Dispatch,
  prepared: Prepared,
  totals: CampaignTotals,
  { shrink = "first", shrinkRuns, futures, analyses, interrupted, onRan, onUnshrunk }: ShrinkOptions,
  common: Pick<FailureTask, "untilMs" | "isLocal">,
): Steps<Failure[]> {
  const { scenario } = prepared;
  const budgetOf = (run: Run): number => {
    const expected = isExpected(scenario, run.violation!);
    const asFound = shrink === "none" || (shrink === "unexpected" && expected) || interrupted?.() === true;
    return asFound ? 0 : (shrinkRuns ?? shrinkBudget(expected));
  };
  const isSearched = (totals.coverage?.findings ?? 0) > 0;
  const byBug = !isSearched && (shrink === "first" || shrink === "unexpected");
  const groups: FailureGroup[] = byBug ? failuresToShrink(totals.kinds) : [...totals.kinds.values()];
  if (isSearched) groups.sort((a, b) => (findingOf(a.first) ?? 0) - (findingOf(b.first) ?? 0));
  if (shrink === "all") {
    // The totals keep only the first run of each group, so the others are made again.
    const seeds = groups.flatMap(({ others }) => others);
    for (const again of seeds.map((firstSeed) => dispatch.batch({ kind: "batch", scenario, firstSeed, count: 1 })))
      for (const first of (yield* wait(again)) ?? []) groups.push({ first, others: [], count: 1 });
  }
  const tasks = groups.map(
    ({ first: run }): FailureTask => ({
      kind: "failure",
      scenario,
      run,
      budget: budgetOf(run),
      futures,
      analyses,
      ...common,
    }),
  );
  // The runs that pass during shrinking differ little from the failure, so they tell best which of its log lines are usual.
  const usual = new ServerTotals();
  if (totals.metrics.servers !== undefined) usual.merge(totals.metrics.servers.data());
  const withUsualLogs = (found: FoundFailure): FoundFailure =>
    found.run.story !== "servers" ? found : { ...found, run: { ...found.run, usualLogs: usual.usualLogs() } };
  const long = tasks.filter(({ run, budget }) => budget > 0 && canCutDown(prepared, run));
  const announced = long.filter(({ run }) => isTracedAsFound(prepared, run));
  const previews = new Map<FailureTask, FoundFailure>();
  for (const [task, preview] of announced.map((one) => [one, dispatch.failure({ ...one, budget: 0 }, true)] as const)) {
    previews.set(task, yield* wait(preview));
    onUnshrunk?.({ ...withUsualLogs(previews.get(task)!), otherSeeds: [] });
  }
  const pending: Pending<FoundFailure>[] = [];
  for (const task of tasks) {
    const share = shrinkBudget(isExpected(scenario, task.run.violation!)) / shrinkBudget(false);
    const maxWorkUs = (prepared.world.policy.shrinkWorkUs! * share) / Math.min(long.length, maxSharing);
    const preview = previews.get(task);
    const isCut = long.includes(task) && preview?.violation.check !== "determinism" && interrupted?.() !== true;
    const last = isCut
      ? yield* cutDown(dispatch, prepared, task, { maxWorkUs, totals: usual, interrupted, traced: preview?.run })
      : task;
    // After an interrupt there may be no time to trace the unshrunk run again.
    pending.push(preview !== undefined && last.from === undefined ? () => preview : dispatch.failure(last));
  }
  onRan?.();
  const failures: Failure[] = [];
  for (const [i, group] of groups.entries())
    failures.push({ ...withUsualLogs(yield* wait(pending[i]!)), ...otherSeedsOf(group) });
  if (!isSearched) failures.sort(compareFailures);
  return byBug ? distinctBugs(failures) : failures;
}
