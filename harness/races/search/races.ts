/** The search for races: visits each conflicting pair of operations in turn, and tries a few more of its interleavings each time. */

import type { Activity } from "../../check/checkers/instruments.ts";
import type { PairCoverage } from "../../check/coverage.ts";
import { isRead, isSuccess } from "../call.ts";
import type { SerialChecker } from "../checks/serial-checker.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { noActivity } from "../requests/trials.ts";
import type { AppRunner, Experiment } from "../runner/runner.ts";
import { callOf, plannedRequestOf, preemptionsOf, responseTo } from "../runner/sequence.ts";
import { isListed } from "../settings.ts";
import type { Candidates, RacePlan } from "./candidates.ts";
import { affinityOf } from "./conflicts.ts";
import type { Findings } from "./findings.ts";
import { type Interleaving, interleavingsOf } from "./schedules.ts";

/** A plan whose requests succeed, with the interleavings that are still to be tried. */
interface Open {
  readonly plan: RacePlan;
  readonly judge: SerialChecker;
  readonly interleavings: Interleaving[];
}

interface Pair {
  readonly firsts: readonly WorkingRequest[];
  readonly seconds: readonly WorkingRequest[];
  /** The plans that have not been looked at. */
  plans: Iterator<RacePlan> | undefined;
  /** What is to be tried once those are used up, and what only after all pairs have come that far. */
  likely: Open[];
  readonly further: Open[];
  status: PairCoverage["status"];
  reason: string | undefined;
  interleavings: number;
  /** It has wrong data or no verdict, so more tries would add nothing. */
  isClosed: boolean;
  /** One of its requests was refused after a set-up that succeeded. */
  wasRefused: boolean;
}

export interface Races {
  readonly pairs: readonly PairCoverage[];
  /** Some plans of each pair whose requests succeed. */
  readonly plans: readonly (readonly RacePlan[])[];
  /** Why the search ended before it had tried every schedule with one preemption. */
  readonly cutShortBy: "budget" | "findings" | undefined;
}

const interleavingsPerVisit = 8;
const plansPerVisit = 6;
/** Once there is wrong data to fix and every pair has been tried, the search goes on only for this much work. */
const costAfterFinding = 150;
const maxKeptPlans = 6;

function pairsOf({ known }: Discovery, runner: AppRunner): Pair[] {
  const byOperation = new Map<string, WorkingRequest[]>();
  for (const one of known)
    if (!isListed(runner.settings.exempt, one.template.f))
      byOperation.set(one.template.f, [...(byOperation.get(one.template.f) ?? []), one]);
  const all = [...byOperation.values()];
  const writes = all.filter(([one]) => !isRead(one!.template));
  const reads = all.filter(([one]) => isRead(one!.template));
  const scored = writes.flatMap((firsts, i) =>
    [...writes.slice(i), ...reads].map((seconds) => {
      const affinity = Math.max(
        ...firsts.flatMap((first) => seconds.map((second) => affinityOf(first, second, !runner.rewinds, writes.length))),
      );
      return { firsts, seconds, affinity };
    }),
  );
  // A read that stores something, as one that creates a cart when there is none does, can race with itself.
  const storing = reads
    .filter((some) => some.some(({ activity }) => activity.steps.some(({ kind, commits }) => kind === "sql" && commits)))
    .map((some) => ({ firsts: some, seconds: some, affinity: 1 }));
  return [...scored, ...storing]
    .filter(({ affinity }) => affinity > 0)
    .sort((a, b) => b.affinity - a.affinity)
    .map(({ firsts, seconds }) => ({
      firsts,
      seconds,
      plans: undefined,
      likely: [],
      further: [],
      status: "not-tried",
      reason: undefined,
      interleavings: 0,
      isClosed: false,
      wasRefused: false,
    }));
}

/** The plan with its group in the order of this interleaving, and with its preemptions. */
function scheduled(plan: RacePlan, interleaving: Interleaving): RacePlan {
  const members = plan.filter((one) => preemptionsOf(one) !== undefined);
  const group = interleaving.map(([member, preempt]) => ({ ...members[member]!, op: { ...members[member]!.op, preempt } }));
  return plan.map((one) => group[members.indexOf(one)] ?? one);
}

