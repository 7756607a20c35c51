/**
 * Varies the plan of a regression. Shrinking leaves every time at the edge at which the run just
 * fails, so after a small edit of the system the bug needs slightly different times.
 *
 * A variation has the same operations, and the same faults with the same targets and amounts.
 */

import { type Fault, hindersNode, type PlannedFault } from "../faults/fault.ts";
import type { Plan, Scenario } from "../worlds/scenario.ts";
import { beginningOf, plannedUs, retimed } from "../worlds/servers/postponed.ts";
import { Chance } from "./common/chance.ts";
import { itemOf } from "./common/groups.ts";
import { movedBy } from "./common/moments.ts";

export interface VariationContext {
  /** An explicit scenario with `variations`. */
  readonly scenario: Scenario;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly doesNotTolerate: readonly string[];
  /** Whether the system takes time to start, so that the plan must not begin earlier. */
  readonly hasStartUp: boolean;
}

/** A fault that is at most this long is aimed at single messages, in µs. */
const briefUs = 1_000;

/** Without a stated limit, a fault may grow by half and by this much, in µs. */
const slackUs = 50_000;

/**
 * An edit can slow an app's requests by far more than the gaps of a shrunk plan. So in one of
 * `every` variations, all gaps grow by up to `maxUs`.
 */
const widening = { every: 7, maxUs: 500_000 } as const;

/** The last run is the saved one, so that its goals and effects count against staleness. */
function isSavedRun({ from, runs }: Scenario, seed: number): boolean {
  return runs > 1 && seed === from! + runs - 1;
}

/** Whether a run has the saved random numbers, with which the same server usually leads. */
export function keepsSavedSeed(scenario: Scenario, seed: number): boolean {
  return isSavedRun(scenario, seed) || (seed - scenario.from!) % 2 === 0;
}

/** The plan of one of the runs around a regression. */
export function variedPlan(context: VariationContext, seed: number): Plan {
  const { scenario } = context;
  const { plan } = scenario.explicit!;
  if (isSavedRun(scenario, seed)) return plan;
  const chance = new Chance("variation", seed);
  const percent = scaleOf(chance, chance.pick([0, 20, 20, 50]));
  const originUs = context.hasStartUp ? beginningOf(plan) : 0;
  const isWidened = context.hasStartUp && seed % widening.every === 0;
  const addedUs = isWidened ? chance.between(0, widening.maxUs) : 0;
  const newTimeline = () => timeline(plan, originUs, percent, addedUs, chance);
  const moved = newTimeline();
  // On a timeline of their own, operations meet other phases of the faults.
  const invoked = chance.odds(25) ? newTimeline() : moved;
  const healAtUs = Math.max(moved(plan.healAtUs), invoked(plan.healAtUs));
  const faults = plan.faults.map((saved) => {
    const fault = loosened(context, onTimeline(saved, moved, percent, chance), chance);
    return withinLimit(context, fault, saved, healAtUs);
  });
  return {
    ...plan,
    operations: plan.operations.map((one) => ({ ...one, atUs: invoked(one.atUs) })),
    faults,
    healAtUs,
    // Changed code may elect another leader in the saved boot.
    bootSeed: keepsSavedSeed(scenario, seed) ? plan.bootSeed : undefined,
  };
}

/** A factor in percent, which makes a time up to `spread` percent longer, or as much shorter. */
function scaleOf(chance: Chance, spread: number): number {
  const percent = 100 + chance.between(0, spread);
  return chance.odds(50) ? percent : 10_000 / percent;
}

/** A time up to `maxUs`, of any magnitude down to a hundredth of that. */
function someTime(chance: Chance, maxUs: number): number {
  return chance.between(0, Math.ceil(maxUs / chance.pick([1, 3, 10, 30, 100])));
}

const scaled = (us: number, percent: number): number => Math.ceil((us * percent) / 100);

/**
 * Gives each time of the plan a new one, by changing the gaps after `originUs`. The order stays,
 * so that outages which followed each other do not come to overlap.
 */
