/** The first half of the campaign loop: hands out seeds in batches, and adds up their runs in order. */

import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { type Dispatch, type Pending, type Steps, wait } from "./dispatch.ts";
import type { Tally } from "./executors/executor.ts";
import type { BatchTask } from "./executors/task-runner.ts";
import { fruitlessEnd, fruitlessRuns } from "./fruitless.ts";
import { type Entry, longSlices, owns, type Stretch, shortSlices, stretches } from "./journal/slices.ts";
import { JournalWriter } from "./journal/writer.ts";
import type { CampaignOptions } from "./options.ts";
import { batchSize, type Pace, paceOfQueue, paceOfThreads, type Standing } from "./pace.ts";
import { asBrokenSetUp } from "./servers/broken-set-up.ts";
import { type KnownStalls, knownStallsAfter } from "./servers/known-stalls.ts";
import type { MakeUpRuns } from "./servers/make-up-runs.ts";
import { Repetition } from "./servers/repetition.ts";
import { maxRepeatedMs, type Shrinker } from "./shrink-failures.ts";
import { isLastRun } from "./tally.ts";
import { type CampaignTotals, emptyTotals } from "./totals.ts";
import { meetsItsExpectation } from "./verdict.ts";

/** The seeds that a campaign is to run. */
export interface Seeds {
  readonly baseSeed: number;
  /** `unlimited` where only the time ends the campaign. */
  readonly count: number;
  readonly bail: boolean;
}

export const unlimited = Number.MAX_SAFE_INTEGER;
/** Of Linux servers, at most one in this many seeds is run again to check that runs repeat. */
const seedsPerRepetition = 20;
/** However short the time is, Linux servers get this long for their first start. */
const minStartMs = 10_000;

/** What both halves of the loop work on. */
export interface Work {
  readonly dispatch: Dispatch;
  readonly prepared: Prepared;
  readonly seeds: Seeds;
  readonly totals: CampaignTotals;
  readonly shrinker: Shrinker;
  readonly makeUpRuns: MakeUpRuns;
}

/** The time for which earlier commands have run the seeds of this journal, in ms. */
export function elapsedIn(entries: readonly Entry[] = []): number {
  return entries.reduce((max, { elapsedMs = 0 }) => Math.max(max, elapsedMs), 0);
}

export class Batches {
  private readonly work: Work;
  private readonly options: CampaignOptions;
  private readonly recorded: readonly Entry[];
  /** The totals of `recorded`. */
  private readonly resumed: CampaignTotals;
  private readonly writer: JournalWriter | undefined;
  private readonly pace: Pace;
  private readonly areRunsLong: boolean;
  /** A shard or a resumed campaign does not see the first runs, so it cannot tell that they were fruitless. */
  private readonly seesAllRuns: boolean;
  private readonly isFruitlessEnd: (run: Run) => boolean;
  /** Totals do not tell which runs were fruitless, so with a queue this many are made here. */
  private readonly opening: number;
  /** Whether `repetition` checks an early run, in the place of the first batch. */
  private readonly defers: boolean;
  private readonly repetition: Repetition | undefined;
  private readonly minRuns: number;
  private readonly earlierMs: number;
  /** From `performance.now()`. It moves forward by the time that shrinking takes. */
  private startedAt = performance.now();
  private pending: { readonly stretch: Stretch; readonly result: Pending<Run[] | Tally | undefined> }[] = [];
  private submitted = 0;
  private todo: Generator<Stretch, undefined>;
  private knownStalls: KnownStalls;
  /** How many groups of failures `totals` had when they were last looked at. */
  private groups = 0;

