/** Moves a fault that waits for a moment to another occurrence of that moment. */

import type { PlannedFault } from "../../faults/fault.ts";
import { rareStep } from "../../sim/trace/moments.ts";

/** A run has only one start, and the seed chooses a rare step. A fault at either stays as it is, because no scenario could state another. */
export function movedBy(fault: PlannedFault, occurrences: number): PlannedFault {
  const { moment } = fault;
  if (moment === undefined || moment.what === "start" || (moment.what === "step" && moment.name === rareStep)) return fault;
  return { ...fault, moment: { ...moment, nth: Math.max(1, moment.nth + occurrences) } };
}