function timeline(plan: Plan, originUs: number, percent: number, addedUs: number, chance: Chance): (us: number) => number {
  const times = new Set([plan.healAtUs, ...plan.operations.map(({ atUs }) => atUs)]);
  for (const fault of plan.faults) {
    times.add(plannedUs(fault) ?? 0);
    if (fault.moment === undefined) times.add(fault.atUs + (fault.forUs ?? 0));
  }
  const spread = chance.pick([0, 0, 10, 50]);
  const pauseOdds = chance.pick([0, 15, 40]);
  const longestPauseUs = Math.max(slackUs, (plan.healAtUs - originUs) / times.size);
  const moved = new Map<number, number>();
  let [oldUs, newUs] = [originUs, originUs];
  for (const us of [...times].sort((a, b) => a - b)) {
    if (us < originUs) continue;
    newUs += addedUs + scaled(scaled(us - oldUs, percent), scaleOf(chance, spread));
    if (chance.odds(pauseOdds)) newUs += someTime(chance, longestPauseUs);
    // Shrinking puts the heal just after the violation, and the run may end soon after the heal.
    if (us === plan.healAtUs && chance.odds(60)) newUs += chance.between(0, Math.ceil(2 * longestPauseUs));
    moved.set(us, newUs);
    oldUs = us;
  }
  return (us) => moved.get(us) ?? us;
}

function onTimeline(saved: PlannedFault, moved: (us: number) => number, percent: number, chance: Chance): PlannedFault {
  const fault = retimed(saved, moved);
  const { atUs, forUs, moment } = saved;
  if (forUs === undefined) return fault;
  if (moment === undefined) return { ...fault, forUs: moved(atUs + forUs) - fault.atUs };
  return { ...fault, forUs: scaled(forUs, percent) + (chance.odds(50) ? someTime(chance, forUs) : 0) };
}

/** Sometimes moves what a fault is pinned to: a crash point, an occurrence, or a single message. */
function loosened({ faults }: VariationContext, fault: PlannedFault, chance: Chance): PlannedFault {
  const { unpin, traits } = faults.get(fault.fault)!;
  const { moment, atUs, forUs } = fault;
  const others = unpin?.(fault.params) ?? [];
  if (others.length > 0 && chance.odds(30)) return { ...fault, params: chance.pick(others) };
  if (moment !== undefined) {
    if (moment.what === "start" || chance.odds(70)) return fault;
    return movedBy(fault, chance.between(1, Math.ceil(moment.nth / 4)) * chance.pick([-1, 1]));
  }
  if (forUs === undefined || forUs > briefUs || traits?.stopsNode !== undefined) return fault;
  const earlierUs = Math.min(atUs, someTime(chance, slackUs / 2));
  return { ...fault, atUs: atUs - earlierUs, forUs: earlierUs + forUs + someTime(chance, slackUs / 2) };
}

/** Shortens a fault that has become longer than correct code has to survive. */
function withinLimit(context: VariationContext, fault: PlannedFault, saved: PlannedFault, healAtUs: number): PlannedFault {
  const { explicit, variations } = context.scenario;
  const { lasts, traits = {} } = context.faults.get(fault.fault)!;
  const isTimedOutage = lasts === "for" && hindersNode(traits) && fault.moment === undefined;
  if (fault.forUs === undefined && !isTimedOutage) return fault;
  const savedUs = saved.forUs ?? Math.max(1, explicit!.plan.healAtUs - saved.atUs);
  const stated = new Map(Object.entries(variations!.longestUs));
  const usualUs = context.doesNotTolerate.includes(fault.fault) ? savedUs : usualLimitUs(savedUs);
  const limitUs = Math.max(savedUs, stated.get(fault.id) ?? stated.get(itemOf(fault.id)) ?? usualUs);
  return (fault.forUs ?? healAtUs - fault.atUs) > limitUs ? { ...fault, forUs: limitUs } : fault;
}

/** How long a fault that was saved with `savedUs` may become if its regression has no limit, in µs. */
export function usualLimitUs(savedUs: number): number {
  return scaled(savedUs, 150) + slackUs;
}
