/** Selects the invariants to print from all that held: the strongest, covering as many different facts as possible. */

import { type Before, type InvariantShape, perOf, splitValue } from "../../../check/invariants/shapes.ts";

export interface Suggestion {
  readonly shape: InvariantShape;
  /** How often something happened that could have broken it, and in how many runs. */
  times: number;
  runs: number;
}

/** An invariant that few runs exercised may hold by luck: it needs one run in so many, and so many runs at least. */
const rarest = 5;
const fewestRuns = 10;

/** The shape and what it is about, without further keys. */
function subjectOf(shape: InvariantShape): string {
  const further = ["name", "per", "once", "within", "strictly", "by"];
  return Object.entries(shape)
    .filter(([key]) => !further.includes(key))
    .flat()
    .join(" ");
}

/** The fact or the field of the state that an invariant binds. */
function topicOf(shape: InvariantShape): string {
  const first = String(Object.values(shape)[0]);
  return "agree" in shape || "only-grows" in shape || "equal-at-end" in shape ? (splitValue(first).fact ?? first) : first;
}

const hasKeysOf = (one: InvariantShape, other: InvariantShape): boolean => perOf(other).every((key) => perOf(one).includes(key));

/** Whether every run that keeps the first invariant keeps the second. */
export function implies(one: InvariantShape, other: InvariantShape): boolean {
  if (subjectOf(one) !== subjectOf(other)) return false;
  if ("before" in one) return hasKeysOf(one, other) && ("by" in one || !("by" in other));
  if (!hasKeysOf(other, one) || ("after" in one && !hasKeysOf(one, other))) return false;
  const isStrict = (shape: InvariantShape) =>
    ("once" in shape && shape.once === true) || ("strictly" in shape && shape.strictly === true);
  const reach = (shape: InvariantShape) =>
    ["incarnation", "node", "cluster"].indexOf(("within" in shape && shape.within) || "node");
  return (isStrict(one) || !isStrict(other)) && reach(one) >= reach(other);
}

/** Whether two others say the same by way of a fact in between. */
function isShortcut(shape: Before, all: readonly Before[]): boolean {
  const steps = all.filter((step) => step !== shape && hasKeysOf(step, shape));
  const between = steps.flatMap(({ before, always }) => (before === shape.before ? [always] : []));
  return steps.some((last) => between.includes(last.before) && implies({ ...last, before: shape.before }, shape));
}

/** The well exercised ones that no others imply. */
function strongest(alive: readonly Suggestion[], runs: number): readonly Suggestion[] {
  const exercised = alive.filter((one) => one.runs >= Math.max(fewestRuns, runs / rarest));
  const strong = exercised.filter((one) => !exercised.some((other) => other !== one && implies(other.shape, one.shape)));
  const befores = strong.flatMap(({ shape }) => ("before" in shape ? [shape] : []));
  return strong.filter(({ shape }) => !("before" in shape && isShortcut(shape, befores)));
}

/** How much less an invariant is likely to tell: each further key narrows it, and two facts often follow each other by chance. */
function looseness(shape: InvariantShape): number {
  if ("before" in shape) return shape.by === undefined ? 3 : 0;
  return "after" in shape ? 3 : 2 * Math.max(0, perOf(shape).length - 1);
}

/** At most `max`, the best first. An invariant ranks lower for each chosen one of its shape, its topic or its subject. */
export function best(alive: readonly Suggestion[], runs: number, max: number): readonly Suggestion[] {
  const left = strongest(alive, runs)
    .toSorted((a, b) => b.runs - a.runs || b.times - a.times)
    .map((one) => ({ one, cost: looseness(one.shape) }));
  const chosen: Suggestion[] = [];
  while (chosen.length < max && left.length > 0) {
    const next = left.reduce((smallest, other) => (other.cost < smallest.cost ? other : smallest));
    left.splice(left.indexOf(next), 1);
    chosen.push(next.one);
    for (const other of left) {
      const shares = (of: (shape: InvariantShape) => unknown): number => Number(of(other.one.shape) === of(next.one.shape));
      other.cost += shares((shape) => Object.keys(shape)[0]) + shares(topicOf) + 2 * shares(subjectOf);
    }
  }
  return chosen;
}
