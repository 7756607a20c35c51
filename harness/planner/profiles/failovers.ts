/** One outage after another, mostly of the leader, so that servers return with work that the others have not seen. */

import { hindersNode } from "../../faults/fault.ts";
import { likelyLeaderName } from "../../sim/membership/likely-leader.ts";
import type { Draft, Strike } from "./draft.ts";

export function failovers(draft: Draft): void {
  const { chance, app } = draft;
  draft.multiplyOperations(2);
  if (chance.odds(50)) draft.dedicateClients();
  const all = draft.items(hindersNode);
  // A deposed leader can mislead only the clients that still reach it.
  const fromPeers = all.filter(({ item }) => Object(item).clients === "keep");
  const items = draft.inTurn([fromPeers, all, fromPeers]);
  // A pause is one item among many kinds of cut, so by chance alone a short search would have none.
  const pauses = items.filter(({ fault }) => fault === "pause");
  let next = pauses.length > 0 ? pauses : items;
  // Clients leave a server only after their timeout. Shorter outages are for the elections, whose length is unknown.
  const timeoutUs = Math.min(1_000 * draft.context.scenario.policy.timeoutMs, draft.share(40, 40));
  const minUs = draft.inTurn([timeoutUs, draft.share(5, 15)]);
  for (let atUs = draft.share(2, 8); atUs < draft.plan.healAtUs; ) {
    const forUs = chance.between(minUs, 2 * minUs);
    const isOfLeader = app.meets.majority && chance.odds(75);
    const strike = draft.aim(chance.pick(isOfLeader ? app.roles[0]! : app.roles.flat()), next);
    next = items;
    draft.add(strike && isOfLeader ? atLeader(draft, strike) : strike, atUs, forUs);
    atUs += forUs + draft.share(0, 10);
  }
}

function atLeader({ context }: Draft, { item, params: { nodes: _nodes, groups, ...rest } }: Strike): Strike {
  if (groups === undefined) return { item, params: { ...rest, select: likelyLeaderName } };
  const against = context.scenario.clients.filter((client) => (groups as string[][])[1]!.includes(client));
  return { item, params: { ...rest, select: likelyLeaderName, with: [], against } };
}
