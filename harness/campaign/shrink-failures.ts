/** The second half of the campaign loop: shrinks the failures, and puts those of one bug together. */

import { findingOf } from "../check/coverage.ts";
import type { Disruption } from "../check/servers/disruptions.ts";
import type { Failure, FailureTask, FoundFailure } from "../run/failure/failure.ts";
import { shrinkBudget } from "../run/failure/shrink/shrink.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { ServerTotals } from "../run/servers/metrics/activity.ts";
import { addSearches, type SearchFigures } from "../run/servers/metrics/search.ts";
import { type Dispatch, type Pending, type Steps, wait } from "./dispatch.ts";
import {
  compareFailures,
  distinctBugs,
  type FailureGroup,
  failuresToShrink,
  otherSeedsOf,
  type ShrunkRun,
} from "./failure-groups.ts";
import { restoreFailure, shrunkRunOf } from "./journal/shrunk.ts";
import { cutDown } from "./servers/cut-down.ts";
import { canCutDown, isTracedAsFound } from "./servers/failure-handling.ts";
import type { CampaignTotals } from "./totals.ts";
import { isExpected } from "./verdict.ts";

/** Which failing seeds are shrunk. "first": the lowest of each shape. "unexpected": the same, but skips expected violations. */
export type Shrinking = "first" | "unexpected" | "all" | "none";

/** With "none", a run that took this long is not repeated to check its determinism. A failure is still repeated for its trace. */
export const maxRepeatedMs = 30_000;

/** Several failures of Linux servers share the work for shrinking, but each gets at least the share that one of so many would. */
const maxSharing = 3;

/** Each try on real processes takes seconds, so time ends their shrinking, and sooner where the violation is known. */
const liveShrinkMs = { valid: 120_000, violation: 15_000 } as const;

/** With a time, all shrinking together may take as long again, and at least `min`. Where no count ends it soon, one failure gets at most `maxUncounted`. */
const timedShrinkMs = { min: 30_000, maxUncounted: 600_000 } as const;

export interface ShrinkOptions {
  /** The time of the campaign's runs. */
  readonly timeMs?: number | undefined;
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
  /** Gets the standard disruptions so far, before any failure is traced or shrunk. */
  readonly onTable?: ((rows: readonly Disruption[]) => void) | undefined;
  /** Gets each unexpected failure of Linux servers as it was found, because shrinking it takes minutes. */
  readonly onUnshrunk?: ((failure: Failure) => void) | undefined;
  /** With `timeMs`: gets each distinct failure as soon as it is shrunk, after which the runs go on. */
  readonly onFailure?: ((failure: Failure) => void) | undefined;
}

/** Totals that together are those of a campaign so far. */
type Parts = readonly CampaignTotals[];

/** A failure that is ready to be shrunk. */
interface Confirmed {
  readonly task: FailureTask;
  /** The result of an earlier command, if the journal has one that still fails. */
  readonly restored: FoundFailure | undefined;
  /** Whether all workers make its large cuts. */
  readonly isLong: boolean;
  /** Its whole run with a trace. */
  preview?: FoundFailure;
}

/** How to wait for each failure, by its seed. */
type Shrunk = Map<number, Pending<FoundFailure>>;

const isSearched = ({ coverage }: CampaignTotals): boolean => (coverage?.findings ?? 0) > 0;

function disruptionsIn(parts: Parts): readonly Disruption[] {
  const searches = parts.flatMap(({ metrics }) => metrics.search ?? []);
  return searches.reduce<SearchFigures | undefined>(addSearches, undefined)?.disruptions ?? [];
}

export class Shrinker {
  private readonly dispatch: Dispatch;
  private readonly prepared: Prepared;
  private readonly options: ShrinkOptions;
  /** See `FailureTask`. */
  private readonly isLocal: boolean;
  /** The seeds that `shrinkEarly` has got, and its results by seed. */
  private readonly begun = new Set<number>();
  private readonly done = new Map<number, FoundFailure>();
  /** The runs that pass during shrinking differ little from the failure, so they tell best which of its log lines are usual. */
  private readonly nearby = new ServerTotals();
  private spentMs = 0;

  constructor(dispatch: Dispatch, prepared: Prepared, options: ShrinkOptions, isLocal: boolean) {
    this.dispatch = dispatch;
    this.prepared = prepared;
    this.options = options;
    this.isLocal = isLocal;
  }

  /** The groups that `select` would return now, and that have not been. The findings of a search wait for it, as it sorts them. */
  findNew(parts: Parts): FailureGroup[] {
    if (parts.some(isSearched)) return [];
    const firsts = parts.flatMap(({ failureGroups }) => [...failureGroups]).sort(([, a], [, b]) => b.first.seed - a.first.seed);
    const kinds = new Map(firsts);
    const groups = this.groupsByBug ? failuresToShrink(kinds) : [...kinds.values()].sort((a, b) => a.first.seed - b.first.seed);
    return groups.filter(({ first }) => !this.begun.has(first.seed));
  }

