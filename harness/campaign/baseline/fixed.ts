/** Finds the known failures that a suite no longer shows. They pass the gate, and reports list them. This module is pure. */

import { changesNote, describeSearch } from "../../run/servers/failure/nearby.ts";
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

/** The known failures whose scenarios ran to their end without them. */
export function missingEntries(
  campaigns: readonly Campaign[],
  entries: readonly BaselineEntry[],
  bailed: boolean,
): BaselineEntry[] {
  const ranToEnd = (campaign: Campaign): boolean =>
    isComplete(campaign) && !isUnjudged(campaign) && !(bailed && campaign.verdict === "violation");
  return entries.filter(isFailureEntry).filter((entry) => {
    // A saved run says nothing about the other bugs of its scenario.
    const ran = campaigns.filter(({ scenario }) => fullName(scenario) === entry.scenario && entry.isInherited !== true);
    return ran.length > 0 && ran.every((campaign) => ranToEnd(campaign) && !mayRemain(entry, campaign));
  });
}

/** Whether the known bug may still occur. It does beside another bug and behind one, and missing evidence shows no fix. */
function mayRemain(entry: BaselineEntry, campaign: Campaign): boolean {
  if (remainingBugOf(entry, [campaign]) !== undefined) return true;
  if (entry.seeds !== undefined && passedAt(entry.seeds, seedsOf(campaign))) return true;
  if (isHidden(entry, campaign.findings ?? [], (seed) => isInRange(seed, seedsOf(campaign)))) return true;
  const current = currentEntries(campaign);
  const compared = current.flatMap((found) => replayFor(entry, found) ?? []);
  if (current.some((found) => accepts(entry, found)) || compared.some((replay) => conclusionOf(replay) !== "gone")) return true;
  const finding = compared.length === 0 ? campaign.findings?.find((one) => isEntryOf(entry, one)) : undefined;
  if (finding === undefined) return false;
  const { symptoms } = entry.seeds ?? {};
  if (symptoms === undefined) return !current.some((found) => hasSameCheck(entry, found));
  return [...finding.seeds.values()].some(({ symptom }) => Object.hasOwn(symptoms, symptom));
}

/** For a known bug of executables that no seed has shown. Undefined if its counterexample passes with unchanged inputs. */
export function remarkOnMissing(entry: BaselineEntry, campaigns: readonly Campaign[], file: string): string | undefined {
  const { example } = entry;
  const searches = example && campaigns.find((campaign) => campaign.searches?.has(example))?.searches;
  if (searches === undefined) return undefined;
  const search = searches.get(example!)!;
  const subject = `not found with these seeds: ${describeBaselineEntry(entry)}`;
  const removal = `--update-baseline removes it from ${file} if its recorded seeds pass too`;
  if ("error" in search)
    return `${subject}; its counterexample could not be run: ${search.error}. If it is fixed, delete it from ${file}`;
  if (search.changes === undefined && search.found === undefined) return undefined;
  const parts = [subject, ...(search.changes === undefined ? [] : [changesNote(search.changes)]), describeSearch(search)];
  return `${parts.join("; ")}. ${search.found === undefined ? removal : `It stays in ${file}`}`;
}
