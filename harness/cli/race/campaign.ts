/** Converts the result of a test suite to a campaign, so that the reporters and the baseline of `run` apply to it. */

import { createHash } from "node:crypto";
import type { Campaign, Failure } from "../../campaign/campaign.ts";
import { codeOf } from "../../campaign/verdict.ts";
import { describeCoverage } from "../../check/coverage.ts";
import type { FolderUse } from "../../report/reported-run.ts";
import { type ReportedRun, reportedFailures } from "../../report/reported-run.ts";
import { posixQuote } from "../../report/words/names.ts";
import { MetricsTotals } from "../../run/metrics/totals.ts";
import { nameOf } from "../../web/races/call.ts";
import { conflictingStatementsOf } from "../../web/test-suites/causes.ts";
import { signatureOf } from "../../web/test-suites/findings.ts";
import type { SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Invocation } from "./flags.ts";
import { raceFileText } from "./race-file.ts";
import { failingFindings, summaryOf, testName } from "./summary.ts";
import { appNode, digestOf, tracedRunOf } from "./traced-run.ts";

/** What reports and baselines have in place of a scenario's name. */
export const campaignName = "race";
const maxNameLength = 80;

export const commandLineOf = ({ command }: Invocation): string => command.map(posixQuote).join(" ");

/** "POST /orders/{id}/pay" -> "POST-orders-id-pay", with the check if that is not the usual one. A long path loses its start, and gets a hash. */
export function fileNameOf({ violation: { check, code }, race }: SuiteFinding): string {
  const whole = nameOf(code ?? race.route);
  const hash = createHash("sha256").update(whole).digest("hex").slice(0, 6);
  const route =
    whole.length > maxNameLength ? `${whole.split(" ")[0]!.slice(0, 10)} ${whole.slice(-maxNameLength + 20)} ${hash}` : whole;
  return [...(route.match(/[A-Za-z\d_]+/g) ?? []), ...(check === "as-if-serial" ? [] : [check])].join("-");
}

/** `finding`: the one whose nodes it has, and at whose test annotations point. */
function scenarioOf(invocation: Invocation, finding: SuiteFinding | undefined): Scenario {
  const databases = new Set(finding?.statements.map(({ database }) => database));
  return {
    file: finding?.race.test.file || ".",
    line: 1,
    name: campaignName,
    description: `races in the requests of \`${commandLineOf(invocation)}\``,
    protocol: "tests",
    live: true,
    testCommand: commandLineOf(invocation),
    options: {},
    servers: [appNode, ...databases].map((id) => ({ id, role: id })),
    clients: [...new Set(finding?.history.map(({ client }) => client))].sort(),
    policy: { target: "any", tryMs: 0, timeoutMs: 0, retry: false },
    workload: { name: "api", settings: {} },
    weather: { latency: { kind: "constant", us: 0 }, lossPpm: 0, duplicatePpm: 0 },
    faults: [],
    settleUs: 0,
    check: ["as-if-serial", "no-server-errors"],
    expect: { kind: "valid" },
    require: { answeredPpm: 0 },
    reach: [],
    limits: [],
    runs: 1,
  };
}

function failureOf(invocation: Invocation, finding: SuiteFinding, seed: number): Failure {
  const { race } = finding;
  const [scenario, run] = [scenarioOf(invocation, finding), tracedRunOf(finding, seed)];
  const { servers, clients } = scenario;
  const size = { nodes: servers.length, clients: clients.length, operations: run.history.length, faults: 0, events: run.events };
  const other = race.partner && `the other request is from ${testName(race.partner.test)}`;
  const variation = race.variation === "copy" ? "the request is sent twice" : `variation: ${race.variation}`;
  return {
    seed,
    foundDigest: run.digest,
    violation: run.violation!,
    scenario,
    run,
    before: size,
    after: size,
    shrinkRuns: 0,
    minimal: true,
    signature: signatureOf(finding),
    otherSeeds: [],
    fromTest: {
      test: `${testName(race.test)} (${other ?? variation})`,
      routes: [...new Set([race.route, race.partner?.route ?? race.route])].map(nameOf).join(" with "),
      folder: `${campaignName}-${fileNameOf(finding)}`,
      raceFile: raceFileText({ ...invocation, race }),
      conflict: conflictingStatementsOf(finding),
      cause: [...new Set(finding.effects.map(({ name }) => name))],
      onlyTable: finding.tables.length === 1 ? finding.tables[0] : undefined,
    },
  };
}

function verdictOf(result: SuiteResult, [first]: readonly Failure[]): Pick<Campaign, "verdict" | "code" | "reason"> {
  const { isInterrupted, problem, coverage } = result;
  if (isInterrupted) return { verdict: "interrupted", code: "interrupted", reason: "interrupted before the last test" };
  if (first !== undefined) {
    const code = codeOf(first.violation);
    return { verdict: "violation", ...(code && { code }), reason: first.violation.sentence };
  }
  if (problem !== undefined) return { verdict: "inconclusive", code: problem.code, reason: problem.sentence };
  return { verdict: "as expected", code: "green", reason: `no failing race in ${describeCoverage(coverage)}` };
}

/** It has a failure for each of `failingFindings`, in their order. Its runs are the attempts. */
export function campaignOf(invocation: Invocation, result: SuiteResult, wallMs: number): Campaign {
  const failing = failingFindings(invocation, result);
  const failures = failing.map((finding, i) => failureOf(invocation, finding, i + 1));
  const { observations, lists, notes } = summaryOf(invocation, result);
  const { problem, attempts, coverage } = result;
  return {
    scenario: scenarioOf(invocation, failing[0]),
    baseSeed: 1,
    ...verdictOf(result, failures),
    runs: attempts,
    valid: Math.max(0, attempts - failures.length),
    invalid: failures.length,
    unknown: 0,
    events: 0,
    virtualUs: Math.round(wallMs * 1_000),
    operations: { asked: 0, ok: 0, fail: 0, info: 0 },
    effects: {},
    goals: {},
    figures: {},
    metrics: new MetricsTotals().metrics(),
    failures,
    notes: [
      ...(problem !== undefined && failures.length > 0 ? [problem.sentence] : []),
      ...lists.map(({ title, items }) => `${title}: ${items.join("; ")}`),
      ...notes,
    ],
    ...(observations.length > 0 && { observations: observations.map((one) => ({ ...one, times: 0, runs: 0 })) }),
    coverage: { ...coverage, findings: failures.length },
    distinct: { count: attempts, exact: false },
    digest: digestOf(failures.map(({ foundDigest }) => foundDigest)),
    timing: { wallMs: Math.round(wallMs), workers: 1 },
  };
}

export interface ReportedFinding {
  readonly finding: SuiteFinding;
  readonly reported: ReportedRun;
}

/** Each failing finding with its report. `campaign`: what `campaignOf` has returned for this result. */
export function reportedFindings(
  invocation: Invocation,
  result: SuiteResult,
  campaign: Campaign,
  use: FolderUse = {},
): ReportedFinding[] {
  const reports = reportedFailures([campaign], use);
  return failingFindings(invocation, result).map((finding, i) => ({ finding, reported: reports.get(campaign.failures[i]!)! }));
}
