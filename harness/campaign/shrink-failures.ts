/** The second half of the campaign loop: shrinks the failures, and groups the failures that show the same bug. */

import { findingOf } from "../check/coverage.ts";
import type { Failure, FoundFailure } from "../run/failure/failure.ts";
import { shrinkBudget } from "../run/failure/shrink/shrink.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { type Dispatch, type Pending, type Steps, wait } from "./dispatch.ts";
import { isExpected } from "./expectation.ts";
import {
  type Confirmed,
  compareFailures,
  distinctBugs,
  type FailureGroup,
  failuresToShrink,
  otherSeedsOf,
  type ShrunkRun,
} from "./failure-groups.ts";
import { restoreFailure, shrunkRunOf } from "./journal/shrunk.ts";
import { campaignKindOf, type FailureSteps, type KindOptions } from "./kinds.ts";
import { maxRepeatedMs } from "./pace.ts";
import type { CampaignTotals } from "./totals.ts";

/**
 * Which failing seeds are shrunk. "first": the lowest seed of each shape. "unexpected": the same, but skips expected violations.
 */
export type Shrinking = "first" | "unexpected" | "all" | "none";

/**
 * Each attempt on real processes takes seconds, so their shrinking has a time limit. The limit is lower if the violation is
 * expected.
 */
const liveShrinkMs = { valid: 120_000, violation: 15_000 } as const;

/**
 * In a campaign with a time limit, all shrinking together may take the same time again, and at least `min`. If no limit on the
 * number of runs ends the shrinking soon, one failure gets at most `maxUncounted`.
 */
const timedShrinkMs = { min: 30_000, maxUncounted: 600_000 } as const;

export interface ShrinkOptions extends KindOptions {
  /** The time limit for the campaign's runs. */
  readonly timeMs?: number | undefined;
  /** Default: "first". */
  readonly shrink?: Shrinking;
  /** If false, failures are neither shrunk nor traced. This is for a caller that only counts them. */
  readonly traces?: boolean | undefined;
  /** Overrides the number of continuations that are run on each side of a failure's point of no return. */
  readonly futures?: number | undefined;
  /** If false, only the runs that a story needs are made: there is no analysis, and no search for the nearest passing run. */
  readonly explains?: boolean | undefined;
  /** If false, the caller analyses the failures: see findings/analyses.ts. */
  readonly analyses?: boolean | undefined;
  /** Overrides the maximum number of runs for shrinking one violation. */
  readonly shrinkRuns?: number | undefined;
  /** Called when all runs are done. What remains is to shrink their failures, which seldom needs more than one worker. */
  readonly onRan?: () => void;
  /** With `timeMs`, called with each distinct failure as soon as it is shrunk. The runs then continue. */
  readonly onFailure?: ((failure: Failure) => void) | undefined;
}

/** Partial totals whose sum is the totals of the campaign so far. */
type Parts = readonly CampaignTotals[];

/** The pending result of each failure, by seed. */
type Shrunk = Map<number, Pending<FoundFailure>>;

/**
 * Whether the workload has searched for failing plans by itself, as `api` does. Such findings are already distinct. A protocol
 * has no findings.
 */
const hasWorkloadFindings = ({ coverage }: CampaignTotals): boolean => (coverage?.findings ?? 0) > 0;

export class Shrinker {
  private readonly dispatch: Dispatch;
  private readonly prepared: Prepared;
  private readonly options: ShrinkOptions;
  private readonly steps: FailureSteps;
  /** See `FailureTask`. */
  private readonly isLocal: boolean;
  /** The seeds that were passed to `shrinkEarly`, and its results by seed. */
  private readonly begun = new Set<number>();
  private readonly done = new Map<number, FoundFailure>();
  private spentMs = 0;

  constructor(dispatch: Dispatch, prepared: Prepared, options: ShrinkOptions, isLocal: boolean) {
    this.dispatch = dispatch;
    this.prepared = prepared;
    this.options = options;
    this.steps = campaignKindOf(prepared).failureSteps(dispatch, prepared, options);
    this.isLocal = isLocal;
  }

  /** The groups whose shrinking has not begun. The findings of a workload wait for `select`, which sorts them. */
  findNew(parts: Parts): FailureGroup[] {
    if (parts.some(hasWorkloadFindings)) return [];
    const firsts = parts.flatMap(({ failureGroups }) => [...failureGroups]).sort(([, a], [, b]) => b.first.seed - a.first.seed);
    const byKey = new Map(firsts);
    const groups = this.groupsByBug ? failuresToShrink(byKey) : [...byKey.values()].sort((a, b) => a.first.seed - b.first.seed);
    return groups.filter(({ first }) => !this.begun.has(first.seed));
  }

