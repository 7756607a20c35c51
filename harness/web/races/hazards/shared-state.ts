/**
 * Two requests that store nothing can affect each other only through the memory of their process, as when a module keeps the current
 * user in a variable. Neither may then get data that belongs to the other's response.
 */

import type { NodeId } from "../../../protocol.ts";
import { cut, formatData } from "../../../text/data.ts";
import { notTested } from "../../../text/notes.ts";
import { isServerError, isSuccess, nameOf } from "../call.ts";
import { Comparer } from "../compare/comparer.ts";
import { GeneratedValues } from "../compare/generated-values.ts";
import { scalarsOf } from "../compare/values.ts";
import { type RequestTemplate, sendersOfPair } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, plannedRequestOf, preemptionsOf, responseTo, sequenceOf } from "../runner/sequence.ts";
import { planOf, type RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";
import { scheduled } from "../search/races.ts";
import { interleavingsOf } from "../search/schedules.ts";
import { describeSent, examine, type Judge, type Judgement } from "./hazard.ts";

const maxSchedules = 3;
/** A response that is chosen at random must not look constant by chance. */
const variations = [0, 1, 2, 3, 4];

const membersOf = (plan: RacePlan): RacePlan => plan.filter((one) => preemptionsOf(one) !== undefined);

export const isReadOnlyPlan = (plan: RacePlan): boolean => plan.some((one) => callOf(one).readOnly === true);

/** Two requests of one operation to the same node: first with users, items and values of their own, then with more in common. */
export function readPairsOf(
  template: RequestTemplate,
  { trials }: Discovery,
  clients: readonly NodeId[],
  sharesUser: boolean,
): RacePlan[] {
  return [2, 1, 0].map((distance) => {
    const builder = trials.newBuilder();
    const senders = sendersOfPair(template, template, trials.user, distance > 0 && trials.user !== undefined && !sharesUser);
    const requests = senders.map((user, i) => {
      if (distance > 0) builder.forget();
      builder.style = { hasOwnValues: i > 0 && distance > 1 };
      builder.pick = distance > 1 ? i : 0;
      return builder.make(template, user, { ...builder.style, word: builder.word() });
    });
    for (const [i, { call, resources }] of requests.entries())
      builder.add(template, senders[i], { call: { ...call, group: 1, preempt: [] }, resources });
    return planOf(builder, clients);
  });
}

function executeSerially(plan: RacePlan, order: RacePlan, variation = 0): Experiment<Execution> {
  const actions = [...plan.filter((one) => !order.includes(one)), ...order].map(plannedRequestOf);
  return execute({ actions, last: [] }, { variation });
}

/** Overlaps the first of the plans whose requests succeed. */
export function* searchSharedState(
  runner: AppRunner,
  findings: Findings,
  { template }: WorkingRequest,
  plans: readonly RacePlan[],
): Experiment<void> {
  for (const plan of plans) {
    const members = membersOf(plan);
    const serial = yield* executeSerially(plan, members);
    const activities = members.flatMap(({ id }) => (isSuccess(responseTo(serial, id)) ? (serial.activities.get(id) ?? []) : []));
    if (activities.length < 2) continue;
    const { likely } = interleavingsOf(activities, { isSymmetric: true, hasHiddenState: true });
    // The last of them would hold the request before a step after which it has been held already.
    for (const interleaving of likely.slice(0, Math.min(maxSchedules, activities[0]!.steps.length || maxSchedules))) {
      const overlapped = scheduled(plan, interleaving);
      const execution = yield* execute(sequenceOf(overlapped));
      if (members.map(({ id }) => responseTo(execution, id)).some((one) => one === undefined || isServerError(one)))
        yield* findings.attempt(overlapped, findings.newChecker());
      if (leakOf(members, execution, [serial], () => false) === undefined) continue;
      const marked = overlapped.map((one) => (preemptionsOf(one) ? { ...one, op: { ...one.op, readOnly: true } } : one));
      if (yield* examine(runner, findings, judgeSharedState, marked, execution)) return;
    }
    return;
  }
  findings.notes.add(notTested(`${nameOf(template.f)} with itself, because two of its requests did not succeed in a row`));
}

/** The words of a response by field, so that a part of a page or a text counts too. */
function wordsOf(execution: Execution, id: string): Map<string, Set<string>> {
  const response = responseTo(execution, id);
  const fields = isSuccess(response) ? [...scalarsOf(response!.body)] : [];
  return new Map(fields.map(([field, values]) => [field, new Set(values.join(" ").match(/[\p{L}\p{N}]+/gu))]));
}

interface Leak {
  /** The position of the request that got the word. */
  readonly receiver: number;
  readonly field: string;
  readonly word: string;
}

/** A word in one response that, in every serial execution, only the other request gets in that field. */
function leakOf(
  members: RacePlan,
  execution: Execution,
  serials: readonly Execution[],
  isIgnored: (field: string) => boolean,
): Leak | undefined {
  const expected = members.map(({ id }) => serials.map((serial) => wordsOf(serial, id)));
  for (const [receiver, { id }] of members.entries()) {
    for (const [field, words] of wordsOf(execution, id)) {
      const countOf = (member: number, word: string): number =>
        expected[member]!.filter((one) => one.get(field)?.has(word)).length;
      const word = [...words].find((one) => countOf(receiver, one) === 0 && countOf(1 - receiver, one) === serials.length);
      if (word !== undefined && !isIgnored(field)) return { receiver, field, word };
    }
  }
  return undefined;
}

export const judgeSharedState: Judge = function* ({ settings }, plan, execution): Experiment<Judgement> {
  const members = plan.filter((one) => callOf(one).readOnly === true);
  const source = callOf(members[0]!).f;
  if (members.length !== 2)
    return `${nameOf(source)}, because exactly 2 requests must have \`readOnly: true\`, and the plan has ${members.length}`;
  const comparer = new Comparer(settings, new GeneratedValues());
  const serials: Execution[] = [];
  let leak: Leak | undefined;
  for (const variation of variations) {
    const serial = yield* executeSerially(plan, variation % 2 === 0 ? members : members.toReversed(), variation);
    if (!members.every(({ id }) => isSuccess(responseTo(serial, id))))
      return `${nameOf(source)} with itself, because its requests did not succeed one at a time`;
    serials.push(serial);
    leak = leakOf(members, execution, serials, (field) => comparer.isListedAsIgnored({ source, field }));
    if (leak === undefined) return undefined;
  }
  const { receiver, field, word } = leak!;
  const causes = [members[1 - receiver]!, members[receiver]!];
  const [other, own] = causes.map((one) => describeSent(one, execution));
  return {
    kind: "wrong-data",
    sentence: `data of another request: the response to ${own} has ${cut(formatData(word), 40)}${field === "" ? "" : ` in ${field}`}, which belongs to the overlapping ${other}`,
    causes,
    remedy: "keep the data of a request in arguments or in its own context, not in a variable or an object that requests share",
  };
};