  constructor(work: Work, options: CampaignOptions) {
    const { dispatch, prepared, seeds } = work;
    const { shard, journal, timeMs, slice, hasLongSlices, shrink } = options;
    const { policy, repeats } = prepared.world;
    const isQueue = dispatch.tally !== undefined;
    this.work = work;
    this.options = options;
    this.recorded = journal?.entries ?? [];
    this.resumed = emptyTotals(prepared);
    for (const { part } of this.recorded) this.resumed.merge(part);
    this.earlierMs = elapsedIn(this.recorded);
    this.areRunsLong = policy.kind === "servers";
    this.seesAllRuns = shard === undefined && this.recorded.length === 0;
    this.isFruitlessEnd = this.seesAllRuns ? fruitlessEnd() : () => false;
    this.opening = isQueue && this.seesAllRuns ? fruitlessRuns : 0;
    this.defers = policy.hasExecutables && !isQueue;
    const maxWorkUs = shrink === "none" ? maxRepeatedMs * 1_000 : Number.POSITIVE_INFINITY;
    const isChecked = this.defers && options.twice !== true;
    this.repetition = isChecked ? new Repetition(dispatch, prepared, { bail: seeds.bail, maxWorkUs }) : undefined;
    this.minRuns = slice === true ? Math.ceil(seeds.count / 10) : seeds.count;
    const leftMs = timeMs && timeMs - this.earlierMs;
    this.pace = isQueue
      ? paceOfQueue(seeds.count, leftMs, this.areRunsLong)
      : paceOfThreads(this.minRuns, leftMs, this.areRunsLong);
    this.todo = this.stretchesFrom(0);
    // With a fixed number of runs, each gets a verdict, however they are divided among machines.
    const isOpenEnded = seeds.count === unlimited;
    const waitsBriefly = isOpenEnded && this.areRunsLong && repeats && shrink !== "all";
    this.knownStalls = knownStallsAfter(waitsBriefly ? [] : undefined, this.resumed);
    const elapsedMs = timeMs === undefined ? undefined : (): number => this.elapsedMs;
    const spansGaps = isOpenEnded && shard !== undefined && hasLongSlices !== true;
    this.writer = journal?.append && new JournalWriter(prepared, journal, { elapsedMs, spansGaps });
  }

  /**
   * Lets the workers make the dry run of Linux servers, or read it from the cache. If the servers
   * cannot start, it takes the place of the first seed. Other systems plan within their batches.
   */
  *dryRun(): Steps<void> {
    const { dispatch, prepared, seeds } = this.work;
    if (prepared.world.policy.kind !== "servers" || prepared.scenario.explicit !== undefined) return;
    // A shard or a resumed campaign may have no seed left to plan.
    if (!this.seesAllRuns || this.options.interrupted?.() === true) return;
    const stretch = { from: 0, to: 1 };
    const task: BatchTask = { ...this.taskOf(stretch), step: { kind: "dry-run" } };
    const first = dispatch.batch(task);
    // Where the result may not be cached, each worker needs its own.
    const workers = dispatch.tally === undefined ? Math.min(dispatch.workers, seeds.count) : 1;
    for (let i = 1; i < workers; i++) dispatch.batch(task);
    const failed = (yield* wait(first)) ?? [];
    if (failed.length === 0) return;
    this.pending.push({ stretch, result: () => failed });
    this.submitted = 1;
    this.todo = this.stretchesFrom(1);
  }

  /** Adds the runs that the journal lacks to `totals`, in order. If one of them ends the campaign, returns the index behind it. */
  *run(): Steps<number | undefined> {
    const { dispatch } = this.work;
    let end: number | undefined;
    yield* this.shrinkNewFailures();
    // A failed start may be pending. It usually ends the campaign, so no seed begins beside it.
    if (this.pending.length === 0) this.fill();
    for (;;) {
      const batch = this.pending.shift();
      if (batch === undefined) break;
      const result = (yield* wait(batch.result)) ?? [];
      if (this.repetition !== undefined && Array.isArray(result)) {
        for (const [i, run] of result.entries()) result[i] = yield* this.repetition.check(run);
      }
      end = Array.isArray(result) ? this.addRuns(batch.stretch.from, result) : this.addTally(batch.stretch.from, result);
      this.writer?.flushIfDue(performance.now());
      this.showProgress();
      if (end !== undefined) break;
      yield* this.learn();
      this.fill();
    }
    this.writer?.flush();
    if (dispatch.dropBatches !== undefined) yield* wait(dispatch.dropBatches());
    return end;
  }

