/** Makes the entries that `--update-baseline` writes. This module is pure. */

import { limitName } from "../../scenario/index.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { accepts, type CurrentEntry, currentEntries, figuresEntryOf, isComplete, isFailureEntry, replayFor } from "./entries.ts";
import type { RecordedSeeds, RemainingBug } from "./evidence.ts";
import { isUnjudged, knownFiguresOf } from "./figures.ts";
import type { BaselineEntry } from "./file.ts";
import { endsRun } from "./known-seeds.ts";
import { rateOf } from "./rates.ts";
import { isInRange, occurrencesIn, rangeOf } from "./recorded-seeds.ts";

/** The baseline after this suite: what was found now, the bugs that are not shown to be fixed, and the scenarios that did not run to their end. */
export function updateBaseline(entries: readonly BaselineEntry[], campaigns: readonly Campaign[]): readonly BaselineEntry[] {
  const ended = campaigns.filter(hasEnded);
  const names = new Set(ended.map(({ scenario }) => fullName(scenario)));
  const found = ended.flatMap((campaign) => currentEntries(campaign).map((one) => newEntry(one, campaign, entries)));
  const measured = ended.flatMap((campaign): BaselineEntry[] => {
    const figures = knownFiguresOf(campaign);
    const note = figuresEntryOf(campaign, entries)?.note;
    return figures === undefined ? [] : [{ scenario: fullName(campaign.scenario), verdict: "violation", note, figures }];
  });
  const kept = entries.flatMap((entry) => {
    const remaining = whyKept(entry, ended);
    return remaining === undefined ? [] : withSeeds(entry, remaining.seeds);
  });
  // A failure that stays keeps its scenario's figures, unless this campaign has new ones.
  const figures = entries.filter((entry) => !isFailureEntry(entry) && kept.some(({ scenario }) => scenario === entry.scenario));
  const recorded = entriesByKey([...found, ...measured]);
  return sortedEntries([
    ...entries.filter(({ scenario }) => !names.has(scenario)),
    ...[...kept, ...figures].filter((entry) => !recorded.has(keyOf(entry))),
    ...[...recorded.values()].map((same) => same.at(-1)!),
  ]);
}

/** Why an update keeps this entry although its scenario ran and no failure has taken its place, if it does. */
export function whyKept(entry: BaselineEntry, campaigns: readonly Campaign[]): RemainingBug | undefined {
  const own = campaigns.filter((campaign) => hasEnded(campaign) && fullName(campaign.scenario) === entry.scenario);
  if (own.length === 0 || !isFailureEntry(entry)) return undefined;
  if (entry.example !== undefined || entry.seeds !== undefined) return remainingBugOf(entry, own);
  if (own.flatMap(currentEntries).some((found) => accepts(entry, found))) return undefined;
  const why = own.flatMap((campaign) => whyNotShownFixed(entry, campaign) ?? [])[0];
  return why === undefined ? undefined : { why: `${why}. If it is fixed, delete its line` };
}

/** For an entry with neither a counterexample nor seeds. The campaign itself may be its counterexample. */
function whyNotShownFixed({ verdict, check }: BaselineEntry, campaign: Campaign): string | undefined {
  // Any other verdict is a statement about the campaign, which now has another.
  if (verdict !== "violation") return undefined;
  const { scenario, coverage, failures, figures } = campaign;
  const limit = scenario.limits.map(limitName).find((name) => check === `limit ${name}`);
  if (limit !== undefined) return figures[limit] === undefined && failures.length > 0 ? "no run has measured it" : undefined;
  // The user has removed the limit from the scenario.
  if (check?.startsWith("limit ") === true) return undefined;
  const repeatsItsRuns = scenario.live !== true && (scenario.explicit !== undefined || coverage !== undefined);
  if (!repeatsItsRuns) return "it has no counterexample that could show a fix";
  const isHidden = failures.some(({ violation }) => coverage === undefined || endsRun(violation, scenario));
  return isHidden ? "another failure may hide it" : undefined;
}

/** Why a bug with a counterexample or recorded seeds is not shown to be fixed, if the runs of an update have found a reason. */
export function remainingBugOf({ example, seeds }: BaselineEntry, campaigns: readonly Campaign[]): RemainingBug | undefined {
  const key = example ?? seeds;
  return key && campaigns.flatMap(({ stillFailing }) => stillFailing?.get(key) ?? [])[0];
}

function hasEnded(campaign: Campaign): boolean {
  return isComplete(campaign) && !isUnjudged(campaign);
}

/** The entries in the order of the file. */
export function sortedEntries(entries: readonly BaselineEntry[]): BaselineEntry[] {
  return [...entriesByKey(entries)].sort(([a], [b]) => (a < b ? -1 : 1)).flatMap(([, same]) => same);
}

/** An update writes one entry for each key, but a merge of two branches may leave several. */
export function entriesByKey(entries: readonly BaselineEntry[]): Map<string, BaselineEntry[]> {
  const byKey = new Map<string, BaselineEntry[]>();
  for (const entry of entries) byKey.set(keyOf(entry), [...(byKey.get(keyOf(entry)) ?? []), entry]);
  return byKey;
}

/** The user's note stays with its bug, also if the counterexample could not confirm that it is the same. */
function newEntry(found: CurrentEntry, campaign: Campaign, entries: readonly BaselineEntry[]): BaselineEntry {
  const { failure: _failure, evidence, ...own } = found;
  const isSame = (entry: BaselineEntry): boolean => {
    const { result, error } = replayFor(entry, found) ?? {};
    if (typeof result === "object" && entry.signature === found.signature) return true;
    return accepts(entry, found) || (result === "stale" && error !== "related");
  };
  const note = entries.find((entry) => isSame(entry) && entry.note !== undefined)?.note;
  const { example, seeds, failed } = evidence ?? {};
  const rate = rateOf(campaign, own);
  const counted = rate && seeds && failed !== undefined ? countsOf(failed, seeds) : rate;
  return { ...own, ...counted, ...(note !== undefined && { note }), ...(seeds && { seeds }), ...(example && { example }) };
}

function withSeeds(entry: BaselineEntry, seeds: RecordedSeeds | undefined): BaselineEntry {
  if (seeds === undefined) return entry;
  const failing = [...occurrencesIn([seeds]).keys()].filter((seed) => isInRange(seed, rangeOf(seeds)));
  return { ...entry, seeds, ...(entry.runs !== undefined && countsOf(failing.length, seeds)) };
}

function countsOf(failed: number, { runs }: RecordedSeeds): Pick<BaselineEntry, "failed" | "runs"> {
  return { failed: Math.min(Math.max(1, failed), runs), runs };
}

function keyOf({ scenario, verdict, check = "", signature = "", cause = [], effect, service }: BaselineEntry): string {
  return JSON.stringify([
    scenario,
    verdict,
    check,
    signature,
    ...(effect === undefined ? cause : [effect]),
    ...(service === undefined ? [] : [service]),
  ]);
}
