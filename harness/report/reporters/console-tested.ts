/** The lines below a verdict in the terminal: warnings first, then what was and was not tested. Routine notes of a search are folded. */

import type { Campaign } from "../../campaign/campaign.ts";
import { singleRoleIn } from "../../text/notes.ts";
import { withoutVolatile } from "../../text/volatile.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Setting } from "../reporter.ts";
import { coverageFiles, coverageFolders } from "../servers/coverage/files.ts";
import { coverageLines } from "../servers/coverage/summary.ts";
import { inFolder } from "../words/names.ts";
import { isExpectedFind } from "../words/sentences.ts";
import { gapLists, listedLines, noteLines, testedSentence, warningLines } from "../words/tested.ts";
import { count } from "../words/text.ts";
import { usualWidth, wrapped } from "../words/wrap.ts";
import { isBriefPass, passLines } from "./console-pass.ts";

const maxGapsOfKind = 5;
/** More notes than this would bury a failure. */
const maxNotesBesideFailure = 3;

/**
 * `earlier`: the campaigns above this one. `scenarios`: all of the run. The cases of one file mostly have the same warnings and gaps, which
 * are printed once.
 */
export function searchLines(
  campaign: Campaign,
  earlier: readonly Campaign[],
  setting: Setting,
  scenarios: readonly Scenario[] = [],
): string[] {
  const { width = usualWidth, verbose = false, out, paint } = setting;
  const wrap = (line: string): string[] => wrapped(line, "  ", "    ", width);
  const wrapInTerminal = (line: string): string[] => problemLines(line, setting);
  const tested = testedSentence(campaign);
  const code = coverageLines(campaign);
  const page = inFolder(out, coverageFolders([...earlier, campaign]).get(campaign) ?? "", coverageFiles.page);
  // A case that finds its expected violation prints only one line.
  const cases = earlier.filter((one) => one.scenario.file === campaign.scenario.file && !isExpectedFind(one));
  const gapsOf = (one: Campaign): string[] => (isBriefPass(one, setting) ? [] : mainGapsOf(one));
  const above = new Set(cases.flatMap((one) => [...gapsOf(one), ...warningLines(one).map(withoutVolatile)]));
  const warnings = warningLines(campaign).filter((line) => !isFirst(line, campaign));
  const shownWarnings = warnings.filter((line) => verbose || !above.has(withoutVolatile(line)));
  const repeated = warnings.length - shownWarnings.length;
  const problems = [
    ...[...shownWarnings, ...(repeated === 0 ? [] : [`${count(repeated, "warning")} listed above`])]
      .flatMap(wrapInTerminal)
      .map((line) => paint("yellow", line)),
    ...listedLines(campaign).flatMap(wrapInTerminal),
  ];
  if (isBriefPass(campaign, setting)) return [...problems, ...passLines(campaign, setting)];
  const isOpen = (gap: string): boolean => verbose || !scenarios.some((other) => closesGap(other, campaign.scenario, gap));
  const [gaps, notes] = [gapLists(campaign).flat().filter(isOpen), noteLines(campaign)];
  const wantedGaps = verbose ? gaps : mainGapsOf(campaign).filter(isOpen);
  const shownGaps = verbose ? gaps : wantedGaps.filter((line) => !above.has(line));
  const shownNotes = verbose ? notes : noteLines({ notes: campaign.notes ?? [] }).slice(0, maxNotesOf(campaign));
  const rest = (all: readonly string[], shown: readonly string[], noun: string): string[] =>
    all.length === shown.length ? [] : [count(all.length - shown.length, shown.length === 0 ? noun : `more ${noun}`)];
  const folded = [...rest(gaps, wantedGaps, "gap"), ...rest(notes, shownNotes, "note")];
  return [
    ...problems,
    ...(tested === undefined ? [] : wrap(`tested: ${tested}`)),
    ...[...code, ...(code.length === 0 ? [] : [`annotated source: ${page}`])].flatMap(wrap),
    ...shownGaps.flatMap(wrap),
    ...(shownGaps.length === wantedGaps.length
      ? []
      : [`  not tested: ${count(wantedGaps.length - shownGaps.length, "gap")} listed above`]),
    ...shownNotes.flatMap(wrap),
    ...(folded.length === 0 ? [] : [paint("dim", `  ${folded.join(" and ")}: --verbose, or ${inFolder(out, "index.html")}`)]),
  ];
}

/** Whether another case of the file runs the same workload on the second node that the gap asks for. */
function closesGap(other: Scenario, { file, workload }: Scenario, gap: string): boolean {
  if (other.file !== file || other.workload.name !== workload.name || other.expect.kind !== "valid") return false;
  return other.servers.filter(({ role }) => role === singleRoleIn(gap)).length > 1;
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

/** In a file or a pipe, a warning stays on one line with its seed, so that it can be searched for. */
function problemLines(line: string, { width }: Setting): string[] {
  return width === undefined ? [`  ${line}`] : wrapped(line, "  ", "    ", width);
}

function isFirst(line: string, { observations = [] }: Campaign): boolean {
  return observations.some((observation) => observation.isFirst === true && line.includes(observation.text));
}

/** These warnings precede the table, whose rows may all look harmless. */
export function firstWarningLines(campaign: Campaign, setting: Setting): string[] {
  const warnings = warningLines(campaign).filter((line) => isFirst(line, campaign));
  return warnings.flatMap((line) => problemLines(line, setting)).map((line) => setting.paint("yellow", line));
}
