/**
 * Gives some runs of a protocol, or of an app with devices, under `tolerated` one long outage. Its other faults last for a
 * part of the workload's time, which is too short for retries to run out or for state to expire.
 */

import { atBegin } from "../../faults/crash.ts";
import { isCrash, type PlannedFault } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import { retimed } from "../../worlds/servers/postponed.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext, Transform } from "../common/context.ts";
import { itemOf, withFaults } from "../common/groups.ts";
import { generateLengthUs, generateQuietUs, measureScale, type OutageScale } from "./outage-lengths.ts";

/** One seed in so many has a long outage. Every fourth and every fifth seed is special already. */
export const longOutageEvery = 7;

/** An occurrence of a tolerated fault that has no times yet. */
type Untimed = Omit<PlannedFault, "atUs" | "forUs">;
type Outage = PlannedFault & { readonly forUs: number };

/** Adds long outages to the plans of `usual`. The other seeds keep their plans. */
export function withLongOutages(context: PlanContext, usual: Transform): Transform {
  if (!allowsLongOutages(context)) return usual;
  const { partitions, crashes, stalls } = generateOutages(context, new Chance("outage scale"));
  const trial = [partitions, crashes.slice(0, 1), stalls].find((kind) => kind.length > 0);
  if (trial === undefined) return usual;
  const { longestOutageUs, hasExtraClients } = context.scenario;
  let scale: OutageScale | undefined;
  return (generated, usualChance, seed) => {
    const plan = usual(generated, usualChance, seed);
    const isStretched = longestOutageUs !== undefined && plan.healAtUs > generated.healAtUs;
    const isDue = seed % longOutageEvery === 0 && hasExtraClients !== true;
    if (!isStretched && !isDue) return plan;
    scale ??= measureScale(context, trial, crashes.slice(1));
    const roomUs = scale.latestHealUs - plan.healAtUs;
    // A run that exceeds the budget of events would make a correct protocol inconclusive.
    if (roomUs <= 0) return plan;
    const longOutage = { timerUs: scale.recoveryTimerUs };
    if (isStretched) return { ...plan, longOutage };
    const chance = new Chance("long outage", seed);
    const forUs = Math.min(roomUs, generateLengthUs(scale, longestOutageUs, chance));
    const quietUs = Math.min(roomUs - forUs, generateQuietUs(scale, new Chance("steady state", seed)));
    return { ...addOutage(context, plan, { forUs, quietUs }, chance), longOutage };
  };
}

/** Limits, alerts and rollouts are written for the durations that the scenario states. */
function allowsLongOutages({ scenario, hasProcesses, devices = [] }: PlanContext): boolean {
  const { limits, observe, old } = scenario;
  return (hasProcesses !== true || devices.length > 0) && limits.length === 0 && (observe ?? old) === undefined;
}

/** Generates one occurrence of each tolerated item that takes servers out and destroys no data. */
function generateOutages(
  { scenario, source, traits }: PlanContext,
  chance: Chance,
): Record<"partitions" | "crashes" | "stalls" | "holds", Untimed[]> {
  const partitions: Untimed[] = [];
  const crashes: Untimed[] = [];
  const stalls: Untimed[] = [];
  for (const { id, fault, isOptional } of scenario.faults) {
    if (isOptional !== true) continue;
    // The occurrences of the usual plan count from 1.
    const one = { id: `${id}.0`, fault, params: source.params(chance.next, id) };
    const { isolatesNode, holdsLinks } = traits(fault);
    const atOnce = isCrash(traits(fault)) ? atBegin(one.params) : undefined;
    // A broken connection isolates a node too, but only for a moment.
    const hasLength = source.lasting(new Chance("length").next, id) !== undefined;
    if (atOnce !== undefined) crashes.push({ ...one, params: atOnce });
    else if (isolatesNode === true && hasLength) partitions.push(one);
    else if (holdsLinks === true || fault === "pause") stalls.push(one);
  }
  return { partitions, crashes, stalls, holds: stalls.filter(({ fault }) => traits(fault).holdsLinks === true) };
}

/** `quietUs`: for how long nothing happens before the outage. */
function addOutage(
  context: PlanContext,
  usual: Plan,
  { forUs, quietUs }: { forUs: number; quietUs: number },
  chance: Chance,
): Plan {
  const { partitions, crashes, stalls, holds } = generateOutages(context, chance);
  // A partition or a crash breaks a stream, which both ends notice. Only held messages leave it open and silent.
  const silent = context.allowsReordering === true ? [] : [holds, holds];
  // Partitions count twice, because only they let timers run out on both sides.
  const kinds = [partitions, partitions, crashes, stalls, ...silent].filter((kind) => kind.length > 0);
  const atUs = chance.odds(20) ? 0 : chance.between(0, Math.floor(usual.healAtUs * 0.7));
  const plan = quietUs === 0 ? usual : withQuietTime(context, usual, atUs, quietUs);
  const outage: Outage = { ...chance.pick(chance.pick(kinds)), atUs: atUs + quietUs, forUs };
  const added: PlannedFault[] = [outage];
  const crash = crashes.find(({ id }) => id !== outage.id);
  if (crash !== undefined && chance.odds(25)) added.push(restartDuring(context, outage, crash, chance));
  const longer = makeRoom(context, plan, outage, chance);
  const others = longer.faults.filter(({ id }) => added.every((one) => one.id !== id));
  return withFaults(longer, [...others, ...added]);
}

