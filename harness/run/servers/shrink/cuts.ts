/**
 * Chooses the large cuts with which the shrinking of Linux servers begins. Their runs take seconds, and any change alters the timing of all
 * that follows, so a cut often passes by chance. Each fault therefore has a probability of being needed, which grows whenever a plan without it
 * passes, and a cut removes the set with the largest expected gain (Wang et al., "Probabilistic Delta Debugging", 2021).
 *
 * The next cut depends only on the best plan and on the cuts before it. So several can be run at once, on the assumption that they will pass.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import { Chance } from "../../../planner/common/chance.ts";
import { leaps } from "../../failure/shrink/leaps.ts";
import { type Best, type Candidate, partsOf } from "../../failure/shrink/search.ts";
import { type ChainBelief, firstChainBelief, nextChainCut } from "./chain-cuts.ts";

/** What has been learnt so far. */
export interface Belief {
  /** By the fault's id: the probability that the failure needs it. */
  readonly needs: ReadonlyMap<string, number>;
  /** How many cuts were chosen, and how many of the latest have passed. */
  readonly count: number;
  readonly rejected: number;
  /** The names of the cuts that were chosen for the best plan. */
  readonly tried: ReadonlySet<string>;
  /** For a plan of the reactive search, whose own cuts come first. */
  readonly chain: ChainBelief | undefined;
}

export interface Cut {
  readonly candidate: Candidate;
  /** The belief if it keeps the failure. */
  readonly ifAccepted: Belief;
  /** The belief if it passes. */
  readonly ifRejected: Belief;
}

/** How many faults a failure usually needs. */
const usualNeeds = 2.5;
/** How often the failure recurs after a cut that has removed nothing needed. */
const recurrence = 0.35;
/** Keeps a fault that was blamed by chance among those that are tried. */
const maxNeed = 0.9;
/** A plan of this size is left to the ordinary steps of shrinking, and so is one after this many rejected cuts. */
const enough = { faults: 3, operations: 8, rejected: 30 } as const;
/** A chain of more parts that loses the failure in so many cuts in a row depends on timing after all, and gets the other cuts instead. */
const fragileChain = { parts: 20, rejected: 8 } as const;
const weights = { lostData: 10, stopsNode: 4, other: 2, delay: 1 } as const;

/** `lossy`: the ids of the faults that lost data. `isChain`: the reactive search has played the plan. */
export function firstBelief({ best, prepared }: Best, lossy: readonly string[], isChain: boolean): Belief {
  const weightOf = ({ id, fault, params }: PlannedFault): number => {
    const { stopsNode, destroysState, delaysGoroutines } = prepared.faults.get(fault)?.traits ?? {};
    if (lossy.includes(id) || destroysState === true) return weights.lostData;
    if (stopsNode !== undefined || params["inside"] !== undefined) return weights.stopsNode;
    return delaysGoroutines === true ? weights.delay : weights.other;
  };
  const { faults } = best.plan;
  const sum = faults.reduce((total, fault) => total + weightOf(fault), 0);
  const needs = new Map(faults.map((fault) => [fault.id, Math.min(0.6, (usualNeeds * weightOf(fault)) / sum)]));
  return { needs, count: 0, rejected: 0, tried: new Set(), chain: isChain ? firstChainBelief(best) : undefined };
}

/** The belief after a cut has kept the failure. */
function afterSuccess({ needs, count, chain }: Belief): Belief {
  return { needs, chain, count: count + 1, rejected: 0, tried: new Set() };
}

/** Faults without an effect and parts after the violation go with the next cut, which saves a run. */
function withoutIrrelevantParts({ best, run }: Best): Candidate {
  const { atUs } = run.violation!;
  const { operations, faults } = best.plan;
  const plan = {
    ...best.plan,
    operations: operations.filter((operation) => operation.atUs <= atUs),
    faults: faults.filter((fault) => fault.atUs <= atUs && (run.effects[fault.id] ?? 0) > 0),
  };
  return { ...best, plan };
}

