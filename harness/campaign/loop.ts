/**
 * The campaign loop: runs a scenario's seeds in batches, shrinks the failures, and computes the verdict. The number of workers
 * changes no result.
 *
 * The loop is a generator, so that it also runs without promises. Read `yield*` as `await`: see dispatch.ts.
 */

import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { Batches, type Work } from "./batches.ts";
import type { Campaign, Failure } from "./campaign.ts";
import { CampaignClock, elapsedIn } from "./clock.ts";
import type { Dispatch, Steps } from "./dispatch.ts";
import { runRemainingFindings } from "./findings/remaining.ts";
import { searchFirst, withSearch } from "./findings/timed-search.ts";
import { lastOf, type Shard, selectCountedEntries } from "./journal/slices.ts";
import { campaignKindOf } from "./kinds.ts";
import type { CampaignOptions } from "./options.ts";
import { type Seeds, unlimited } from "./seed-steps.ts";
import { Shrinker } from "./shrink-failures.ts";
import { emptyTotals } from "./totals.ts";
import { extent, judgeCampaign } from "./verdict.ts";

export type { CampaignOptions, Progress } from "./options.ts";

function seedsOf(scenario: Scenario, { baseSeed, runs, timeMs, bail, runsAll, shard, journal }: CampaignOptions): Seeds {
  const own = extent(scenario);
  // Counterexamples and regressions name their seeds, and no option changes those seeds.
  const named = scenario.from ?? scenario.explicit?.seed;
  const asked = runs ?? (timeMs === undefined ? own.runs : unlimited);
  return {
    baseSeed: named ?? baseSeed,
    count: named === undefined ? asked : own.runs,
    bail: (own.bail && runsAll !== true) || bail === true,
    areAllRunHere: shard === undefined && (journal?.entries.length ?? 0) === 0,
  };
}

/** The steps of one scenario's campaign. `text/run-reasons.ts` names the simulations that its steps make. */
export function* campaignLoop(dispatch: Dispatch, prepared: Prepared, options: CampaignOptions): Steps<Campaign> {
  // Prepare: choose the seeds, and skip the seeds that the journal already has.
  const state = yield* beginCampaign(dispatch, prepared, options);
  const { batches, seedSteps, shrinker, totals } = state;

  // Dry run: start Linux servers without faults, and learn what they do when they are healthy. A protocol has no dry run.
  const failedStart = batches === undefined ? undefined : yield* seedSteps.dryRun();

  // Seeds: run and judge their plans. With a time limit, a new failure goes through the later steps immediately.
  const ran = yield* runSeeds(state, failedStart, options);

  // Confirm: prepare the task that shrinks each failure. A failure of Linux servers is first run again, and must have the same
  // digest.
  const groups = yield* shrinker.select(totals);
  const confirmed = yield* shrinker.confirm(groups, [totals]);

  // Shrink: remove the faults and operations that each failure does not need.
  const shrunk = yield* shrinker.shrink(confirmed);
  options.onRan?.();

  // Collect: wait for the traced run of each shrunk failure, and merge the failures of one bug. Their stories are written later,
  // in report/.
  const failures = yield* shrinker.collect(groups, shrunk, totals);
  return judge(state, ran, failures, options);
}

interface CampaignState extends Work {
  /** From `performance.now()`. */
  readonly startedAt: number;
  /** Undefined if no seed is to be run. */
  readonly batches: Batches | undefined;
  readonly isSearchCutShort: boolean;
}

interface Ran {
  /** The number of runs, not counting the runs for skipped rows of the table. */
  readonly made: number;
  /** Whether a run has ended the campaign. */
  readonly endedEarly: boolean;
}

