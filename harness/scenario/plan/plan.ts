/**
 * Generates the plan of a run: the operations of its clients, and its faults with all times, targets and parameters. The search
 * strategies in planner/ then change this plan. They must also respect any limit that a new scenario key sets.
 */

import * as fc from "fast-check";
import type { Reruns } from "../../check/checkers/reruns.ts";
import type { Cluster, Fault, Params, PlannedFault, PlannedMoment } from "../../faults/fault.ts";
import type { PlanSource } from "../../planner/common/context.ts";
import { randomFrom } from "../../workloads/random.ts";
import type { FaultItem, Plan, RangeUs, Scenario } from "../../worlds/scenario.ts";
import { askedServers } from "../../worlds/world.ts";
import { type Catalogue, clusterOf, faultOf, workloadOf } from "../catalogue.ts";
import { withMembers } from "./sizes.ts";

/** Plans as a fast-check arbitrary, always generated without bias. It shrinks any plan, even a plan from a file, by removing parts. */
export function planArbitrary(scenario: Scenario, catalogue: Catalogue): fc.Arbitrary<Plan> {
  const { explicit } = scenario;
  return new PlanArbitrary(explicit === undefined ? createGenerator(scenario, catalogue) : () => explicit.plan);
}

/**
 * Generates the plan of each run from a source of whole numbers in 0..2^32-1. Create it once for a scenario and call it once for each run.
 * `index`: the effect that a fault with "every effect" hits in this run (default: the first).
 */
export function planGenerator(
  scenario: Scenario,
  catalogue: Catalogue,
  reruns?: Reruns,
): (next: () => number, index?: number) => Plan {
  const { explicit } = scenario;
  if (explicit !== undefined) return () => explicit.plan;
  const generate = createGenerator(scenario, catalogue, reruns);
  return (next, index) => generate(randomFrom(next), index);
}

/** Generates a single plan. To generate many for one scenario, keep a `planGenerator`. */
export function generatePlan(scenario: Scenario, catalogue: Catalogue, next: () => number): Plan {
  return planGenerator(scenario, catalogue)(next);
}

export function planSource(scenario: Scenario, catalogue: Catalogue, reruns?: Reruns): PlanSource {
  const workload = workloadOf(scenario, catalogue);
  const cluster = clusterOf(scenario, catalogue);
  const items = new Map(scenario.faults.map((item) => [item.id, prepareFault(item, faultOf(item.fault, catalogue), cluster)]));
  return {
    operations: (next, clients, settings = scenario.workload.settings) =>
      workload.draw(settings, clients, reruns, askedServers(scenario)).generate(randomFrom(next), undefined).value,
    params: (next, item) => items.get(item)!.params.generate(randomFrom(next), undefined).value,
    extreme(id, params) {
      const { fault, item } = items.get(id)!.item;
      return faultOf(fault, catalogue).extreme?.(item, params) ?? params;
    },
    without: (id, params, nodes) => faultOf(items.get(id)!.item.fault, catalogue).without(params, nodes),
    lasting: (next, item) => items.get(item)!.lasting?.(randomFrom(next)),
    isMomentary: (id) => faultOf(items.get(id)!.item.fault, catalogue).lasts === "moment",
  };
}

class PlanArbitrary extends fc.Arbitrary<Plan> {
  readonly #generate: (random: fc.Random) => Plan;

  constructor(generate: (random: fc.Random) => Plan) {
    super();
    this.#generate = generate;
  }

  override generate(random: fc.Random): fc.Value<Plan> {
    return new fc.Value(this.#generate(random), undefined);
  }

  override canShrinkWithoutContext(value: unknown): value is Plan {
    return typeof value === "object" && value !== null && "operations" in value && "faults" in value;
  }

  override shrink(plan: Plan): fc.Stream<fc.Value<Plan>> {
    return fc.stream(shrinkPlan(plan)).map((value) => new fc.Value(value, undefined));
  }
}

/** Plans with fewer faults or operations: first without half of them, at last without a single one. */
function* shrinkPlan(plan: Plan): Generator<Plan> {
  for (const faults of shrinkList(plan.faults)) yield { ...plan, faults };
  for (const operations of shrinkList(plan.operations)) yield { ...plan, operations };
}

function* shrinkList<T>(list: readonly T[]): Generator<readonly T[]> {
  for (let size = list.length; size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < list.length; from += size) yield [...list.slice(0, from), ...list.slice(from + size)];
  }
}

