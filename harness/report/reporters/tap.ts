/**
 * The Test Anything Protocol, with YAML diagnostics. The first line says 13, as Node's own runner does: harnesses for 14 read it, and those
 * that only know 13 (Debian's `prove` is one) refuse a 14. Nothing else here differs between the two.
 */

import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { fullName } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { asFound, type ReportedRun, replayOf, reportedFailures } from "../reported-run.ts";
import type { Reporter, Setting } from "../reporter.ts";
import {
  baselineStatusOf,
  failureSentence,
  gateReason,
  gateVerdict,
  isExpectedFind,
  objectionSentence,
  objectionsTo,
  partlyGuardedLine,
  runsUntil,
  standing,
} from "../words/sentences.ts";
import { withoutCampaign } from "../words/skipped.ts";
import { testedLines } from "../words/tested.ts";
import { visible } from "../words/text.ts";

/** A "#" would begin a directive. */
function escapeDescription(text: string): string {
  return visible(text).replace(/[\\#]/g, "\\$&");
}

/** Quotes a YAML scalar. JSON leaves some characters raw that YAML excludes or takes for the end of a line, such as DEL and U+2028. */
function quoteYaml(text: string): string {
  const escaped = (one: string): string => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(text).replace(/[\u007f-\u009f\u2028\u2029\ufffe\uffff]/g, escaped);
}

function diagnostics(
  campaign: Campaign,
  reported: ReadonlyMap<Campaign["failures"][number], ReportedRun>,
  setting: Setting,
): string[] {
  const { out } = setting;
  const { scenario, failures, baseSeed, runs, digest } = campaign;
  const found = failures.flatMap((failure) => [
    `  - headline: ${quoteYaml(failureSentence(headlineFor(reported.get(failure)!, setting), failure, setting))}`,
    `    check: ${quoteYaml(failure.violation.check)}`,
    `    sentence: ${quoteYaml(failure.violation.sentence)}`,
    ...(baselineStatusOf(failure, setting) === undefined ? [] : [`    baseline: ${baselineStatusOf(failure, setting)}`]),
    ...(failure.unconfirmed === true ? ["    unconfirmed: true"] : []),
    failure.fromTest === undefined ? `    seed: ${failure.seed}` : `    test: ${quoteYaml(failure.fromTest.test)}`,
    `    foundAfter: ${runsUntil(campaign, failure)}`,
    `    replay: ${quoteYaml(replayOf(reported.get(failure)!, out))}`,
    `    asFound: ${quoteYaml(asFound(reported.get(failure)!))}`,
  ]);
  const rules = objectionsTo(campaign, setting).flatMap((ruling) => [
    `  - name: ${ruling.rule}`,
    `    sentence: ${quoteYaml(objectionSentence(ruling, campaign))}`,
  ]);
  return [
    "---",
    `message: ${quoteYaml(gateReason(campaign, setting))}`,
    `severity: ${isExpectedFind(campaign) ? "comment" : "fail"}`,
    `verdict: ${quoteYaml(gateVerdict(campaign, setting))}`,
    "at:",
    `  file: ${quoteYaml(scenario.file)}`,
    `  line: ${scenario.line}`,
    `baseSeed: ${baseSeed}`,
    `runs: ${runs}`,
    `digest: ${quoteYaml(digest)}`,
    ...(rules.length === 0 ? [] : ["rules:", ...rules]),
    ...(found.length === 0 ? [] : ["failures:", ...found]),
    "...",
  ].map((line) => `  ${line}`);
}

export function tap(suite: Suite, setting: Setting): string {
  const { campaigns, interrupted } = suite;
  const reported = reportedFailures(campaigns, setting);
  const ran = campaigns.flatMap((campaign, i) => {
    const status = standing(campaign, setting);
    const ok = status === "as expected" || status === "passed" || status === "interrupted";
    const directive =
      status === "known" ? " # TODO listed in the baseline" : status === "interrupted" ? " # SKIP interrupted" : "";
    const line = `${ok ? "ok" : "not ok"} ${i + 1} - ${escapeDescription(fullName(campaign.scenario))}${directive}`;
    const yaml = ok && campaign.failures.length === 0 ? [] : diagnostics(campaign, reported, setting);
    const comments = [...partlyGuardedLine(campaign, setting), ...testedLines(campaign)];
    return [line, ...yaml, ...comments.map((text) => `# ${text}`)];
  });
  const left = withoutCampaign(suite).map(({ scenario, reason, isError }, i) => {
    const test = `${campaigns.length + i + 1} - ${escapeDescription(fullName(scenario))}`;
    return isError ? `not ok ${test}: ${escapeDescription(reason)}` : `ok ${test} # SKIP ${escapeDescription(reason)}`;
  });
  const total = campaigns.length + left.length;
  return [
    "TAP version 13",
    total === 0 ? `1..0 # SKIP no scenario ran` : `1..${total}`,
    ...ran,
    ...left,
    ...(interrupted ? ["Bail out! interrupted"] : []),
    "",
  ].join("\n");
}

export const tapReporter: Reporter = {
  name: "tap",
  doc: "the Test Anything Protocol, with YAML diagnostics",
  render: tap,
};
