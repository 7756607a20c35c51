/**
 * Adds the maintenance operations that an app declares to a plan. They may hide a bug as well as cause one. So a quarter of the runs have
 * none, and the others have about half of the kinds.
 */

import type { NodeId } from "../../protocol.ts";
import { type MaintenanceKind, maintenanceOperation } from "../../workloads/servers/maintenance.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import { profiles } from "./profiles/index.ts";

/** How many there are of one kind, for 100 operations of the workload. A shorter one has as many. */
const usualPercents = [1, 4, 10];
const maxOfOneKind = 50;
/** How long before a crash an operation begins that it is to interrupt. */
const maxLeadUs = 60_000;

/** `crashesUs`: the times at which the plan crashes a server. `builtIn`: the operations of a built-in client, which have limits of their own. */
export function addMaintenance(
  names: readonly string[],
  clients: readonly NodeId[],
  plan: Plan,
  crashesUs: readonly number[],
  chance: Chance,
  builtIn: Readonly<Record<string, MaintenanceKind>> = {},
): Plan {
  const { operations } = plan;
  const own = plan.profile === undefined ? undefined : profiles[plan.profile]!.maintenancePercents;
  const percents = own ?? usualPercents;
  if (names.length === 0 || operations.length === 0 || (own === undefined && chance.odds(25))) return plan;
  const limitOf = (name: string): number => builtIn[name]?.maxPerRun ?? Number.POSITIVE_INFINITY;
  const repeated = (name: string): string[] => {
    const count = Math.ceil((Math.max(100, operations.length) * chance.pick(percents)) / 100);
    return Array.from({ length: Math.min(count, limitOf(name), own === undefined ? maxOfOneKind : count) }, () => name);
  };
  const drawn = names.flatMap((name) => (chance.odds(50) ? [] : repeated(name)));
  const kinds = drawn.length > 0 ? drawn : repeated(chance.pick(names));
  // Each follows an operation of the workload, so it also falls into bursts.
  const after = kinds.map((name) => ({ name, place: chance.between(0, operations.length - 1), client: chance.pick(clients) }));
  let number = 0;
  const merged = operations.flatMap((planned, i) => [
    planned,
    ...after
      .filter(({ place }) => place === i)
      .map(({ name, client }) => ({ id: `m${++number}`, client, atUs: planned.atUs, op: maintenanceOperation(name) })),
  ]);
  // Maintenance rewrites files in several steps, and a crash at a random time seldom falls between them.
  const interrupted = crashesUs.slice(0, maxOfOneKind).map((crashUs) => {
    const atUs = Math.max(0, crashUs - chance.between(0, maxLeadUs / chance.pick([1, 4])));
    return { id: `m${++number}`, client: chance.pick(clients), atUs, op: maintenanceOperation(chance.pick(kinds)) };
  });
  const allowed = interrupted.filter(
    ({ op }, i) => interrupted.slice(0, i).filter((one) => one.op.f === op.f).length < limitOf(op.f),
  );
  return { ...plan, operations: [...merged, ...allowed].sort((a, b) => a.atUs - b.atUs) };
}
