/** Delays generated plans by the system's start-up time, so that operations and faults begin when it is ready. */

import { keptOnDisk } from "./on-disk.ts";
import type { Prepared } from "./prepared.ts";
import { record } from "./simulate.ts";

/** A system that is ready this early counts as ready at once. */
const stepUs = 10_000;
/** The start takes longer under some seeds than under the one that is measured. */
const margin = 1.25;
/** It is used for nothing else. */
const measuredSeed = -2_000;

/** In microseconds. 0 also for a system that never gets ready: its runs say why. */
export function measureLead(prepared: Prepared): number {
  if (prepared.world.takesTimeToStart !== true) return 0;
  const plan = { operations: [], faults: [], healAtUs: 0 };
  const readyAtUs = keptOnDisk(
    prepared,
    "start-up",
    () => record(prepared, measuredSeed, { plan, untilReady: true }).readyAtUs ?? 0,
  );
  return readyAtUs <= stepUs ? 0 : Math.ceil((readyAtUs * margin) / stepUs) * stepUs;
}
