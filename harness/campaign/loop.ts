/**
 * The campaign loop: runs a scenario's seeds in batches, shrinks the failures, and computes the verdict. The number of workers
 * changes no result.
 */

import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { asBrokenSetUp } from "./broken-set-up.ts";
import type { Campaign } from "./campaign.ts";
import { type Dispatch, type Pending, type Steps, wait } from "./dispatch.ts";
import type { ShrinkProgress, Tally } from "./executors/executor.ts";
import { runRemainingFindings } from "./findings/remaining.ts";
import { searchFirst, withSearch } from "./findings/timed-search.ts";
import { fruitlessEnd, fruitlessRuns } from "./fruitless.ts";
import {
  type Entry,
  lastOf,
  longSlices,
  owns,
  type Shard,
  type Stretch,
  selectCountedEntries,
  shortSlices,
  stretches,
} from "./journal/slices.ts";
import { JournalWriter } from "./journal/writer.ts";
import { batchSize, paceOfQueue, paceOfThreads, type Standing } from "./pace.ts";
import { maxRepeatedMs, type ShrinkOptions, shrinkFailures } from "./shrink-failures.ts";
import { isLastRun } from "./tally.ts";
import { type CampaignTotals, emptyTotals } from "./totals.ts";
import { extent, judgeCampaign, meetsItsExpectation } from "./verdict.ts";

export interface CampaignOptions extends ShrinkOptions {
  readonly baseSeed: number;
  /** Instead of the scenario's own number of runs. */
  readonly runs?: number | undefined;
  /** End the workload's search, and start no further seeds, after this long. */
  readonly timeMs?: number | undefined;
  /** With `timeMs`: another limit for the search, and for the first start of Linux servers. */
  readonly searchMs?: number | undefined;
  readonly bail?: boolean | undefined;
  readonly twice?: boolean;
  /** End a campaign that expects no violation after a tenth of its runs, or as soon after that as it meets its expectation. */
  readonly slice?: boolean | undefined;
  readonly onProgress?: (progress: Progress) => void;
  /** Called with each run, in the order of the seeds. */
  readonly onRun?: ((run: Run) => void) | undefined;
  /** Only the runs of this one of several machines; `turn` is the campaign's place in its suite. */
  readonly shard?: Shard | undefined;
  readonly turn?: number;
  /** See `JournalHead`. */
  readonly hasLongSlices?: boolean;
  /** Runs that are done already, and where new ones are recorded. */
  readonly journal?: { readonly entries: readonly Entry[]; readonly append?: (entry: Entry) => void } | undefined;
  /** No runs: only what the journal holds. */
  readonly gather?: boolean;
}

export interface Progress {
  readonly phase: "run" | "shrink";
  readonly runs: number;
  readonly of: number;
  readonly violations?: number;
  /** How many of the runs were in the journal. */
  readonly resumed?: number;
  /** Where a time decides how many runs there are, in ms. */
  readonly time?: { readonly elapsed: number; readonly of: number };
  /** What is being shrunk at this moment. */
  readonly smaller?: readonly ShrinkProgress[];
}

/** The seeds that a campaign is to run. */
interface Seeds {
  readonly baseSeed: number;
  /** `unlimited` where only the time ends the campaign. */
  readonly count: number;
  readonly bail: boolean;
}

const unlimited = Number.MAX_SAFE_INTEGER;
/** Of Linux servers, at most one in this many seeds is run again to check that runs repeat. */
const seedsPerRepetition = 20;
/** With a time, shrinking may take as long again as the runs, and at least this long. */
const minShrinkMs = 30_000;
/** However short the time is, Linux servers get this long for their first start. */
const minStartMs = 10_000;
/** Each try on real processes takes seconds, so time ends their shrinking, and sooner where the violation is known. */
const liveShrinkMs = { valid: 120_000, violation: 15_000 } as const;

function seedsOf(scenario: Scenario, { baseSeed, runs, timeMs, bail }: CampaignOptions): Seeds {
  const own = extent(scenario);
  // Counterexamples and regressions name their seeds, and no option changes those.
  const named = scenario.from ?? scenario.explicit?.seed;
  const asked = runs ?? (timeMs === undefined ? own.runs : unlimited);
  return { baseSeed: named ?? baseSeed, count: named === undefined ? asked : own.runs, bail: own.bail || bail === true };
}

