/** Enumerates the schedules of overlapping requests: first those with one preemption where their steps conflict, then the others. */

import type { Activity, Preemption } from "../../../check/checkers/instruments.ts";
import { conflict, footprintOf } from "./conflicts.ts";

/** The requests by their position in the plan's group, in the order of their priority, each with its preemptions. */
export type Interleaving = readonly (readonly [member: number, preemptions: readonly Preemption[]])[];

const maxWaits = 8;
const maxWithTwoPreemptions = 24;

/** At most `count` of the items, spread evenly. */
function spread<Item>(items: readonly Item[], count: number): Item[] {
  return items.length <= count
    ? [...items]
    : Array.from({ length: count }, (_, i) => items[Math.floor((i * items.length) / count)]!);
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

/** The numbers of the steps after which the request pauses, so that another can run. */
function pausesOf({ steps }: Activity): number[] {
  return upTo(steps.length).filter((nth) => nth === steps.length || steps[nth]!.turn !== steps[nth - 1]!.turn);
}

/**
 * Where holding `own` lets `other` come between two of its steps that conflict with it, the most promising first. A hold anywhere else
 * gives the same result as one of these, or as a serial ordering, as long as all state is in the databases.
 */
export function conflictingPoints(own: Activity, other: Activity): Preemption[] {
  const { steps } = own;
  const footprint = footprintOf(other);
  const conflicts = steps.map((step) => conflict(step, footprint));
  const pauses = pausesOf(own);
  const scored = pauses.slice(0, -1).flatMap((after, i) => {
    const next = steps.slice(after, pauses[i + 1]);
    // Requests take turns on a connection that they share, so every hold there gives another interleaving.
    const sharesConnection = steps[after - 1]!.kind === "command";
    // The pool of an embedded database often has one connection, which a held request keeps. The two then alternate, one statement
    // each, so they meet only if the first is held early.
    if (i === 0 && steps[0]!.from === steps[0]!.to && conflicts.slice(after).filter(Boolean).length > 1)
      return [{ after, score: 2 }];
    if (!sharesConnection && !(conflicts.slice(0, after).includes(true) && conflicts.slice(after, pauses[i + 1]).includes(true)))
      return [];
    const earlier = steps.slice(0, after);
    const isFirstWrite = next.some(({ writes }) =>
      writes.some(
        (name) => earlier.some(({ reads }) => reads.includes(name)) && !earlier.some((step) => step.writes.includes(name)),
      ),
    );
    return [{ after, score: isFirstWrite ? 2 : Number(next.some(({ writes }) => writes.length > 0)) }];
  });
  return scored.sort((a, b) => b.score - a.score).map(({ after }) => ({ after }));
}

/** Every point at which the request can be held. */
function allPoints(activity: Activity): Preemption[] {
  const pauses = pausesOf(activity);
  const isRemote = (nth: number): boolean => activity.steps[nth - 1]!.from !== activity.steps[nth - 1]!.to;
  return [
    ...pauses.map((after) => ({ after })),
    ...upTo(activity.steps.length)
      .filter(isRemote)
      .map((before) => ({ before })),
    // In a request with steps, most waits lie between two of them.
    ...spread(upTo(activity.steps.length === 0 ? activity.waits : Math.min(activity.waits, 2)), maxWaits).map((wait) => ({
      wait,
    })),
  ];
}

/** `activities`: what each request does when it runs first. `isSymmetric`: the two requests are the same. */
export function interleavingsOf(
  activities: readonly Activity[],
  { isSymmetric, hasHiddenState }: { readonly isSymmetric: boolean; readonly hasHiddenState: boolean },
): { readonly likely: Interleaving[]; readonly further: Interleaving[] } {
  const [own, other] = activities as [Activity, Activity];
  const likelyPoints = (activity: Activity, against: Activity): Preemption[] => {
    const points = conflictingPoints(activity, against);
    const known = new Set(points.map((point) => JSON.stringify(point)));
    const isOpaque = hasHiddenState || activity.steps.length === 0 || activity.files.writes.length > 0;
    return isOpaque ? [...points, ...allPoints(activity).filter((point) => !known.has(JSON.stringify(point)))] : points;
  };
  const sides = (
    isSymmetric
      ? [[0, 1]]
      : [
          [0, 1],
          [1, 0],
        ]
  ) as readonly (readonly [number, number])[];
  const ofSide = ([first, second]: readonly [number, number]) => {
    const points = likelyPoints(activities[first]!, activities[second]!);
    const otherPoints = likelyPoints(activities[second]!, activities[first]!);
    const known = new Set(points.map((point) => JSON.stringify(point)));
    const rest = allPoints(activities[first]!).filter((point) => !known.has(JSON.stringify(point)));
    const third: Interleaving = activities.length > 2 ? [[2, []]] : [];
    const once = (point: Preemption): Interleaving => [[first, [point]], [second, []], ...third];
    const twice = points.flatMap((point) =>
      otherPoints.map((later): Interleaving => [[first, [point]], [second, [later]], ...third]),
    );
    return {
      likely: points.map(once),
      further: [...spread(twice, maxWithTwoPreemptions / sides.length), ...spread(rest, maxWaits).map(once)],
    };
  };
  const [one, mirrored] = sides.map(ofSide);
  const alternate = (a: readonly Interleaving[], b: readonly Interleaving[] = []): Interleaving[] =>
    upTo(Math.max(a.length, b.length)).flatMap((nth) => [a[nth - 1], b[nth - 1]].filter((item) => item !== undefined));
  const likely = alternate(one!.likely, mirrored?.likely);
  const further = alternate(one!.further, mirrored?.further);
  // Requests that never pause between their steps are still overlapped once.
  const fallback: Interleaving = activities.map((_, member) => [
    member,
    member > 0 ? [] : [allPoints(own)[0] ?? allPoints(other)[0] ?? { wait: 1 }],
  ]);
  return { likely: likely.length > 0 ? likely : [fallback], further };
}
