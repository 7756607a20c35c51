/** Machine-readable results: summary.json for an invocation, and failure.json for one failure. */

import type { Campaign, Failure, Suite } from "../../campaign/campaign.ts";
import { isExpected } from "../../campaign/verdict.ts";
import { evidenceOf } from "../../run/evidence.ts";
import { metricsOf } from "../../run/metrics/metrics.ts";
import { strategyOf } from "../../run/seeds.ts";
import { withoutStrips } from "../../run/servers/strips.ts";
import { credentialsInData } from "../../text/credentials.ts";
import { DataMask } from "../../text/masked-values.ts";
import { Secrets } from "../../text/secrets.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { messageOf } from "../missing.ts";
import { asFound, type ReportedRun, replayOf, reportedFailures } from "../reported-run.ts";
import type { Reporter, RunFile, Setting } from "../reporter.ts";
import { inFolder } from "../words/names.ts";
import { baselineStatusOf, objectionSentence, runsUntil } from "../words/sentences.ts";
import { allNotes } from "../words/tested.ts";
import { json } from "../words/text.ts";
import { confidence } from "./confidence.ts";

/** Incremented when a field changes its meaning or is removed, but not for new fields. */
export const schemaVersion = 1;

function scenarioFields(scenario: Scenario): object {
  const {
    file,
    line,
    name,
    case: own,
    description,
    protocol,
    mutant,
    options,
    servers,
    clients,
    workload,
    settleUs,
    check,
    expect,
    require,
    reach,
    limits,
    runs,
  } = scenario;
  return {
    file,
    line,
    name,
    case: own,
    description,
    testCommand: scenario.testCommand,
    protocol,
    mutant,
    options: new DataMask(new Secrets(credentialsInData(options)).mask, { masksNumbers: true }).value(options) as typeof options,
    servers,
    clients,
    workload: workload.name,
    settleUs,
    check,
    expect,
    require,
    reach,
    limits,
    runs,
    ...(scenario.explicit === undefined ? { strategy: strategyOf(scenario) } : {}),
    explicit: scenario.explicit !== undefined,
  };
}

/** Undefined if there are neither operations nor values, as for a crash. */
function evidenceFields({ violation, run }: Failure): object | undefined {
  const { operations, values, fromUs, toUs } = evidenceOf(violation, run);
  if (operations.length + values.length === 0) return undefined;
  return { operations: operations.map(({ id }) => id), values, fromUs, toUs };
}

function failureFields(failure: Failure, reported: ReportedRun, setting: Setting): object {
  const { out } = setting;
  const { seed, foundDigest, violation, run, before, after, shrinkRuns, minimal, otherSeeds, moreSeeds } = failure;
  const { signature, necessity, noReturn } = failure;
  return {
    seed,
    violation: { ...violation, evidence: evidenceFields(failure) },
    headline: headlineFor(reported, setting),
    digest: run.digest,
    foundDigest,
    virtualUs: run.virtualUs,
    before,
    after,
    shrinkRuns,
    minimal,
    unconfirmed: failure.unconfirmed,
    untraced: failure.untraced,
    signature,
    baseline: baselineStatusOf(failure, setting),
    necessity,
    noReturn,
    otherSeeds,
    moreSeeds,
    folder: inFolder(out, reported.folder),
    replay: replayOf(reported, out),
    asFound: failure.fromTest === undefined ? asFound(reported) : replayOf(reported, out),
    test: failure.fromTest?.test,
    // The plan of an unshrunk run is long, and its seed says as much.
    record: shrinkRuns > 0 && !isExpected(reported.origin, violation) ? setting.recordOf?.(reported.origin, failure) : undefined,
  };
}

