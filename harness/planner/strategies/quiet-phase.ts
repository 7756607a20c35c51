/**
 * Gives some runs a quiet phase: one fault while nothing is written, then a wait that outlasts the system's timers, and then further operations.
 *
 * Watches, subscriptions and leases often die silently, some time after a fault. In other runs the workload is over by then, or the next
 * fault repairs them. So no repeating fault follows the one of the quiet phase:
 *
 *     operations, in some runs with faults | pause | the fault | the wait | the other operations | heal
 */

import { atBegin } from "../../faults/crash.ts";
import { isCrash, type PlannedFault } from "../../faults/fault.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { IdleScale, PlanContext, Transform } from "../common/context.ts";
import { groupFaults, itemOf, withFaults, withoutTolerated } from "../common/groups.ts";
import { measureIdleScale } from "../common/idle-scale.ts";
import { longOutageEvery } from "./long-outage.ts";
import { avoidIdleSpares } from "./membership/idle-spares.ts";
import { varyOptions } from "./options.ts";

/** One seed in so many has a quiet phase. */
const quietEvery = 9;
/** State can expire without any timer, so waits have these lengths even if the timers are short. */
const usualWaitsUs = [3_000_000, 12_000_000, 35_000_000, 70_000_000];
/** What a wait may cost, in runs. Only a few waits may cost more, and only to outlast a timer. */
const costs = { usual: 1.5, forTimer: 8, forTimerPercent: 25 };
/** The longest time between the last operation and the fault. */
const maxPauseUs = 2_000_000;

type QuietFault = Omit<PlannedFault, "atUs">;

/** Replaces some plans of `usual`. The other seeds keep theirs. */
export function withQuietPhases(context: PlanContext, usual: Transform): Transform {
  return (generated, usualChance, seed) => {
    if (!isQuietSeed(context, seed) || !allowsQuietPhase(context, generated)) return usual(generated, usualChance, seed);
    const chance = new Chance("quiet phase", seed);
    const plan = avoidIdleSpares(context, addQuietPhase(context, generated, measureIdleScale(context), chance), chance);
    return chance.odds(25) ? plan : varyOptions(context, plan, chance);
  };
}

/** The seeds with a long outage or with more clients keep those. */
export function isQuietSeed({ scenario }: PlanContext, seed: number): boolean {
  return seed % quietEvery === 0 && seed % longOutageEvery !== 0 && scenario.hasExtraClients !== true;
}

/**
 * Limits, alerts and rollouts are written for the durations that the scenario states. So is a listed fault without a length of its own,
 * which may last until the heal.
 */
export function allowsQuietPhase(context: PlanContext, plan: Plan): boolean {
  const { scenario, hasTimedOperations } = context;
  const { limits, observe, old } = scenario;
  if (hasTimedOperations !== true || plan.operations.length < 2 || limits.length > 0 || (observe ?? old) !== undefined)
    return false;
  return (
    listedFaults(context, plan).every(({ forUs }) => forUs !== undefined) &&
    earliestPauseUs(context, plan) !== undefined &&
    candidatesOf(context, new Chance("quiet faults")).length > 0
  );
}

/** The plan must allow a quiet phase. The faults that the scenario lists with a time or a moment stay as they are. */
export function addQuietPhase(context: PlanContext, plan: Plan, scale: IdleScale, chance: Chance): Plan {
  const timesUs = operationTimesUs(plan);
  const chosenUs = timesUs[Math.floor((timesUs.length * chance.between(10, 70)) / 100)]!;
  const fromUs = Math.max(chosenUs, earliestPauseUs(context, plan)!);
  const waitUs = generateWaitUs(scale, chance);
  const pauseUs = Math.ceil((Math.min(maxPauseUs, waitUs / 2) * chance.between(25, 100)) / 100);
  const fault = { ...chooseFault(context, chance), atUs: fromUs + pauseUs };
  const quietUs = pauseUs + (fault.forUs ?? 0) + waitUs;

  const repeating = chance.odds(33) ? groupFaults(context, plan).groups.flatMap(({ faults }) => faults) : [];
  const earlier = repeating.filter(({ atUs, forUs }) => forUs !== undefined && atUs + forUs <= fromUs);
  const operations = plan.operations.map((one) => (one.atUs < fromUs ? one : { ...one, atUs: one.atUs + quietUs }));
  const longer: Plan = { ...plan, operations, healAtUs: plan.healAtUs + quietUs, hasQuietPhase: true };
  return withFaults(longer, [...listedFaults(context, plan), ...earlier, fault]);
}

