/** What a search on real processes could not test: it sees requests only at their statements, and the app may take one at a time. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import type { PairCoverage } from "../../../check/coverage.ts";
import type { NodeId } from "../../../protocol.ts";
import { notTested } from "../../../text/notes.ts";
import { isRead } from "../call.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { preemptionsOf, sequenceOf } from "../runner/sequence.ts";
import type { Candidates } from "./candidates.ts";
import { conflict, footprintOf } from "./conflicts.ts";
import type { Races } from "./races.ts";

const maxOtherOperations = 4;
const reasons = {
  noStatement: "neither sends a statement at which it could be held; the app must reach its database at node.address()",
  neverOverlapped:
    "requests never overlapped: while one was held, no other reached the database; give the app more than one worker or thread, and a pool of at least two connections",
};

export function notesOnRealProcesses(state: Snapshot | undefined): string[] {
  return [
    "on real processes clocks cannot be shifted, so times within about a minute count as equal",
    notTested("outgoing calls are not compared on real processes"),
    ...(state?.background?.statements ?? []).map(
      (text) => `not held, because the app also sends it while it is idle: ${text.slice(0, 120)}`,
    ),
  ];
}

/** Takes back the pass of each pair whose requests were in fact executed one after the other. */
export function* withoutEmptyPasses(
  races: Races,
  runner: AppRunner,
  { known }: Discovery,
  candidates: Candidates,
): Experiment<Races> {
  const tried = new Set<string>();

  /** A lock in the app keeps the requests of a pair apart too, but it lets other operations through. */
  function* canBeOverlapped(own: WorkingRequest, database: NodeId): Experiment<boolean> {
    const key = `${own.template.f} ${database}`;
    const others = known
      .filter(({ template, activity }) => template.f !== own.template.f && activity.steps.some(({ to }) => to === database))
      .sort((a, b) => Number(isRead(b.template)) - Number(isRead(a.template)));
    const preempt = [{ after: 1 + own.activity.steps.findIndex(({ to }) => to === database) }];
    for (const other of tried.has(key) ? [] : others.slice(0, maxOtherOperations)) {
      if (runner.overlaps.has(key)) break;
      const plan = candidates.ofPair([own], [other], false).next();
      if (plan.done === true) continue;
      const first = plan.value.find((one) => preemptionsOf(one) !== undefined);
      yield* execute(sequenceOf(plan.value.map((one) => (one === first ? { ...one, op: { ...one.op, preempt } } : one))));
    }
    tried.add(key);
    return runner.overlaps.has(key);
  }

  function* checked(pair: PairCoverage): Experiment<PairCoverage> {
    const [first, second] = [pair.first, pair.second].map((f) => known.find(({ template }) => template.f === f)!) as [
      WorkingRequest,
      WorkingRequest,
    ];
    if (first.activity.steps.length + second.activity.steps.length === 0)
      return { ...pair, status: "not-tried", interleavings: 0, reason: reasons.noStatement };
    for (const [own, other] of [
      [first, second],
      [second, first],
    ] as const)
      for (const database of databasesOfRaces(own, other))
        if (!(yield* canBeOverlapped(own, database)))
          return { ...pair, status: "unknown", interleavings: 0, reason: reasons.neverOverlapped };
    return pair;
  }

  const pairs: PairCoverage[] = [];
  for (const pair of races.pairs) pairs.push(pair.status === "held" ? yield* checked(pair) : pair);
  return { ...races, pairs };
}

/** Like `withoutEmptyPasses`, when there is no time to find out why the requests of a pair did not overlap. */
export function withoutUnprovenPasses(races: Races, { overlaps }: AppRunner, { known }: Discovery): Races {
  const wasOverlapped = (own: WorkingRequest, other: WorkingRequest): boolean =>
    [...databasesOfRaces(own, other)].every((database) => overlaps.has(`${own.template.f} ${database}`));
  const requestOf = (f: string): WorkingRequest => known.find(({ template }) => template.f === f)!;
  const pairs = races.pairs.map((pair): PairCoverage => {
    const [first, second] = [requestOf(pair.first), requestOf(pair.second)];
    const hasSteps = first.activity.steps.length + second.activity.steps.length > 0;
    if (pair.status !== "held" || (hasSteps && wasOverlapped(first, second) && wasOverlapped(second, first))) return pair;
    return { ...pair, status: "not-tried", interleavings: 0, reason: hasSteps ? "the time ran out" : reasons.noStatement };
  });
  return { ...races, pairs };
}

/** The databases in which two steps of `own` conflict with `other`, so that it matters whether a request can come between them. */
export function databasesOfRaces(own: Pick<WorkingRequest, "activity">, other: Pick<WorkingRequest, "activity">): Set<NodeId> {
  const footprint = footprintOf(other.activity);
  const databases = own.activity.steps.filter((step) => conflict(step, footprint)).map(({ to }) => to);
  return new Set(databases.filter((database, i) => databases.indexOf(database) < i));
}
