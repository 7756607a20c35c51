/**
 * What the hazards share. A hazard is a plan that is not compared with the serial orderings of its requests, but has a judge of its own.
 * The search and the replay of a counterexample use the same judge.
 */

import type { Violation } from "../../../check/checkers/checker.ts";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import { classOf } from "../../../observations/allow.ts";
import { type Observation, originOf } from "../../../observations/observation.ts";
import { notTested } from "../../../text/notes.ts";
import { type Call, describeCall } from "../call.ts";
import { endOf } from "../checks/observed.ts";
import { wrongData } from "../checks/severity.ts";
import { asIfSerialName } from "../checks/verdicts.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, preemptionsOf, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";

export interface Problem {
  readonly kind: "wrong-data" | "no-response";
  readonly sentence: string;
  /** The operations that are to blame. The last one names the finding. */
  readonly causes: readonly PlannedOperation[];
  readonly rows?: readonly string[];
  readonly remedy: string;
  /** With it, the table of observations decides whether the problem is a violation. */
  readonly observation?: Observation;
}

/** Undefined if the execution is correct. A string says why there is no verdict. */
export type Judgement = Problem | string | undefined;
export type Judge = (runner: AppRunner, plan: RacePlan, execution: Execution) => Experiment<Judgement>;

/** The request under test in a plan that has only one: the one with `preempt`. */
export const subjectOf = (plan: RacePlan): PlannedOperation => plan.find((one) => preemptionsOf(one) !== undefined)!;

export const withoutFinalReads = (plan: RacePlan): RacePlan => plan.filter((one) => callOf(one).last !== true);

/** The plan with these fields added to the request under test. */
export function withSubject(plan: RacePlan, fields: Partial<Call>): RacePlan {
  return plan.map((one) => (one === subjectOf(plan) ? { ...one, op: { ...one.op, ...fields } } : one));
}

export const nextIdOf = (plan: RacePlan): string => `o${1 + Math.max(...plan.map(({ id }) => Number(id.slice(1))))}`;

/** The request as it was sent, with its references filled in. */
export function describeSent(one: PlannedOperation, { attempts }: Execution): string {
  return describeCall((attempts.get(one.id)?.input ?? one.op) as Call);
}

export function violationOfProblem(
  { sentence, causes, rows = [], remedy, observation }: Problem,
  { attempts }: Execution,
): Violation {
  const endsUs = causes.flatMap(({ id }) => (attempts.has(id) ? [endOf(attempts.get(id)!)] : []));
  return {
    family: "checker",
    check: asIfSerialName,
    code: callOf(causes.at(-1)!).f,
    sentence,
    data: { ...(rows.length > 0 && { rows: rows.join("\n") }), remedy },
    ...(observation && originOf(observation)),
    atUs: Math.max(0, ...endsUs),
  };
}

export function isViolation({ observation }: Problem, allow: AppRunner["allow"]): boolean {
  return observation === undefined || classOf(observation, allow) === "failure";
}

/** Records the judgement of an execution that began with a fresh start. Returns whether it is a violation. */
export function report(findings: Findings, judgement: Judgement, plan: RacePlan, execution: Execution): boolean {
  if (typeof judgement === "string") findings.notes.add(notTested(judgement));
  if (typeof judgement !== "object") return false;
  const { kind, sentence, causes, observation } = judgement;
  if (!isViolation(judgement, findings.allow)) {
    findings.observe(observation!);
    return false;
  }
  const finding = { kind, f: callOf(causes.at(-1)!).f, sentence, plan, impact: wrongData, observation };
  findings.add(finding, violationOfProblem(judgement, execution), execution);
  return true;
}

/** Judges an execution, and confirms a violation from a fresh start. Returns whether one was reported. */
export function* examine(
  runner: AppRunner,
  findings: Findings,
  judge: Judge,
  plan: RacePlan,
  execution: Execution,
): Experiment<boolean> {
  const first = yield* judge(runner, plan, execution);
  if (typeof first !== "object" || !isViolation(first, runner.allow)) return report(findings, first, plan, execution);
  runner.isConfirming = true;
  const fresh = yield* execute(sequenceOf(plan), { bootSeed: 3 });
  const again = yield* judge(runner, plan, fresh);
  runner.isConfirming = false;
  if (typeof again !== "object") findings.addUnconfirmed(callOf(first.causes.at(-1)!).f, first.sentence);
  return report(findings, again, plan, fresh);
}
