/** The page of a suite: every scenario with its result, and a link to each failure's page. */

import type { Campaign, Failure, Suite } from "../../campaign/campaign.ts";
import { amount } from "../../run/metrics/figures.ts";
import { withoutStrips } from "../../run/servers/strips.ts";
import { limitName } from "../../scenario/index.ts";
import { fullName, type Limit, type Scenario, type ScenarioHead } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { type ReportedRun, replayOf, reportedFailures } from "../reported-run.ts";
import type { Setting } from "../reporter.ts";
import { forecastSentence, thoroughnessSentence } from "../reporters/confidence.ts";
import { coverageFiles, coverageFolders } from "../servers/coverage/files.ts";
import { shareOf, shareText, writtenFiles } from "../servers/coverage/summary.ts";
import { pageDisruptions } from "../servers/html/disruptions-part.ts";
import { compareCases } from "../servers/words/comparison.ts";
import { describeServers } from "../servers/words/disruptions.ts";
import { operationsCell } from "../words/figures.ts";
import {
  baselineStatusOf,
  beyondLine,
  figuresReason,
  isGood,
  objectionLines,
  partlyGuardedLine,
  runsUntil,
  standing,
  whyNotRun,
} from "../words/sentences.ts";
import { sizes } from "../words/sizes.ts";
import { describeSkipped, skippedCounts } from "../words/skipped.ts";
import { allNotes } from "../words/tested.ts";
import { count, visible } from "../words/text.ts";
import { pageFormat, type SuiteFailure, type SuiteLimit, type SuitePage, type SuiteRow } from "./model.ts";
import { ownFileOf, portableFolder } from "./own-file.ts";

export function suitePage(suite: Suite, setting: Setting): SuitePage {
  const reported = reportedFailures(suite.campaigns, setting);
  const { campaigns, baseSeed, interrupted, notRun = [], skipped } = suite;
  const comparisons = compareCases(campaigns);
  const folders = coverageFolders(campaigns);
  return {
    page: "suite",
    format: pageFormat,
    title: count(campaigns.length, "scenario"),
    baseSeed,
    interrupted,
    scenarios: campaigns.map((campaign) => ({
      ...row(campaign, reported, setting),
      ...codePart(campaign, folders.get(campaign)),
    })),
    ...(comparisons.length > 0 && { comparisons }),
    ...(notRun.length === 0 ? {} : { notRun: { why: whyNotRun(suite), scenarios: notRun.map(notRunEntry) } }),
    ...(skipped && {
      skipped: {
        counts: skippedCounts(skipped).join(", "),
        lines: skipped.map(describeSkipped),
        hasError: skipped.some(({ isError }) => isError),
      },
    }),
    ...(setting.others === undefined || setting.others.length === 0 ? {} : { others: setting.others }),
    timing: {
      wallMs: campaigns.map(({ timing }) => Math.round(timing.wallMs)),
      workers: Math.max(0, ...campaigns.map(({ timing }) => timing.workers)),
    },
  };
}

function codePart({ codeCoverage }: Campaign, folder: string | undefined): Pick<SuiteRow, "code"> {
  if (codeCoverage === undefined || folder === undefined) return {};
  return {
    code: {
      share: shareText(shareOf(writtenFiles(codeCoverage))),
      link: `./${encodeURIComponent(folder)}/${coverageFiles.page}`,
    },
  };
}

function notRunEntry(scenario: ScenarioHead): { readonly name: string; readonly file: string; readonly description: string } {
  return { name: fullName(scenario), file: scenario.file, description: scenario.description };
}

function describeExpectation({ expect }: Scenario): string {
  return expect.kind === "valid" ? "valid" : `a violation of ${expect.check} within ${count(expect.within, "run")}`;
}

