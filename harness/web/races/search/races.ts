/** The search for races: visits each conflicting pair of operations in turn, and tries a few more of its interleavings each time. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import type { PairCoverage } from "../../../check/coverage.ts";
import { isSuccess } from "../call.ts";
import type { SerialChecker } from "../checks/serial-checker.ts";
import { noActivity } from "../requests/trials.ts";
import type { AppRunner, Experiment } from "../runner/runner.ts";
import { callOf, plannedRequestOf, preemptionsOf, responseTo } from "../runner/sequence.ts";
import type { RacePlan } from "./candidates.ts";
import type { Findings } from "./findings.ts";
import { bySuspicion } from "./priority.ts";
import { type Interleaving, interleavingsOf } from "./schedules.ts";

/** A plan whose requests succeed, with the interleavings that are still to be tried. */
interface OpenPlan {
  readonly plan: RacePlan;
  readonly checker: SerialChecker;
  /** What each request does when it runs first. */
  readonly activities: readonly Activity[];
  readonly interleavings: Interleaving[];
}

/** Two operations that conflict, or one with itself. */
export interface OperationPair {
  readonly first: string;
  readonly second: string;
  /** Pairs with a higher value are tried first: see `suspicionOf`. */
  readonly suspicion?: number;
  /** The plans in which they overlap, the likeliest to fail first. `withThird`: a third request overlaps them too. */
  plans(withThird: boolean): Iterator<RacePlan>;
  /** Whether the plan has values that are not known to be valid, so that a 5xx without an overlap is no finding. */
  isGuessed(plan: RacePlan): boolean;
  /** Whether the interleaving is tried for this plan. If none is, the likeliest is tried anyway. */
  isWanted?(plan: RacePlan, interleaving: Interleaving, activities: readonly Activity[]): boolean;
  /** What the plan's first request does when it runs first, if that is known. The other one must then succeed when it runs first too. */
  knownActivity?(plan: RacePlan): Activity | undefined;
  /** Whether an ordering that begins with a refusal may end there. The other ordering shows what the second request does by itself. */
  readonly needsFirst?: true;
  /** Whether it is enough to hold the first request, although the two differ. */
  isSymmetric?(plan: RacePlan, activities: readonly Activity[]): boolean;
}

export interface SearchLimits {
  /** In the unit of `AppRunner.cost`. */
  readonly budget: number;
  /** How many requests can overlap. */
  readonly maxMembers: number;
  /** Whether schedules with two preemptions or three requests follow when those with one have found no wrong data. */
  readonly goesDeeper: boolean;
}

/** The state of the search for one pair. */
interface Pair {
  readonly operations: OperationPair;
  /** The plans that have not been looked at. */
  plans: Iterator<RacePlan> | undefined;
  /** What is to be tried once those are used up, and what only after all pairs have come that far. */
  likely: OpenPlan[];
  readonly further: OpenPlan[];
  status: PairCoverage["status"];
  reason: string | undefined;
  interleavings: number;
  /** It has wrong data or no verdict, so more attempts would add nothing. */
  isClosed: boolean;
  /** One of its requests was refused after a set-up that succeeded. */
  wasRefused: boolean;
  /** The visits before the first that found a plan whose requests succeed. */
  emptyVisits: number;
}

export interface Races {
  readonly pairs: readonly PairCoverage[];
  /** Some plans of each pair whose requests succeed. */
  readonly plans: readonly (readonly RacePlan[])[];
  /** Why the search ended before it had tried every schedule with one preemption. */
  readonly cutShortBy: "budget" | "findings" | "time" | undefined;
}

const interleavingsPerVisit = 8;
const plansPerVisit = 6;
/** Once there is wrong data to fix and every pair has been tried, the search goes on only for this much work. */
const costAfterFinding = 150;
const maxKeptPlans = 6;
const endings = {
  budget: "the budget ended",
  findings: "the search ended early because of its findings",
  time: "the time ran out",
};

/** The plan with its group in the order of this interleaving, and with its preemptions. */
export function scheduled(plan: RacePlan, interleaving: Interleaving): RacePlan {
  const members = plan.filter((one) => preemptionsOf(one) !== undefined);
  const group = interleaving.map(([member, preempt]) => ({ ...members[member]!, op: { ...members[member]!.op, preempt } }));
  return plan.map((one) => group[members.indexOf(one)] ?? one);
}

