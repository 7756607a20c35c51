/** The lines below a verdict in the terminal: warnings first, then what was and was not tested. Routine notes of a search are folded. */

import type { Campaign } from "../../campaign/campaign.ts";
import type { Setting } from "../reporter.ts";
import { inFolder } from "../words/names.ts";
import { gapLists, noteLines, testedSentence, warningLines } from "../words/tested.ts";
import { count } from "../words/text.ts";
import { usualWidth, wrapped } from "../words/wrap.ts";

const maxGapsOfKind = 5;
/** More notes than this would bury a failure. */
const maxNotesBesideFailure = 3;

/** `earlier`: the campaigns above this one. The cases of one file mostly have the same gaps, which are printed once. */
export function searchLines(campaign: Campaign, earlier: readonly Campaign[], setting: Setting): string[] {
  const { width = usualWidth, verbose = false, out, paint } = setting;
  const wrap = (line: string): string[] => wrapped(line, "  ", "    ", width);
  const tested = testedSentence(campaign);
  const above = new Set(earlier.filter(({ scenario }) => scenario.file === campaign.scenario.file).flatMap(mainGapsOf));
  const [gaps, notes] = [gapLists(campaign).flat(), noteLines(campaign)];
  const wantedGaps = verbose ? gaps : mainGapsOf(campaign);
  const shownGaps = verbose ? gaps : wantedGaps.filter((line) => !above.has(line));
  const shownNotes = verbose ? notes : notes.slice(0, maxNotesOf(campaign));
  const rest = (all: readonly string[], shown: readonly string[], noun: string): string[] =>
    all.length === shown.length ? [] : [count(all.length - shown.length, shown.length === 0 ? noun : `more ${noun}`)];
  const folded = [...rest(gaps, wantedGaps, "gap"), ...rest(notes, shownNotes, "note")];
  return [
    ...warningLines(campaign)
      .flatMap(wrap)
      .map((line) => paint("yellow", line)),
    ...(tested === undefined ? [] : wrap(`tested: ${tested}`)),
    ...shownGaps.flatMap(wrap),
    ...(shownGaps.length === wantedGaps.length
      ? []
      : [`  not tested: ${count(wantedGaps.length - shownGaps.length, "gap")} listed above`]),
    ...shownNotes.flatMap(wrap),
    ...(folded.length === 0 ? [] : [paint("dim", `  ${folded.join(" and ")}: --verbose, or ${inFolder(out, "index.html")}`)]),
  ];
}

/** A search ends early after a finding, so its gaps mean little until that is fixed. */
function mainGapsOf(campaign: Campaign): string[] {
  return campaign.failures.length > 0 ? [] : gapLists(campaign).flatMap((lines) => lines.slice(0, maxGapsOfKind));
}

/** Where there is no verdict, any note may hold the reason. */
function maxNotesOf({ coverage, failures, verdict }: Campaign): number {
  if (coverage !== undefined && (failures.length > 0 || verdict === "as expected")) return 0;
  return failures.length > 0 ? maxNotesBesideFailure : Number.POSITIVE_INFINITY;
}
