/** summary.md: what went wrong and how to repeat it, as Markdown for GitHub's job summary or a comment. */

import type { Campaign, Failure, Suite } from "../../campaign/campaign.ts";
import { fullName } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { storyLines } from "../failure/story.ts";
import { missingLines } from "../missing.ts";
import { asFound, type ReportedRun, replayOf, reportedFailures, smallerOf } from "../reported-run.ts";
import type { Reporter, Setting } from "../reporter.ts";
import { type Comparison, compareCases } from "../servers/words/comparison.ts";
import { comparisonCells, countedIn } from "../servers/words/comparison-cells.ts";
import { cellsOf, describeServers, disruptionTable, uncheckedWork } from "../servers/words/disruptions.ts";
import { stepTable, stepTableTitle } from "../servers/words/step-table.ts";
import { operationsCell } from "../words/figures.ts";
import { inFolder } from "../words/names.ts";
import {
  baselineLines,
  baselineMark,
  beyondLine,
  discoveriesLine,
  effective,
  gateReason,
  isExpectedFind,
  isGood,
  newFirst,
  notRunLine,
  type Standing,
  standing,
} from "../words/sentences.ts";
import { sizes } from "../words/sizes.ts";
import { describeSkipped, skippedCounts } from "../words/skipped.ts";
import { gapLists, listedLines, noteLines, testedSentence, warningLines } from "../words/tested.ts";
import { count, visible } from "../words/text.ts";
import { countVerdicts } from "../words/verdicts.ts";

/**
 * GitHub limits a job summary to 1 MB, and a story takes up to about 3 kB. Further failures appear only in the table.
 */
const maxStories = 50;

const marks: Readonly<Record<Standing, string>> = {
  "as expected": "\u2705",
  passed: "\u26a0\ufe0f",
  violation: "\u274c",
  "not found": "\u274c",
  inconclusive: "\u2753",
  unknown: "\u2753",
  known: "\u26a0\ufe0f",
  interrupted: "\u23f9\ufe0f",
};

/** Escapes text for Markdown, including table cells. */
function escapeMarkdown(text: string): string {
  return visible(text)
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replace(/[\\`*_{}[\]|#~@]/g, "\\$&");
}

/** A code block whose fence is longer than any run of backticks inside it. */
function codeBlock(lines: readonly string[], language: string): string[] {
  const longest = Math.max(2, ...lines.flatMap((line) => [...line.matchAll(/`+/g)].map(([run]) => run.length)));
  const fence = "`".repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence];
}

function table(campaigns: readonly Campaign[], setting: Setting): string[] {
  if (campaigns.length === 0) return [];
  const rows = campaigns.map((campaign) => {
    const { scenario, runs } = campaign;
    const status = standing(campaign, setting);
    const faults = effective(campaign);
    return [
      `${marks[status]} ${status}`,
      escapeMarkdown(fullName(scenario)),
      String(runs),
      faults.planned === 0 ? "none" : `${faults.effective} of ${faults.planned}`,
      operationsCell(campaign),
      escapeMarkdown(gateReason(campaign, setting)),
    ];
  });
  const head = ["verdict", "scenario", "runs", "faults with effect", "operations", "why"];
  return [head, head.map((_, i) => ([2, 3, 4].includes(i) ? "--:" : "---")), ...rows].map(tableRow);
}

function tableRow(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |`;
}

function stepSection({ scenario, metrics: { stepFaults } }: Campaign): string[] {
  if (stepFaults === undefined) return [];
  const [heading, ...rows] = stepTable(stepFaults).map((cells) => cells.map(escapeMarkdown));
  const table = [heading!, heading!.map(() => "---"), ...rows].map(tableRow);
  return [`### ${escapeMarkdown(fullName(scenario))}`, "", `The ${stepTableTitle}`, "", ...table, ""];
}

