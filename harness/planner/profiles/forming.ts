/** Crashes while `ready` forms the cluster. Servers then write their identity and their members, often in several steps. */

import { atStep, type Draft } from "./draft.ts";
import { maxDowntimeUs } from "./random-crashes.ts";

export function forming(draft: Draft): void {
  const { chance, app } = draft;
  draft.plan = { ...draft.plan, operations: [], faults: [], healAtUs: Math.ceil(1.25 * app.formingUs), start: "forming" };
  // A crash may keep the cluster from forming, so some runs have only a few.
  const { isAtSteps, isDense } = draft.inTurn([
    { isAtSteps: false, isDense: true },
    { isAtSteps: true, isDense: false },
    { isAtSteps: false, isDense: false },
  ]);
  const servers = app.roles.flat();
  const targets = isDense ? servers.flatMap((node) => [node, node, node]) : chance.some(servers, chance.between(1, 3));
  for (const node of targets) {
    const atUs = draft.share(0, 80);
    draft.add(draft.quickCrash([node]), isAtSteps ? atStep(node, atUs) : atUs, chance.between(1, maxDowntimeUs));
  }
}