  /** Shrinks these groups while the campaign goes on, and passes on each new bug. Returns what the journal should keep, by seed. */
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
        // An interrupt has cut its shrinking short, and the reports follow at once.
        if (this.options.interrupted?.() === true) continue;
        if (this.countBugs() > bugs) this.options.onFailure?.({ ...this.withUsualLogs(found, parts), otherSeeds: [] });
        if (found.shrinkRuns > 0 && catalogue !== undefined)
          kept.set(found.seed, shrunkRunOf(found, this.prepared.scenario, catalogue));
      }
    } catch {
      // One failure that cannot be shrunk must not end a search of hours. The end of the campaign tries again, and throws the error.
    }
    this.spentMs += performance.now() - begunAt;
    return kept;
  }

  /** The groups of failing runs that the campaign reports, when its runs are done. */
  *select(totals: CampaignTotals): Steps<FailureGroup[]> {
    const { dispatch } = this;
    const { scenario } = this.prepared;
    const byBug = !isSearched(totals) && this.groupsByBug;
    const groups: FailureGroup[] = byBug ? failuresToShrink(totals.failureGroups) : [...totals.failureGroups.values()];
    if (isSearched(totals)) groups.sort((a, b) => (findingOf(a.first) ?? 0) - (findingOf(b.first) ?? 0));
    if (this.options.shrink === "all") {
      // The totals keep only the first run of each group, so the others are made again.
      const seeds = groups.flatMap(({ others }) => others);
      for (const again of seeds.map((firstSeed) => dispatch.batch({ kind: "batch", scenario, firstSeed, count: 1 })))
        for (const first of (yield* wait(again)) ?? []) groups.push({ first, others: [], count: 1 });
    }
    return groups;
  }

  /** Traces and announces the failures whose shrinking takes long. It leaves out those that are done. */
  *confirm(groups: readonly FailureGroup[], parts: Parts): Steps<Confirmed[]> {
    const { dispatch, prepared, isLocal, limitMs } = this;
    const { futures, analyses, onUnshrunk } = this.options;
    const open = groups.filter(({ first }) => !this.done.has(first.seed));
    const delaysResult = open.some(({ first }) => prepared.scenario.services === undefined || this.budgetOf(first) > 0);
    if (delaysResult) this.options.onTable?.(disruptionsIn(parts));
    const untilMs = limitMs === undefined ? undefined : performance.timeOrigin + performance.now() + limitMs;
    const common = { kind: "failure", scenario: prepared.scenario, futures, analyses, untilMs, isLocal } as const;
    const all: Confirmed[] = [];
    for (const { first: run, shrunk } of open) {
      const task = { ...common, run, budget: this.budgetOf(run) };
      const restored = shrunk !== undefined && task.budget > 0 ? yield* restoreFailure(dispatch, task, shrunk) : undefined;
      const isLong = task.budget > 0 && canCutDown(prepared, run) && restored === undefined;
      all.push({ task, restored, isLong });
    }
    const announced = all.filter(({ task, isLong }) => isLong && isTracedAsFound(prepared, task.run));
    const previews = announced.map(({ task }) => dispatch.failure({ ...task, budget: 0 }, true));
    for (const [i, one] of announced.entries()) {
      one.preview = yield* wait(previews[i]!);
      onUnshrunk?.({ ...this.withUsualLogs(one.preview, parts), otherSeeds: [] });
    }
    return all;
  }

  /** Makes the large cuts, and submits the task that takes the last steps and records the story. */
  *shrink(all: readonly Confirmed[]): Steps<Shrunk> {
    const { dispatch, prepared } = this;
    const { interrupted } = this.options;
    const sharing = Math.min(all.filter(({ isLong }) => isLong).length, maxSharing);
    const shrunk: Shrunk = new Map();
    for (const { task, restored, isLong, preview } of all) {
      const share = shrinkBudget(isExpected(prepared.scenario, task.run.violation!)) / shrinkBudget(false);
      const maxWorkUs = (prepared.world.policy.shrinkWorkUs! * share) / sharing;
      const isCut = isLong && preview?.violation.check !== "determinism" && interrupted?.() !== true;
      const last = isCut
        ? yield* cutDown(dispatch, prepared, task, { maxWorkUs, totals: this.nearby, interrupted, traced: preview?.run })
        : task;
      // After an interrupt there may be no time to trace the unshrunk run again.
      const ready = restored ?? (last.from === undefined ? preview : undefined);
      shrunk.set(task.run.seed, ready === undefined ? dispatch.failure(last) : () => ready);
    }
    return shrunk;
  }

  /** All failures of the campaign with their stories, in the order of its report. */
  *explain(groups: readonly FailureGroup[], shrunk: Shrunk, totals: CampaignTotals): Steps<Failure[]> {
    const failures: Failure[] = [];
    for (const group of groups) {
      const found = this.done.get(group.first.seed) ?? (yield* wait(shrunk.get(group.first.seed)!));
      failures.push({ ...this.withUsualLogs(found, [totals]), ...otherSeedsOf(group) });
    }
    if (isSearched(totals)) return failures;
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

  private withUsualLogs(found: FoundFailure, parts: Parts): FoundFailure {
    if (found.run.story !== "servers") return found;
    const usual = new ServerTotals();
    for (const servers of [this.nearby, ...parts.flatMap(({ metrics }) => metrics.ofKind.activity ?? [])])
      usual.merge(servers.data());
    return { ...found, run: { ...found.run, usualLogs: usual.usualLogs() } };
  }
}
