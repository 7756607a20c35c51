/** Crashes while `ready` forms the cluster. Servers then write their identity and their members, often in several steps. */

import { atStep, type Draft } from "./draft.ts";
import { maxDowntimeUs } from "./random-crashes.ts";

/** Without faults, the cluster has formed after this share of the run. */
const formedPercent = 80;
/** The golden section of that share, so that the first crashes of any number of runs are spread evenly. */
const stridePercent = 49;

export function forming(draft: Draft): void {
  const healAtUs = Math.ceil((100 * draft.app.formingUs) / formedPercent);
  draft.plan = { ...draft.plan, operations: [], faults: [], healAtUs, start: "forming" };
  // A crash may keep the cluster from forming, so the later stages are reached only by runs without an early one.
  const kinds = [crashAllAtOnce, crashAtSteps, crashOften];
  const round = 1 + Math.floor(draft.turn / kinds.length);
  draft.inTurn(kinds)(draft, (round * stridePercent) % formedPercent);
}

function crashAllAtOnce(draft: Draft, fromPercent: number): void {
  const atUs = draft.share(fromPercent, fromPercent + 1);
  for (const role of draft.app.roles) draft.add(draft.quickCrash(role), atUs, draft.chance.between(1, maxDowntimeUs));
}

function crashAtSteps(draft: Draft): void {
  const { chance, app } = draft;
  for (const node of chance.some(app.roles.flat(), chance.between(1, 3)))
    draft.add(draft.quickCrash([node]), atStep(node, draft.share(0, formedPercent)), chance.between(1, maxDowntimeUs));
}

function crashOften(draft: Draft, fromPercent: number): void {
  for (const node of draft.app.roles.flat().flatMap((one) => [one, one, one]))
    draft.add(draft.quickCrash([node]), draft.share(fromPercent, formedPercent), draft.chance.between(1, maxDowntimeUs));
}
