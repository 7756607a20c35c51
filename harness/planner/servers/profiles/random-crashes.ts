/** Many quick crashes at random times. They are the control for `disk-crashes`, and also meet a server between its steps on disk. */

import type { Draft } from "./draft.ts";

/** The time that a server is given to work between two crashes, beyond that for its start. */
const minWorkUs = 40_000;
export const maxDowntimeUs = 10_000;

/** As many crashes as leave the servers time to start and to work. A slow start also costs much CPU time. */
export function crashCount(draft: Draft): number {
  const fitting = Math.floor(draft.plan.healAtUs / (2 * draft.context.startUpUs() + minWorkUs));
  return Math.max(3, Math.min(fitting, draft.inTurn([16, 8, 32])));
}

export function randomCrashes(draft: Draft): void {
  const { chance, app } = draft;
  const targets = [...app.writers, ...app.roles.flat()];
  for (let left = crashCount(draft); left > 0; left--)
    draft.add(draft.quickCrash([chance.pick(targets)]), draft.share(0, 100), chance.between(1, maxDowntimeUs));
}