function* beginCampaign(given: Dispatch, prepared: Prepared, options: CampaignOptions): Steps<CampaignState> {
  const startedAt = performance.now();
  const seeds = seedsOf(prepared.scenario, options);
  const totals = emptyTotals(prepared);
  const recorded = options.journal?.entries ?? [];
  const { timeMs } = options;
  // Only a workload such as `api` searches for failing plans by itself. Those plans are called findings. A protocol skips these
  // steps. Runs from other shards or from a journal depend on the complete search.
  const limitsSearch = timeMs !== undefined && options.shard === undefined && options.gather !== true && recorded.length === 0;
  const searched = limitsSearch
    ? yield* searchFirst(given, prepared, seeds.baseSeed, performance.timeOrigin + startedAt + (options.searchMs ?? timeMs))
    : undefined;
  const dispatch = searched === undefined ? given : withSearch(given, searched);
  totals.observations.add(seeds.baseSeed, searched?.observations ?? []);
  const isSearchCutShort = searched?.coverage.cutShort === true;
  if (isSearchCutShort) {
    totals.coverage = searched.coverage;
    for (const note of searched.notes) totals.notes.add(note);
  }
  // If the search was cut short, only its findings are run. Their seeds will name different runs once the search is complete, so
  // they are not written to a journal.
  const hasRuns = options.gather !== true && !(isSearchCutShort && searched.coverage.findings === 0);
  const clock = new CampaignClock(timeMs && Math.max(0.001, startedAt + timeMs - performance.now()), elapsedIn(recorded));
  const shrinker = new Shrinker(dispatch, prepared, options, recorded.length === 0 && dispatch.tally === undefined);
  const setting = { dispatch, prepared, seeds, clock, totals };
  const work = { ...setting, shrinker, seedSteps: campaignKindOf(prepared).seedSteps(setting, options) };
  const batches = hasRuns ? new Batches(work, isSearchCutShort ? { ...options, journal: undefined } : options) : undefined;
  return { ...work, startedAt, batches, isSearchCutShort };
}

function* runSeeds(state: CampaignState, failedStart: Run | undefined, options: CampaignOptions): Steps<Ran> {
  const { dispatch, prepared, seeds, totals, batches } = state;
  const recorded = options.journal?.entries ?? [];
  const end = batches === undefined ? undefined : yield* batches.run(failedStart);
  for (const { from, part } of selectCountedEntries(recorded)) if (end === undefined || from < end) totals.merge(part);
  if (!seeds.bail && options.shard === undefined && options.interrupted?.() !== true)
    yield* runRemainingFindings(dispatch, prepared.scenario, totals, seeds.baseSeed);
  const made = totals.runs;
  // After an interrupt, some runs that precede the run that ended the campaign may be missing.
  const endedEarly = end === undefined ? Number.isFinite(lastOf(recorded)) : made >= end;
  if (!endedEarly) yield* state.seedSteps.afterSeeds();
  return { made, endedEarly };
}

function judge(state: CampaignState, { made, endedEarly }: Ran, failures: Failure[], options: CampaignOptions): Campaign {
  const { dispatch, prepared, seeds, totals, startedAt, isSearchCutShort } = state;
  const { timeMs } = options;
  const interrupted = !endedEarly && lacksRuns(made, seeds, options);
  const asked = seeds.count === unlimited ? undefined : seeds.count;
  const { workers } = dispatch;
  const ownMs = performance.now() - startedAt - (dispatch.waitedMs?.() ?? 0);
  // Callers of the library compare whole campaigns, so a campaign that ran in the calling thread reports no time.
  const timing = { wallMs: workers === 0 ? 0 : Math.round(ownMs), workers };
  const planned = asked ?? prepared.scenario.runs;
  const isCutShort = timeMs !== undefined && !endedEarly && options.shard === undefined && made < planned;
  const cutShortOf = isCutShort && !isSearchCutShort ? planned : undefined;
  const campaign = judgeCampaign(prepared, totals, {
    baseSeed: seeds.baseSeed,
    failures,
    interrupted,
    asked,
    cutShortOf,
    isTimed: timeMs !== undefined && !endedEarly,
    timing,
  });
  return options.shard === undefined || totals.unjudged?.isBrokenSetUp === true ? campaign : asShard(campaign, options.shard);
}

/** Whether runs are missing from a campaign that no run has ended early. */
function lacksRuns(made: number, { count }: Seeds, { shard, interrupted, gather }: CampaignOptions): boolean {
  // A shard makes only a part of the runs anyway.
  if (made >= count || shard !== undefined) return false;
  if (interrupted?.() === true) return true;
  // Running out of time does not count as missing runs. But if the number of runs is fixed, merged journals must contain all of
  // them.
  return gather === true && count !== unlimited;
}

/** A shard reports the violations that it found. Only the merged campaign can determine whether something is missing. */
function asShard(campaign: Campaign, { index, of }: Shard): Campaign {
  const { verdict, failures, runs } = campaign;
  if (verdict === "as expected" || (verdict === "violation" && failures.length > 0)) return campaign;
  const reason = `shard ${index} of ${of} has done its ${runs} runs; \`seedquake merge\` judges all of them together`;
  return { ...campaign, verdict: "as expected", code: "shard-done", reason };
}
