/** GitLab's Code Quality report: one finding for each thing that went wrong, at its scenario's line, under a fingerprint that seeds do not change. */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import type { Campaign, Failure, SkippedScenario, Suite } from "../../campaign/campaign.ts";
import { fullName } from "../../worlds/scenario.ts";
import { type BaselineEntry, describeBaselineEntry, failuresOf, signatureField } from "../baseline.ts";
import { headlineFor } from "../cause/index.ts";
import { type ReportedRun, reportedFailures } from "../reported-run.ts";
import type { Reporter, Setting } from "../reporter.ts";
import { baselineStatusOf, failureSentence, standing } from "../words/sentences.ts";
import { describeSkipped } from "../words/skipped.ts";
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
 * Hashes the fields that identify a failure in a baseline. GitLab merges findings with equal fingerprints, also across
 * branches.
 */
function fingerprint({ scenario, verdict, check = "", signature = "", cause = [] }: BaselineEntry): string {
  return bytesToHex(sha256(utf8ToBytes(JSON.stringify([scenario, verdict, check, signature, ...cause]))));
}

/** Several failures of one check and no signature are one finding. */
function findings(campaign: Campaign, reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting): object[] {
  const { scenario, reason, failures } = campaign;
  const known = standing(campaign, setting) === "known";
  const changes = setting.baseline?.newFigures?.get(campaign) ?? [];
  const changed = changes.map(({ check }): BaselineEntry => ({ scenario: fullName(scenario), verdict: "violation", check }));
  const byPrint = new Map([...failuresOf(campaign), ...changed].map((found) => [fingerprint(found), found]));
  return [...byPrint].map(([print, found]) => {
    const ofCheck = failures.filter(({ violation }) => found.check?.endsWith(violation.check) === true);
    const own = ofCheck.find((failure) => fingerprint({ ...found, ...signatureField(failure) }) === print) ?? ofCheck[0];
    // Beside failures, the campaign's reason describes one of those.
    const isLimit = own === undefined && found.verdict === "violation";
    const change = changes.find(({ check }) => check === found.check);
    const usual = isLimit && failures.length > 0 ? "the limit is exceeded" : reason;
    const description =
      own === undefined
        ? `${describeBaselineEntry({ ...found, signature: undefined })}: ${change?.sentence ?? usual}`
        : `${fullName(scenario)}: ${failureSentence(headlineFor(reported.get(own)!, setting), own, setting)}`;
    const isKnownLimit = isLimit && setting.baseline !== undefined && change === undefined;
    return {
      description,
      check_name: `seedquake/${found.check ?? found.verdict}`,
      fingerprint: print,
      severity: known || isKnownLimit || baselineStatusOf(own, setting) === "known" ? "info" : severities[found.verdict],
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

export function codeQuality({ campaigns, skipped = [] }: Suite, setting: Setting): string {
  const reported = reportedFailures(campaigns);
  const all = [
    ...campaigns.flatMap((campaign) => findings(campaign, reported, setting)),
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
