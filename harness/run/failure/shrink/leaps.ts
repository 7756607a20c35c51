/**
 * Shrinks long plans by removing large random parts. In a long run each part shifts the timing of all later ones. Removing one is
 * therefore like generating a new run, which fails with some probability whether or not the part mattered. So a large cut needs no
 * more attempts than a small one, and a shorter run makes all later attempts cheaper.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import { Chance } from "../../../planner/common/chance.ts";
import { itemOf } from "../../../planner/common/groups.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { plannedUs, retimed } from "../../../worlds/servers/postponed.ts";
import { withoutClient, withoutServers } from "./cluster.ts";
import { removeIrrelevantParts } from "./lists.ts";
import type { Best, Candidate, Search } from "./search.ts";

type Leap = (search: Best, chance: Chance) => Candidate | undefined;

/** Tries leaps until `isWorth` returns false, the budget runs out, or `patience` leaps in a row are rejected. */
export function leap(search: Search, isWorth: () => boolean, patience: number): void {
  const chance = new Chance("leaps", search.runs, search.best.networkSeed);
  const scores = leaps.map(() => ({ tries: 2, hits: 1 }));
  for (let rejected = 0; rejected < patience && isWorth() && !search.over; rejected++) {
    // Those that have worked for this failure are chosen more often.
    const which = chance.pick(scores.flatMap(({ tries, hits }, i) => Array<number>(Math.ceil((40 * hits) / tries)).fill(i)));
    const candidate = leaps[which]!(search, chance);
    scores[which]!.tries++;
    if (candidate === undefined) continue;
    const { best } = search;
    search.detour(() => {
      const networkSeed = search.hasTried(candidate) ? chance.next() : candidate.networkSeed;
      if (search.accepts({ ...candidate, networkSeed })) removeIrrelevantParts(search);
    });
    if (search.best === best) continue;
    scores[which]!.hits++;
    rejected = 0;
  }
}

const withPlan = ({ best }: Best, plan: Partial<Plan>): Candidate => ({ ...best, plan: { ...best.plan, ...plan } });

/** Cuts a time interval out of the plan. Later parts move earlier by its length. */
function withoutStretch(search: Best, fromUs: number, toUs: number): Candidate {
  const { operations, faults, healAtUs } = search.best.plan;
  const moved = (us: number): number => (us >= toUs ? us - (toUs - fromUs) : Math.min(us, fromUs));
  const isOutside = ({ atUs }: { readonly atUs: number }): boolean => atUs < fromUs || atUs >= toUs;
  const movedFault = (fault: PlannedFault): PlannedFault[] => {
    const beginUs = plannedUs(fault);
    if (beginUs === undefined) return [fault];
    if (fault.moment !== undefined) return isOutside({ atUs: beginUs }) ? [retimed(fault, moved)] : [];
    const atUs = moved(fault.atUs);
    if (fault.forUs === undefined) return isOutside(fault) ? [{ ...fault, atUs }] : [];
    const forUs = moved(fault.atUs + fault.forUs) - atUs;
    return forUs > 0 ? [{ ...fault, atUs, forUs }] : [];
  };
  return withPlan(search, {
    operations: operations.filter(isOutside).map((operation) => ({ ...operation, atUs: moved(operation.atUs) })),
    faults: faults.flatMap(movedFault),
    healAtUs: moved(healAtUs),
  });
}

/** This percentage of the time until the violation or the heal, whichever is first, rounded down to whole milliseconds. */
function timeAt({ run, best }: Best, percent: number): number {
  return Math.floor((Math.min(run.violation!.atUs, best.plan.healAtUs) * percent) / 100_000) * 1_000;
}

/** Without all parts of some kinds. */
function withoutKinds<T>(parts: readonly T[], kindOf: (part: T) => unknown, chance: Chance): T[] {
  const kinds = [...new Set(parts.map(kindOf))];
  const gone = chance.some(kinds, chance.between(1, Math.ceil(kinds.length / 2)));
  return parts.filter((part) => !gone.includes(kindOf(part)));
}

export const leaps: readonly Leap[] = [
  function withoutBeginning(search, chance) {
    return withoutStretch(search, 0, timeAt(search, chance.between(15, 90)));
  },
  function withoutMiddle(search, chance) {
    const from = chance.between(0, 60);
    return withoutStretch(search, timeAt(search, from), timeAt(search, chance.between(from + 15, 95)));
  },
  function calmBeginning(search, chance) {
    const untilUs = timeAt(search, chance.between(30, 95));
    return withPlan(search, {
      faults: search.best.plan.faults.filter((fault) => (plannedUs(fault) ?? untilUs) + (fault.forUs ?? 0) >= untilUs),
    });
  },
  function fewerKindsOfFaults(search, chance) {
    return withPlan(search, { faults: withoutKinds(search.best.plan.faults, ({ fault }) => fault, chance) });
  },
  function fewerItemsOfFaults(search, chance) {
    return withPlan(search, { faults: withoutKinds(search.best.plan.faults, ({ id }) => itemOf(id), chance) });
  },
  function fewerKindsOfOperations(search, chance) {
    const field = chance.pick(["f", "key"]);
    return withPlan(search, {
      operations: withoutKinds(search.best.plan.operations, ({ op }) => Object(op)[field] ?? op, chance),
    });
  },
  function fewerClients({ prepared, best }, chance) {
    const { clients } = best.scenario;
    return clients.length > 1 ? withoutClient(prepared, best, chance.pick(clients)) : undefined;
  },
  function fewerServers({ prepared, best }, chance) {
    const ids = best.scenario.servers.map(({ id }) => id);
    return withoutServers(prepared, best, chance.some(ids, chance.between(1, 2)));
  },
];
