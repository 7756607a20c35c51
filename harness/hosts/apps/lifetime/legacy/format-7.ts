/** How format 7 grouped the servers, and what its control run changed. */

import type { Healthy } from "../../../../sim/servers/health.ts";
import type { Scenario } from "../../../../worlds/scenario.ts";
import type { Grouping } from "../description.ts";
import type { WatchedServer } from "../servers.ts";

/** Servers of one role may swap places. So may all that are alone in their roles. */
export function groupByName({ servers: planned }: Pick<Scenario, "servers">): Grouping {
  return (servers) => {
    const groups = new Map<string, WatchedServer[]>();
    for (const server of servers) {
      const name = planned.filter(({ role }) => role === server.role).length > 1 ? server.role : "";
      groups.set(name, [...(groups.get(name) ?? []), server]);
    }
    return [...groups.values()];
  };
}

/** `healthy` without the processes and ports that `other` lacks. */
export function commonHealth(healthy: Healthy, other: Healthy): Healthy {
  const groups = Object.entries(healthy.groups).map(([name, group]) => {
    const others = other.groups[name]?.counts ?? group.counts;
    const common = Object.entries(group.counts).map(([ability, count]) => [ability, Math.min(count, others[ability] ?? 0)]);
    return [name, { ...group, counts: Object.fromEntries(common) }];
  });
  return { ...healthy, groups: Object.fromEntries(groups) };
}
