/** One server is away for so long that it may need a snapshot, and meets further faults while it catches up. */

import { hindersNode, isCrash } from "../../faults/fault.ts";
import { varyOperations } from "../common/operations.ts";
import { atStep, type Draft, isCutOrCrash } from "./draft.ts";

export function recovery(draft: Draft): void {
  const { chance, app, context } = draft;
  draft.plan = varyOperations(context, draft.plan, chance);
  const node = chance.pick(app.roles[0]!);
  const atUs = draft.share(5, 20);
  const forUs = draft.share(25, 55);
  draft.add(draft.aim(node, draft.items(isCutOrCrash)), atUs, forUs);
  const backUs = atUs + forUs;
  for (let left = chance.between(0, 3); left > 0; left--) {
    const strike = draft.aim(node, draft.items(app.meets.crashes ? isCrash : hindersNode));
    draft.add(strike, app.writers.includes(node) ? atStep(node, backUs) : backUs + draft.share(0, 10), draft.share(0, 3));
  }
}
