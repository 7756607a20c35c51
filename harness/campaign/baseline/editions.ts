/**
 * What the entries of an earlier release can still show. This module is pure.
 *
 * In another edition, a seed may give another run although the code is unchanged. The check, the symptoms and the counterexample of an entry
 * still identify its bug. But a difference in its seeds, its rate or its figures may be due to seedquake and not to a commit. Such a difference
 * is therefore never called new. It is cleared if hardly more runs fail and their stories are the known ones, and is otherwise inconclusive.
 *
 * Releases up to 0.11.0 recorded no symptoms, and mostly only the first violation of a run. Their entries cannot rule out a second bug, so they
 * are not compared at all until the baseline is updated.
 */

import { edition } from "../../scenario/stored/edition.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { BaselineEntry } from "./file.ts";

/** Whether a record of seeds, figures or a run was made by another edition. Releases up to 0.13.0 stated no edition. */
export function isOfOtherEdition(record: { readonly edition?: unknown } | undefined): boolean {
  return record !== undefined && record.edition !== edition;
}

/** Whether the entries of one scenario list failing runs, and have nothing that releases since 0.12.0 record of them. */
export function lackSymptoms(entries: readonly BaselineEntry[]): boolean {
  const listsRuns = ({ verdict, check }: BaselineEntry): boolean =>
    verdict === "violation" && check?.startsWith("limit ") === false;
  const isRecent = ({ seeds, figures, originFigures }: BaselineEntry): boolean =>
    seeds !== undefined || (figures ?? originFigures)?.digest !== undefined;
  return entries.some(listsRuns) && !entries.some(isRecent);
}

/** The entry with today's name of its limit. `migrateLimits` renames the limit in the scenario itself, and explains why. */
export function withCurrentLimits(entry: BaselineEntry, { roundTrip }: Scenario): BaselineEntry {
  if (roundTrip === undefined) return entry;
  if (entry.check === "limit writes-resume") return { ...entry, check: "limit requests-resume" };
  if (entry.figures?.limits["writes-resume"] === undefined) return entry;
  const { "writes-resume": time, ...others } = entry.figures.limits;
  return { ...entry, figures: { ...entry.figures, limits: { "requests-resume": time, ...others } } };
}
