/** Looks up the definition of a row, in the table of a store or of a service. */

import { type DisruptionName, isDisruptionName, type RowName, rebootRow } from "../../../../check/servers/disruptions.ts";
import type { DisruptionPlan, ReactivePlan } from "../../../../worlds/scenario.ts";
import type { Action, RowDefinition } from "./actions.ts";
import { standardDisruptions } from "./list.ts";
import { rebootDefinition } from "./reboot.ts";
import { serviceRowOf } from "./services.ts";

const subjects = {
  asked: { leader: "primary", replica: "replica" },
  inferred: { leader: "leader", replica: "follower" },
  none: { leader: "a server", replica: "a server" },
} as const;

function labelOf({ leaders, serverCount }: DisruptionPlan, name: DisruptionName, action?: Action): string {
  const { subject, predicate, singular = predicate } = standardDisruptions[name];
  if (subject === "none") return predicate;
  if (serverCount === 1) return `server ${singular}`;
  const words = { all: "all servers", another: "another", ...subjects[leaders] };
  return `${action?.subject ?? words[subject]} ${predicate}`;
}

export function definitionOf(plan: ReactivePlan, name: RowName): RowDefinition {
  if (name === rebootRow.name) return rebootDefinition;
  if (!isDisruptionName(name)) return serviceRowOf(plan, name);
  const list = plan.disruptions!;
  const { subject, overlapsPrevious = false, play } = standardDisruptions[name];
  const hasRole = subject === "leader" || subject === "replica";
  const isInferred = list.leaders === "inferred" && list.serverCount > 1 && hasRole;
  return {
    ...(isInferred && { isInferred }),
    othersShouldServe: list.claimsFailover === true && subject !== "all" && !overlapsPrevious,
    overlapsPrevious,
    label: (action) => labelOf(list, name, action),
    play,
  };
}
