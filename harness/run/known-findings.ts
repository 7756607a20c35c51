/** Lets a run go on after the findings that its scenario lists as known, and collects those with their symptoms. */

import { type Finding, type Violation, valid } from "../check/checkers/checker.ts";
import { violationOf } from "../check/checkers/invariants.ts";
import type { Recording } from "../check/checkers/recording.ts";
import { exitCodes, findingIdOf, isAmong } from "../sim/model/finding-id.ts";
import type { Mask } from "../text/secrets.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { isAfterLoss, plainSymptom, symptomOf, withoutLoss } from "./failure/symptom.ts";
import { maskedViolation } from "./masked-violation.ts";

/** A violation that has not decided the verdict of its run. */
export interface KnownViolation {
  readonly violation: Violation;
  /** See `symptomOf`. */
  readonly symptom: string;
}

/** The scenario whose runs also go on after these violations. An assertion is passed in dry runs too, since it may fail without faults. */
export function withKnown(scenario: Scenario, violations: readonly Violation[]): Scenario {
  const [assertions, findings] = [new Set(scenario.knownAssertions), [...(scenario.knownFindings ?? [])]];
  for (const violation of violations) {
    const id = findingIdOf(violation, scenario.servers);
    if (violation.code === "assertion-failed") assertions.add(id.cause!);
    else if (!isAmong(findings, id)) findings.push(id);
  }
  return {
    ...scenario,
    ...(assertions.size > 0 && { knownAssertions: [...assertions] }),
    ...(findings.length > 0 && { knownFindings: findings }),
  };
}

/** The known violations of one run: first those of its monitors, then those that its checkers find. */
export class KnownViolations {
  readonly all: KnownViolation[] = [];
  private readonly scenario: Scenario;
  private readonly recording: Recording;
  private readonly mask: Mask | undefined;

  constructor(scenario: Scenario, recording: Recording, mask?: Mask) {
    this.mask = mask;
    this.scenario = scenario;
    this.recording = recording;
    for (const stop of recording.knownStops ?? []) {
      const violation = maskedViolation(violationOf("invariant", stop), mask);
      this.all.push({ violation, symptom: symptomOf(violation, undefined, recording) });
    }
  }

  /** Clients may wait because of a server that is known not to recover, so their liveness cannot be judged. */
  get hasLostServer(): boolean {
    return this.all.some(({ violation }) => violation.code === "cannot-start");
  }

  /** The nodes that have crashed, have not recovered, or have stated an uncaught error that an invariant forbids, in a known way. */
  get crashedNodes(): ReadonlySet<unknown> {
    const isCrash = ({ code = "", data }: Violation): boolean => exitCodes.includes(code) || data?.["fact"] === "uncaught-error";
    return new Set(this.all.flatMap(({ violation }) => (isCrash(violation) ? (violation.data?.["node"] ?? []) : [])));
  }

  /** Returns a valid finding in place of a known violation. */
  pass(finding: Finding): Finding {
    const { knownFindings, servers } = this.scenario;
    if (knownFindings === undefined || finding.verdict !== "invalid") return finding;
    const violation = maskedViolation(finding.violation, this.mask);
    const id = findingIdOf(violation, servers);
    if (!knownFindings.some(({ check }) => check === id.check)) return finding;
    const symptom = symptomOf(violation, finding.evidence, this.recording);
    const names = [plainSymptom(symptom), ...(isAfterLoss(symptom) ? [] : [withoutLoss])];
    if (!names.some((name) => isAmong(knownFindings, { ...id, symptom: name }))) return finding;
    this.all.push({ violation, symptom });
    return valid;
  }
}