  /** The time that counts against `timeMs`. */
  private get elapsedMs(): number {
    return this.earlierMs + performance.now() - this.startedAt;
  }

  /** However short the time is, a new campaign makes its first batches. */
  private get isCertain(): boolean {
    return this.earlierMs === 0 && this.submitted <= (this.defers ? 1 : this.opening);
  }

  private get standing(): Standing {
    const { dispatch, totals } = this.work;
    return {
      workers: dispatch.workers,
      submitted: this.submitted,
      done: totals.runs,
      elapsedMs: this.elapsedMs - this.earlierMs,
    };
  }

  private stretchesFrom(start: number): Generator<Stretch, undefined> {
    const { shard, turn = 0, hasLongSlices } = this.options;
    const { dispatch, seeds } = this.work;
    const isOwn = dispatch.tally === undefined ? (part: number) => shard === undefined || owns(shard, part, turn) : undefined;
    const sizes = this.areRunsLong && hasLongSlices !== true ? shortSlices : longSlices;
    const openingSize = (): number => (this.areRunsLong ? 1 : this.opening);
    const size = (): number => (this.submitted < this.opening ? openingSize() : this.pace.size(this.standing));
    return stretches(seeds.count, size, isOwn, this.recorded, sizes, start);
  }

  private fill(): void {
    const { timeMs = Number.POSITIVE_INFINITY, interrupted } = this.options;
    const hasTime = (): boolean => this.elapsedMs < timeMs || this.isCertain;
    while (this.pending.length < this.pace.ahead(this.standing) && interrupted?.() !== true && hasTime()) {
      const stretch = this.todo.next().value;
      if (stretch === undefined) break;
      this.pending.push({ stretch, result: this.submit(stretch) });
    }
  }

  /** The later the repetition, the likelier a failure makes it needless. But the campaign must get that far. */
  private get repeatedIndex(): number {
    const { timeMs, slice } = this.options;
    const hasThirdRun = this.work.seeds.count > 2 && this.seesAllRuns && timeMs === undefined && slice !== true;
    return hasThirdRun ? 2 : 1;
  }

  private submit(stretch: Stretch): Pending<Run[] | Tally | undefined> {
    const { dispatch } = this.work;
    const task = this.taskOf(stretch);
    const result = dispatch.tally === undefined || stretch.from < this.opening ? dispatch.batch(task) : dispatch.tally(task);
    if (this.submitted === this.repeatedIndex) this.repetition?.choose(task.firstSeed, task.untilMs);
    this.submitted += task.count;
    return result;
  }

  private taskOf({ from, to }: Stretch): BatchTask {
    const { submitted, defers, knownStalls } = this;
    const { dispatch, prepared } = this.work;
    const { baseSeed, count, bail } = this.work.seeds;
    const { timeMs, searchMs = timeMs, twice = false, shrink } = this.options;
    const seeds = { firstSeed: baseSeed + from, count: to - from, opens: this.seesAllRuns && from === 0 };
    // Short batches repeat no more seeds than those of the full size would.
    const size = Math.max(batchSize(count, dispatch.workers), this.areRunsLong ? seedsPerRepetition : 0);
    const once = Math.ceil(submitted / size) * size >= submitted + seeds.count;
    const originMs = performance.timeOrigin + this.startedAt - this.earlierMs;
    const limitsStart = timeMs !== undefined && this.areRunsLong && this.seesAllRuns && dispatch.tally === undefined;
    const time = {
      once: once || (defers && submitted === 0),
      maxRepeatedMs: shrink === "none" ? maxRepeatedMs : undefined,
      ...(limitsStart && { startUntilMs: originMs + Math.max(minStartMs, searchMs!) }),
      untilMs: timeMs === undefined || this.isCertain ? undefined : originMs + timeMs,
    };
    return { kind: "batch", scenario: prepared.scenario, ...seeds, ...time, bail, twice, knownStalls };
  }

