/**
 * Runs the seeds of a campaign in batches, and adds up their runs.
 *
 * ## The problem
 *
 * Workers finish in any order, a journal may already have some of the seeds, other machines may own other seeds, and a run or the
 * clock may end the campaign at any point. Yet a fixed number of seeds must give the same result with one worker as with a
 * hundred.
 *
 * ## Terms
 *
 * - The *index* of a run is its seed minus the base seed. A *stretch* is a range of indexes, and a *batch* is the task that runs
 *   a stretch.
 * - A batch is *pending* from when it is handed out until its runs are counted. seed-queue.ts keeps the pending batches, and
 *   pace.ts chooses how long they are and how many may be pending.
 * - A run *ends* the campaign if no later run should count: the first failure under `--bail`, or a handler that never returns.
 * - With a queue of other machines, a batch comes back as a *tally*, which has only the totals of its runs.
 *
 * ## Invariants
 *
 * 1. Runs are counted in the order of their seeds, and each at most once. `SeedQueue` asserts this.
 * 2. No run counts after a run that has ended the campaign, even if a worker has finished it.
 * 3. The journal gets exactly the runs that were counted, so that a resumed campaign runs exactly the remaining seeds.
 * 4. The clock (clock.ts) decides only whether another batch is handed out. It changes no run.
 *
 * ## An example
 *
 * Two workers run 400 seeds with `--bail`, and seed 70 fails. Batches have 50 seeds, and four may be pending.
 *
 * 1. Seeds 1-50, 51-100, 101-150 and 151-200 are handed out. The workers begin with the first two.
 * 2. The second worker stops at seed 70, and goes on with 101-150. Nothing is counted yet, because the oldest batch is still
 *    running.
 * 3. Seeds 1-50 come back, and are counted and written to the journal. Seeds 201-250 are handed out.
 * 4. Seeds 51-70 are counted, and the last of them ends the campaign. The pending batches are dropped, whatever they have found.
 *
 * The campaign has 70 runs, as it would with one worker. With `--time` and without `--bail`, step 4 would stop the clock instead,
 * take the pending batches back, shrink seed 70 on all workers, and then hand out the seeds from 101 on again.
 *
 * Linux servers add to these steps through `SeedSteps`. For a protocol, the `SeedSteps` do nothing.
 */

import type { Run } from "../run/run.ts";
import { type Pending, type Steps, wait } from "./dispatch.ts";
import type { Tally } from "./executors/executor.ts";
import type { BatchTask } from "./executors/tasks.ts";
import { isFailure } from "./expectation.ts";
import { fruitlessEnd, fruitlessRuns } from "./fruitless.ts";
import { resumeJournal } from "./journal/resume.ts";
import { longSlices, owns, type Stretch, shortSlices, stretches } from "./journal/slices.ts";
import type { JournalWriter } from "./journal/writer.ts";
import type { CampaignOptions } from "./options.ts";
import { checksRepetition, maxRepeatedMs, type Pace, paceOfQueue, paceOfThreads, type Standing } from "./pace.ts";
import { SeedQueue } from "./seed-queue.ts";
import type { SeedSetting, SeedSteps } from "./seed-steps.ts";
import type { Shrinker } from "./shrink-failures.ts";
import { isLastRun } from "./tally.ts";
import type { CampaignTotals } from "./totals.ts";
import { meetsItsExpectation } from "./verdict.ts";

/** The state that the batches share with the rest of the campaign loop. */
export interface Work extends SeedSetting {
  readonly shrinker: Shrinker;
  readonly seedSteps: SeedSteps;
}

/** Undefined if the batch was dropped. */
type BatchResult = Pending<Run[] | Tally | undefined>;

export class Batches {
  private readonly work: Work;
  private readonly options: CampaignOptions;
  private readonly queue: SeedQueue<BatchResult>;
  private readonly pace: Pace;
  /** The totals of the runs that the journal already has. */
  private readonly resumed: CampaignTotals;
  private readonly writer: JournalWriter | undefined;
  private readonly isFruitlessEnd: (run: Run) => boolean;
  /** A tally does not say which runs were fruitless, so with other machines the first runs are made here. */
  private readonly localRuns: number;
  /** With `slice`, the campaign ends as soon as it has made this many runs and meets its expectation. */
  private readonly minRuns: number;
  /** The number of failure groups that `totals` had at the last check. */
  private groups = 0;
  /** Whether a run without a violation has exceeded a limit. */
  private exceedsLimit = false;