/** The table of standard disruptions, with the commands that replay its runs, and the line on the servers. */
function disruptionSection({ scenario, metrics: { search } }: Campaign): string[] {
  const table = disruptionTable(scenario, search?.disruptions);
  const servers = describeServers(search);
  if (table === undefined && servers === undefined) return [];
  const lines = [`### ${escapeMarkdown(fullName(scenario))}`, ""];
  if (table !== undefined) {
    const { head, rows, footnote } = table;
    const withSeed = (row: typeof head, seed: string): string[] => [...cellsOf(table, row), seed].map(escapeMarkdown);
    if (table.isOfService && head.writes === undefined) lines.push(`Note: ${uncheckedWork}.`, "");
    const heading = withSeed(head, "seed");
    const commands = [...new Set(rows.flatMap(({ replay, excess }) => excess?.replay ?? replay ?? []))];
    lines.push(
      ...[heading, heading.map(() => "---"), ...rows.map((row) => withSeed(row, String(row.seed ?? "")))].map(tableRow),
      "",
    );
    if (footnote !== undefined) lines.push(escapeMarkdown(footnote), "");
    for (const { title, errors } of rows.flatMap(({ excess }) => excess ?? []))
      lines.push(`- ${escapeMarkdown(title)}`, ...nestedList(errors), "");
    if (commands.length > 0) lines.push(...codeBlock(commands, "sh"), "");
  }
  if (servers !== undefined) lines.push(`Servers: ${escapeMarkdown(servers)}`, "");
  return lines;
}

function comparisonSection(comparison: Comparison): string[] {
  const { rows, footnote } = comparisonCells(comparison);
  const [heading = [], ...body] = rows.map((cells) => cells.map(escapeMarkdown));
  return [
    `### Outages and ${countedIn(comparison)} in the cases of ${escapeMarkdown(comparison.file)}`,
    "",
    ...[heading, heading.map(() => "---"), ...body].map(tableRow),
    "",
    ...(footnote === "" ? [] : [escapeMarkdown(footnote), ""]),
  ];
}

/** How many gaps of one kind are listed for a scenario. */
const maxListed = 10;

function nestedList(lines: readonly string[]): string[] {
  return lines.map((line) => `  - ${escapeMarkdown(line)}`);
}

function shortList(lines: readonly string[]): string[] {
  const more = lines.length > maxListed ? [`${lines.length - maxListed} more: see index.html`] : [];
  return nestedList([...lines.slice(0, maxListed), ...more]);
}

function warningSection(campaigns: readonly Campaign[]): string[] {
  const items = campaigns.flatMap((campaign) => {
    const warnings = [...warningLines(campaign), ...listedLines(campaign)];
    return warnings.length === 0 ? [] : [`- ${escapeMarkdown(fullName(campaign.scenario))}`, ...nestedList(warnings)];
  });
  return items.length === 0 ? [] : ["### Warnings", "", ...items, ""];
}

/** What was and was not tested. It stands outside the folded table, because a pass means little without it. */
function testedSection(campaigns: readonly Campaign[]): string[] {
  const items = campaigns.flatMap((campaign) => {
    const tested = testedSentence(campaign);
    const gaps = gapLists(campaign).flatMap(shortList);
    const notes = [...beyondLine(campaign), ...noteLines(campaign)];
    if (tested === undefined && gaps.length + notes.length === 0) return [];
    return [
      `- ${escapeMarkdown(fullName(campaign.scenario))}${tested === undefined ? "" : ` tested: ${escapeMarkdown(tested)}`}`,
      ...gaps,
      ...(notes.length === 0
        ? []
        : ["", `  <details><summary>${count(notes.length, "note")}</summary>`, "", ...nestedList(notes), "", "  </details>", ""]),
    ];
  });
  return items.length === 0 ? [] : ["### What was tested", "", ...items, ""];
}

