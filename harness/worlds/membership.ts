/** Translates what a protocol declares into the limits of the simulator's operator. */

import type { MembershipOptions } from "../sim/membership/limits.ts";
import type { Plan } from "./scenario.ts";
import { memberCount, type Setup, survivalOf, toleranceDuring } from "./world.ts";

/** Undefined if the scenario has no membership changes. */
export function membershipOf(setup: Setup, plan: Plan): MembershipOptions | undefined {
  const { scenario, protocol, faults } = setup;
  const role = protocol.roles.find(({ name }) => name === scenario.membership);
  if (role === undefined) return undefined;
  const counts: Record<string, number> = {};
  for (const { role, spare } of scenario.servers) if (spare === undefined) counts[role] = (counts[role] ?? 0) + 1;
  const initial = counts[role.name] ?? 0;
  const harmless = new Set(
    [...plan.faults, ...scenario.faults]
      .filter(({ fault }) => faults.get(fault)?.ordinary === true || faults.get(fault)?.traits?.changesMembers === true)
      .map(({ id }) => id),
  );
  return {
    role: role.name,
    isThroughClients: protocol.world?.runs === "app",
    min: role.min,
    max: role.max ?? Number.POSITIVE_INFINITY,
    tolerates: (members) => toleranceDuring(setup, plan, memberCount(scenario) - initial + members),
    survivesWithout: (members) => survivalOf(protocol, scenario, { ...counts, [role.name]: members })[role.name] ?? 0,
    isDisruptive: (id) => !harmless.has(id) && !harmless.has(id.replace(/\.\d+$/, "")),
  };
}
