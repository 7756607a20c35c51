/** Webhooks: however a provider delivers its events, the final state must be that of one delivery each, in order, apart from a log of them. */

import type { RequestStep } from "../../../check/checkers/instruments.ts";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import { isSuccess, nameOf } from "../call.ts";
import { describeDifference, describeUnsteady } from "../checks/explanation.ts";
import { Comparer, describeDoubts } from "../compare/comparer.ts";
import { type Difference, GeneratedValues } from "../compare/generated-values.ts";
import { scalarsOf } from "../compare/values.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, responseTo, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";
import { describeSent, examine, type Judgement, nextIdOf, withoutFinalReads } from "./hazard.ts";

const eventOf = (one: PlannedOperation): number | undefined => callOf(one).event;
export const deliveriesIn = (plan: RacePlan): RacePlan => plan.filter((one) => eventOf(one) !== undefined);

const stepsOf = (requests: RacePlan, { activities }: Execution): RequestStep[] =>
  requests.flatMap(({ id }) => activities.get(id)?.steps ?? []);

/** Returns whether the plan showed a problem. */
export function* searchDeliveries(runner: AppRunner, findings: Findings, planned: RacePlan): Experiment<boolean> {
  let plan = planned;
  let execution = yield* execute(sequenceOf(plan));
  const early = deliveriesIn(plan)[0]!;
  if (eventOf(early) !== 1 && !isSuccess(responseTo(execution, early.id))) {
    // An app may refuse an event that comes too early, since the provider then delivers it again.
    const { group: _, ...op } = callOf(early);
    plan = plan.toSpliced(withoutFinalReads(plan).length, 0, { ...early, id: nextIdOf(plan), op });
    execution = yield* execute(sequenceOf(plan));
  }
  return yield* examine(runner, findings, judgeDeliveries, plan, execution);
}

export function* judgeDeliveries({ settings }: AppRunner, plan: RacePlan, execution: Execution): Experiment<Judgement> {
  const deliveries = deliveriesIn(plan);
  const noVerdict = (why: string): string => `repeated deliveries to ${nameOf(deliveries[0]!.op.f)}, because ${why}`;
  if (execution.stop !== undefined) return noVerdict(`the run ended: ${execution.stop.sentence}`);
  const firsts = deliveries.filter((one) => deliveries.find((other) => eventOf(other) === eventOf(one)) === one);
  const repeats = deliveries.filter((one) => !firsts.includes(one));
  const sorted = firsts.toSorted((a, b) => eventOf(a)! - eventOf(b)!);
  const isReordered = sorted[0] !== firsts[0];
  const inOrder = plan.filter((one) => !repeats.includes(one)).map((one) => sorted[firsts.indexOf(one)] ?? one);
  const expected = yield* execute(sequenceOf(inOrder));
  if (!withoutFinalReads(inOrder).every(({ id }) => isSuccess(responseTo(expected, id))))
    return isSuccess(responseTo(expected, sorted[0]!.id)) ? undefined : noVerdict("a single delivery did not succeed again");

  const evidence = new GeneratedValues();
  const comparer = new Comparer(settings, evidence);
  const calls = new Map(plan.map((one) => [one.id, callOf(one)]));
  const isExcused = isReordered ? historyOf(deliveries, [execution, expected]) : deliveryLogOf(plan, repeats, execution);
  // A read with steps only shows what the databases hold, and may show the log.
  const counts = (one: Difference): boolean =>
    one.store === undefined ? (expected.activities.get(one.id)?.steps.length ?? 0) === 0 : !isExcused(one);
  const differencesOf = (found: Execution): Difference[] => comparer.differences(found, expected, calls, true).filter(counts);
  for (let variation = 1; variation <= 2 && differencesOf(execution).length > 0; variation++) {
    const repeat = (nth: number): Experiment<Execution> => execute(sequenceOf(inOrder), { variation: nth });
    const [unsteady] = yield* evidence.learnByRepeating(expected, repeat, (one) => comparer.isListedAsIgnored(one), variation);
    if (unsteady !== undefined) return noVerdict(describeUnsteady(unsteady));
  }
  const differences = differencesOf(execution);
  if (differences.length === 0) {
    const doubts = comparer.compare(execution, expected, calls, true).doubts.filter(counts);
    return doubts.length === 0 ? undefined : noVerdict(describeDoubts(doubts));
  }
  // If the later event changes nothing, the app takes it for a duplicate, or it cannot follow the first. No provider sends that pair.
  if (isReordered && differencesOf(yield* execute(sequenceOf(inOrder.filter((one) => one !== sorted.at(-1))))).length === 0)
    return undefined;

  const { found, instead, rows } = describeDifference(execution, differences);
  const [first, second] = plan
    .slice(plan.indexOf(deliveries[0]!), plan.indexOf(deliveries.at(-1)!))
    .concat(isReordered ? sorted[0]! : [])
    .map((one) => describeSent(one, execution));
  const remedy = isReordered
    ? "store the time or version of the last event and skip older ones, or fetch the current state from the provider"
    : "store the event's id under a unique index in the same transaction as its effects, and skip an event that is already there";
  return {
    kind: "wrong-data",
    sentence: isReordered
      ? `webhooks out of order: ${first} was delivered before the earlier event ${second}, and then ${found}; in order, ${instead}`
      : `repeated webhook: ${first} was delivered ${second === undefined ? "twice" : `again after ${second}`}, and then ${found}; after one delivery, ${instead}`,
    causes: deliveries,
    rows,
    remedy: `${remedy}; list what only logs deliveries under \`ignore\``,
  };
}

