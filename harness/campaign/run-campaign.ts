/** Runs the seeds of a scenario on the pool and judges them together: the campaign. Its result does not depend on the number of workers. */

import { prepare } from "../run/prepare.ts";
import type { Run } from "../run/run.ts";
import type { Catalogue } from "../scenario/index.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { Campaign } from "./campaign.ts";
import { isEndless, runBatch } from "./endless-handlers.ts";
import type { Pool, ShrinkProgress } from "./executors/pool.ts";
import { fruitlessEnd } from "./fruitless.ts";
import { type Entry, lastOf, owns, type Shard, type Stretch, selectCountedEntries, stretches } from "./journal/slices.ts";
import { JournalWriter } from "./journal/writer.ts";
import { type ShrinkOptions, shrinkFailures } from "./shrink-failures.ts";
import { emptyTotals } from "./totals.ts";
import { endsEnumeration, extent, judgeCampaign } from "./verdict.ts";

export interface CampaignOptions extends Omit<ShrinkOptions, "onProgress"> {
  readonly baseSeed: number;
  /** Instead of the scenario's own number of runs. */
  readonly runs?: number;
  /** Start no further seeds after this long. */
  readonly timeMs?: number | undefined;
  readonly bail?: boolean;
  readonly twice?: boolean;
  /** Asked before each batch: true ends the campaign, keeping what was found. */
  readonly interrupted?: () => boolean;
  readonly onProgress?: (progress: Progress) => void;
  /** Called when all runs are done. Shrinking their failures follows, which seldom needs more than one worker. */
  readonly onRan?: () => void;
  /** Only the runs of this one of several machines; `turn` is the campaign's place in its suite. */
  readonly shard?: Shard | undefined;
  readonly turn?: number;
  /** Runs that are done already, and where new ones are recorded. */
  readonly journal?: { readonly entries: readonly Entry[]; readonly append?: (entry: Entry) => void } | undefined;
  /** No runs: only what the journal holds. */
  readonly gather?: boolean;
}

export interface Progress {
  readonly phase: "run" | "shrink";
  readonly runs: number;
  readonly of: number;
  readonly violations: number;
  /** Where a time decides how many runs there are, in ms. */
  readonly time?: { readonly elapsed: number; readonly of: number };
  /** What is being made smaller at this moment. */
  readonly smaller?: readonly ShrinkProgress[];
}

/** @throws when a worker fails. */
export async function runCampaign(
  pool: Pool,
  scenario: Scenario,
  catalogue: Catalogue,
  options: CampaignOptions,
): Promise<Campaign> {
  const interrupted = options.interrupted ?? (() => false);
  const watch = setInterval(() => {
    if (interrupted()) pool.cutShort();
  }, 100);
  try {
    return await runSeeds(pool, scenario, catalogue, options, interrupted);
  } finally {
    clearInterval(watch);
  }
}

async function runSeeds(
  pool: Pool,
  scenario: Scenario,
  catalogue: Catalogue,
  options: CampaignOptions,
  interrupted: () => boolean,
): Promise<Campaign> {
  const startedAt = performance.now();
  const prepared = prepare(scenario, catalogue);
  const usual = extent(scenario);
  const baseSeed = scenario.from ?? scenario.explicit?.seed ?? options.baseSeed;
  const wanted = options.runs ?? (options.timeMs === undefined ? usual.runs : Number.MAX_SAFE_INTEGER);
  const most = scenario.explicit === undefined && scenario.from === undefined ? wanted : usual.runs;
  const bail = usual.bail || options.bail === true;
  const totals = emptyTotals(prepared);
  const size = Math.max(1, Math.min(50, Math.ceil(Math.min(most, 1e6) / (pool.size * 4))));
  const { shard, turn = 0, journal } = options;
  const mine = (slice: number): boolean => shard === undefined || owns(shard, slice, turn);
  const before = journal?.entries ?? [];
  const writer = new JournalWriter(prepared, journal?.append);
  const left = options.gather === true ? [].values() : stretches(most, size, mine, before);
  /** Only where all runs are made here: elsewhere nobody sees the first ones. */
  const isWhole = shard === undefined && before.length === 0;
  const isFruitlessEnd = fruitlessEnd();
  let over = false;
  let started = 0;
  const inTime = (): boolean => options.timeMs === undefined || performance.now() - startedAt < options.timeMs;
  const waiting: { readonly stretch: Stretch; readonly runs: Promise<Run[] | undefined> }[] = [];
  const startBatches = (): void => {
    while (!over && waiting.length < pool.size * 2 && !interrupted() && (started === 0 || inTime())) {
      const next = left.next();
      if (next.done === true) return;
      const { from, to } = next.value;
      const task = {
        kind: "batch",
        scenario,
        firstSeed: baseSeed + from,
        count: to - from,
        bail,
        opens: isWhole && from === 0,
        twice: options.twice === true,
      } as const;
      waiting.push({ stretch: next.value, runs: runBatch(pool, task) });
      started++;
    }
  };
  const resumed = before.reduce((sum, { part }) => sum + part.runs, 0);
  for (startBatches(); waiting.length > 0; startBatches()) {
    const { stretch, runs: promised } = waiting.shift()!;
    const runs = await promised;
    if (runs === undefined) break;
    writer.open(stretch.from);
    for (const run of runs) {
      if (over) break;
      totals.add(run);
      // A protocol with one endless handler has more of them, and each costs the watchdog's whole time-out.
      if ((bail && run.verdict === "invalid") || isEndless(run) || endsEnumeration(scenario, run)) over = true;
      if (isWhole && isFruitlessEnd(run)) over = true;
      writer.add(run, over);
    }
    writer.flushIfDue(performance.now());
    const time = options.timeMs === undefined ? {} : { time: { elapsed: performance.now() - startedAt, of: options.timeMs } };
    options.onProgress?.({ phase: "run", runs: totals.runs + resumed, of: most, violations: totals.counts.invalid, ...time });
    if (over) break;
  }
  writer.close();
  if (over) pool.dropBatches(scenario);
  await Promise.allSettled(waiting.map(({ runs }) => runs));
  const ended = over ? [{ ...writer.last!, ends: true }] : [];
  const counted = selectCountedEntries([...before, ...ended]).filter((entry) => before.includes(entry));
  for (const { part } of counted) totals.merge(part);
  const shrinking = shrinkFailures(pool, prepared, catalogue, totals, options, interrupted);
  options.onRan?.();
  const failures = await shrinking;
  const complete = over || lastOf(before) < Number.POSITIVE_INFINITY || totals.runs >= most;
  const missing =
    shard === undefined && !complete && (interrupted() || (options.gather === true && wanted < Number.MAX_SAFE_INTEGER));
  const timing = { wallMs: Math.round(performance.now() - startedAt), workers: pool.size };
  const campaign = judgeCampaign(prepared, totals, { baseSeed, failures, interrupted: missing, timing });
  return shard === undefined ? campaign : asShard(campaign, shard);
}

/** A shard reports the violations that it found. Whether something is missing only the merged campaign can say. */
function asShard(campaign: Campaign, { index, of }: Shard): Campaign {
  const { verdict, failures, runs } = campaign;
  if (verdict === "as expected" || (verdict === "violation" && failures.length > 0)) return campaign;
  const reason = `shard ${index} of ${of} has done its ${runs} runs; \`seedquake merge\` judges all of them together`;
  return { ...campaign, verdict: "as expected", code: "shard-done", reason };
}