function createGenerator(scenario: Scenario, catalogue: Catalogue, reruns?: Reruns): (random: fc.Random, index?: number) => Plan {
  const workload = workloadOf(scenario, catalogue);
  const { settings } = scenario.workload;
  const withinUs = workload.withinUs(settings);
  // Where the size is still open, the plan must fit whichever is generated.
  const smallest = withMembers(scenario, scenario.fewest ?? {});
  const operations = workload.draw(settings, scenario.clients, reruns, askedServers(smallest));
  const cluster = clusterOf(smallest, catalogue);
  const items = scenario.faults.map((item) => prepareFault(item, faultOf(item.fault, catalogue), cluster));

  return (random, index = 1) => {
    const asked = operations.generate(random, undefined).value;
    const faults = selectItems(items, random)
      .flatMap((item) => generateOccurrences(item, withinUs, index, random))
      .sort((a, b) => a.atUs - b.atUs);
    return { operations: asked, faults, healAtUs: healAt(withinUs, faults, scenario.faults) };
  };
}

/** Chooses the optional items of one run. Some runs have few, so that clients get work done, and others many, so that faults meet. */
function selectItems(items: readonly PreparedFault[], random: fc.Random): readonly PreparedFault[] {
  if (!items.some(({ item }) => item.isOptional === true)) return items;
  const percent = random.nextInt(15, 60);
  return items.filter(({ item }) => item.isOptional !== true || random.nextInt(0, 99) < percent);
}

/** A fault item with the arbitraries of its occurrences. */
interface PreparedFault {
  readonly item: FaultItem;
  readonly params: fc.Arbitrary<Params>;
  /** Generates the duration of an occurrence. Undefined: it lasts until the heal, or is a single moment. */
  readonly lasting: ((random: fc.Random) => number) | undefined;
}

function prepareFault(item: FaultItem, fault: Fault, cluster: Cluster): PreparedFault {
  const params = fault.draw(item.item, cluster);
  const range = item.for;
  if (range !== undefined) return { item, params, lasting: (random) => generateWithin(range, random) };
  const usual = fault.usualForUs?.(item.item);
  return { item, params, lasting: usual && ((random) => usual.generate(random, undefined).value) };
}

/** Generates one occurrence, or with `every` as many as fit in before the clients finish. */
function generateOccurrences(
  { item, params, lasting }: PreparedFault,
  withinUs: number,
  index: number,
  random: fc.Random,
): PlannedFault[] {
  const one = (id: string, atUs: number, moment?: PlannedMoment): PlannedFault => {
    const length = lasting === undefined ? {} : { forUs: lasting(random) };
    const waiting = moment === undefined ? {} : { moment };
    return { id, fault: item.fault, atUs, ...waiting, ...length, params: params.generate(random, undefined).value };
  };
  const { when } = item;
  if ("at" in when) return [one(item.id, generateWithin(when.at, random))];
  if ("enumerate" in when) return [one(item.id, 0, { ...when.enumerate, what: "effect", nth: index })];
  if ("moment" in when) {
    const { min, max } = when.moment.nth;
    return [one(item.id, 0, { ...when.moment, nth: min === max ? min : random.nextInt(min, max) })];
  }
  const list: PlannedFault[] = [];
  for (let atUs = generateWithin(when.every, random); atUs < withinUs; atUs += generateWithin(when.every, random)) {
    list.push(one(`${item.id}.${list.length + 1}`, atUs));
  }
  return list;
}

function generateWithin({ minUs, maxUs }: RangeUs, random: fc.Random): number {
  return minUs === maxUs ? minUs : random.nextInt(minUs, maxUs);
}

/** Everything heals when the clients finish, but not before the faults that start at a given time have ended. */
export function healAt(withinUs: number, faults: readonly PlannedFault[], items: readonly FaultItem[]): number {
  const scripted = new Set(items.filter((item) => "at" in item.when).map((item) => item.id));
  const ends = faults.filter(({ id }) => scripted.has(id)).map(({ atUs, forUs }) => atUs + (forUs ?? 0));
  return Math.max(withinUs, ...ends);
}
