/** Makes the entries that `--update-baseline` writes. This module is pure. */

import { fullName } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { accepts, type CurrentEntry, currentEntries, figuresEntryOf, isComplete, isFailureEntry, replayFor } from "./entries.ts";
import type { RecordedSeeds, RemainingBug } from "./evidence.ts";
import { isUnjudged, knownFiguresOf } from "./figures.ts";
import type { BaselineEntry } from "./file.ts";
import { rateOf } from "./rates.ts";
import { isInRange, occurrencesIn, rangeOf } from "./recorded-seeds.ts";

/** The baseline after this suite: what was found now, the bugs that are not shown to be fixed, and the scenarios that did not run to their end. */
export function updateBaseline(entries: readonly BaselineEntry[], campaigns: readonly Campaign[]): readonly BaselineEntry[] {
  const ended = campaigns.filter((campaign) => isComplete(campaign) && !isUnjudged(campaign));
  const names = new Set(ended.map(({ scenario }) => fullName(scenario)));
  const found = ended.flatMap((campaign) => currentEntries(campaign).map((one) => newEntry(one, campaign, entries)));
  const measured = ended.flatMap((campaign): BaselineEntry[] => {
    const figures = knownFiguresOf(campaign);
    const note = figuresEntryOf(campaign, entries)?.note;
    return figures === undefined ? [] : [{ scenario: fullName(campaign.scenario), verdict: "violation", note, figures }];
  });
  const kept = entries.flatMap((entry) => {
    if (!names.has(entry.scenario)) return entry;
    const remaining = remainingBugOf(entry, ended);
    return remaining === undefined ? [] : withSeeds(entry, remaining.seeds);
  });
  // A failure that stays keeps its scenario's figures, unless this campaign has new ones.
  const figures = entries.filter((entry) => !isFailureEntry(entry) && kept.some(({ scenario }) => scenario === entry.scenario));
  const all = [...kept, ...figures, ...found, ...measured];
  const byKey = new Map(all.map((entry) => [keyOf(entry), entry]));
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

/** Why an update keeps this entry although no failure has shown it, if it does. */
export function remainingBugOf({ example, seeds }: BaselineEntry, campaigns: readonly Campaign[]): RemainingBug | undefined {
  const key = example ?? seeds;
  return key && campaigns.flatMap(({ stillFailing }) => stillFailing?.get(key) ?? [])[0];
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

/** A baseline has one entry for each key. */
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
