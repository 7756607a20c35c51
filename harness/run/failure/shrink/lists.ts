/** Removes operations and faults: all at once, in ever smaller chunks, singly, and finally in pairs. */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { PlannedOperation } from "../../../workloads/workload.ts";
import { plannedUs } from "../../../worlds/servers/postponed.ts";
import type { Candidate, Search } from "./search.ts";

export type List = "faults" | "operations";
type Part = PlannedFault | PlannedOperation;
type Tries = (candidate: Candidate, act: string) => boolean;

/** The maximum number of parts for pairwise removal. Beyond it there are too many pairs. */
const maxPaired = 6;

/**
 * Removes faults without an effect, and parts that begin after the violation. A liveness violation is at the very end of the run.
 */
export function removeIrrelevantParts(search: Search): void {
  const at = search.run.violation!.atUs;
  const { operations, faults, healAtUs } = search.best.plan;
  const { effects } = search.run;
  const effective = faults.filter(({ id }) => (effects[id] ?? 0) > 0);
  if (effective.length < faults.length) search.accepts(search.with({ faults: effective }));
  const left = search.best.plan.faults;
  const early = { operations: operations.filter((op) => op.atUs <= at), faults: left.filter((fault) => fault.atUs <= at) };
  if (early.operations.length === operations.length && early.faults.length === left.length && healAtUs <= at + 1) return;
  if (!search.accepts(search.with({ ...early, healAtUs: Math.min(healAtUs, at + 1) }))) search.accepts(search.with(early));
}

/**
 * Bisects for the earliest time at which the plan can end. Up to that time such a candidate is the same run, so it keeps damage that
 * was done early and noticed late. Any other removal changes the timing of a Linux server, and often loses the failure by chance.
 */
export function endEarlier(search: Search, bisections = 6): void {
  const { operations, faults, healAtUs } = search.best.plan;
  let [passesUs, failsUs] = [Math.min(healAtUs, ...[...operations, ...faults].map(({ atUs }) => atUs)), healAtUs];
  for (let i = 0; i < bisections && !search.over; i++) {
    const endUs = Math.floor((passesUs + failsUs) / 2);
    const early = {
      operations: operations.filter(({ atUs }) => atUs < endUs),
      faults: faults.filter((fault) => (plannedUs(fault) ?? fault.atUs) < endUs),
      healAtUs: endUs,
    };
    if (search.accepts(search.with(early))) failsUs = endUs;
    else passesUs = endUs;
  }
}

/** Delta debugging: removes ever smaller chunks until no single part can be removed. */
export function reduceList(search: Search, which: List, tries: Tries = (candidate, act) => search.once(act, candidate)): void {
  removeChunks(search, which, tries);
  removeSingleParts(search, which, tries);
}

/** The first phase of `reduceList`: removes several parts at a time. */
export function removeChunks(search: Search, which: List, tries: Tries = (candidate, act) => search.once(act, candidate)): void {
  const items = (): readonly Part[] => search.best.plan[which];
  const takes = (gone: readonly Part[]): boolean => without(search, which, gone, tries);
  if (items().length === 0 || takes(items())) return;
  // A failure needs few parts as a rule: whole halves go first.
  for (let halved = true; halved && items().length > 3;) {
    const middle = items().length >> 1;
    halved = takes(items().slice(0, middle)) || takes(items().slice(middle));
  }
  for (let size = Math.max(1, items().length >> 2); size > 1; size = Math.ceil(size / 2)) sweep(search, which, size, tries);
}

/** Removes one part at a time until none can be removed. */
export function removeSingleParts(
  search: Search,
  which: List,
  tries: Tries = (candidate, act) => search.once(act, candidate),
): void {
  while (sweep(search, which, 1, tries));
}

/** Tries to remove each chunk of `size` parts, last chunk first. Returns whether any was removed. */
function sweep(search: Search, which: List, size: number, tries: Tries): boolean {
  let removed = false;
  const items = (): readonly Part[] => search.best.plan[which];
  for (let start = items().length - size; start > -size; start -= size) {
    const from = Math.max(0, start);
    if (from >= items().length) continue;
    if (without(search, which, items().slice(from, start + size), tries)) removed = true;
  }
  return removed;
}

function without(search: Search, which: List, gone: readonly Part[], tries: Tries): boolean {
  const left = (search.best.plan[which] as readonly Part[]).filter((part) => !gone.includes(part));
  return tries(search.with({ [which]: left }), `without ${gone.map(({ id }) => id).join(", ")}`);
}

/** Tries to remove every pair of parts, because some can only be removed together. */
export function removePairs(search: Search): void {
  for (let again = true; again;) {
    const { faults, operations } = search.best.plan;
    const ids = [...faults, ...operations].map(({ id }) => id);
    if (ids.length > maxPaired) return;
    const two = ids.flatMap((a, i) => ids.slice(i + 1).map((b) => new Set([a, b])));
    again = two.some((gone) => {
      const stays = ({ id }: { readonly id: string }): boolean => !gone.has(id);
      return search.accepts(search.with({ faults: faults.filter(stays), operations: operations.filter(stays) }));
    });
  }
}
