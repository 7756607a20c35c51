/** One outage that outlasts the usual failure detectors, leases and session timeouts. */

import { type Draft, isCut } from "./draft.ts";

/** Longer than a timeout of a minute and the election after it. */
const usualUs = 75_000_000;

export function longOutage(draft: Draft): void {
  const { plan, context, app } = draft;
  const forUs = context.scenario.longestOutageUs ?? usualUs;
  const atUs = draft.share(15, 25);
  // The workload pauses, so that about half of it falls into the end of the outage, and a quarter follows that.
  const pauseUs = Math.max(0, forUs - draft.share(50, 60));
  const operations = plan.operations.map((one) => (one.atUs < atUs ? one : { ...one, atUs: one.atUs + pauseUs }));
  draft.plan = { ...plan, operations, healAtUs: plan.healAtUs + pauseUs };
  // A split brain needs clients on both sides.
  const cuts = draft.items(isCut).filter(({ item }) => Object(item).clients === "keep");
  const node = draft.inTurn([...new Set([app.replication?.leader ?? [], app.roles].flat(2))]);
  draft.add(draft.aim(node, cuts) ?? draft.quickCrash([node]), atUs, forUs);
}
