/** Words what a search tested and what it did not, for all reporters: warnings, the totals, gaps, and routine notes. */

import type { Campaign } from "../../campaign/campaign.ts";
import { earlierVersionWarning } from "../../campaign/notes.ts";
import { codeGapsOf, describeCoverage, describeLine } from "../../check/coverage.ts";
import { groupNotes } from "../../text/notes.ts";
import { fullName } from "../../worlds/scenario.ts";
import { count, visible } from "./text.ts";

type Tested = Pick<Campaign, "coverage" | "notes" | "statistics">;

const maxNamed = 10;

/** "12 of 15 write operations, 41 of 41 conflicting pairs, 380 interleavings; not reached: ...". Undefined without a search. */
export function testedSentence({ coverage }: Tested): string | undefined {
  if (coverage === undefined) return undefined;
  if (coverage.cutShort === true)
    return coverage.operations.length === 0 ? "nothing yet" : `${describeCoverage(coverage)}; cut short by --time`;
  const names = coverage.operations.filter(({ status }) => status === "not-reached").map(({ name }) => visible(name));
  const named = [
    ...names.slice(0, maxNamed),
    ...(names.length > maxNamed ? [`and ${count(names.length - maxNamed, "other")}`] : []),
  ];
  const notRun = coverage.code?.writes.filter(({ status }) => status === "not-run" || status === "not-loaded").length ?? 0;
  return [
    describeCoverage(coverage),
    ...(notRun === 0 ? [] : [`${count(notRun, "place")} did not run`]),
    ...(named.length === 0 ? [] : [`not reached: ${named.join(", ")}`]),
  ].join("; ");
}

export const warningLines = ({ notes }: Tested): string[] =>
  groupNotes(notes).warnings.map((text) => `warning: ${visible(text)}`);

export const listedLines = ({ notes }: Tested): string[] => groupNotes(notes).listed.map((text) => visible(text));

/** The notes with the statistics, as files and pages have them. Undefined if there are none. */
export function allNotes({ notes, statistics }: Tested): readonly string[] | undefined {
  return statistics === undefined ? notes : [...(notes ?? []), ...statistics];
}

export const noteLines = (campaign: Tested): string[] =>
  groupNotes(allNotes(campaign)).routine.map((text) => `note: ${visible(text)}`);

/** A list of lines for each kind of gap. A report that is short of space cuts each list, so that no kind hides another. */
export function gapLists({ coverage, notes }: Tested): string[][] {
  const inCode = codeGapsOf(coverage?.code).map(({ label, lines }) =>
    lines.map((line) => `${label}: ${visible(describeLine(line))}`),
  );
  const others = groupNotes(notes).notTested;
  const lineOf = (text: string): string => `not tested: ${visible(text)}`;
  // An app may have dozens of operations that never succeeded.
  const isOfOperation = (text: string): boolean => /^[A-Z]+ \//.test(text);
  const rest = others.filter((text) => !isOfOperation(text));
  return [...inCode, others.filter(isOfOperation).map(lineOf), ...rest.map((text) => [lineOf(text)])];
}

/** Everything, beginning with "tested: ...". */
export function testedLines(campaign: Tested): string[] {
  const tested = testedSentence(campaign);
  return [
    ...(tested === undefined ? [] : [`tested: ${tested}`]),
    ...warningLines(campaign),
    ...listedLines(campaign),
    ...gapLists(campaign).flat(),
    ...noteLines(campaign),
  ];
}

/** For reporters that show nothing else of a campaign that passes: the warning that an earlier version has saved it, if it has one. */
export function earlierVersionLine({ scenario, verdict, invalid }: Campaign): string[] {
  const text = verdict === "as expected" && invalid === 0 ? earlierVersionWarning(scenario) : undefined;
  return text === undefined ? [] : [`${fullName(scenario)}: ${text}`];
}
