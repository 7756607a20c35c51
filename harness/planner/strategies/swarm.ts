/**
 * Swarm testing (Groce et al. 2012): each run has many of some faults and few of the others, and its own number of clients and keys. So a
 * frequent fault does not hide what a rare one would show.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext, Strategy } from "../common/context.ts";
import { type Group, groupFaults, withFaults } from "../common/groups.ts";
import { avoidIdleSpares } from "./membership/idle-spares.ts";

export const swarm: Strategy = (context) => (plan, chance) =>
  fewerClients(context, crowds(context, plan, chance, briefly), chance);

/**
 * The fault density of a run: the percentages of items that are left out and that stay as generated. The others are made
 * frequent.
 */
export interface Crowd {
  readonly leftOut: number;
  readonly asGenerated: number;
  /** Whether to use the shortest of three generated durations. */
  readonly short: boolean;
}

/** Frequent, short faults. More of them begin and end, and almost as much time remains for work. */
export const briefly: Crowd = { leftOut: 5, asGenerated: 5, short: true };

/** Decides for each item whether to drop it, keep it as generated, or repeat it with near-minimal gaps. */
export function crowds(context: PlanContext, plan: Plan, chance: Chance, { leftOut, asGenerated, short }: Crowd): Plan {
  const { groups, rest } = groupFaults(context, plan);
  const faults = groups.flatMap((group) => {
    const roll = chance.between(0, 99);
    if (roll < leftOut) return [];
    return roll < leftOut + asGenerated ? group.faults : repeatDensely(context, group, plan.healAtUs, chance, short);
  });
  return avoidIdleSpares(context, withFaults(plan, [...rest, ...faults]), chance);
}

/** Repeats an item as often as its minimum gap allows. */
function repeatDensely(
  { source }: PlanContext,
  { item, faults }: Group,
  untilUs: number,
  chance: Chance,
  short: boolean,
): PlannedFault[] {
  const { minUs, maxUs } = item.when.every;
  const gap = (): number => chance.between(minUs, minUs + Math.floor((maxUs - minUs) / 500));
  const made: PlannedFault[] = [];
  // Items with equal gaps stay in step. Different faults find more bugs together than apart.
  for (let atUs = gap(); atUs < untilUs; atUs += gap()) {
    const generated = faults[made.length];
    const lengths = [generated?.forUs, source.lasting(chance.next, item.id), source.lasting(chance.next, item.id)];
    const known = lengths.filter((us) => us !== undefined);
    const forUs = short ? shortest(known) : known[0];
    made.push({
      id: `${item.id}.${made.length + 1}`,
      fault: item.fault,
      atUs,
      ...(forUs === undefined ? {} : { forUs }),
      params: generated?.params ?? source.params(chance.next, item.id),
    });
  }
  return made;
}

/** Occasionally redraws the operations for a subset of the clients, or for a single key. */
function fewerClients({ scenario, source }: PlanContext, plan: Plan, chance: Chance): Plan {
  const all = scenario.clients.length;
  if (plan.operations.length === 0) return plan;
  const count = chance.odds(12) ? chance.between(Math.ceil(all / 2), all) : all;
  const settings = chance.odds(12) ? oneKey(scenario.workload.settings) : undefined;
  if (count === all && settings === undefined) return plan;
  return { ...plan, operations: source.operations(chance.next, chance.some(scenario.clients, count), settings) };
}

function oneKey(settings: unknown): unknown {
  const { keys } = settings as { readonly keys?: unknown };
  return typeof keys === "number" && keys > 1 ? { ...(settings as object), keys: 1 } : undefined;
}

function shortest(lengths: readonly number[]): number | undefined {
  return lengths.length === 0 ? undefined : Math.min(...lengths);
}