  /** Returns the index behind the run that ends the campaign, if one does. */
  private addRuns(from: number, runs: readonly Run[]): number | undefined {
    const { prepared, totals, seeds } = this.work;
    const isEnough = (): boolean =>
      this.options.slice === true && totals.runs >= this.minRuns && meetsItsExpectation(prepared, totals);
    for (const [i, made] of runs.entries()) {
      const isBroken = made.brokenSetUp !== undefined && totals.runs + this.resumed.runs === 0;
      const run = isBroken ? asBrokenSetUp(made) : made;
      totals.add(run);
      this.options.onRun?.(run);
      const ends = isBroken || this.isFruitlessEnd(run) || isLastRun(prepared.scenario, run, seeds.bail) || isEnough();
      this.writer?.add(from + i, run, ends);
      if (ends) return from + i + 1;
    }
    return undefined;
  }

  private addTally(from: number, tally: Tally): number | undefined {
    const { ends, digest, inputs, part } = tally;
    this.writer?.addEntry({ from, to: from + part.runs, ends, digest, inputs, part });
    this.work.totals.merge(part);
    this.pace.learn?.(tally);
    return ends ? from + part.runs : undefined;
  }

  private showProgress(): void {
    const { totals, seeds } = this.work;
    const { timeMs, onProgress } = this.options;
    const { runs: resumed, counts } = this.resumed;
    const time = timeMs === undefined ? {} : { time: { elapsed: this.elapsedMs, of: timeMs } };
    const violations = totals.counts.invalid + counts.invalid;
    onProgress?.({ phase: "run", runs: totals.runs + resumed, of: seeds.count, violations, resumed, ...time });
  }

  /** Acts on what the latest runs have shown. A run depends on the stalls before it, so those that were handed out too early are made again. */
  private *learn(): Steps<void> {
    const { totals, seeds, makeUpRuns } = this.work;
    const before = this.knownStalls;
    this.knownStalls = knownStallsAfter(before, totals);
    if (this.knownStalls !== before) yield* this.takeBack();
    if (this.options.shard === undefined) yield* makeUpRuns.runEarly(totals, seeds.count);
    if (totals.failureGroups.size === this.groups) return;
    this.groups = totals.failureGroups.size;
    this.writer?.flush();
    yield* this.shrinkNewFailures();
  }

  /** Drops the pending batches. Their seeds are handed out again. */
  private *takeBack(): Steps<void> {
    const { dispatch } = this.work;
    const [first] = this.pending;
    if (first === undefined) return;
    for (const { stretch } of this.pending) this.submitted -= stretch.to - stretch.from;
    this.pending = [];
    this.todo = this.stretchesFrom(first.stretch.from);
    if (dispatch.dropBatches !== undefined) yield* wait(dispatch.dropBatches());
  }

  /** With a time, the search pauses for the first failure of each group, and its clock stands still. */
  private *shrinkNewFailures(): Steps<void> {
    const { shrinker, totals, seeds } = this.work;
    const { timeMs, interrupted } = this.options;
    if (timeMs === undefined || seeds.bail || interrupted?.() === true || this.elapsedMs >= timeMs) return;
    const groups = shrinker.findNew([this.resumed, totals]);
    if (groups.length === 0) return;
    const pausedAt = performance.now();
    yield* this.takeBack();
    const shrunk = yield* shrinker.shrinkEarly(groups, [this.resumed, totals]);
    this.startedAt += performance.now() - pausedAt;
    for (const [seed, run] of shrunk) this.writer?.addShrunk(seed, run);
  }
}