/** Postpones what follows `atUs`, and leaves out the tolerated faults that could be in effect meanwhile, so that the servers reach their steady state. */
function withQuietTime({ scenario }: PlanContext, plan: Plan, atUs: number, quietUs: number): Plan {
  const later = (us: number): number => (us < atUs ? us : us + quietUs);
  const disturbs = ({ moment, atUs: fromUs, forUs = 0 }: PlannedFault): boolean =>
    moment !== undefined || (fromUs < atUs && fromUs + forUs > atUs);
  return retimedPlan(scenario, plan, later, (fault) => !disturbs(fault));
}

/** Changes all times but those that the scenario states. `keepsTolerated` chooses the faults of `tolerated` that stay. */
function retimedPlan(
  scenario: Scenario,
  plan: Plan,
  later: (us: number) => number,
  keepsTolerated: (fault: PlannedFault) => boolean,
): Plan {
  const items = new Map(scenario.faults.map((item) => [item.id, item]));
  const hasStatedTime = ({ id }: PlannedFault): boolean => {
    const when = items.get(itemOf(id))?.when;
    return when !== undefined && !("every" in when);
  };
  const faults = plan.faults.flatMap((fault) => {
    if (items.get(itemOf(fault.id))?.isOptional === true && !keepsTolerated(fault)) return [];
    return hasStatedTime(fault) ? fault : retimed(fault, later);
  });
  // An operation must not move into a fault that the scenario has placed after the workload.
  const lastUs = plan.operations.reduce((last, { atUs }) => Math.max(last, atUs), 0);
  const staysFixed = plan.faults.some((fault) => hasStatedTime(fault) && fault.moment === undefined && fault.atUs > lastUs);
  const operations = staysFixed ? plan.operations : plan.operations.map((one) => ({ ...one, atUs: later(one.atUs) }));
  return { ...plan, faults, operations, healAtUs: later(plan.healAtUs) };
}

/** Restarts a server as the outage begins. In a partition, it is one that is cut off, if the item may strike that one. */
function restartDuring(
  { hasProcesses, scenario }: PlanContext,
  { atUs, params }: Outage,
  crash: Untimed,
  chance: Chance,
): PlannedFault {
  const [side] = (params["groups"] ?? []) as readonly (readonly NodeId[])[];
  const nodes = crash.params["nodes"] as readonly NodeId[] | undefined;
  const cutOff = side && nodes && chance.pick(side);
  // Each role of an app has items of its own, and a role that keeps its data in memory has none.
  const roleOf = (node: NodeId | undefined): string | undefined => scenario.servers.find(({ id }) => id === node)?.role;
  const target = cutOff !== undefined && (hasProcesses !== true || roleOf(cutOff) === roleOf(nodes![0])) && { nodes: [cutOff] };
  return { ...crash, atUs: atUs + 1_000, forUs: 10_000, params: { ...crash.params, ...target } };
}

/**
 * Lets one part of the plan fall into the outage, and postpones the rest until its end. A later
 * write or restart can repair what the outage has broken, so some runs have none.
 */
function makeRoom({ scenario }: PlanContext, plan: Plan, outage: Outage, chance: Chance): Plan {
  const { atUs, forUs } = outage;
  const percent = chance.odds(25) ? 100 : chance.between(20, 70);
  const insideUs = Math.min(forUs, Math.ceil(((plan.healAtUs - atUs) * percent) / 100));
  // If that part is not spread over the outage, the clients are idle for the rest of it.
  const isSpread = chance.odds(60);
  const later = (us: number): number => {
    if (us >= atUs + insideUs) return us + forUs - insideUs;
    return us > atUs && isSpread ? atUs + Math.floor(((us - atUs) * forUs) / insideUs) : us;
  };
  const keepsTolerated = chance.pick<(fault: PlannedFault) => boolean>([
    () => false,
    (fault) => fault.moment === undefined && fault.atUs < atUs,
    (fault) => fault.atUs < atUs || fault.atUs >= atUs + insideUs,
    () => true,
  ]);
  return retimedPlan(scenario, plan, later, keepsTolerated);
}
