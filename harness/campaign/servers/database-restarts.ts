/** The note of a pass on the simulated databases that `tolerated` has not restarted under the workload `jobs`. */

import { restartColumn } from "../../planner/servers/steps/aims.ts";
import type { Prepared } from "../../run/prepared.ts";
import { whyNotRestarted } from "../../run/servers/work.ts";
import { notTested } from "../../text/notes.ts";
import type { Outcome } from "../campaign.ts";

export function untestedRestarts(prepared: Prepared, { metrics: { stepFaults = [] } }: Outcome): string[] {
  const { scenario, workload, world } = prepared;
  if (workload.followsWork !== true || !scenario.faults.some(({ isOptional }) => isOptional === true)) return [];
  const listed = scenario.faults.flatMap(({ isOptional, item }) => (isOptional === true ? [] : Object(item).terminate));
  const hasRestarted = stepFaults.some(({ runs }) => (runs[restartColumn] ?? 0) > 0);
  return (world.databases ?? []).flatMap((database) => {
    const { role } = database;
    const reason = whyNotRestarted(prepared, database);
    if (listed.includes(role) || (reason === undefined && hasRestarted)) return [];
    const advice = `make more runs, or add \`{ terminate: ${role}, for: 30s }\` to \`faults\``;
    return notTested(`a restart of ${role}, because ${reason ?? `no run had one; ${advice}`}`);
  });
}