function failureLines(campaign: Campaign, failure: Failure, reported: ReportedRun, setting: Setting): string[] {
  const { out } = setting;
  // Without its opening blank line.
  const story = storyLines(reported, setting).slice(1);
  const smaller = smallerOf(reported, out);
  return [
    `### ${escapeMarkdown(fullName(campaign.scenario))}`,
    "",
    escapeMarkdown(headlineFor(reported, setting)),
    "",
    `**${escapeMarkdown(failure.violation.check)} is violated${baselineMark(failure, setting)}**`,
    "",
    failure.fromTest === undefined
      ? `Seed ${failure.seed}; ${sizes(failure)}.`
      : `Test: ${escapeMarkdown(failure.fromTest.test)}`,
    "",
    ...(story.length === 0 ? [] : [...codeBlock(story, "text"), ""]),
    ...codeBlock(
      [
        replayOf(reported, out),
        ...(failure.fromTest === undefined ? [`${asFound(reported)}   # as found`] : []),
        ...(smaller === undefined ? [] : [`${smaller}   # continue shrinking`]),
      ],
      "sh",
    ),
    "",
    `Full report: ${escapeMarkdown(inFolder(out, reported.folder, "report.html"))}`,
    "",
  ];
}

export function markdown(suite: Suite, setting: Setting): string {
  const { campaigns, baseSeed, interrupted, skipped = [] } = suite;
  const reported = reportedFailures(campaigns, setting);
  const bad = campaigns.filter((campaign) => !isGood(standing(campaign, setting)));
  const withStanding = (status: Standing): Campaign[] => campaigns.filter((campaign) => standing(campaign, setting) === status);
  const [good, passed, known] = [withStanding("as expected"), withStanding("passed"), withStanding("known")];
  const noteworthy = [...bad, ...known, ...passed];
  const failures = bad.flatMap((campaign) =>
    isExpectedFind(campaign) ? [] : newFirst(campaign, setting).map((failure) => [campaign, failure] as const),
  );
  const runs = campaigns.reduce((sum, campaign) => sum + campaign.runs, 0);
  const headline =
    campaigns.length === 0
      ? "no scenario ran"
      : bad.length > 0
        ? `${bad.length} of ${count(campaigns.length, "scenario")} not as expected`
        : passed.length > 0
          ? `${count(campaigns.length, "scenario")}: ${countVerdicts(campaigns.map((campaign) => ({ good: true, verdict: standing(campaign, setting) })))}`
          : `${count(campaigns.length, "scenario")} as expected${known.length === 0 ? "" : ", or known"}`;
  const ofTests = campaigns.find(({ scenario }) => scenario.testCommand !== undefined);
  const extent = ofTests === undefined ? `${count(runs, "run")}, base seed ${baseSeed}` : count(runs, "attempt");
  const trends = campaigns.flatMap((one) => discoveriesLine(one).map((line) => `${fullName(one.scenario)}: ${line}`));
  const notes = [
    ...trends,
    ...skipped.map(describeSkipped),
    ...notRunLine(suite),
    ...baselineLines(setting),
    ...missingLines(setting),
  ];
  return `${[
    ofTests === undefined
      ? `## seedquake: ${[headline, ...skippedCounts(skipped)].join("; ")}`
      : `## seedquake race: ${standing(ofTests, setting)}`,
    "",
    `${extent}${interrupted ? "; interrupted" : ""}.`,
    "",
    ...compareCases(campaigns).flatMap(comparisonSection),
    ...campaigns.flatMap(disruptionSection),
    ...campaigns.flatMap(stepSection),
    ...(notes.length === 0 ? [] : [...notes.map((note) => `- ${escapeMarkdown(note)}`), ""]),
    ...(noteworthy.length === 0 ? [] : [...table(noteworthy, setting), ""]),
    ...warningSection(campaigns),
    ...failures
      .slice(0, maxStories)
      .flatMap(([campaign, failure]) => failureLines(campaign, failure, reported.get(failure)!, setting)),
    ...(failures.length <= maxStories ? [] : [`${count(failures.length - maxStories, "further failure")}: see index.html.`, ""]),
    ...testedSection(campaigns),
    ...(good.length === 0
      ? []
      : [
          "<details>",
          `<summary>${count(good.length, "scenario")} as expected</summary>`,
          "",
          ...table(good, setting),
          "",
          "</details>",
          "",
        ]),
  ]
    .join("\n")
    .replace(/\n+$/, "")}\n`;
}

export const markdownReporter: Reporter = {
  name: "markdown",
  doc: "what went wrong and how to repeat it, as Markdown",
  file: "summary.md",
  render: markdown,
};
