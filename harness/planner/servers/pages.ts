/**
 * The search of an app with pages under `tolerated`. With all its items at once, tabs would do little but load, which is also the most costly
 * thing that they do. And each load repairs much of what an earlier fault has broken. So most runs have only a few items.
 *
 * An aimed run repeats the items that wait for one fact, such as a commit. Commits come in bursts, as when a tab saves a response
 * and then its cursor, and a bug needs the tab to end within one kind of burst. Counting commits from the start of the run would favour long
 * and frequent bursts. So each fault begins to count at a random time, and takes one of the first commits of whichever burst comes next.
 * Loads and lock grants seldom recur by themselves, so a fault that waits for one comes with another that causes it.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import { pageMoments } from "../../sim/model/pages.ts";
import type { FaultItem, Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext, Transform } from "../common/context.ts";
import { itemOf, withFaults } from "../common/groups.ts";
import { withLongOutages } from "../strategies/long-outage.ts";
import { mixture } from "../strategies/mixture.ts";
import { withQuietPhases } from "../strategies/quiet-phase.ts";
import { crowds } from "../strategies/swarm.ts";
import { strikeServiceWorkers } from "./service-workers.ts";

type AimedItem = FaultItem & { readonly when: Extract<FaultItem["when"], { moment: unknown }> };
type Fact = (typeof pageMoments)[number];

/** The kinds of run, which successive seeds take in turn. `mixed` is the usual search of an app, with all the items that the seed has. */
const rotation = ["aimed", "few", "aimed", "few", "aimed", "mixed", "aimed", "few", "aimed", "few", "few"] as const;
/** A page must survive its end between any two commits. Overlapping ones are few, and their code is the least likely to expect a gap. */
const factWeights: Readonly<Record<Fact, number>> = {
  "storage-commit": 3,
  "overlapping-commit": 3,
  "page-load": 1,
  "lock-grant": 1,
};
const strikesPerRun = { min: 6, max: 20 } as const;
const placesInBurst = [1, 1, 1, 1, 2, 2, 3, 4, 6];
/** The faults that cause a fact are numbered from here, apart from the other occurrences of their items. */
const firstCause = 1_000;
const itemsPerRun = { min: 2, max: 8 } as const;

const isAimed = (item: FaultItem): item is AimedItem => item.isOptional === true && "moment" in item.when;

/** Undefined unless `tolerated` has items for pages. */
export function planPages(context: PlanContext): Transform | undefined {
  const aimed = context.scenario.faults.filter(isAimed);
  if (aimed.length === 0) return undefined;
  const mix = mixture(context);
  const usual: Transform = (plan, usualChance, seed) => {
    const kind = rotation.at(seed % rotation.length);
    if (kind === "mixed") return mix(plan, usualChance, seed);
    const chance = new Chance("pages", seed);
    const strikes = kind === "aimed" ? aimStrikes(context, aimed, plan.healAtUs, chance) : [];
    if (strikes.length === 0) return keepItems(context, plan, chance.between(itemsPerRun.min, itemsPerRun.max), chance);
    const calm = keepItems(context, plan, chance.between(0, 3), chance);
    return withFaults(calm, [...calm.faults, ...strikes]);
  };
  const withWorkers: Transform = (plan, chance, seed) => strikeServiceWorkers(context, usual(plan, chance, seed), seed);
  return withQuietPhases(context, withLongOutages(context, withWorkers));
}

/** Keeps so many of the plan's tolerated items, and in half of the runs makes them frequent. */
function keepItems(context: PlanContext, plan: Plan, count: number, chance: Chance): Plan {
  const tolerated = new Set(context.scenario.faults.flatMap(({ id, isOptional }) => (isOptional === true ? id : [])));
  const present = [...new Set(plan.faults.map(({ id }) => itemOf(id)))].filter((id) => tolerated.has(id));
  for (const id of chance.some(present, count)) tolerated.delete(id);
  const few = { ...plan, faults: plan.faults.filter(({ id }) => !tolerated.has(itemOf(id))) };
  return chance.odds(50) ? few : crowds(context, few, chance, { leftOut: 0, asGenerated: 30, short: false });
}

/** Chooses among the facts that the page has stated in the planning runs. */
function aimStrikes(
  { source, counts, scenario, tabs = [] }: PlanContext,
  aimed: readonly AimedItem[],
  untilUs: number,
  chance: Chance,
): PlannedFault[] {
  const itemsAt = (fact: Fact): AimedItem[] => aimed.filter(({ when }) => when.moment.name === fact);
  const occurs = (fact: Fact): boolean => counts().kinds.some(({ what, name }) => what === "fact" && name === fact);
  const facts = pageMoments.filter((fact) => occurs(fact) && itemsAt(fact).length > 0);
  if (facts.length === 0) return [];
  const fact = chance.pick(facts.flatMap((one) => Array<Fact>(factWeights[one]).fill(one)));
  // A page that listens for `beforeunload` runs on for a while after a reload has begun, so only a kill is sure to end it at the fact.
  const weighted = itemsAt(fact).flatMap((item) => (item.fault === "kill" ? [item, item, item] : item));
  const items = chance.some(weighted, 3);
  const pageRoles = scenario.servers.flatMap(({ id, role }) => (tabs.includes(id) ? role : []));
  const causes = scenario.faults.filter((item) => item.isOptional === true && causesFact(item, fact, pageRoles));
  const planned = ({ id, fault }: FaultItem, suffix: string, atUs: number): PlannedFault => {
    const forUs = source.lasting(chance.next, id);
    return { id: `${id}.${suffix}`, fault, atUs, ...(forUs !== undefined && { forUs }), params: source.params(chance.next, id) };
  };
  return Array.from({ length: chance.between(strikesPerRun.min, strikesPerRun.max) }, (_, i) => {
    const item = chance.pick(items);
    const moment = { ...item.when.moment, fromUs: i === 0 ? 0 : chance.between(0, untilUs), nth: chance.pick(placesInBurst) };
    const strike = planned(item, `${i + 1}`, 0);
    if (i === 0 || causes.length === 0) return [{ ...strike, moment }];
    const cause = planned(chance.pick(causes), `${i + 1 + firstCause}`, moment.fromUs);
    return [{ ...strike, moment: { ...moment, nth: 1 } }, cause];
  }).flat();
}

/** A reload makes a tab load, and closing the holder of a lock passes the lock on. */
function causesFact(item: FaultItem, fact: Fact, pageRoles: readonly string[]): boolean {
  if (fact === "page-load") return !isAimed(item) && pageRoles.includes(Object(item.item).terminate);
  return fact === "lock-grant" && isAimed(item) && item.when.moment.name === fact && item.fault === "close";
}
