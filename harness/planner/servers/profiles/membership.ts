/** Membership changes beside one other kind of fault. Under more, the cluster would accept few of them. */

import { hindersNode } from "../../../faults/fault.ts";
import type { Draft } from "./draft.ts";

export function membership(draft: Draft): void {
  const { chance } = draft;
  const changes = draft.items(({ changesMembers }) => changesMembers);
  for (const item of new Set([draft.inTurn(changes), ...chance.some(changes, 2)])) draft.repeat(item);
  for (const item of chance.some(draft.items(hindersNode), 1)) draft.repeat(item);
}
