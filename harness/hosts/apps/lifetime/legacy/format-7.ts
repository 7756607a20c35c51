/** How format 7 grouped the servers, and what its control run changed. */

import type { Healthy } from "../../../../sim/servers/health.ts";
import { groupBy } from "../../../../text/group-by.ts";
import type { Scenario } from "../../../../worlds/scenario.ts";
import type { Grouping } from "../description.ts";

/** Servers of one role may swap places. So may all that are alone in their roles. */
export function groupByName({ servers: planned }: Pick<Scenario, "servers">): Grouping {
  return (servers) => {
    const groups = groupBy(servers, ({ role }) => (planned.filter((one) => one.role === role).length > 1 ? role : ""));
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
