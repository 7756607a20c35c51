/** The first cuts for a workload of edits on replicas, where a violation names one item and each edit is independent of the others. */

import { endEarlier, removeIrrelevantParts } from "./lists.ts";
import type { Search } from "./search.ts";
import { pinNumberedCrashes, pinSteps, pinTimes } from "./times.ts";

/** How often the length of the run is halved. Later steps remove what is left of its end. */
const bisections = 3;

/** Whether the runs are those of pages or devices. One costs as much as a hundred of a protocol, so few may be spent on luck. */
export function hasSlowReplicas({ prepared: { workload, world } }: Search): boolean {
  return workload.isLocal === true && world.policy.analysisRuns === "few";
}

/** Pins the plan, and then makes the cuts that shorten every later run most. */
export function cutLargeParts(search: Search): void {
  pinSteps(search);
  pinNumberedCrashes(search);
  pinTimes(search, "together");
  keepEditsOfItem(search);
  endEarlier(search, bisections);
  removeIrrelevantParts(search);
}

/** Tries the edits of the item that the violation names without any other, or else without the later ones. */
function keepEditsOfItem(search: Search): void {
  const item = search.run.violation!.data?.["item"];
  const { operations } = search.best.plan;
  const own = operations.filter(({ op }) => item !== undefined && op["item"] === item);
  if (own.length === 0 || search.accepts(search.with({ operations: own }))) return;
  search.accepts(search.with({ operations: operations.filter(({ atUs }) => atUs <= own.at(-1)!.atUs) }));
}

/** How long before its time a fault may begin to wait for its moment, in µs. Longer waits are tried first. */
const leadsUs = [500_000, 2_000] as const;

/**
 * Makes each fault that was pinned to a time wait for its moment again, as the first one from shortly before that time. It then still hits
 * that moment if the removal of a replica or of another fault shifts the run a little. Returns whether any was changed.
 */
export function aimAtMoments(search: Search): boolean {
  const before = search.best;
  for (const pinned of before.plan.faults) {
    const moment = search.original.plan.faults.find(({ id }) => id === pinned.id)?.moment;
    if (moment === undefined || pinned.moment !== undefined) continue;
    const fromUs = (leadUs: number): number => Math.max(0, pinned.atUs - (moment.delayUs ?? 0) - leadUs);
    leadsUs.some((leadUs) =>
      search.accepts(search.withFault({ ...pinned, atUs: 0, moment: { ...moment, nth: 1, fromUs: fromUs(leadUs) } })),
    );
  }
  return search.best !== before;
}
