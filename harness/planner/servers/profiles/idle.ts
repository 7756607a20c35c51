/** Idle minutes in the middle of the workload, in which slow timers fire, such as those of a compaction or a snapshot. */

import type { Draft } from "./draft.ts";
import { maxDowntimeUs } from "./random-crashes.ts";

/** A little more than the usual periods. */
const idleTimesUs = [190_000_000, 320_000_000, 70_000_000, 620_000_000];
/** Servers with fast timers idle for less, or the run would exceed its budget of events. This much work is a quarter of that budget. */
const maxIdleWorkUs = 60_000_000;

export function idle(draft: Draft): void {
  const { plan, chance, app } = draft;
  const fromUs = draft.share(40, 60);
  const idleUs = Math.min(draft.inTurn(idleTimesUs), Math.floor((1_000_000 * maxIdleWorkUs) / app.costs.idleUs));
  const crashUs = fromUs + idleUs + draft.share(0, 30);
  const operations = plan.operations.map((one) => (one.atUs < fromUs ? one : { ...one, atUs: one.atUs + idleUs }));
  draft.plan = { ...plan, operations, healAtUs: plan.healAtUs + idleUs };
  // A restart reads what the timers have written.
  if (chance.odds(75)) draft.add(draft.quickCrash(chance.pick(app.roles)), crashUs, chance.between(1, maxDowntimeUs));
}
