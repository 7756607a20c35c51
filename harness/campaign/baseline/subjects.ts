/** Lists what a campaign has found, each with the evidence that the rules need. This module is pure. */

import { fullName } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { isOfOtherEdition, lackSymptoms } from "./editions.ts";
import { accepts, type CurrentEntry, currentEntries, figuresEntryOf, hasSameCheck, replayFor } from "./entries.ts";
import { compareGaps, compareLimits, compareRows, hasFigures, needsFigures } from "./figures.ts";
import type { BaselineEntry } from "./file.ts";
import type { Rates } from "./rates.ts";
import { isInRange } from "./recorded-seeds.ts";
import type { Subject } from "./rules.ts";

/** `rates`: those that are compared. The result is empty for a campaign that needs no entry. */
export function subjectsOf(campaign: Campaign, all: readonly BaselineEntry[], rates: readonly Rates[], file: string): Subject[] {
  const entries = all.filter(({ scenario }) => scenario === fullName(campaign.scenario));
  const figures = figuresEntryOf(campaign, entries)?.figures;
  const lacksFigures = figures === undefined && needsFigures(campaign);
  // Today's search may reach old bugs that an earlier one did not report, and no recorded run can show whether the code has changed.
  const isBeyondOldSearch = (one: CurrentEntry): boolean =>
    campaign.coverage !== undefined && lackSymptoms(entries) && entries.some((entry) => hasSameCheck(entry, one));
  const isOnlyOtherSeed = (seed: number | undefined): boolean =>
    campaign.isUnchanged === true && seed !== undefined && !isInRange(seed, figures!);
  const found = currentEntries(campaign).map((one): Subject => {
    const { check, failure, evidence } = one;
    const accepting = entries.filter((entry) => accepts(entry, one));
    const replays = (accepting.length > 0 ? accepting : entries).flatMap((entry) => replayFor(entry, one) ?? []);
    const isAccepted = accepting.length > 0;
    const isTooOld = isAccepted
      ? lacksFigures && accepting.every(({ originFigures }) => originFigures === undefined)
      : isBeyondOldSearch(one);
    const own = { file, check, isAccepted, isTooOld, replays, doubt: evidence?.doubt };
    if (failure === undefined) return own;
    const weakness = accepting[0] && weaknessOf(accepting[0], one, campaign, file);
    const age = {
      isTooOld: isTooOld || campaign.hasOutdatedEntries === true,
      isOfOtherEdition: entries.some((entry) => entry.check === check && isOfOtherEdition(entry.seeds)),
    };
    return { ...own, ...age, seed: failure.seed, failure, weakness, rates: rates.find((rate) => rate.check === check) };
  });
  const notes = (campaign.findingNotes ?? []).map(({ kind, ...note }) => ({
    file,
    check: kind,
    isAccepted: note.later === undefined,
    ...note,
  }));
  const changes =
    figures && hasFigures(campaign)
      ? [compareRows, compareLimits, compareGaps].flatMap((compare) => compare(campaign, figures))
      : [];
  const refuted = campaign.unconfirmedStalls?.find(({ isRefuted }) => isRefuted);
  return [
    ...[...found, ...notes].map((subject) => ({ ...subject, isOnlyOtherSeed: isOnlyOtherSeed(subject.seed) })),
    ...changes.map((figure) => ({
      file,
      check: figure.check,
      isAccepted: true,
      figure,
      isOfOtherEdition: isOfOtherEdition(figures),
    })),
    ...(refuted && found.length > 0
      ? [{ file, check: "liveness", seed: refuted.seeds[0]!, isAccepted: true, isRefutedStall: true } as const]
      : []),
  ];
}

/** Why the failure may be another bug, if no counterexample was compared with it. */
function weaknessOf(
  entry: BaselineEntry,
  found: CurrentEntry,
  { coverage, scenario }: Campaign,
  file: string,
): string | undefined {
  // The findings of a search are identified by their routes and causes.
  if (coverage !== undefined || scenario.testCommand !== undefined) return undefined;
  const what = entry.signature === undefined || found.signature === undefined ? "the check" : "the check and the signature";
  const why =
    scenario.live === true
      ? "runs on real processes cannot be replayed exactly"
      : entry.example === undefined
        ? `${file} has no counterexample for it; record one with --update-baseline, and without --shrink none`
        : entry.signature === undefined
          ? `its entry in ${file} has no signature`
          : `the counterexample in ${file} was not run`;
  return `it may be another bug, as only ${what} could be compared, because ${why}`;
}
