/** Lets a workload move its operations to the faults of a plan. */

import { formatLink } from "../faults/links.ts";
import { Chance } from "../planner/common/chance.ts";
import { replacesFaults } from "../planner/index.ts";
import { askedRole, type Plan } from "../worlds/scenario.ts";
import type { Prepared } from "./prepared.ts";
import { enumerates, strategyOf } from "./seeds.ts";

/** Not where a strategy chose its faults from a planning run of the very plan. */
export function aimOperations({ scenario, workload, faults }: Prepared, plan: Plan, seed: number): Plan {
  if (workload.aim === undefined || replacesFaults(strategyOf(scenario)) || enumerates(scenario)) return plan;
  if ((plan.reactive ?? plan.start ?? plan.hasQuietPhase) !== undefined) return plan;
  const timed = plan.faults.filter(({ fault, moment }) => moment === undefined && faults.get(fault)?.ordinary !== true);
  const chance = new Chance("aim", seed);
  const times = timed.map(({ atUs }) => atUs).sort((a, b) => a - b);
  const operations = workload.aim(plan.operations, times, (max) => chance.between(0, max));
  const { clients, servers, policy } = scenario;
  if (!faults.has("bias") || clients.length < 2 || !chance.odds(60)) return { ...plan, operations };
  // The slowest delays differ least, so requests that are sent together arrive together, and meet in a window of microseconds.
  const asked = servers.filter(({ role }) => role === askedRole({ servers, policy }));
  const ways = clients.flatMap((client) =>
    asked.flatMap(({ id }) => [
      { from: client, to: id },
      { from: id, to: client },
    ]),
  );
  const together = { id: "together", fault: "bias", atUs: 0, params: { links: ways.map(formatLink), toward: "late" } };
  return { ...plan, operations, faults: [together, ...plan.faults] };
}