  constructor(work: Work, options: CampaignOptions) {
    const { dispatch, seeds, clock, seedSteps } = work;
    const hasMachines = dispatch.tally !== undefined;
    this.work = work;
    this.options = options;
    ({ resumed: this.resumed, writer: this.writer } = resumeJournal(work, options));
    this.isFruitlessEnd = seeds.areAllRunHere ? fruitlessEnd() : () => false;
    this.localRuns = hasMachines && seeds.areAllRunHere ? fruitlessRuns : 0;
    this.minRuns = options.slice === true ? Math.ceil(seeds.count / 10) : seeds.count;
    const leftMs = clock.limitMs && clock.limitMs - clock.earlierMs;
    this.pace = hasMachines
      ? paceOfQueue(seeds.count, leftMs, seedSteps.areRunsLong)
      : paceOfThreads(this.minRuns, leftMs, seedSteps.areRunsLong);
    this.queue = new SeedQueue((start) => this.stretchesFrom(start), options.journal?.entries ?? []);
    seedSteps.learnFrom(this.resumed);
  }

  /**
   * Adds the runs that the journal lacks to `totals`, in order. If a run ends the campaign, returns the index after that run.
   * `failedStart` replaces the run of the first seed.
   */
  *run(failedStart: Run | undefined): Steps<number | undefined> {
    const { queue } = this;
    yield* this.shrinkNewFailures();
    // A failed start usually ends the campaign, so no other seed starts at the same time.
    if (failedStart === undefined) this.handOut();
    else queue.replaceFirst(() => [failedStart]);
    let end: number | undefined;
    for (let batch = queue.takeOldest(); batch !== undefined; batch = queue.takeOldest()) {
      end = yield* this.count(batch.stretch, batch.result);
      this.writer?.flushIfDue(performance.now());
      this.showProgress();
      if (end !== undefined) break;
      yield* this.actOnResults();
      this.handOut();
    }
    this.writer?.flush();
    yield* this.dropBatches();
    return end;
  }

  // Handing out

  /** Submits batches until enough are pending. */
  private handOut(): void {
    const { queue, pace } = this;
    const mayGoOn = (): boolean => this.options.interrupted?.() !== true && (!this.work.clock.isOver || this.ignoresTime);
    while (queue.length < pace.ahead(this.standing) && mayGoOn()) if (!queue.handOut((stretch) => this.submit(stretch))) break;
  }

  /** A new campaign always makes its first runs, however short the time limit is. */
  private get ignoresTime(): boolean {
    const { clock, seedSteps } = this.work;
    return clock.earlierMs === 0 && this.queue.handedOut <= Math.max(seedSteps.certainSeeds, this.localRuns);
  }

  private get standing(): Standing {
    const { dispatch, totals, clock } = this.work;
    const elapsedMs = clock.elapsedMs - clock.earlierMs;
    return { workers: dispatch.workers, submitted: this.queue.handedOut, done: totals.runs, elapsedMs };
  }

  /** Skips the seeds of other shards, and the seeds that the journal already has. */
  private stretchesFrom(start: number): Generator<Stretch, undefined> {
    const { shard, turn = 0, hasLongSlices, journal } = this.options;
    const { dispatch, seeds } = this.work;
    const { areRunsLong } = this.work.seedSteps;
    const isOwn = dispatch.tally === undefined ? (part: number) => shard === undefined || owns(shard, part, turn) : undefined;
    const sizes = areRunsLong && hasLongSlices !== true ? shortSlices : longSlices;
    const localSize = areRunsLong ? 1 : this.localRuns;
    const size = (): number => (this.queue.handedOut < this.localRuns ? localSize : this.pace.size(this.standing));
    return stretches(seeds.count, size, isOwn, journal?.entries ?? [], sizes, start);
  }

  private submit(stretch: Stretch): BatchResult {
    const { dispatch, seedSteps } = this.work;
    const task = seedSteps.complete(this.taskOf(stretch), this.queue.handedOut);
    const result = dispatch.tally === undefined || stretch.from < this.localRuns ? dispatch.batch(task) : dispatch.tally(task);
    seedSteps.onSubmitted(task, this.queue.handedOut);
    return result;
  }

