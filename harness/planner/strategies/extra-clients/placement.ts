/**
 * Puts each client beside one server, so that a partition cuts both off together. Otherwise clients reach every server, and those of a
 * leader that is cut off soon find its successor. A client that cannot leave keeps reading from the old leader.
 */

import type { Params } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import type { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";
import { itemOf } from "../../common/groups.ts";

/** Changes only the partitions that `tolerated` has added. Those of an app already say where its clients are. */
export function placeClients({ scenario, traits }: PlanContext, plan: Plan, chance: Chance): Plan {
  const { clients, servers } = scenario;
  const members = servers.filter(({ spare }) => spare !== true).map(({ id }) => id);
  const homes = new Map(clients.map((client) => [client, chance.pick(members)]));
  const beside = (nodes: readonly NodeId[]): NodeId[] => clients.filter((client) => nodes.includes(homes.get(client)!));
  const partitions = new Set(
    scenario.faults
      .filter(({ fault, isOptional }) => isOptional === true && traits(fault).isolatesNode === true)
      .map(({ id }) => id),
  );
  const placed = (params: Params): Params => {
    const groups = params["groups"] as readonly (readonly NodeId[])[] | undefined;
    if (groups === undefined || groups.flat().some((node) => homes.has(node))) return params;
    return { ...params, groups: groups.map((group) => [...group, ...beside(group)]) };
  };
  const faults = plan.faults.map((fault) =>
    partitions.has(itemOf(fault.id)) ? { ...fault, params: placed(fault.params) } : fault,
  );
  return { ...plan, faults };
}