/** `onStart` receives a function that returns the result so far, for when the time runs out. */
export function* searchRaces(
  runner: AppRunner,
  operationPairs: readonly OperationPair[],
  findings: Findings,
  { budget, maxMembers, goesDeeper }: SearchLimits,
  onStart?: (resultSoFar: () => Races) => void,
): Experiment<Races> {
  const costOf = (): number => runner.cost - findings.exemptCost;
  const maxCost = costOf() + budget;
  const pairs = operationPairs.map(
    (operations): Pair => ({
      operations,
      plans: undefined,
      likely: [],
      further: [],
      status: "not-tried",
      reason: undefined,
      interleavings: 0,
      isClosed: false,
      wasRefused: false,
      emptyVisits: 0,
    }),
  );
  const inSearchOrder = bySuspicion(operationPairs).map((one) => pairs[operationPairs.indexOf(one)]!);
  const kept = new Map<Pair, RacePlan[]>();
  // A deadlock or an exhausted pool that was found before this search shortens it, as wrong data does.
  const hasEarlierFinding = goesDeeper && findings.all.some(({ impact }) => impact.severity === "wrong-data");
  let foundAtCost: number | undefined;

  /** Sends the requests one at a time, each of them first once. Undefined unless each succeeds in one of these orderings. */
  function* activitiesOf(pair: Pair, plan: RacePlan, checker: SerialChecker): Experiment<Activity[] | undefined> {
    const setUp = plan.filter((one) => callOf(one).group === undefined && callOf(one).last !== true);
    const members = plan.filter((one) => preemptionsOf(one) !== undefined);
    const last = plan.filter((one) => callOf(one).last === true);
    const activities: (Activity | undefined)[] = members.map(() => undefined);
    const { needsFirst } = pair.operations;
    const known = pair.operations.knownActivity?.(plan);
    const reversed = [members[1]!, members[0]!, ...members.slice(2)];
    activities[0] = known;
    for (const order of known === undefined ? [members, reversed] : [reversed]) {
      const sequence = { actions: [...setUp, ...order].map(plannedRequestOf), last: last.map(plannedRequestOf) };
      const serial = yield* checker.execution(sequence, needsFirst && { needsFirst });
      if (!pair.operations.isGuessed(plan)) findings.addSerialError([...setUp, ...order, ...last], serial);
      if (!setUp.every(({ id }) => isSuccess(responseTo(serial, id)))) return undefined;
      for (const [i, { id, op }] of members.entries()) {
        const response = responseTo(serial, id);
        const isAsPlanned = op["expectsRefusal"] === true ? (response?.status ?? 500) < 500 : isSuccess(response);
        if (isAsPlanned && (activities[i] === undefined || order[0]!.id === id))
          activities[i] = serial.activities.get(id) ?? noActivity;
      }
    }
    if (members.length > 2) activities[2] = activities[0];
    pair.wasRefused ||= activities.includes(undefined);
    return activities.includes(undefined) ? undefined : (activities as Activity[]);
  }

  /** The next plan of the pair whose requests succeed. */
  function* open(pair: Pair): Experiment<OpenPlan | undefined> {
    for (let tried = 0; tried < plansPerVisit && pair.plans !== undefined && costOf() < maxCost; tried++) {
      const { value: plan, done } = pair.plans.next();
      if (done === true) pair.plans = undefined;
      const checker = findings.newChecker();
      const activities = done === true ? undefined : yield* activitiesOf(pair, plan, checker);
      if (activities === undefined) continue;
      kept.set(pair, [...(kept.get(pair) ?? []), plan].slice(0, maxKeptPlans));
      const [one, other] = (plan as RacePlan)
        .filter((member) => preemptionsOf(member) !== undefined)
        .map((member) => JSON.stringify({ ...callOf(member), server: 0 }));
      const isSymmetric = one === other || pair.operations.isSymmetric?.(plan, activities) === true;
      const { likely: all, further } = interleavingsOf(activities, { isSymmetric, hasHiddenState: !runner.rewinds });
      const wanted = all.filter((one) => pair.operations.isWanted?.(plan, one, activities) ?? true);
      const likely = wanted.length > 0 ? wanted : all.slice(0, 1);
      if (activities.length > 2)
        return { plan, checker, activities, interleavings: [...likely.slice(0, 2), ...further].slice(0, interleavingsPerVisit) };
      if (further.length > 0) pair.further.push({ plan, checker, activities, interleavings: further });
      return { plan, checker, activities, interleavings: likely };
    }
    return undefined;
  }

  function* visit(pair: Pair): Experiment<void> {
    // New plans and what is left of earlier ones take turns.
    const isResuming =
      pair.likely.length > 0 && (pair.plans === undefined || pair.interleavings % (2 * interleavingsPerVisit) === 0);
    const work = isResuming ? pair.likely.shift() : yield* open(pair);
    if (!kept.has(pair)) pair.emptyVisits++;
    for (const interleaving of work?.interleavings.splice(0, interleavingsPerVisit) ?? []) {
      const plan = scheduled(work!.plan, interleaving);
      const activities = interleaving.map(([member]) => work!.activities[member]!);
      if (findings.findsEachEffect && pair.status === "failed" && findings.isSettled(plan, activities)) continue;
      const result = yield* findings.attempt(plan, work!.checker);
      if (result.status === "void") continue;
      pair.interleavings++;
      if (pair.status !== "failed") pair.status = result.status === "server-error" ? "failed" : result.status;
      if (result.status === "unknown") pair.reason = result.reason;
      pair.isClosed = (result.status === "failed" && result.goesOn !== true) || result.status === "unknown";
      if (pair.isClosed) return;
    }
    if (work !== undefined && work.interleavings.length > 0) pair.likely.push(work);
  }

  /** Visits the pairs round by round. Returns why it stopped early, if it did. */
  function* visitAll(): Experiment<Races["cutShortBy"]> {
    const isOpen = ({ plans, likely, isClosed }: Pair): boolean => !isClosed && (plans !== undefined || likely.length > 0);
    for (let round = 0; pairs.some(isOpen); round++) {
      for (const pair of inSearchOrder.filter(isOpen)) {
        if (costOf() >= maxCost) return "budget";
        if (findings.all.some(({ kind }) => kind === "wrong-data") || hasEarlierFinding) foundAtCost ??= runner.cost;
        if (round > 0 && !findings.findsEachEffect && runner.cost >= (foundAtCost ?? Number.POSITIVE_INFINITY) + costAfterFinding)
          return "findings";
        yield* visit(pair);
      }
    }
    return undefined;
  }

  // Two operations that never both succeed from one state cannot race.
  const isImpossible = (pair: Pair): boolean =>
    pair.wasRefused && pair.plans === undefined && !kept.has(pair) && pair.operations.first !== pair.operations.second;

  function resultOf(cutShortBy: Races["cutShortBy"]): Races {
    const whyNotTried = (pair: Pair): string =>
      maxMembers < 2
        ? "the scenario has only one client"
        : pair.plans === undefined
          ? "its requests did not succeed again"
          : endings[cutShortBy ?? "budget"];
    return {
      pairs: pairs
        .filter((pair) => !isImpossible(pair))
        .map((pair) => {
          const { operations, status, interleavings, reason = status === "not-tried" ? whyNotTried(pair) : undefined } = pair;
          return {
            first: operations.first,
            second: operations.second,
            status,
            interleavings,
            ...(reason !== undefined && { reason }),
          };
        }),
      // Runs with random timing choose from this list, so it does not depend on the order of the search.
      plans: pairs
        .filter((pair) => kept.has(pair))
        .sort((a, b) => a.emptyVisits - b.emptyVisits)
        .map((pair) => kept.get(pair)!),
      cutShortBy,
    };
  }

  onStart?.(() => resultOf("time"));
  for (const pair of maxMembers < 2 ? [] : pairs) pair.plans = pair.operations.plans(false);
  const cutShortBy = yield* visitAll();
  const possible = pairs.filter((pair) => !isImpossible(pair));
  if (goesDeeper && cutShortBy === undefined && !findings.all.some(({ kind }) => kind === "wrong-data")) {
    for (const pair of possible) {
      pair.likely = pair.further.slice(0, 3);
      if (maxMembers > 2 && kept.has(pair)) pair.plans = pair.operations.plans(true);
    }
    yield* visitAll();
  }
  return resultOf(cutShortBy);
}