/** Outgoing calls and appended rows record what happened on the way, which differs even if the app rightly skips an old event. */
function historyOf(deliveries: RacePlan, executions: readonly Execution[]): (difference: Difference) => boolean {
  const steps = executions.flatMap((execution) => stepsOf(deliveries, execution)).filter(({ verb }) => verb !== "COMMIT");
  const isPerEvent = (table: string): boolean =>
    deliveries
      .slice(0, 2)
      .every((one) => stepsOf([one], executions.at(-1)!).some((step) => isAppend(step) && step.writes.includes(table)));
  return ({ store, source }) => {
    const writers = steps.filter(({ writes }) => writes.includes(source));
    return store === "call" || (writers.length > 0 && writers.every(isAppend)) || isPerEvent(source);
  };
}

const isAppend = ({ appends }: RequestStep): boolean => appends !== undefined;

/**
 * A log of deliveries is a table into which they insert text from the event, or a Redis key that they write. In addition, either the app has
 * recognized the duplicate and skipped other writes, or no other request reads the table and the event has its effect elsewhere.
 */
function deliveryLogOf(plan: RacePlan, repeats: RacePlan, execution: Execution): (difference: Difference) => boolean {
  const deliveries = deliveriesIn(plan);
  const writtenBy = (requests: RacePlan): string[] =>
    stepsOf(requests, execution).flatMap(({ commits, writes }) => (commits ? writes : []));
  const [written, writtenAgain] = [writtenBy(deliveries.slice(0, 1)), writtenBy(repeats)];
  const isRecognized = written.some((table) => !writtenAgain.includes(table));
  const readElsewhere = stepsOf(
    plan.filter((one) => !deliveries.includes(one)),
    execution,
  ).flatMap(({ reads }) => reads);
  const { body, form, headers } = execution.attempts.get(deliveries[0]!.id)?.input ?? { f: "" };
  const texts = [...scalarsOf([body, form, headers]).values()]
    .flat()
    .filter((value) => typeof value === "string" && value.length > 2) as string[];
  return ({ store, source }) => {
    const isAside = !readElsewhere.includes(source) && written.some((table) => table !== source);
    if (store !== "sql") return store === "command" && isAside;
    const isInserted = stepsOf(deliveries, execution).some(({ verb, writes }) => verb === "INSERT" && writes.includes(source));
    const quotesEvent = execution.state!.tables[source]?.rows.some((row) => texts.some((text) => row.includes(text))) === true;
    return isInserted && quotesEvent && (isRecognized || isAside);
  };
}
