/**
 * Coverage-guided search: keeps the plans whose runs did something new, and changes them a little to make the next ones.
 *
 * What counts as new is a pair of handlers that follow each other at a node, each with the kinds of effects that it had.
 *
 * Seeds are divided into slices, and each slice has its own corpus. So a plan depends only on the scenario and the seed, and a shard gives
 * the same runs as the whole campaign. A worker that begins in the middle of a slice repeats the earlier runs of the slice first.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import { finish, hashText, mix, momentOf } from "../../sim/index.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext, Transform } from "../common/context.ts";
import { groupFaults, withFaults } from "../common/groups.ts";
import { movedBy } from "../common/moments.ts";

/**
 * The number of seeds that share a corpus. Several batches' worth would leave workers idle; with fewer, the search
 * learns nothing.
 */
const sliceOfCoverage = 250;
/** The number of runs at the start of a slice that always use a fresh plan. */
const fresh = 20;
/** The maximum size of a corpus. The oldest plan is evicted first. */
const maxKept = 40;

interface CorpusEntry {
  readonly plan: Plan;
  /** The number of new features in the plan's run, halved each time the plan is mutated. */
  energy: number;
}

/** What has happened in the runs of a slice. */
class Slice {
  readonly number: number;
  readonly plans: Plan[] = [];
  readonly corpus: CorpusEntry[] = [];
  private readonly seen = new Set<number>();

  constructor(number: number) {
    this.number = number;
  }

  /** Records the features of a plan's run, and keeps the plan if any is new. */
  learn(plan: Plan, features: ReadonlySet<number>): void {
    let news = 0;
    for (const feature of features) {
      if (this.seen.has(feature)) continue;
      this.seen.add(feature);
      news++;
    }
    if (news === 0) return;
    this.corpus.push({ plan, energy: news });
    if (this.corpus.length > maxKept) this.corpus.shift();
  }
}

/** `other` makes fresh plans. */
export function coverage(context: PlanContext, planOfSeed: (seed: number) => Plan, other: Transform): Transform {
  let slice: Slice | undefined;
  const made = (seed: number): Plan => other(planOfSeed(seed), new Chance("coverage fresh", seed), seed);
  return (_plan, _chance, seed) => {
    const number = Math.floor((seed - 1) / sliceOfCoverage);
    if (slice?.number !== number) slice = new Slice(number);
    const first = number * sliceOfCoverage + 1;
    for (let at = slice.plans.length; at <= seed - first; at++) {
      const before = slice.plans[at - 1];
      if (before !== undefined) slice.learn(before, featuresOf(context, first + at - 1, before));
      const chance = new Chance("coverage", first + at);
      const plan =
        at < fresh || slice.corpus.length === 0 || chance.odds(30)
          ? made(first + at)
          : mutatePlan(context, slice, made(first + at), chance);
      slice.plans.push(plan);
    }
    return slice.plans[seed - first]!;
  };
}

/** What happened in the run of a plan, as hashes. */
export function featuresOf(context: PlanContext, seed: number, plan: Plan): ReadonlySet<number> {
  const roles = new Map(context.scenario.servers.map(({ id, role }) => [id, hashText(role)]));
  const last = new Map<string, number>();
  const counts = new Map<number, number>();
  const features = new Set<number>();
  context.observe(seed, plan, (node, handler, { count, kinds, subjects, details, numbers }) => {
    let hash = mix(roles.get(node.id) ?? 0, hashText(handler));
    let before = 0;
    for (let i = 0; i < count; i++) {
      const moment = momentOf(kinds[i]!, subjects[i], details[i], numbers[i]!);
      const name = moment === undefined ? 0 : mix(hashText(moment.what), hashText(moment.name));
      // Repeated effects count once, so the size of a broadcast does not matter.
      if (name !== 0 && name !== before) hash = mix(hash, name);
      before = name;
    }
    const pair = finish(mix(last.get(node.id) ?? 0, hash));
    last.set(node.id, hash);
    const times = (counts.get(pair) ?? 0) + 1;
    counts.set(pair, times);
    // A pair counts as a separate feature at its 1st, 2nd, 4th, 8th ... occurrence in a run.
    if ((times & (times - 1)) === 0) features.add(finish(mix(pair, times)));
  });
  return features;
}

/** Mutates a plan from the corpus: a few faults are dropped, moved, redrawn, or taken from a fresh plan. */
function mutatePlan(context: PlanContext, slice: Slice, other: Plan, chance: Chance): Plan {
  const total = slice.corpus.reduce((sum, { energy }) => sum + energy, 0);
  let left = chance.between(1, total);
  const parent = slice.corpus.find(({ energy }) => {
    left -= energy;
    return left <= 0;
  })!;
  parent.energy = Math.max(1, parent.energy >> 1);
  const { groups, rest } = groupFaults(context, parent.plan);
  const fresher = new Map(groupFaults(context, other).groups.map((group) => [group.item.id, group.faults]));
  const rate = chance.pick([5, 20, 50]);
  const faults = groups.flatMap(({ item, faults: all }): readonly PlannedFault[] => {
    // A splice: this item as the fresh plan has it.
    if (chance.odds(15)) return fresher.get(item.id) ?? all;
    return all.flatMap((fault) => {
      if (!chance.odds(rate)) return [fault];
      const what = chance.between(0, 3);
      if (what === 0) return [];
      if (what === 1) return [{ ...fault, params: source(context, fault, item.id, chance) }];
      if (what === 2 && fault.moment !== undefined) return [movedBy(fault, chance.between(-2, 2))];
      const forUs = context.source.lasting(chance.next, item.id);
      return [forUs === undefined ? fault : { ...fault, forUs }];
    });
  });
  const operations = chance.odds(20) ? other.operations : parent.plan.operations;
  return { ...withFaults(parent.plan, [...rest, ...faults]), operations };
}

/** Generates another target, but keeps the position of a crash inside its handler. */
function source(context: PlanContext, fault: PlannedFault, item: string, chance: Chance): PlannedFault["params"] {
  const params = context.source.params(chance.next, item);
  const { where } = fault.params;
  const { where: _, ...plain } = params;
  return where === undefined ? plain : { ...plain, where };
}