export function* campaignLoop(given: Dispatch, prepared: Prepared, options: CampaignOptions): Steps<Campaign> {
  const startedAt = performance.now();
  const seeds = seedsOf(prepared.scenario, options);
  const totals = emptyTotals(prepared);
  const recorded = options.journal?.entries ?? [];
  const { timeMs } = options;
  // Runs from other shards or from a journal rest on the whole search.
  const limitsSearch = timeMs !== undefined && options.shard === undefined && options.gather !== true && recorded.length === 0;
  const searched = limitsSearch
    ? yield* searchFirst(given, prepared, seeds.baseSeed, performance.timeOrigin + startedAt + (options.searchMs ?? timeMs))
    : undefined;
  const dispatch = searched === undefined ? given : withSearch(given, searched);
  totals.remarks.add(seeds.baseSeed, searched?.remarks ?? []);
  const isSearchCutShort = searched?.coverage.cutShort === true;
  if (isSearchCutShort) {
    totals.coverage = searched.coverage;
    for (const note of searched.notes) totals.notes.add(note);
  }
  // After such a search only its findings are run. Their seeds will name other runs once it is complete, so no journal keeps them.
  const hasRuns = options.gather !== true && !(isSearchCutShort && searched.coverage.findings === 0);
  const remaining = {
    ...options,
    timeMs: timeMs && Math.max(0.001, startedAt + timeMs - performance.now()),
    ...(isSearchCutShort && { journal: undefined }),
  };
  const end = hasRuns ? yield* runBatches(dispatch, prepared, seeds, totals, remaining) : undefined;
  for (const { from, part } of selectCountedEntries(recorded)) if (end === undefined || from < end) totals.merge(part);
  if (!seeds.bail && options.shard === undefined && options.interrupted?.() !== true)
    yield* runRemainingFindings(dispatch, prepared.scenario, totals, seeds.baseSeed);
  const { live, expect } = prepared.scenario;
  const usualShrinkMs = live ? liveShrinkMs[expect.kind] : prepared.world.policy.shrinkMs;
  const shrinkMs = timeMs === undefined ? usualShrinkMs : Math.max(timeMs, minShrinkMs);
  const untilMs = shrinkMs === undefined ? undefined : performance.timeOrigin + performance.now() + shrinkMs;
  const isLocal = recorded.length === 0 && dispatch.tally === undefined;
  const failures = yield* shrinkFailures(dispatch, prepared, totals, options, { untilMs, isLocal });
  // After an interrupt, runs before the one that ended the campaign may be missing.
  const endedEarly = end === undefined ? Number.isFinite(lastOf(recorded)) : totals.runs >= end;
  const interrupted = !endedEarly && lacksRuns(totals.runs, seeds, options);
  const asked = seeds.count === unlimited ? undefined : seeds.count;
  const { workers } = dispatch;
  const ownMs = performance.now() - startedAt - (dispatch.waitedMs?.() ?? 0);
  // Callers of the library compare whole campaigns, so those of the calling thread carry no time.
  const timing = { wallMs: workers === 0 ? 0 : Math.round(ownMs), workers };
  const planned = asked ?? prepared.scenario.runs;
  const isCutShort = timeMs !== undefined && !endedEarly && options.shard === undefined && totals.runs < planned;
  const cutShortOf = isCutShort && !isSearchCutShort ? planned : undefined;
  const campaign = judgeCampaign(prepared, totals, {
    baseSeed: seeds.baseSeed,
    failures,
    interrupted,
    asked,
    cutShortOf,
    timing,
  });
  return options.shard === undefined || totals.unjudged?.isBrokenSetUp === true ? campaign : asShard(campaign, options.shard);
}

/** Whether runs are missing from a campaign that no run has ended early. */
function lacksRuns(made: number, { count }: Seeds, { shard, interrupted, gather }: CampaignOptions): boolean {
  // A shard makes only a part of the runs anyway.
  if (made >= count || shard !== undefined) return false;
  if (interrupted?.() === true) return true;
  // Running out of time is no gap, but merged journals must hold all of a fixed number of runs.
  return gather === true && count !== unlimited;
}

/** `startedAt`: from `performance.now()`. */
function startLimitOf({ timeMs, searchMs = timeMs }: CampaignOptions, startedAt: number): { startUntilMs?: number } {
  return timeMs === undefined ? {} : { startUntilMs: performance.timeOrigin + startedAt + Math.max(minStartMs, searchMs!) };
}