function row(campaign: Campaign, reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting): SuiteRow {
  const verdict = standing(campaign, setting);
  const { scenario, reason, runs, valid, invalid, unknown, events, virtualUs, operations, metrics } = campaign;
  const { file, description, protocol, mutant } = scenario;
  const notes = allNotes(campaign);
  const objections = objectionLines(campaign, setting);
  const [partlyGuarded] = partlyGuardedLine(campaign, setting);
  const [beyond] = beyondLine(campaign);
  const reasons = new Map(Object.entries(scenario.outOfReach ?? {}));
  return {
    name: fullName(scenario),
    file,
    description,
    protocol,
    ...(mutant === undefined ? {} : { mutant }),
    verdict,
    good: isGood(verdict),
    reason: visible(figuresReason(campaign, setting) ?? reason),
    ...(objections.length > 0 && { objections }),
    ...(partlyGuarded !== undefined && { partlyGuarded }),
    thoroughness: thoroughnessSentence(campaign),
    forecast: forecastSentence(campaign),
    ...(notes && { notes: notes.map(visible) }),
    disruptions: linkedDisruptions(campaign, reported),
    servers: describeServers(metrics.search),
    ...(campaign.coverage && { coverage: campaign.coverage }),
    expects: describeExpectation(scenario),
    runs,
    valid,
    invalid,
    unknown,
    events,
    virtualUs,
    ...(operations.asked === 0 ? {} : { answered: operationsCell(campaign) }),
    faults: Object.entries(campaign.effects).map(([id, { planned, effective }]) => ({ id, planned, effective })),
    goals: Object.entries(campaign.goals).map(([name, times]) => {
      const why = times === 0 ? reasons.get(name) : undefined;
      return { name, runs: times, ...(why === undefined ? {} : { why: visible(why) }) };
    }),
    metrics: withoutStrips(metrics),
    // Limits are not checked if a violation is expected.
    limits: scenario.expect.kind === "valid" ? scenario.limits.map((limit) => limitOf(limit, campaign)) : [],
    ...(beyond === undefined ? {} : { beyond }),
    failures: campaign.failures.map((failure) => failureOf(campaign, failure, reported.get(failure)!, setting)),
  };
}

/** Only a run that has failed has a report. */
function linkedDisruptions(
  { scenario, metrics, failures }: Campaign,
  reported: ReadonlyMap<Failure, ReportedRun>,
): SuiteRow["disruptions"] {
  const failed = failures.flatMap(({ run }) => run.disruption?.row.name ?? []);
  const table = pageDisruptions(scenario, metrics.search?.disruptions, failed);
  if (table === undefined) return undefined;
  const rows = table.rows.map((one) => {
    const failure =
      failures.find(({ run }) => run.disruption?.row.name === one.name) ??
      failures.find(({ seed, run }) => seed === one.seed && (run.disruption === undefined || one.result === "bad"));
    return failure === undefined ? one : { ...one, link: `./${encodeURIComponent(reported.get(failure)!.folder)}/report.html` };
  });
  return { ...table, rows };
}

function limitOf(limit: Limit, { figures }: Campaign): SuiteLimit {
  const { figure, most } = limit;
  const name = limitName(limit);
  const value = figures[name];
  return {
    name,
    most: amount(figure, most),
    ...(value === undefined ? {} : { was: amount(figure, value) }),
    exceeded: value !== undefined && value > most,
  };
}

function failureOf(campaign: Campaign, failure: Failure, reported: ReportedRun, setting: Setting): SuiteFailure {
  const folder = encodeURIComponent(reported.folder);
  const out = portableFolder(setting.out);
  return {
    seed: failure.seed,
    check: failure.violation.check,
    baseline: baselineStatusOf(failure, setting),
    sentence: headlineFor(reported, setting),
    foundAfter: runsUntil(campaign, failure),
    sizes: sizes(failure),
    folder,
    replay: replayOf(reported, out),
    ownFile: ownFileOf(reported, out, `${folder}/`),
    otherSeeds: failure.otherSeeds.length + (failure.moreSeeds ?? 0),
  };
}