  /** Shrinks these groups while the campaign goes on, and reports each new bug. Returns what the journal keeps, by seed. */
  *shrinkEarly(groups: readonly FailureGroup[], parts: Parts): Steps<Map<number, ShrunkRun>> {
    const { catalogue } = this.dispatch;
    const begunAt = performance.now();
    const kept = new Map<number, ShrunkRun>();
    for (const { first } of groups) this.begun.add(first.seed);
    try {
      const shrunk = yield* this.shrink(yield* this.confirm(groups, parts));
      for (const pending of shrunk.values()) {
        const found = yield* wait(pending);
        const bugs = this.countBugs();
        this.done.set(found.seed, found);
        // An interrupt has cut the shrinking of this failure short, and the reports follow immediately.
        if (this.options.interrupted?.() === true) continue;
        if (this.countBugs() > bugs) this.options.onFailure?.({ ...this.steps.withEvidence(found, parts), otherSeeds: [] });
        if (found.shrinkRuns > 0 && catalogue !== undefined)
          kept.set(found.seed, shrunkRunOf(found, this.prepared.scenario, catalogue));
      }
    } catch {
      // One failure that cannot be shrunk must not end a search that takes hours. The campaign retries at its end, and throws
      // then.
    }
    this.spentMs += performance.now() - begunAt;
    return kept;
  }

  /** The groups of failing runs that the campaign reports, when its runs are done. */
  *select(totals: CampaignTotals): Steps<FailureGroup[]> {
    const { dispatch } = this;
    const { scenario } = this.prepared;
    const byBug = !hasWorkloadFindings(totals) && this.groupsByBug;
    const groups: FailureGroup[] = byBug ? failuresToShrink(totals.failureGroups) : [...totals.failureGroups.values()];
    if (hasWorkloadFindings(totals)) groups.sort((a, b) => (findingOf(a.first) ?? 0) - (findingOf(b.first) ?? 0));
    if (this.options.shrink === "all") {
      // The totals keep only the first run of each group, so the other seeds are run again.
      const seeds = groups.flatMap(({ others }) => others);
      for (const again of seeds.map((firstSeed) => dispatch.batch({ kind: "batch", scenario, firstSeed, count: 1 })))
        for (const first of (yield* wait(again)) ?? []) groups.push({ first, others: [], count: 1 });
    }
    return groups;
  }

  /** Prepares the failures that are not shrunk yet, and reports early what would otherwise have to wait for their shrinking. */
  *confirm(groups: readonly FailureGroup[], parts: Parts): Steps<Confirmed[]> {
    const { dispatch, prepared, isLocal, limitMs } = this;
    const { futures, traces, explains = true } = this.options;
    const further = { futures, traces, analyses: explains && this.options.analyses, seeksNearest: explains };
    const open = groups.filter(({ first }) => !this.done.has(first.seed));
    if (open.length > 0) this.steps.announce(parts);
    const untilMs = limitMs === undefined ? undefined : performance.timeOrigin + performance.now() + limitMs;
    const common = { kind: "failure", scenario: prepared.scenario, ...further, untilMs, isLocal } as const;
    const all: Confirmed[] = [];
    for (const { first: run, shrunk } of open) {
      const reusesBoot = this.options.shrink === "none" && (run.activity?.workUs ?? 0) >= maxRepeatedMs * 1_000;
      const task = { ...common, run, budget: this.budgetOf(run), reusesBoot };
      const result = shrunk !== undefined && task.budget > 0 ? yield* restoreFailure(dispatch, task, shrunk) : undefined;
      all.push({ task, result });
    }
    yield* this.steps.preview(all, parts);
    return all;
  }

  /** Applies the first reductions to each failure, and submits the task that finishes the shrinking and makes a traced run. */
  *shrink(all: readonly Confirmed[]): Steps<Shrunk> {
    const shrunk: Shrunk = new Map();
    for (const one of all) {
      const { task, result } = yield* this.steps.firstCuts(one, all);
      shrunk.set(task.run.seed, result === undefined ? this.dispatch.failure(task) : () => result);
    }
    return shrunk;
  }

  /** All failures of the campaign with their traced runs, in the order of its report. */
  *collect(groups: readonly FailureGroup[], shrunk: Shrunk, totals: CampaignTotals): Steps<Failure[]> {
    const failures: Failure[] = [];
    for (const group of groups) {
      const found = this.done.get(group.first.seed) ?? (yield* wait(shrunk.get(group.first.seed)!));
      failures.push({ ...this.steps.withEvidence(found, [totals]), ...otherSeedsOf(group) });
    }
    if (hasWorkloadFindings(totals)) return failures;
    failures.sort(compareFailures);
    return this.groupsByBug ? distinctBugs(failures) : failures;
  }

  private get groupsByBug(): boolean {
    const { shrink = "first" } = this.options;
    return shrink === "first" || shrink === "unexpected";
  }

  private countBugs(): number {
    const failures = [...this.done.values()].map((found) => ({ ...found, otherSeeds: [] }));
    return (this.groupsByBug ? distinctBugs(failures) : failures).length;
  }

  /** How long the shrinking that begins now may take, in ms. */
  private get limitMs(): number | undefined {
    const { timeMs } = this.options;
    const { scenario, world } = this.prepared;
    const usualMs = scenario.live ? liveShrinkMs[scenario.expect.kind] : world.policy.shrinkMs;
    if (timeMs === undefined) return usualMs;
    const leftMs = Math.max(timeMs, timedShrinkMs.min) - this.spentMs;
    return usualMs === undefined ? leftMs : Math.min(leftMs, timedShrinkMs.maxUncounted);
  }

  private budgetOf(run: Run): number {
    const { shrink, shrinkRuns, interrupted } = this.options;
    const expected = isExpected(this.prepared.scenario, run.violation!);
    const asFound = shrink === "none" || (shrink === "unexpected" && expected) || interrupted?.() === true;
    return asFound ? 0 : (shrinkRuns ?? shrinkBudget(expected));
  }
}
