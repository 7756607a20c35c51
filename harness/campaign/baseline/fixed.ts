/**
 * Finds the known failures that a suite no longer shows. They pass the gate, and reports list them as fixed or not found. This is only a hint
 * to the user: update.ts decides whether an entry is removed. This module is pure.
 *
 * A failure is missing if its scenario ran to its end, and the campaign has no sign of it. Missing evidence is not a sign of a fix, so a failure
 * is also not missing if the campaign could not have shown it.
 */

import { changesNote, describeSearch } from "../../run/failure/reproduce-words.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import {
  accepts,
  conclusionOf,
  currentEntries,
  describeBaselineEntry,
  hasSameCheck,
  isComplete,
  isFailureEntry,
  replayFor,
} from "./entries.ts";
import { isUnjudged, seedsOf } from "./figures.ts";
import type { BaselineEntry } from "./file.ts";
import { isEntryOf, isHidden } from "./known-seeds.ts";
import { isInRange, passedAt } from "./recorded-seeds.ts";
import { remainingBugOf } from "./update.ts";

/** The known failures that did not occur, in two groups. */
export interface MissingFailures {
  /** The failures of which nothing else is known. */
  readonly fixed: readonly BaselineEntry[];
  /** A sentence for each failure whose counterexample was run with changed inputs, or could not be run. */
  readonly remarks: readonly string[];
}

/** `bailed`: each campaign has ended at its first violation. `file`: the path of the baseline, for the remarks. */
export function findMissing(
  campaigns: readonly Campaign[],
  entries: readonly BaselineEntry[],
  file: string,
  bailed: boolean,
): MissingFailures {
  const fixed: BaselineEntry[] = [];
  const remarks: string[] = [];
  // An inherited entry belongs to the scenario of a saved run, and that one run says nothing about the scenario's other bugs.
  for (const entry of entries.filter((one) => isFailureEntry(one) && one.isInherited !== true)) {
    const own = campaigns.filter(({ scenario }) => fullName(scenario) === entry.scenario);
    if (own.length === 0 || !own.every((campaign) => isMissingFrom(campaign, entry, bailed))) continue;
    const remark = describeCounterexample(entry, own, file);
    if (remark === undefined) fixed.push(entry);
    else remarks.push(`not found with these seeds: ${describeBaselineEntry(entry)}; ${remark}`);
  }
  return { fixed, remarks };
}

function isMissingFrom(campaign: Campaign, entry: BaselineEntry, bailed: boolean): boolean {
  const ranToEnd = isComplete(campaign) && !isUnjudged(campaign) && !(bailed && campaign.verdict === "violation");
  const isKeptByUpdate = remainingBugOf(entry, [campaign]) !== undefined;
  return ranToEnd && !isKeptByUpdate && couldShow(campaign, entry) && !mayHaveShown(campaign, entry);
}

/** False if the campaign's seeds already passed when the entry was recorded, or if another error now ends the failing seeds earlier. */
function couldShow(campaign: Campaign, entry: BaselineEntry): boolean {
  const seeds = seedsOf(campaign);
  if (entry.seeds !== undefined && passedAt(entry.seeds, seeds)) return false;
  return !isHidden(entry, campaign.findings ?? [], (seed) => isInRange(seed, seeds));
}

/** Whether some violation in the campaign may be the entry's bug. The strongest evidence that the campaign has decides. */
function mayHaveShown(campaign: Campaign, entry: BaselineEntry): boolean {
  const reported = currentEntries(campaign);
  if (reported.some((failure) => accepts(entry, failure))) return true;

  // The entry's counterexample was replayed, to compare it with a reported failure.
  const replays = reported.flatMap((failure) => replayFor(entry, failure) ?? []);
  if (replays.length > 0) return replays.some((replay) => conclusionOf(replay) !== "gone");

  // The bug may occur later in a run, after the violation that was reported.
  const finding = campaign.findings?.find((one) => isEntryOf(entry, one));
  if (finding === undefined) return false;
  const symptoms = entry.seeds?.symptoms;
  if (symptoms !== undefined) return [...finding.seeds.values()].some(({ symptom }) => Object.hasOwn(symptoms, symptom));

  // Without symptoms, the finding counts as this bug unless a reported failure of the same check explains it.
  return !reported.some((failure) => hasSameCheck(entry, failure));
}

/** What the search from the entry's counterexample has shown. Undefined if there was none, or if the plan passes with unchanged inputs. */
function describeCounterexample({ example }: BaselineEntry, campaigns: readonly Campaign[], file: string): string | undefined {
  const [search] = campaigns.flatMap(({ searches }) => (example && searches?.get(example)) ?? []);
  if (search === undefined) return undefined;
  if ("error" in search) return `its counterexample could not be run: ${search.error}. If it is fixed, delete it from ${file}`;
  const { changes, found } = search;
  if (changes === undefined && found === undefined) return undefined;
  const result = changes === undefined ? describeSearch(search) : `${changesNote(changes)}; ${describeSearch(search)}`;
  if (found !== undefined) return `${result}. It stays in ${file}`;
  return `${result}. --update-baseline removes it from ${file} if its recorded seeds pass too`;
}