function campaignFields(campaign: Campaign, reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting): object {
  const { baseline } = setting;
  const { scenario, failures, timing, baseSeed, verdict, reason, digest, ...rest } = campaign;
  const { runs, valid, invalid, unknown, events, virtualUs, operations, effects, goals, figures, metrics, distinct, exceeded } =
    rest;
  const { thoroughness, forecast } = campaign;
  return {
    scenario: scenarioFields(scenario),
    baseSeed,
    verdict,
    known: baseline?.known.has(campaign) === true ? true : undefined,
    newFigures: baseline?.newFigures?.get(campaign)?.map(({ check, sentence }) => ({ check, sentence })),
    objections: baseline?.objections?.get(campaign)?.map((ruling) => {
      const { rule, status, check, seed } = ruling;
      return { rule, status, check, seed, sentence: objectionSentence(ruling, campaign) };
    }),
    partlyGuarded: baseline?.partlyGuarded?.get(campaign),
    reason,
    runs,
    valid,
    invalid,
    unknown,
    events,
    virtualUs,
    operations,
    effects,
    goals,
    figures,
    metrics: withoutStrips(metrics),
    distinct,
    thoroughness,
    forecast,
    discoveries: campaign.discoveries,
    unconfirmedStalls: campaign.unconfirmedStalls,
    exceeded,
    notes: allNotes(campaign),
    remarks: campaign.observations?.map(({ hasDecided: _, isInReason: _isInReason, ...one }) => ({
      kind: one.code === "unplanned-exit" ? "exit" : "warning",
      ...one,
    })),
    coverage: campaign.coverage,
    alerts: campaign.alerts && { ...campaign.alerts, alerts: Object.fromEntries(campaign.alerts.alerts) },
    digest,
    failures: failures.map((failure) => ({
      ...failureFields(failure, reported.get(failure)!, setting),
      foundAfter: runsUntil(campaign, failure),
    })),
    timing,
  };
}

function summary(suite: Suite, setting: Setting): object {
  const { baseline, missing = [] } = setting;
  const reported = reportedFailures(suite.campaigns, setting);
  const verdicts: Record<string, number> = {};
  for (const { verdict } of suite.campaigns) verdicts[verdict] = (verdicts[verdict] ?? 0) + 1;
  return {
    schemaVersion,
    baseSeed: suite.baseSeed,
    interrupted: suite.interrupted,
    timing: suite.cpuMs === undefined ? undefined : { cpuMs: suite.cpuMs },
    own: suite.own,
    baseline: baseline === undefined ? undefined : { file: baseline.file, known: baseline.known.size, fixed: baseline.fixed },
    verdicts: Object.fromEntries(Object.entries(verdicts).sort(([a], [b]) => (a < b ? -1 : 1))),
    confidence: confidence(suite, setting.measured ?? [], setting.scored),
    campaigns: suite.campaigns.map((campaign) => campaignFields(campaign, reported, setting)),
    missing: missing.length === 0 ? undefined : missing.map((one) => ({ part: one.part, error: messageOf(one) })),
    skipped: suite.skipped?.map(({ scenario, ...why }) => ({
      file: scenario.file,
      name: scenario.name,
      case: scenario.case,
      ...why,
    })),
    notRun: suite.notRun?.map((scenario) => ({ file: scenario.file, name: scenario.name, case: scenario.case })),
  };
}

export const summaryReporter: Reporter = {
  name: "json",
  doc: "all results, as JSON with a schema version",
  file: "summary.json",
  render: (suite, setting) => `${json(summary(suite, setting), 2)}\n`,
};

/** Describes one failure: its origin, the violation, and the run's statistics. */
export const failureFile: RunFile = {
  name: "failure.json",
  render(reported, setting) {
    const { failure, run } = reported;
    if (failure === undefined) return undefined;
    const { events, messages, operations, settledUs, effects, goals } = run;
    const metrics = metricsOf(run.trace, run.history, run.samples, run.virtualUs);
    return `${json(
      {
        schemaVersion,
        scenario: scenarioFields(reported.origin),
        ...failureFields(failure, reported, setting),
        platform: setting.platform,
        run: { events, messages, operations, settledUs, effects, goals, metrics },
      },
      2,
    )}\n`;
  },
};
