/**
 * One minority after another is away, so that successive majorities share as little as possible, and always have a member that is catching
 * up. Between outages at random times, a cluster mostly recovers in full, and what one server has missed never reaches the next.
 */

import type { NodeId } from "../../protocol.ts";
import { type Draft, isCut, isCutOrCrash } from "./draft.ts";

export function rollingOutages(draft: Draft): void {
  const { chance } = draft;
  const members = draft.app.roles[0]!;
  // A restart rebuilds the state in memory, and so may hide a bug.
  const hasCrashes = draft.inTurn([true, false]);
  const percent = chance.pick([10, 25]);
  let returning: NodeId[] = [];
  for (let atUs = draft.share(2, 8); atUs < draft.plan.healAtUs; ) {
    const staying = chance.shuffled(members.filter((node) => !returning.includes(node)));
    const leaving = staying.splice(0, Math.floor((members.length - 1) / 2));
    const forUs = draft.share(percent, 2 * percent);
    for (const node of leaving) draft.add(draft.aim(node, draft.items(hasCrashes ? isCutOrCrash : isCut)), atUs, forUs);
    // What the previous majority has acknowledged now depends on this server's disk.
    if (hasCrashes && returning.length > 0) draft.add(draft.quickCrash(staying.slice(0, 1)), atUs, draft.share(0, 2));
    atUs += forUs + (hasCrashes ? 0 : draft.share(0, 12));
    returning = leaving;
  }
}
