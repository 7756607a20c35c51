/** Runs a suite: one campaign after the other, of which the next begins while the failures of the last are shrunk. */

import { reportedHash } from "../project/join-catalogues.ts";
import { type Catalogue, fullName, type Scenario } from "../scenario/index.ts";
import { describeChanges } from "../sim/servers/inputs.ts";
import type { Campaign, Suite } from "./campaign.ts";
import { elapsedIn } from "./clock.ts";
import type { Executor } from "./executors/executor.ts";
import { withAnalyses } from "./findings/analyses.ts";
import { inTurn } from "./in-turn.ts";
import type { CampaignOptions, Progress } from "./loop.ts";
import { pollMs, runCampaign } from "./run-campaign.ts";
import { conflictOf } from "./servers/journal/inputs.ts";
import { withSimulationCosts } from "./simulation-costs.ts";
import { runBatch } from "./unfinished-runs.ts";

export interface SuiteOptions {
  readonly baseSeed: number;
  /** For the whole suite. What remains is divided evenly among the remaining scenarios, but a search for races may use all of it. */
  readonly timeMs?: number | undefined;
  /** The options of each campaign; they take precedence. */
  readonly optionsOf: (scenario: Scenario) => Partial<CampaignOptions>;
  /** Calls `onCampaign` before a campaign's failures are analysed, and `onAnalysing` if the suite then has to wait for that. */
  readonly onAnalysing?: (() => void) | undefined;
  /** For those analyses: see `ShrinkOptions`. */
  readonly futures?: number | undefined;
  /** Adds to a finished campaign what needs further runs, before any other callback gets it. */
  readonly examine?: ((campaign: Campaign, executor: Executor) => Promise<Campaign>) | undefined;
  /** Whether the suite ends with this campaign. */
  readonly endsWith?: ((campaign: Campaign) => boolean) | undefined;
  readonly interrupted: () => boolean;
  /** Of the first campaign that is not finished: its place in the suite, and its start by `performance.now()`. */
  readonly onProgress: (turn: number, sinceMs: number, progress: Progress) => void;
  /** Called in the order of the scenarios, with the campaigns so far. */
  readonly onCampaign: (campaigns: readonly Campaign[]) => void;
}

/** The runs of a journal cannot be used, because the code has changed. */
export interface StaleJournal {
  readonly stale: string;
}

export async function runSuite(
  executor: Executor,
  scenarios: readonly Scenario[],
  catalogue: Catalogue,
  options: SuiteOptions,
): Promise<Suite | StaleJournal> {
  const { baseSeed, timeMs, optionsOf, examine, endsWith, interrupted, onProgress, onCampaign, onAnalysing } = options;
  const startedAt = performance.now();
  const campaigns: Campaign[] = [];
  const analysed: Promise<Campaign>[] = [];
  /** What earlier commands have spent on the campaigns that have begun. */
  let earlierMs = 0;
  const begin = async (turn: number, onRan: () => void): Promise<Campaign | StaleJournal> => {
    const scenario = scenarios[turn]!;
    const own = { baseSeed, ...optionsOf(scenario) };
    const stale = await checkJournal(executor, scenario, own);
    if (stale !== undefined) return stale;
    const begunAt = performance.now();
    const remainingMs = timeMs === undefined ? undefined : Math.max(1, startedAt + timeMs - earlierMs - begunAt);
    earlierMs += elapsedIn(own.journal?.entries);
    const campaign = await runCampaign(executor, scenario, catalogue, {
      timeMs: remainingMs && Math.max(1, remainingMs / (scenarios.length - turn)),
      // With an even share, every search of a suite might end before it has tested anything.
      searchMs: remainingMs,
      turn,
      // A caller with `onAnalysing` prints each story first. The analyses of findings/analyses.ts then follow below, after the campaign.
      analyses: onAnalysing === undefined,
      interrupted,
      onRan,
      onProgress: (progress) => {
        if (turn === campaigns.length) onProgress(turn, begunAt, progress);
      },
      ...own,
    });
    if (examine === undefined || interrupted()) return campaign;
    return withSimulationCosts(executor, (metered) => examine(campaign, metered));
  };
  // Where a campaign may end the suite, or leaves its time to the others, it must finish before the next one starts.
  const ahead = endsWith !== undefined || timeMs !== undefined ? 0 : executor.workers;
  for await (const campaign of inTurn({ count: scenarios.length, ahead, begin, more: () => !interrupted() })) {
    if ("stale" in campaign) return campaign;
    campaigns.push(campaign);
    onCampaign(campaigns);
    const analyse = async (metered: Executor): Promise<Campaign> =>
      onAnalysing === undefined ? campaign : withAnalyses(metered, campaign, options.futures);
    analysed.push(withSimulationCosts(executor, analyse));
    // An error is thrown where all are awaited.
    analysed.at(-1)!.catch(() => {});
    if (endsWith?.(campaign) === true) break;
  }
  if (campaigns.some(({ failures }) => failures.some(({ shrinkRuns }) => shrinkRuns > 0))) onAnalysing?.();
  const poll = setInterval(() => interrupted() && executor.cutShort?.(), pollMs);
  return {
    campaigns: await Promise.all(analysed).finally(() => clearInterval(poll)),
    baseSeed,
    interrupted: interrupted(),
    wallMs: Math.round(performance.now() - startedAt),
    ...(campaigns.length === scenarios.length ? {} : { notRun: scenarios.slice(campaigns.length) }),
    ...(catalogue.own === undefined ? {} : { own: reportedHash(catalogue.own) }),
  };
}

/** Repeats one run of the journal, to see whether the code is still the same. */
async function checkJournal(executor: Executor, scenario: Scenario, options: CampaignOptions): Promise<StaleJournal | undefined> {
  const entries = options.journal?.entries ?? [];
  const baseSeed = scenario.from ?? scenario.explicit?.seed ?? options.baseSeed;
  // An unconfirmed stall has the digest of a shorter run.
  const first = entries.find(({ from, part }) => !part.unconfirmed?.some(([, { seeds }]) => seeds[0] === baseSeed + from));
  if (first === undefined) return undefined;
  const seed = baseSeed + first.from;
  const once = first.inputs !== undefined;
  const [run] = (await runBatch(executor, { kind: "batch", scenario, firstSeed: seed, count: 1, once })) ?? [];
  const conflict = conflictOf([...entries.map(({ inputs }) => inputs), run?.inputs]);
  if (conflict !== undefined)
    return {
      stale: `${fullName(scenario)}: its runs were not all made with the files that are here now; these differ: ${conflict}; run it again`,
    };
  // There is no run after an interrupt.
  const digest = run?.digest ?? first.digest;
  if (digest === first.digest) return undefined;
  const changes = first.inputs && run?.inputs && describeChanges(first.inputs, run.inputs);
  const why =
    changes === undefined ? ", so the protocol, seedquake or the version of Node.js has changed" : `; changed: ${changes}`;
  return {
    stale: `${fullName(scenario)}: seed ${seed} had the digest ${first.digest} and now has ${digest}${why}; run it again`,
  };
}
