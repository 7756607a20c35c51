/** Read skew: a read that is held during a write must give the response from before that write, or the one from after it. */

import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import { isSuccess, nameOf } from "../call.ts";
import { describeDifference } from "../checks/explanation.ts";
import { Comparer } from "../compare/comparer.ts";
import { type Difference, GeneratedValues } from "../compare/generated-values.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import {
  callOf,
  type Execution,
  plannedRequestOf,
  preemptionsOf,
  type RequestSequence,
  responseTo,
  sequenceOf,
} from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import { describeSent, type Judge, type Problem } from "./hazard.ts";

export const isSkewPlan = (plan: RacePlan): boolean => plan.some((one) => callOf(one).checksSkew === true);

/** Judges executions in which one read overlaps one write. It keeps the serial executions that it has made. */
export class SkewCheck {
  private readonly setUp: RacePlan;
  private readonly reading: PlannedOperation;
  private readonly writing: PlannedOperation;
  /** The read as a final request. */
  private readonly last: PlannedOperation;
  /** The read without the write, and after it. */
  private readonly serials: readonly RequestSequence[];
  private readonly evidence = new GeneratedValues();
  private readonly comparer: Comparer;
  private expected: readonly Execution[] | undefined;
  private isSteady: boolean | undefined;

  /** Neither `reading` nor `writing` is preempted. */
  constructor({ settings }: AppRunner, setUp: RacePlan, reading: PlannedOperation, writing: PlannedOperation) {
    const { group: _, ...call } = callOf(reading);
    this.setUp = setUp;
    this.reading = reading;
    this.writing = writing;
    this.last = { ...reading, op: { ...call, last: true } };
    this.serials = [setUp, [...setUp, writing]].map((actions) => ({
      actions: actions.map(plannedRequestOf),
      last: [plannedRequestOf(this.last)],
    }));
    this.comparer = new Comparer(settings, this.evidence);
  }

  /** Whether the response differs from both serial ones in more than generated values. */
  *isSuspicious(found: Execution): Experiment<boolean> {
    this.expected ??= [yield* execute(this.serials[0]!), yield* execute(this.serials[1]!)];
    if (this.differencesFrom(found, this.expected) === undefined) return false;
    this.isSteady ??= yield* this.learnGeneratedValues(this.expected);
    return this.isSteady && this.differencesFrom(found, this.expected) !== undefined;
  }

  /** `found` began with a fresh start. Work in the background may not be done yet when the read follows the write at once. */
  *confirm(found: Execution): Experiment<Problem | undefined> {
    const { setUp, reading, writing } = this;
    const differences = this.differencesFrom(found, [
      yield* execute(sequenceOf([...setUp, reading, writing]), { bootSeed: 3 }),
      yield* execute(sequenceOf([...setUp, writing, reading]), { bootSeed: 3 }),
    ]);
    if (differences === undefined) return undefined;
    const [before, after] = differences.map((some) => describeDifference(found, some));
    const route = nameOf(reading.op.f);
    const text = `read skew: ${route} can give a response that is true neither before nor after ${nameOf(writing.op.f)}`;
    return {
      kind: "wrong-data",
      sentence: `read skew: ${describeSent(reading, found)} overlapped ${describeSent(writing, found)}, and mixes two states: ${before!.found}, but before the write ${before!.instead}; ${after!.found}, but after the write ${after!.instead}`,
      causes: [writing, reading],
      remedy: "read in one statement, or in a REPEATABLE READ transaction",
      observation: { code: "read-skew", place: route, text },
    };
  }

  /** The differences from each of `expected`. Undefined if one of them explains the response, or a request has failed. */
  private differencesFrom(found: Execution, expected: readonly Execution[]): (readonly Difference[])[] | undefined {
    const hasSucceeded = [this.writing, this.reading].every(({ id }) => isSuccess(responseTo(found, id)));
    if (!hasSucceeded || expected.some(({ stop }) => stop !== undefined)) return undefined;
    const calls = new Map([[this.last.id, callOf(this.last)]]);
    const differences = expected.map((serial) => this.comparer.differencesOfReads(found, serial, calls));
    return differences.every(({ length }) => length > 0) ? differences : undefined;
  }

  /** Returns false if the serial executions differ from themselves in other ways too. */
  private *learnGeneratedValues(expected: readonly Execution[]): Experiment<boolean> {
    const isIgnored = (one: Difference): boolean => this.comparer.isListedAsIgnored(one);
    for (const [i, serial] of this.serials.entries()) {
      let hasStopped = false;
      const repeat = function* (variation: number): Experiment<Execution> {
        const varied = yield* execute(serial, { variation });
        hasStopped ||= varied.stop !== undefined;
        return varied;
      };
      if ((yield* this.evidence.learnByRepeating(expected[i]!, repeat, isIgnored)).length > 0 || hasStopped) return false;
    }
    return true;
  }
}

export const judgeSkew: Judge = function* (runner, plan, execution) {
  const members = plan.filter((one) => preemptionsOf(one) !== undefined);
  const [reading, writing] = members;
  if (members.length !== 2 || callOf(reading!).checksSkew !== true)
    return "read skew, because the plan must end with a read that has `checksSkew: true`, and one write";
  const unheld = { ...reading!, op: { ...reading!.op, preempt: [] } };
  const check = new SkewCheck(runner, plan.slice(0, plan.indexOf(reading!)), unheld, writing!);
  return (yield* check.isSuspicious(execution)) ? yield* check.confirm(execution) : undefined;
};
