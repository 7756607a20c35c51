/** Orders the pairs of a search, so that one with little time or budget tries the likeliest races first. */

import type { Activity } from "../../check/checkers/instruments.ts";
import { footprintOf } from "./conflicts.ts";

/**
 * 2 if `own` reads, without a lock, a table that `other` writes, and later writes it too. 1 if it later writes only other tables, or if
 * it may hold a lock on another table by then. Otherwise 0. A step that locks rows lists their table as written.
 */
export function suspicionOf({ steps }: Activity, other: Activity): number {
  const contested = footprintOf(other).writes;
  const locked = new Set<string>();
  let suspicion = 0;
  for (const [i, { reads, writes, commits }] of steps.entries()) {
    for (const table of writes) locked.add(table);
    const unlocked = reads.filter((table) => contested.includes(table) && !locked.has(table));
    const laterWrites = unlocked.length === 0 ? [] : steps.slice(i + 1).flatMap((step) => step.writes);
    if (laterWrites.length > 0) suspicion = 1;
    if (locked.size === 0 && unlocked.some((table) => laterWrites.includes(table))) return 2;
    if (commits) locked.clear();
  }
  return suspicion;
}

interface Ranked {
  readonly first: string;
  readonly second: string;
  readonly suspicion?: number;
}

/**
 * The most suspicious first, and otherwise in the given order. There can be far more suspicious pairs than operations, so only one for
 * each operation comes before the unsuspicious pairs of an operation with itself. Otherwise the budget might never reach those operations.
 */
export function bySuspicion<Pair extends Ranked>(pairs: readonly Pair[]): Pair[] {
  if (pairs.every(({ suspicion = 0 }) => suspicion === 0)) return [...pairs];
  const sorted = pairs.toSorted((a, b) => (b.suspicion ?? 0) - (a.suspicion ?? 0));
  const mixed = sorted.filter(({ first, second }) => first !== second);
  const deferred = new Set(mixed.slice(pairs.length - mixed.length));
  return [...sorted.filter((pair) => !deferred.has(pair)), ...deferred];
}
