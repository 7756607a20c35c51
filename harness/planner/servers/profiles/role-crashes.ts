/** All servers of one role crash at once, while the other roles stay up and every client has a request under way. */

import type { Draft } from "./draft.ts";

export function roleCrashes(draft: Draft): void {
  const { chance } = draft;
  const nodes = draft.inTurn(draft.app.roles.filter(({ length }) => length > 1));
  const holds = draft.items(({ holdsLinks }) => holdsLinks);
  const count = chance.between(2, 4);
  const periodUs = Math.ceil(draft.plan.healAtUs / count);
  draft.multiplyOperations(3);
  draft.sendInBursts(periodUs);
  for (let i = 0; i < count; i++) {
    const holdUs = i * periodUs + draft.share(1, 3);
    // Requests then pile up: one server has carried them out, and the other servers do not hear of that.
    if (chance.odds(75)) draft.add(draft.aim(chance.pick(nodes), holds), holdUs, draft.share(10, 20));
    draft.add(draft.quickCrash(nodes), holdUs + draft.share(1, 2), draft.share(0, 3));
  }
}