function withoutFaults(base: Candidate, { needs }: Belief, chance: Chance): { candidate: Candidate; needs: Belief["needs"] } {
  const { faults } = base.plan;
  const needOf = ({ id }: PlannedFault): number => needs.get(id) ?? 0.1;
  // The noise keeps faults of equal probability from always going together.
  const ranked = faults.map((fault) => ({ fault, key: needOf(fault) * chance.between(70, 130) })).sort((a, b) => a.key - b.key);
  const gone = new Set<PlannedFault>();
  let noneNeeded = 1;
  for (const { fault } of ranked) {
    const next = noneNeeded * (1 - needOf(fault));
    if ((gone.size + 1) * next <= gone.size * noneNeeded) break;
    gone.add(fault);
    noneNeeded = next;
  }
  const raised = [...gone].map((fault) => [fault.id, Math.min(maxNeed, needOf(fault) / (1 - recurrence * noneNeeded))] as const);
  const candidate = { ...base, plan: { ...base.plan, faults: faults.filter((fault) => !gone.has(fault)) } };
  return { candidate, needs: new Map([...needs, ...raised]) };
}

/** Removes a stretch of the operations, which is shorter the more cuts have passed. */
function withoutOperations(base: Candidate, { rejected }: Belief, chance: Chance): Candidate {
  const { operations } = base.plan;
  const length = Math.ceil((operations.length * chance.between(30, 70)) / (100 + 5 * rejected));
  const from = chance.between(0, operations.length - length);
  return { ...base, plan: { ...base.plan, operations: operations.toSpliced(from, length) } };
}

/** The next cut of the search's best plan; undefined when large cuts are no longer worth their runs. */
export function nextCut(search: Best, belief: Belief): Cut | undefined {
  const base = withoutIrrelevantParts(search);
  const { faults, operations } = base.plan;
  if (belief.chain !== undefined) {
    if (belief.rejected >= fragileChain.rejected && partsOf(base) > fragileChain.parts)
      return nextCut(search, { ...belief, chain: undefined, rejected: 0 });
    const cut = nextChainCut(base, belief.chain);
    if (cut === undefined) return undefined;
    const ifRejected = { ...belief, chain: cut.ifRejected, rejected: belief.rejected + 1 };
    return { candidate: cut.candidate, ifAccepted: afterSuccess(belief), ifRejected };
  }
  const [hasManyFaults, hasManyOperations] = [faults.length > enough.faults, operations.length > enough.operations];
  if ((!hasManyFaults && !hasManyOperations) || belief.rejected >= enough.rejected) return undefined;
  const chance = new Chance("cuts", belief.count, base.networkSeed);
  // Faults come first, since they make a story hard to read.
  const cutsFaults = faults.length > 1 && chance.odds(hasManyFaults ? 75 : 25);
  let { needs } = belief;
  let candidate: Candidate | undefined;
  if (cutsFaults) ({ candidate, needs } = withoutFaults(base, belief, chance));
  // Few cuts keep the failure, so each should gain much. Most operations can stand in for each other.
  if (candidate !== undefined && hasManyOperations && chance.odds(50)) candidate = withoutOperations(candidate, belief, chance);
  if (candidate === undefined && (!hasManyOperations || chance.odds(50))) candidate = chance.pick(leaps)(search, chance);
  if (candidate === undefined || partsOf(candidate) >= partsOf(search.best))
    candidate = hasManyOperations ? withoutOperations(base, belief, chance) : withoutFaults(base, belief, chance).candidate;
  const name = [...candidate.plan.faults, ...candidate.plan.operations].map(({ id }) => id).join();
  // Another seed gives a cut that has passed another chance.
  if (belief.tried.has(name)) candidate = { ...candidate, networkSeed: chance.next() };
  const ifRejected = {
    ...belief,
    needs,
    count: belief.count + 1,
    rejected: belief.rejected + 1,
    tried: new Set([...belief.tried, name]),
  };
  return { candidate, ifAccepted: afterSuccess(belief), ifRejected };
}