function operationTimesUs({ operations }: Plan): number[] {
  return operations.map(({ atUs }) => atUs).sort((a, b) => a - b);
}

/**
 * The time of the first operation that may be postponed, if there is one. A fault with a stated time must be over by then. Otherwise
 * an operation could move into a fault that the scenario has placed after the workload, or out of one that is meant to meet it.
 */
function earliestPauseUs(context: PlanContext, plan: Plan): number | undefined {
  const repeating = new Set(context.scenario.faults.flatMap(({ id, when }) => ("every" in when ? id : [])));
  const timed = listedFaults(context, plan).filter(({ id, moment }) => moment === undefined && !repeating.has(itemOf(id)));
  const endUs = Math.max(0, ...timed.map(({ atUs, forUs = 0 }) => atUs + forUs));
  return operationTimesUs(plan).find((atUs, i) => i > 0 && atUs >= endUs);
}

function listedFaults(context: PlanContext, plan: Plan): readonly PlannedFault[] {
  return groupFaults(context, withoutTolerated(context.scenario, plan)).rest;
}

/** A session may expire only after several rounds of its timer, so the wait is up to four times the longest one that it can outlast. */
function generateWaitUs({ affordableUs, timersUs }: IdleScale, chance: Chance): number {
  const usualUs = Math.min(affordableUs(costs.usual), chance.pick(usualWaitsUs));
  const limitUs = affordableUs(chance.odds(costs.forTimerPercent) ? costs.forTimer : costs.usual);
  const timerUs = timersUs.reduce((longest, us) => (1.1 * us <= limitUs ? Math.max(longest, us) : longest), 0);
  return Math.max(usualUs, Math.min(limitUs, Math.ceil((timerUs * chance.between(110, 400)) / 100)));
}

/** Restarts and cut connections end sessions, so they are chosen most often. */
function chooseFault(context: PlanContext, chance: Chance): QuietFault {
  const all = candidatesOf(context, chance);
  const crashes = all.filter(({ fault }) => isCrash(context.traits(fault)));
  const cuts = all.filter(({ fault }) => context.traits(fault).isolatesNode === true);
  return chance.pick(chance.pick([crashes, crashes, cuts, cuts, all].filter((kind) => kind.length > 0)));
}

/** Generates one occurrence of each repeating item that ends by itself and destroys no data. */
function candidatesOf({ scenario, source, traits }: PlanContext, chance: Chance): QuietFault[] {
  return scenario.faults.flatMap(({ id, fault, when, isOptional }) => {
    const own = traits(fault);
    if (!("every" in when) || own.keepsSchedule === true || own.destroysState === true) return [];
    const generated = source.params(chance.next, id);
    const lengthUs = source.lasting(chance.next, id);
    // A crash that waits for a write would never happen.
    const params = isCrash(own) ? atBegin(generated) : generated;
    // A broken connection has no length.
    const ends = lengthUs !== undefined || (own.isolatesNode === true && source.isMomentary(id));
    if (params === undefined || !ends) return [];
    const maxUs = isOptional === true ? scenario.longestOutageUs : undefined;
    const length = lengthUs !== undefined && { forUs: Math.min(lengthUs, maxUs ?? lengthUs) };
    // The occurrences of the usual plan count from 1.
    return { id: `${id}.0`, fault, params, ...length };
  });
}