/** `budget`: in the lab's unit. `maxMembers`: how many requests can overlap. */
export function* searchRaces(
  runner: AppRunner,
  discovery: Discovery,
  candidates: Candidates,
  findings: Findings,
  budget: number,
  maxMembers: number,
): Experiment<Races> {
  const maxCost = runner.cost + budget;
  const pairs = pairsOf(discovery, runner);
  const kept = new Map<Pair, RacePlan[]>();
  let foundAtCost: number | undefined;

  /** Sends the requests one at a time, each of them first once. Undefined unless each succeeds in one of these orderings. */
  function* activitiesOf(pair: Pair, plan: RacePlan, judge: SerialChecker): Experiment<Activity[] | undefined> {
    const setUp = plan.filter((one) => callOf(one).group === undefined && callOf(one).last !== true);
    const members = plan.filter((one) => preemptionsOf(one) !== undefined);
    const last = plan.filter((one) => callOf(one).last === true);
    const activities: (Activity | undefined)[] = members.map(() => undefined);
    for (const order of [members, [members[1]!, members[0]!, ...members.slice(2)]]) {
      const serial = yield* judge.execution({
        actions: [...setUp, ...order].map(plannedRequestOf),
        last: last.map(plannedRequestOf),
      });
      if (!candidates.guessed.has(plan)) findings.addSerialError([...setUp, ...order, ...last], serial);
      if (!setUp.every(({ id }) => isSuccess(responseTo(serial, id)))) return undefined;
      for (const [i, { id }] of members.entries()) {
        if (isSuccess(responseTo(serial, id)) && (activities[i] === undefined || order[0]!.id === id))
          activities[i] = serial.activities.get(id) ?? noActivity;
      }
    }
    if (members.length > 2) activities[2] = activities[0];
    pair.wasRefused ||= activities.includes(undefined);
    return activities.includes(undefined) ? undefined : (activities as Activity[]);
  }

  /** The next plan of the pair whose requests succeed. */
  function* open(pair: Pair): Experiment<Open | undefined> {
    for (let tried = 0; tried < plansPerVisit && pair.plans !== undefined && runner.cost < maxCost; tried++) {
      const { value: plan, done } = pair.plans.next();
      if (done === true) pair.plans = undefined;
      const judge = findings.newChecker();
      const activities = done === true ? undefined : yield* activitiesOf(pair, plan, judge);
      if (activities === undefined) continue;
      kept.set(pair, [...(kept.get(pair) ?? []), plan].slice(0, maxKeptPlans));
      const [one, other] = (plan as RacePlan)
        .filter((member) => preemptionsOf(member) !== undefined)
        .map((member) => JSON.stringify({ ...callOf(member), server: 0 }));
      const { likely, further } = interleavingsOf(activities, { isSymmetric: one === other, hasHiddenState: !runner.rewinds });
      if (activities.length > 2)
        return { plan, judge, interleavings: [...likely.slice(0, 2), ...further].slice(0, interleavingsPerVisit) };
      if (further.length > 0) pair.further.push({ plan, judge, interleavings: further });
      return { plan, judge, interleavings: likely };
    }
    return undefined;
  }

  function* visit(pair: Pair): Experiment<void> {
    // New plans and what is left of earlier ones take turns.
    const isResuming =
      pair.likely.length > 0 && (pair.plans === undefined || pair.interleavings % (2 * interleavingsPerVisit) === 0);
    const work = isResuming ? pair.likely.shift() : yield* open(pair);
    for (const interleaving of work?.interleavings.splice(0, interleavingsPerVisit) ?? []) {
      const result = yield* findings.attempt(scheduled(work!.plan, interleaving), work!.judge);
      if (result.status === "void") continue;
      pair.interleavings++;
      if (pair.status !== "failed") pair.status = result.status === "server-error" ? "failed" : result.status;
      if (result.status === "unknown") pair.reason = result.reason;
      pair.isClosed = result.status === "failed" || result.status === "unknown";
      if (pair.isClosed) return;
    }
    if (work !== undefined && work.interleavings.length > 0) pair.likely.push(work);
  }

  /** Visits the pairs round by round. Returns why it stopped early, if it did. */
  function* visitAll(): Experiment<Races["cutShortBy"]> {
    const isOpen = ({ plans, likely, isClosed }: Pair): boolean => !isClosed && (plans !== undefined || likely.length > 0);
    for (let round = 0; pairs.some(isOpen); round++) {
      for (const pair of pairs.filter(isOpen)) {
        if (runner.cost >= maxCost) return "budget";
        if (findings.all.some(({ kind }) => kind === "wrong-data")) foundAtCost ??= runner.cost;
        if (round > 0 && runner.cost >= (foundAtCost ?? Number.POSITIVE_INFINITY) + costAfterFinding) return "findings";
        yield* visit(pair);
      }
    }
    return undefined;
  }

  for (const pair of maxMembers < 2 ? [] : pairs) pair.plans = candidates.ofPair(pair.firsts, pair.seconds, false);
  const cutShortBy = yield* visitAll();
  // Two operations that never both succeed from one state cannot race.
  const isImpossible = (pair: Pair): boolean =>
    pair.wasRefused && pair.plans === undefined && !kept.has(pair) && pair.firsts !== pair.seconds;
  const possible = pairs.filter((pair) => !isImpossible(pair));
  if (cutShortBy === undefined && !findings.all.some(({ kind }) => kind === "wrong-data")) {
    for (const pair of possible) {
      pair.likely = pair.further.slice(0, 3);
      if (maxMembers > 2 && kept.has(pair)) pair.plans = candidates.ofPair(pair.firsts, pair.seconds, true);
    }
    yield* visitAll();
  }
  const whyNotTried = (pair: Pair): string =>
    maxMembers < 2
      ? "the scenario has only one client"
      : pair.plans === undefined
        ? "its requests did not succeed again"
        : cutShortBy === "findings"
          ? "the search ended early because of its findings"
          : "the budget ended";
  return {
    pairs: possible.map((pair) => {
      const { firsts, seconds, status, interleavings, reason = status === "not-tried" ? whyNotTried(pair) : undefined } = pair;
      return {
        first: firsts[0]!.template.f,
        second: seconds[0]!.template.f,
        status,
        interleavings,
        ...(reason !== undefined && { reason }),
      };
    }),
    plans: [...kept.values()],
    cutShortBy,
  };
}
