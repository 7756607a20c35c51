/** Many operations and no outage. A race between requests, such as an anomaly of isolation, needs many of them to overlap. */

import { latePacketsItem } from "../../common/groups.ts";
import type { Draft } from "./draft.ts";

export function busy(draft: Draft): void {
  draft.multiplyOperations(draft.chance.between(3, 8));
  draft.sendInBursts();
  // A late packet keeps one transaction open while several others begin and end.
  const late = draft.app.items.find(({ id }) => id === latePacketsItem);
  if (late !== undefined && draft.inTurn([true, true, false, true])) draft.add(draft.strike(late), 0);
  // The other packets are fast, so that more transactions fit into that time.
  const nodes = draft.context.scenario.servers.map(({ id }) => id);
  const params = { nodes, direction: "both", clients: true, toward: draft.inTurn(["early", "early", "either"]) };
  draft.plan = { ...draft.plan, faults: [...draft.plan.faults, { id: "varied-latency", fault: "bias", atUs: 0, params }] };
}
