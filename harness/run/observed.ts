/** Applies the table of observations (observations/results.ts) to one run, after its checkers have given their verdict. */

import type { Finding } from "../check/checkers/checker.ts";
import type { Violation } from "../check/checkers/violation.ts";
import { classOf } from "../observations/allow.ts";
import { observationRows } from "../observations/codes/index.ts";
import { type Observation, originOf, withExample } from "../observations/observation.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { KnownViolations } from "./known-findings.ts";

/** `decisive` is the observation from which the finding was made, if any. */
export interface Decision {
  readonly finding: Finding;
  readonly decisive?: Observation;
}

export interface ObservedRun {
  readonly scenario: Pick<Scenario, "allow">;
  readonly observations: readonly Observation[];
  /** When the run ended. */
  readonly endUs: number;
  readonly known: Pick<KnownViolations, "pass" | "crashedNodes">;
}

function violationOf(observation: Observation, endUs: number): Violation {
  const { code, data, place, atUs = endUs } = observation;
  const { violates = { family: "checker", check: code, code } } = observationRows[code];
  const violation = { ...violates, sentence: withExample(observation), ...(data && { data }), atUs };
  if (place === undefined) return violation;
  // A crash is known by its error, because an edit moves its line. Any other failure is known by its place.
  return violates.family === "contract" ? { ...violation, site: place } : { ...violation, ...originOf(observation) };
}

/** Any failure may be a consequence of what the simulation lacks, so a violation is only mentioned. */
function withoutVerdict(lacking: Observation, checked: Finding): Finding {
  const besides =
    checked.verdict === "invalid" ? `; the run also violates ${checked.violation.check}, perhaps for that reason` : "";
  return { verdict: "unknown", sentence: `${withExample(lacking)}${besides}`, code: "cannot-host" };
}

/**
 * `checked` is the finding of the checkers. Their violation comes before an observed failure, because it shows what the clients have
 * suffered. A run that could not be hosted keeps its reason.
 */
export function decideWithObservations(checked: Finding, run: ObservedRun): Decision {
  const decision = decide(checked, { ...run, observations: run.observations.filter((one) => !needsViolation(one)) });
  if (decision.finding.verdict !== "invalid") return decision;
  const cause = run.observations.find((one) => needsViolation(one) && classOf(one, run.scenario.allow) === "lacking");
  return cause === undefined ? decision : { finding: withoutVerdict(cause, decision.finding), decisive: cause };
}

const needsViolation = ({ code }: Observation): boolean => observationRows[code].needsViolation === true;

/** The observations that count in a run with this decision. */
export function countedIn({ finding, decisive }: Decision, observations: readonly Observation[]): Observation[] {
  const hasViolation = finding.verdict === "invalid" || (decisive !== undefined && needsViolation(decisive));
  return observations.filter((one) => hasViolation || !needsViolation(one));
}

function decide(checked: Finding, { scenario, observations, endUs, known }: ObservedRun): Decision {
  if (checked.verdict === "unknown" && checked.code === "cannot-host") return { finding: checked };
  const lacking = observations.find((one) => classOf(one, scenario.allow) === "lacking");
  if (lacking !== undefined) return { finding: withoutVerdict(lacking, checked), decisive: lacking };
  if (checked.verdict === "invalid") return { finding: checked };
  const { crashedNodes } = known;
  // A checker has judged a failure that has ended the run, and the errors of a node whose crash is known are a part of that finding.
  const isJudged = ({ code, hasDecided, data }: Observation): boolean =>
    hasDecided === true || (observationRows[code].violates?.code === "handler-threw" && crashedNodes.has(data?.["node"]));
  // A failure that only a search has seen is not counted, and this run does not repeat it.
  const failures = observations.filter((one) => classOf(one, scenario.allow) === "failure" && one.times !== 0 && !isJudged(one));
  for (const decisive of failures.sort((a, b) => (a.atUs ?? endUs) - (b.atUs ?? endUs))) {
    const finding = known.pass({ verdict: "invalid", violation: violationOf(decisive, endUs) });
    if (finding.verdict === "invalid") return { finding, decisive };
  }
  return { finding: checked };
}
