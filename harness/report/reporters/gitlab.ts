/** GitLab's Code Quality report: one finding for each thing that went wrong, at its scenario's line, under a fingerprint that seeds do not change. */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import { currentEntries } from "../../campaign/baseline/entries.ts";
import { type BaselineEntry, describeBaselineEntry, type Ruling } from "../../campaign/baseline/index.ts";
import type { Campaign, Failure, SkippedScenario, Suite } from "../../campaign/campaign.ts";
import { fullName } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { type ReportedRun, reportedFailures } from "../reported-run.ts";
import type { Reporter, Setting } from "../reporter.ts";
import {
  baselineStatusOf,
  failureSentence,
  objectionSentence,
  objectionsTo,
  partlyGuardedLine,
  standing,
} from "../words/sentences.ts";
import { describeSkipped } from "../words/skipped.ts";
import { earlierVersionLine } from "../words/tested.ts";
import { json } from "../words/text.ts";
import { fromRoot } from "./github.ts";
import { junit } from "./junit.ts";

type Severity = "info" | "minor" | "major" | "critical" | "blocker";

/** Campaigns that prove nothing are minor, because they show no defect. Known failures get "info" instead. */
const severities: Readonly<Record<BaselineEntry["verdict"], Severity>> = {
  violation: "critical",
  "not found": "major",
  inconclusive: "minor",
  unknown: "minor",
};

/**
 * Hashes the fields that identify a failure in a baseline. GitLab merges findings with equal fingerprints, and shows as new only those that
 * the target branch lacks. So where a `rule` objects to something that is listed, it enters the hash.
 */
function fingerprint(
  { scenario, verdict, check = "", signature = "", cause = [] }: BaselineEntry,
  rule?: Ruling["rule"],
): string {
  const ofRule = rule === undefined || rule === "unlisted" ? [] : [`rule ${rule}`];
  return bytesToHex(sha256(utf8ToBytes(JSON.stringify([scenario, verdict, check, signature, ...cause, ...ofRule]))));
}

/** What a finding is about. An objection without an entry is about a figure, or about a seed that has no failure. */
interface Subject {
  readonly entry: BaselineEntry;
  readonly failure?: Failure | undefined;
  readonly objection?: Ruling | undefined;
}

function subjectsOf(campaign: Campaign, setting: Setting): Subject[] {
  const objections = objectionsTo(campaign, setting);
  const listed = currentEntries(campaign).map((entry): Subject => {
    const { failure, check } = entry;
    const isAbout = (one: Ruling): boolean => one.failure === failure && one.check === check && one.seed === failure?.seed;
    return { entry, failure, objection: objections.find((one) => isAbout(one) && one.figure === undefined) };
  });
  const others = objections.filter((one) => !listed.some(({ objection }) => objection === one));
  const own = { scenario: fullName(campaign.scenario), verdict: "violation" } as const;
  return [...listed, ...others.map((objection) => ({ entry: { ...own, check: objection.check }, objection }))];
}

function describe(
  { entry, failure, objection }: Subject,
  campaign: Campaign,
  reported: ReadonlyMap<Failure, ReportedRun>,
  setting: Setting,
): string {
  const why = objection && objectionSentence(objection, campaign);
  if (failure !== undefined) {
    const what = failureSentence(headlineFor(reported.get(failure)!, setting), failure, setting);
    return [`${entry.scenario}: ${what}`, why ?? partlyGuardedLine(campaign, setting)].flat().join(". ");
  }
  if (why !== undefined) return `${entry.scenario}: ${why}`;
  // Beside failures, the campaign's reason describes one of those.
  const isLimitBesideFailures = entry.verdict === "violation" && campaign.failures.length > 0;
  return `${describeBaselineEntry(entry)}: ${isLimitBesideFailures ? "the limit is exceeded" : campaign.reason}`;
}

function severityOf({ entry, failure, objection }: Subject, campaign: Campaign, setting: Setting): Severity {
  if (objection !== undefined) return objection.status === "inconclusive" ? severities.inconclusive : severities.violation;
  const isKnownLimit = failure === undefined && entry.verdict === "violation" && setting.baseline !== undefined;
  const isKnown = isKnownLimit || standing(campaign, setting) === "known" || baselineStatusOf(failure, setting) === "known";
  return isKnown ? "info" : severities[entry.verdict];
}

/** Several failures of one check and no signature are one finding. */
function findings(campaign: Campaign, reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting): object[] {
  const { scenario } = campaign;
  const byPrint = new Map<string, Subject>();
  for (const subject of subjectsOf(campaign, setting)) {
    const print = fingerprint(subject.entry, subject.objection?.rule);
    if (!byPrint.has(print) || (subject.objection && !byPrint.get(print)!.objection)) byPrint.set(print, subject);
  }
  return [...byPrint].map(([print, subject]) => {
    return {
      description: describe(subject, campaign, reported, setting),
      check_name: `seedquake/${subject.entry.check ?? subject.entry.verdict}`,
      fingerprint: print,
      severity: severityOf(subject, campaign, setting),
      location: { path: fromRoot(scenario.file, setting), lines: { begin: scenario.line } },
    };
  });
}

function skipFinding(skipped: SkippedScenario, setting: Setting): object {
  const { scenario, isError } = skipped;
  return {
    description: describeSkipped(skipped),
    check_name: "seedquake/skipped",
    fingerprint: fingerprint({ scenario: fullName(scenario), verdict: "inconclusive", check: "skipped" }),
    severity: isError ? severities.inconclusive : "info",
    location: { path: fromRoot(scenario.file, setting), lines: { begin: 1 } },
  };
}

function earlierVersionFindings(campaign: Campaign, setting: Setting): object[] {
  const { scenario } = campaign;
  return earlierVersionLine(campaign).map((description) => ({
    description,
    check_name: "seedquake/earlier-version",
    fingerprint: fingerprint({ scenario: fullName(scenario), verdict: "inconclusive", check: "earlier-version" }),
    severity: "info",
    location: { path: fromRoot(scenario.file, setting), lines: { begin: 1 } },
  }));
}

export function codeQuality({ campaigns, skipped = [] }: Suite, setting: Setting): string {
  const reported = reportedFailures(campaigns, setting);
  const all = [
    ...campaigns.flatMap((campaign) => findings(campaign, reported, setting)),
    ...campaigns.flatMap((campaign) => earlierVersionFindings(campaign, setting)),
    ...skipped.map((one) => skipFinding(one, setting)),
  ];
  return `${json(all, 2)}\n`;
}

export const gitlabReporter: Reporter = {
  name: "gitlab",
  doc: "GitLab's Code Quality report, as JSON",
  render: codeQuality,
};

/**
 * Adds each testcase's file, which GitLab uses to link to the scenario. junit.xml omits it, because Jenkins' schema
 * forbids it.
 */
export const gitlabJunitReporter: Reporter = {
  name: "gitlab-junit",
  doc: "JUnit XML with the file of each testcase, which GitLab links to",
  render: (suite, setting) => junit(suite, setting, "with files"),
};