  private taskOf({ from, to }: Stretch): BatchTask {
    const { prepared, seeds, clock, seedSteps } = this.work;
    const { twice = false, shrink } = this.options;
    return {
      kind: "batch",
      scenario: prepared.scenario,
      firstSeed: seeds.baseSeed + from,
      count: to - from,
      isFirst: seeds.areAllRunHere && from === 0,
      bail: seeds.bail,
      twice,
      once: !checksRepetition(to - from, seeds.count, this.standing, seedSteps.areRunsLong),
      maxRepeatedMs: shrink === "none" ? maxRepeatedMs : undefined,
      untilMs: clock.limitMs === undefined || this.ignoresTime ? undefined : clock.timeAfter(clock.limitMs),
    };
  }

  // Counting

  /**
   * Waits for a batch, and adds it to the totals and the journal. If a run ends the campaign, returns the index after that run.
   */
  private *count(stretch: Stretch, pending: BatchResult): Steps<number | undefined> {
    const result = (yield* wait(pending)) ?? [];
    this.queue.assertCountedOnce(stretch, Array.isArray(result) ? result.length : result.part.runs);
    if (!Array.isArray(result)) return this.addTally(stretch.from, result);
    return this.addRuns(stretch.from, yield* this.work.seedSteps.review(result));
  }

  private addRuns(from: number, runs: readonly Run[]): number | undefined {
    const { prepared, totals, seeds, seedSteps } = this.work;
    const isEnough = (): boolean =>
      this.options.slice === true && totals.runs >= this.minRuns && meetsItsExpectation(prepared, totals);
    for (const [i, made] of runs.entries()) {
      const broken = totals.runs + this.resumed.runs === 0 ? seedSteps.asBrokenSetUp(made) : undefined;
      const run = broken ?? made;
      totals.add(run);
      this.exceedsLimit ||= run.verdict !== "invalid" && isFailure(prepared.scenario, run);
      this.options.onRun?.(run);
      const ends =
        broken !== undefined || this.isFruitlessEnd(run) || isLastRun(prepared.scenario, run, seeds.bail) || isEnough();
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
    const { totals, seeds, clock } = this.work;
    const { runs: resumed, counts } = this.resumed;
    const time = clock.limitMs === undefined ? {} : { time: { elapsed: clock.elapsedMs, of: clock.limitMs } };
    const violations = totals.counts.invalid + counts.invalid;
    const progress = { runs: totals.runs + resumed, of: seeds.count, violations, resumed, ...time };
    this.options.onProgress?.({ phase: "run", ...progress, ...(this.exceedsLimit && { exceedsLimit: true }) });
  }

  // Between two batches

  private *actOnResults(): Steps<void> {
    const { totals, seedSteps } = this.work;
    if (seedSteps.learnFrom(totals) && this.queue.takeBack()) yield* this.dropBatches();
    yield* seedSteps.betweenBatches();
    if (totals.failureGroups.size === this.groups) return;
    this.groups = totals.failureGroups.size;
    this.writer?.flush();
    yield* this.shrinkNewFailures();
  }

  /**
   * With a time limit, the user should not have to wait for the end of the campaign. So the first failure of each group is shrunk
   * immediately, and the clock is paused meanwhile.
   */
  private *shrinkNewFailures(): Steps<void> {
    const { shrinker, totals, seeds, clock } = this.work;
    if (clock.limitMs === undefined || seeds.bail || this.options.interrupted?.() === true || clock.isOver) return;
    const groups = shrinker.findNew([this.resumed, totals]);
    if (groups.length === 0) return;
    const resume = clock.pause();
    if (this.queue.takeBack()) yield* this.dropBatches();
    const shrunk = yield* shrinker.shrinkEarly(groups, [this.resumed, totals]);
    resume();
    for (const [seed, run] of shrunk) this.writer?.addShrunk(seed, run);
  }

  /** Waits until the workers have abandoned the batches that are no longer needed. */
  private *dropBatches(): Steps<void> {
    const { dispatch } = this.work;
    if (dispatch.dropBatches !== undefined) yield* wait(dispatch.dropBatches());
  }
}
