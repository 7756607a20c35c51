/**
 * What the hazards share. A hazard is a plan that is not compared with the serial orderings of its requests, but has a judge of its own.
 * The search and the replay of a counterexample use the same judge.
 */

import type { Violation } from "../../../check/checkers/checker.ts";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import { notTested, warning } from "../../../text/notes.ts";
import { type Call, describeCall } from "../call.ts";
import { endOf } from "../checks/observed.ts";
import { wrongData } from "../checks/severity.ts";
import { asIfSerialName } from "../checks/verdicts.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, preemptionsOf, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";

export interface Problem {
  /** "warning" does not fail the scenario. */
  readonly kind: "wrong-data" | "no-response" | "warning";
  readonly sentence: string;
  /** The operations that are to blame. The last one names the finding. */
  readonly causes: readonly PlannedOperation[];
  readonly rows?: readonly string[];
  readonly remedy: string;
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

export function violationOfProblem({ sentence, causes, rows = [], remedy }: Problem, { attempts }: Execution): Violation {
  const endsUs = causes.flatMap(({ id }) => (attempts.has(id) ? [endOf(attempts.get(id)!)] : []));
  return {
    family: "checker",
    check: asIfSerialName,
    code: callOf(causes.at(-1)!).f,
    sentence,
    data: { ...(rows.length > 0 && { rows: rows.join("\n") }), remedy },
    atUs: Math.max(0, ...endsUs),
  };
}

/** The note for a judgement that does not fail the scenario. */
export const noteOf = (judgement: Problem | string): string =>
  typeof judgement === "string" ? notTested(judgement) : warning(`${judgement.sentence}; ${judgement.remedy}`);

/** Records the judgement of an execution that began with a fresh start. Returns whether it is a problem. */
export function report(findings: Findings, judgement: Judgement, plan: RacePlan, execution: Execution): boolean {
  if (judgement === undefined) return false;
  if (typeof judgement === "string" || judgement.kind === "warning") findings.warnings.add(noteOf(judgement));
  else {
    const { kind, sentence, causes } = judgement;
    findings.add(
      { kind, f: callOf(causes.at(-1)!).f, sentence, plan, impact: wrongData },
      violationOfProblem(judgement, execution),
      execution,
    );
  }
  return typeof judgement !== "string";
}

/** Judges an execution, and confirms a violation from a fresh start. Returns whether a problem was reported. */
export function* examine(
  runner: AppRunner,
  findings: Findings,
  judge: Judge,
  plan: RacePlan,
  execution: Execution,
): Experiment<boolean> {
  const first = yield* judge(runner, plan, execution);
  if (typeof first !== "object" || first.kind === "warning") return report(findings, first, plan, execution);
  runner.isConfirming = true;
  const fresh = yield* execute(sequenceOf(plan), { bootSeed: 3 });
  const again = yield* judge(runner, plan, fresh);
  runner.isConfirming = false;
  if (again === undefined) findings.warnings.add(warning(`seen once, and not again after a fresh start: ${first.sentence}`));
  return report(findings, again, plan, fresh);
}
