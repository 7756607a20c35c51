/** What a terminal shows of `race`: each finding with its story, then what is allowed, what was raced, and the verdict. */

import { type BaselineEntry, describeSignature } from "../../campaign/baseline/index.ts";
import type { Failure } from "../../campaign/campaign.ts";
import { headlineFor } from "../../report/cause/index.ts";
import { storyLines } from "../../report/failure/story.ts";
import { missingLines } from "../../report/missing.ts";
import { replayOf } from "../../report/reported-run.ts";
import type { Setting, Style } from "../../report/reporter.ts";
import { inFolder } from "../../report/words/names.ts";
import { count, visible } from "../../report/words/text.ts";
import { usualWidth, wrapped } from "../../report/words/wrap.ts";
import { groupNotes, warning } from "../../text/notes.ts";
import { groupByCause } from "../../web/test-suites/causes.ts";
import { signatureOf } from "../../web/test-suites/findings.ts";
import type { RouteEffect, SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";
import type { ReportedFinding } from "./campaign.ts";
import { coverageSentence, type Summary } from "./summary.ts";

export interface RaceReport {
  readonly result: SuiteResult;
  readonly summary: Summary;
  /** The findings that fail the command, and those that the baseline lists. */
  readonly failing: readonly ReportedFinding[];
  readonly known: readonly Failure[];
  /** The findings that this run has added to the baseline. */
  readonly added?: readonly ReportedFinding[];
  /** The entries of the baseline that were not found, by a search that a budget has cut short. */
  readonly undecided?: readonly BaselineEntry[];
  /** Those effects of a finding that the baseline lacks. Absent without a baseline. */
  readonly newEffectsOf?: (finding: SuiteFinding) => readonly RouteEffect[];
  /** The file with the output of the tests. */
  readonly log: string;
  readonly wallMs: number;
}

/** Without --verbose. */
const maxItems = 10;
const indent = "    ";

function describeEffects(finding: SuiteFinding, { newEffectsOf }: RaceReport): string {
  const unknown = newEffectsOf?.(finding) ?? finding.effects;
  const names = finding.effects.map((effect) => {
    const name = effect.route === signatureOf(finding) ? effect.name : `${effect.name}, for ${effect.route}`;
    return unknown.includes(effect) ? name : `${name} (in the baseline)`;
  });
  return visible(names.join("; "));
}

/** Findings with one cause share the story of the first. */
function findingLines([first, ...others]: readonly ReportedFinding[], report: RaceReport, setting: Setting): string[] {
  const { reported, finding } = first!;
  const { paint, out, width = usualWidth, consentFlag = "" } = setting;
  const { violation, fromTest } = reported.failure!;
  const inner = width - indent.length;
  const lines = [
    ...wrapped(headlineFor(reported, setting), "", "", inner).map((line) => paint("bold", line)),
    ...storyLines(reported, setting, inner, paint),
    "",
    ...wrapped(describeEffects(finding, report), "effect    ", " ".repeat(10), inner),
    `test      ${visible(fromTest!.test)}`,
    `replay    ${paint("cyan", replayOf(reported, out) + consentFlag)}`,
    `report    ${inFolder(out, reported.folder, "report.html")}`,
    ...(others.length === 0 ? [] : ["", "the same statements also cause a race in:"]),
    ...others.flatMap((other) => [
      `  ${visible(other.reported.failure!.fromTest!.routes)}: ${replayOf(other.reported, out)}${consentFlag}`,
      `    ${describeEffects(other.finding, report)}`,
    ]),
  ];
  const pattern = violation.data?.["pattern"];
  const what = `${typeof pattern === "string" ? `${pattern}; ` : ""}${violation.check} is violated`;
  const title = paint("red", visible(`\u2717 ${fromTest!.routes}: ${what}`));
  return [title, "", ...lines.map((line) => line && indent + line), ""];
}

function verdictOf(
  { result: { isInterrupted, problem }, known, added = [] }: RaceReport,
  races: number,
): readonly [Style, string] {
  if (added.length > 0) return ["yellow", `! ${count(races, "race")} found, and added to the baseline`];
  if (races > 0) return ["red", `\u2717 ${count(races, "race")} found${isInterrupted ? "; interrupted" : ""}`];
  if (isInterrupted) return ["yellow", "! interrupted"];
  if (problem !== undefined) return ["yellow", problem.kind === "set-up" ? "? the tests could not be run" : "? inconclusive"];
  return ["green", `\u2713 no ${known.length > 0 ? "new" : "failing"} race found`];
}

export function consoleText(report: RaceReport, setting: Setting): string {
  const { result, summary, failing, added = [], known, undecided = [], log, wallMs } = report;
  const { paint, out, baseline, verbose = false, width = Number.POSITIVE_INFINITY } = setting;
  const wrap = (text: string, head = ""): string[] => wrapped(visible(text), head, `${head.replace(/./g, " ")}  `, width);
  const listed = (items: readonly string[], head: string): string[] => {
    const shown = verbose ? items : items.slice(0, maxItems);
    const left = items.length - shown.length;
    return [...shown.flatMap((item) => wrap(item, head)), ...(left > 0 ? [`  and ${left} more: --verbose lists them`] : [])];
  };
  const groups = groupByCause([...failing, ...added], ({ finding }) => finding);
  const [style, verdict] = verdictOf(report, groups.length);
  const notes = groupNotes(summary.notes);
  const sections = [
    [...notes.warnings.map(warning), ...notes.listed].flatMap((line) => wrap(line)).map((line) => paint("yellow", line)),
    [
      ...known.flatMap(({ signature, violation, fromTest }) =>
        wrap(
          `listed in ${baseline!.file}: ${describeSignature({ signature, cause: fromTest?.cause })}: ${violation.check} is violated`,
        ),
      ),
      ...(baseline?.fixed ?? []).flatMap((entry) =>
        wrap(
          `no longer found: ${describeSignature(entry)}: ${entry.check}; \`race --update-baseline\` removes it from ${baseline!.file}`,
        ),
      ),
      ...undecided.flatMap((entry) =>
        wrap(
          `not found, but its route has reached a budget: ${describeSignature(entry)}; if you have fixed it, delete it from ${baseline!.file}`,
        ),
      ),
    ],
    [
      ...(result.tests.count + result.coverage.operations.length === 0 ? [] : [coverageSentence(result)]),
      ...summary.lists.flatMap(({ title, items }) => [`${title}:`, ...listed(items, "  ")]),
      ...listed(notes.notTested, "not tested: "),
      ...listed(notes.routine, "note: "),
      ...missingLines(setting),
    ],
    [
      ...(result.problem === undefined || result.isInterrupted ? [] : wrap(result.problem.sentence)),
      `${paint(style, verdict)}; ${(wallMs / 1_000).toFixed(1)} s; reports in ${inFolder(out)}/, output of the tests in ${log}`,
    ],
  ];
  return [
    "",
    ...groups.flatMap((group) => findingLines(group, report, setting)),
    ...sections.filter((lines) => lines.length > 0).flatMap((lines) => [...lines, ""]),
  ].join("\n");
}
