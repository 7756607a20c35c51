/** Annotations of GitHub's workflows: a line of the log for each scenario that went wrong, shown at its line in the pull request. */

import { describeBaselineEntry } from "../../campaign/baseline/index.ts";
import type { Campaign, Failure, SkippedScenario, Suite } from "../../campaign/campaign.ts";
import { visible, withoutCommands } from "../../text/data.ts";
import { fullName } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { type ReportedRun, replayOf, reportedFailures } from "../reported-run.ts";
import type { Reporter, Setting } from "../reporter.ts";
import { shellQuote } from "../words/names.ts";
import {
  failureSentence,
  figuresReason,
  isGood,
  newFirst,
  objectionLines,
  partlyGuardedLine,
  type Standing,
  standing,
  whyNotRun,
} from "../words/sentences.ts";
import { describeSkipped } from "../words/skipped.ts";
import { earlierVersionLine, testedLines } from "../words/tested.ts";
import { count } from "../words/text.ts";

type Command = "error" | "warning" | "notice";

/** As actions/toolkit writes a command's message, and without control characters. */
function escapeData(text: string): string {
  const safe = withoutCommands(text.replace(/[^\r\n]+/g, visible));
  return safe.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

/** As actions/toolkit writes a command's properties. */
function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}

function formatCommand(name: Command, properties: Readonly<Record<string, string | number>>, message: string): string {
  const written = Object.entries(properties).map(([key, value]) => `${key}=${escapeProperty(String(value))}`);
  return `::${name}${written.length === 0 ? "" : ` ${written.join(",")}`}::${escapeData(message)}`;
}

/** Known failures, missed mutants and interrupted campaigns are only warnings. */
function commandOf(status: Standing): Command {
  return isGood(status) || status === "interrupted" ? "warning" : "error";
}

/** Makes a path relative to the repository root, as CI servers expect. */
export function fromRoot(file: string, setting: Pick<Setting, "fromRoot">): string {
  return setting.fromRoot?.(file) ?? file;
}

function describeFailure(failure: Failure, reported: ReportedRun, setting: Setting): string {
  const sentence = failureSentence(headlineFor(reported, setting), failure, setting);
  return failure.fromTest === undefined ? sentence : `${sentence}\ntest: ${failure.fromTest.test}`;
}

/** An error for each scenario that had to run. GitHub shows only ten warnings, so the others share one for each reason. */
function skipAnnotations(skipped: readonly SkippedScenario[], setting: Setting): string[] {
  const optional = skipped.filter(({ isError }) => !isError);
  const namesFor = (why: string): string[] =>
    optional.flatMap(({ scenario, reason }) => (reason === why ? fullName(scenario) : []));
  return [
    ...skipped
      .filter(({ isError }) => isError)
      .map((one) => formatCommand("error", { file: fromRoot(one.scenario.file, setting) }, describeSkipped(one))),
    ...[...new Set(optional.map(({ reason }) => reason))].map((why) =>
      formatCommand("warning", {}, `${namesFor(why).join(", ")} skipped: ${why}`),
    ),
  ];
}

export function github(suite: Suite, setting: Setting): string {
  const { campaigns, notRun = [], skipped = [] } = suite;
  const reported = reportedFailures(campaigns, setting);
  const lineOf = (campaign: Campaign): string => {
    const { scenario, reason } = campaign;
    const failures = newFirst(campaign, setting);
    const status = standing(campaign, setting);
    const figures = figuresReason(campaign, setting);
    const message = [
      // For an unexpected violation, the shrunk failure's sentence says the same as the reason, and is shorter.
      ...(figures !== undefined || failures.length === 0 || scenario.expect.kind === "violation" ? [figures ?? reason] : []),
      ...failures.map((failure) => describeFailure(failure, reported.get(failure)!, setting)),
      ...objectionLines(campaign, setting),
      ...partlyGuardedLine(campaign, setting),
      ...failures.map((failure) => `replay: ${replayOf(reported.get(failure)!, setting.out)}`),
      ...testedLines(campaign).slice(0, 1),
    ];
    const title = `${fullName(scenario)}: ${status}`;
    return formatCommand(
      commandOf(status),
      { file: fromRoot(scenario.file, setting), line: scenario.line, title },
      message.join("\n"),
    );
  };
  const wrong = campaigns.filter((campaign) => standing(campaign, setting) !== "as expected");
  // GitHub shows the first ten of each step: what breaks the gate comes first.
  const inOrder = [
    ...wrong.filter((campaign) => !isGood(standing(campaign, setting))),
    ...wrong.filter((campaign) => isGood(standing(campaign, setting))),
  ];
  const { baseline } = setting;
  const savedEarlier = campaigns.flatMap(earlierVersionLine);
  const isRace = campaigns.some(({ scenario }) => scenario.testCommand !== undefined);
  const lines = [
    ...inOrder.map(lineOf),
    ...skipAnnotations(skipped, setting),
    // GitHub shows only ten warnings, so these share one.
    ...(savedEarlier.length === 0 ? [] : [formatCommand("warning", {}, savedEarlier.join("\n"))]),
    ...(notRun.length === 0 ? [] : [formatCommand("warning", {}, `${count(notRun.length, "scenario")} ${whyNotRun(suite)}`)]),
    ...(baseline?.fixed ?? []).map((entry) =>
      formatCommand(
        "notice",
        { file: fromRoot(baseline!.file, setting), title: isRace ? "no longer found" : "fixed, or not found with these seeds" },
        `${describeBaselineEntry(entry)}; \`seedquake ${isRace ? "race" : "run"} --baseline ${shellQuote(baseline!.file)} --update-baseline\` removes it`,
      ),
    ),
  ];
  return `${lines.length === 0 ? formatCommand("notice", {}, `seedquake: ${count(campaigns.length, "scenario")} as expected`) : lines.join("\n")}\n`;
}

export const githubReporter: Reporter = {
  name: "github",
  doc: "annotations for GitHub's workflows, and a summary of the job",
  beside: true,
  render: github,
};
