/**
 * Shrinks the failure of Linux servers on all workers. Cuts are run ahead, but their results are taken in order, and those behind one that
 * keeps the failure are discarded. The budget is counted in the work of the others. So neither the number of workers nor the load changes the
 * result.
 */

import type { FailureTask } from "../../run/failure/failure.ts";
import type { Best, Candidate, ShrinkCheckpoint } from "../../run/failure/shrink/search.ts";
import { candidateOf, faultCount } from "../../run/failure/shrink/shrink.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { TracedRun } from "../../run/run.ts";
import type { ServerTotals } from "../../run/servers/metrics/activity.ts";
import type { CutResult, CutTask } from "../../run/servers/shrink/cut-tasks.ts";
import { type Cut, firstBelief, nextCut } from "../../run/servers/shrink/cuts.ts";
import { disruptionAlone, explainedCuts } from "../../run/servers/shrink/explained.ts";
import { type Dispatch, type Pending, type Steps, wait } from "../dispatch.ts";

/** Shares of the budget: for writing the times into the plan, for that together with the cuts, and at most for the last steps, which gain little. */
const [pinShare, cutShare, lastShare] = [0.25, 0.8, 0.35] as const;

/** The share after which no further plan from the explanation is tried. */
const explainedShare = 0.15;

/** A plan this small is left to the last steps, which try each of its parts anyway, and in cheaper runs. */
const small = { faults: 1, operations: 4 } as const;

export interface CutOptions {
  readonly maxWorkUs: number;
  /** Gets the runs that pass. */
  readonly totals: ServerTotals;
  readonly interrupted?: (() => boolean) | undefined;
  /** The failing run with its explanation, if that has been made. */
  readonly traced?: TracedRun | undefined;
}

/** Returns the task that finishes the shrinking. */
export function* cutDown(dispatch: Dispatch, prepared: Prepared, task: FailureTask, options: CutOptions): Steps<FailureTask> {
  const { scenario, run, untilMs, budget } = task;
  const { maxWorkUs, totals, interrupted } = options;
  const common = { kind: "cut", scenario, run, untilMs } as const;
  let [runs, workUs] = [0, 0];
  let isStopped = false;
  const charge = (result: CutResult | undefined): void => {
    isStopped ||= result?.isStopped === true;
    runs += result?.runs ?? 1;
    workUs += result?.workUs ?? run.activity?.workUs ?? 0;
    for (const activity of result?.passed ?? []) totals.add(activity, true);
  };
  const isOver = (): boolean =>
    workUs >= maxWorkUs * cutShare || runs >= budget * cutShare || isStopped || interrupted?.() === true;

  dispatch.onCut?.({ seed: run.seed, runs, operations: run.operations.asked, faults: Object.keys(run.effects).length });
  const isSpent = (): boolean => workUs >= maxWorkUs * explainedShare;
  const from = yield* tryExplained(dispatch, prepared, { ...common, maxWorkUs }, options.traced, { charge, isOver, isSpent });
  const isPinned = from !== undefined && !needsPinning(prepared, from);
  const pinned = isPinned ? undefined : yield* wait(dispatch.cut({ ...common, from, maxWorkUs: maxWorkUs * pinShare }));
  if (pinned !== undefined) charge(pinned);
  const first = pinned ?? { best: from, lossy: [] };
  if (first.best === undefined) {
    dispatch.onCut?.(undefined);
    return { ...task, budget: 0 };
  }
  let { best } = first;
  const current = (): Best => ({ prepared, best: best.candidate, run: best.found });
  let belief = firstBelief(current(), first.lossy, run.playedPlan !== undefined);
  let pending: (Cut & { readonly result: Pending<CutResult | undefined> })[] = [];
  while (!isOver()) {
    const { plan } = best.candidate;
    if (faultCount(plan) <= small.faults && plan.operations.length <= small.operations) break;
    dispatch.onCut?.({
      seed: run.seed,
      runs,
      operations: plan.operations.length,
      faults: faultCount(plan),
      spent: workUs / maxWorkUs,
    });
    while (pending.length < Math.max(1, dispatch.workers)) {
      const next = nextCut(current(), pending.at(-1)?.ifRejected ?? belief);
      if (next === undefined) break;
      const cut = { candidate: next.candidate, best };
      pending.push({ ...next, result: dispatch.cut({ ...common, cut, maxWorkUs }) });
    }
    const oldest = pending.shift();
    if (oldest === undefined) break;
    const result = yield* wait(oldest.result);
    charge(result);
    belief = result?.best === undefined ? oldest.ifRejected : oldest.ifAccepted;
    if (result?.best === undefined) continue;
    best = result.best;
    pending = [];
  }
  dispatch.onCut?.(undefined);
  return { ...task, from: { best, runs }, maxWorkUs: Math.min(maxWorkUs * lastShare, Math.max(0, maxWorkUs - workUs)) };
}

interface Budget {
  charge(result: CutResult | undefined): void;
  /** Whether all cuts must end. */
  isOver(): boolean;
  /** Whether the plans from the explanation have had their share. */
  isSpent(): boolean;
}

/**
 * Returns the first plan from the explanation that fails in the same way. A failed standard
 * disruption is tried alone first: with the named operations, and then with all of its own.
 */
function* tryExplained(
  dispatch: Dispatch,
  prepared: Prepared,
  task: CutTask,
  traced: TracedRun | undefined,
  budget: Budget,
): Steps<ShrinkCheckpoint | undefined> {
  const { run } = task;
  // A run from another computer may have gone differently here.
  if (traced?.digest !== run.digest) return undefined;
  const best = { candidate: candidateOf(prepared, run.seed, run, traced.plan), found: run };
  const cuts = explainedCuts(prepared, best.candidate, traced);
  function* tryEach(candidates: readonly Candidate[]): Steps<ShrinkCheckpoint | undefined> {
    const pending: Pending<CutResult | undefined>[] = [];
    for (let i = 0; i < candidates.length && !budget.isOver(); i++) {
      for (const candidate of candidates.slice(pending.length, i + Math.max(1, dispatch.workers)))
        pending.push(dispatch.cut({ ...task, cut: { candidate, best } }));
      const result = yield* wait(pending[i]!);
      budget.charge(result);
      if (budget.isSpent() || result?.best !== undefined) return result?.best;
    }
    return undefined;
  }
  const alone = disruptionAlone(best.candidate, traced);
  if (alone === undefined) return yield* tryEach(cuts);
  const own = new Set(alone.plan.faults.map(({ id }) => id));
  const smaller = cuts.filter(({ plan }) => plan.faults.every(({ id }) => own.has(id)));
  const found = (yield* tryEach(smaller)) ?? (yield* tryEach([alone]));
  if (found !== undefined || budget.isSpent()) return found;
  return yield* tryEach(cuts.filter((cut) => !smaller.includes(cut)));
}

/** Whether a fault leaves its time or its place to the run. */
function needsPinning({ faults }: Prepared, { candidate }: ShrinkCheckpoint): boolean {
  return candidate.plan.faults.some(({ fault, moment }) => (moment ?? faults.get(fault)?.pinLines) !== undefined);
}