/** Adds the runs that the journal lacks to `totals`, in order. If one of them ends the campaign, returns the index behind it. */
function* runBatches(
  dispatch: Dispatch,
  prepared: Prepared,
  { baseSeed, count, bail }: Seeds,
  totals: CampaignTotals,
  options: CampaignOptions,
): Steps<number | undefined> {
  const { shard, turn = 0, hasLongSlices, journal, timeMs, twice = false, slice = false, shrink, interrupted } = options;
  const startedAt = performance.now();
  const elapsed = (): number => performance.now() - startedAt;
  const { scenario } = prepared;
  const recorded = journal?.entries ?? [];
  const resumed = recorded.reduce((sum, { part }) => sum + part.runs, 0);
  const failed = recorded.reduce((sum, { part }) => sum + part.counts.invalid, 0);
  const writer = journal?.append && new JournalWriter(prepared, journal.append);

  // A shard or a resumed campaign does not see the first runs, so it cannot tell that they were fruitless.
  const seesAllRuns = shard === undefined && recorded.length === 0;
  const isFruitlessEnd = seesAllRuns ? fruitlessEnd() : () => false;
  const { tally } = dispatch;
  const areRunsLong = prepared.world.policy.batches === "single";
  const min = slice ? Math.ceil(count / 10) : count;
  const isEnough = (): boolean => slice && totals.runs >= min && meetsItsExpectation(prepared, totals);
  const pace = tally === undefined ? paceOfThreads(min, timeMs, areRunsLong) : paceOfQueue(count, timeMs, areRunsLong);
  let submitted = 0;
  const standing = (): Standing => ({ workers: dispatch.workers, submitted, done: totals.runs, elapsedMs: elapsed() });
  // Totals do not tell which runs were fruitless, so with a queue the first ones are made here.
  const opening = tally !== undefined && seesAllRuns ? fruitlessRuns : 0;
  const isOwn = tally === undefined ? (part: number) => shard === undefined || owns(shard, part, turn) : undefined;
  const sizes = areRunsLong && hasLongSlices !== true ? shortSlices : longSlices;
  const todo = stretches(count, () => (submitted < opening ? opening : pace.size(standing())), isOwn, recorded, sizes);
  const untilMs = timeMs === undefined ? undefined : performance.timeOrigin + startedAt + timeMs;
  const startLimit = areRunsLong && seesAllRuns && tally === undefined && startLimitOf(options, startedAt);
  // The first result should not wait for a repetition, so the second batch makes that, if there is one.
  const defers = prepared.world.policy.defersRepetition && tally === undefined;
  // However short the time is, the batches up to this run are made.
  const lastCertain = defers ? 1 : opening;
  const size = Math.max(batchSize(count, dispatch.workers), areRunsLong ? seedsPerRepetition : 0);
  const submit = ({ from, to }: Stretch): Pending<Run[] | Tally | undefined> => {
    const seeds = { firstSeed: baseSeed + from, count: to - from, opens: seesAllRuns && from === 0 };
    // Short batches repeat no more seeds than those of the full size would.
    const once = Math.ceil(submitted / size) * size >= submitted + seeds.count;
    const time = {
      once: once && !(defers && submitted === 1),
      ...(defers && submitted === 0 && { defersRepetition: true }),
      maxRepeatedMs: shrink === "none" ? maxRepeatedMs : undefined,
      ...startLimit,
      untilMs: submitted <= lastCertain ? undefined : untilMs,
    };
    const task = { kind: "batch", scenario, ...seeds, ...time, bail, twice } as const;
    submitted += seeds.count;
    return tally === undefined || from < opening ? dispatch.batch(task) : tally(task);
  };
  const pending: { readonly from: number; readonly result: ReturnType<typeof submit> }[] = [];
  const hasTime = (): boolean => timeMs === undefined || elapsed() < timeMs || submitted <= lastCertain;

  let end: number | undefined;
  while (end === undefined) {
    while (pending.length < pace.ahead(standing()) && interrupted?.() !== true && hasTime()) {
      const stretch = todo.next().value;
      if (stretch === undefined) break;
      pending.push({ from: stretch.from, result: submit(stretch) });
    }
    const batch = pending.shift();
    if (batch === undefined) break;
    const { from } = batch;
    const result = (yield* wait(batch.result)) ?? [];
    if (Array.isArray(result)) {
      for (const [i, made] of result.entries()) {
        const isBroken = made.brokenSetUp !== undefined && totals.runs + resumed === 0;
        const run = isBroken ? asBrokenSetUp(made) : made;
        totals.add(run);
        options.onRun?.(run);
        if (isBroken || isFruitlessEnd(run) || isLastRun(scenario, run, bail) || isEnough()) end = from + i + 1;
        writer?.add(from + i, run, end !== undefined);
        if (end !== undefined) break;
      }
    } else {
      const { ends, digest, inputs, part } = result;
      writer?.addEntry({ from, to: from + part.runs, ends, digest, inputs, part });
      totals.merge(part);
      pace.learn?.(result);
      if (ends) end = from + part.runs;
    }
    writer?.flushIfDue(performance.now());
    const time = timeMs === undefined ? {} : { time: { elapsed: elapsed(), of: timeMs } };
    const violations = totals.counts.invalid + failed;
    options.onProgress?.({ phase: "run", runs: totals.runs + resumed, of: count, violations, resumed, ...time });
  }
  writer?.flush();
  if (dispatch.dropBatches !== undefined) yield* wait(dispatch.dropBatches());
  return end;
}

/** A shard reports the violations that it found. Whether something is missing only the merged campaign can say. */
function asShard(campaign: Campaign, { index, of }: Shard): Campaign {
  const { verdict, failures, runs } = campaign;
  if (verdict === "as expected" || (verdict === "violation" && failures.length > 0)) return campaign;
  const reason = `shard ${index} of ${of} has done its ${runs} runs; \`seedquake merge\` judges all of them together`;
  return { ...campaign, verdict: "as expected", code: "shard-done", reason };
}
