/** Orders the pairs of a search, so that one with little time or budget tries the likeliest races first. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { footprintOf } from "./conflicts.ts";

/**
 * Rates how `own` goes on after it has read, without a lock, a table that `other` writes. 3: it changes rows of that table. 2: it inserts
 * into it, which a unique index often guards. 1: it writes other tables, or holds a lock on another. 0: there is no such read and write.
 * A step that locks rows lists their table as written.
 */
export function suspicionOf({ steps }: Activity, other: Activity): number {
  const contested = footprintOf(other).writes;
  const locked = new Set<string>();
  let suspicion = 0;
  for (const [i, { reads, writes, commits }] of steps.entries()) {
    for (const table of writes) locked.add(table);
    const unlocked = reads.filter((table) => contested.includes(table) && !locked.has(table));
    const later = unlocked.length === 0 ? [] : steps.slice(i + 1).filter((step) => step.writes.length > 0);
    const dependent = locked.size > 0 ? undefined : later.find((step) => step.writes.some((table) => unlocked.includes(table)));
    const rating = dependent === undefined ? Math.min(later.length, 1) : /^insert/i.test(dependent.verb) ? 2 : 3;
    suspicion = Math.max(suspicion, rating);
    if (commits) locked.clear();
  }
  return suspicion;
}

/** The first round over so few pairs is soon over, so they keep their order, and with it the seeds of their findings. */
const fewPairs = 20;

interface Ranked {
  readonly first: string;
  readonly second: string;
  readonly suspicion?: number;
}

/**
 * The most suspicious first, and otherwise in the given order. There can be far more suspicious pairs than operations, so only one for
 * each operation comes before the unsuspicious pairs of an operation with itself. Otherwise the budget might never reach those operations.
 * Pairs without a rating stay in front.
 */
export function bySuspicion<Pair extends Ranked>(pairs: readonly Pair[]): Pair[] {
  const rated = pairs.filter(({ suspicion }) => suspicion !== undefined).sort((a, b) => b.suspicion! - a.suspicion!);
  if (rated.length <= fewPairs) return [...pairs];
  const mixed = rated.filter(({ first, second }) => first !== second);
  const deferred = new Set(mixed.slice(rated.length - mixed.length));
  return [
    ...pairs.filter(({ suspicion }) => suspicion === undefined),
    ...rated.filter((pair) => !deferred.has(pair)),
    ...deferred,
  ];
}
