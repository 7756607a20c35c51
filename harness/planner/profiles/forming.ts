/** Crashes while `ready` forms the cluster. Servers then write their identity and their members, often in several steps. */

import { atStep, type Draft } from "./draft.ts";
import { maxDowntimeUs } from "./random-crashes.ts";

export function forming(draft: Draft): void {
  const { chance, app } = draft;
  draft.plan = { ...draft.plan, operations: [], faults: [], healAtUs: Math.ceil(1.25 * app.formingUs), start: "forming" };
  const isAtSteps = draft.inTurn([false, true]);
  for (const node of chance.some(app.roles.flat(), chance.between(1, 3))) {
    const atUs = draft.share(0, 80);
    draft.add(draft.quickCrash([node]), isAtSteps ? atStep(node, atUs) : atUs, chance.between(1, maxDowntimeUs));
  }
}
