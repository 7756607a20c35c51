/**
 * Busy runs: many clients, several times as many operations, and hardly any fault. A race between requests, such as an anomaly of
 * isolation, needs many of them to overlap, and outages prevent that.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import { latePacketsItem } from "../../../scenario/values/tolerated-kinds.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../chance.ts";
import { groupFaults, withFaults } from "../groups.ts";
import type { Site } from "../strategy.ts";
import { multiplyOperations } from "./operations.ts";

/** Some runs use only a part of the clients, but at least this many. */
const minClients = 4;

/** Generates the clients, the number of operations and their rate. */
export function busyOperations(site: Site, plan: Plan, chance: Chance): Plan {
  const all = site.scenario.clients;
  const clients = chance.odds(70) ? all : chance.some(all, chance.between(Math.min(minClients, all.length), all.length));
  return inBursts(multiplyOperations(site, plan, chance.between(3, 8), chance, clients), chance);
}

/** The operations of a burst are due at once, so every client sends its own without a pause. */
export function inBursts(plan: Plan, chance: Chance): Plan {
  const burstUs = Math.max(1, Math.floor(plan.healAtUs / chance.pick([1, 4, 16, 1_000])));
  const operations = plan.operations.map((one) => ({ ...one, atUs: one.atUs - (one.atUs % burstUs) }));
  return { ...plan, operations };
}

/** Removes all faults of `tolerated` but, in some runs, those of one item. */
export function withHardlyAnyFault(site: Site, plan: Plan, chance: Chance): Plan {
  const tolerated = groupFaults(site, plan).groups.filter(({ item }) => item.isOptional === true);
  const kept = chance.some(tolerated, chance.odds(30) ? 1 : 0);
  const removed = new Set(tolerated.flatMap((group) => (kept.includes(group) ? [] : group.faults)));
  return withFaults(
    plan,
    plan.faults.filter((fault) => !removed.has(fault)),
  );
}

/** Changes the latency for the whole run. A late packet keeps one transaction open while several others begin and end. */
export function varyLatency({ scenario, source }: Site, plan: Plan, chance: Chance): Plan {
  const added: PlannedFault[] = [];
  const late = scenario.faults.find(({ id }) => id === latePacketsItem);
  if (late !== undefined && chance.odds(75))
    added.push({ id: `${late.id}.0`, fault: late.fault, atUs: 0, params: source.params(chance.next, late.id) });
  if (chance.odds(60)) {
    const nodes = scenario.servers.map(({ id }) => id);
    const params = { nodes, direction: "both", clients: true, toward: chance.pick(["early", "early", "either"]) };
    added.push({ id: "varied-latency", fault: "bias", atUs: 0, params });
  }
  return withFaults(plan, [...plan.faults, ...added]);
}
