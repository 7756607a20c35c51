/** Moves a plan to a later time, at which the system is ready for it. */

import type { PlannedFault } from "../../faults/fault.ts";
import type { Plan } from "../scenario.ts";

/** When its first operation, timed fault or heal is due, in microseconds. */
export function beginningOf({ operations, faults, healAtUs }: Plan): number {
  const timed = [...operations, ...faults.filter(({ moment }) => moment === undefined)];
  return timed.reduce((first, { atUs }) => Math.min(first, atUs), healAtUs);
}

/** The fault with another time for its start, or for the start of its wait for a moment. */
export function retimed(fault: PlannedFault, change: (us: number) => number): PlannedFault {
  const { moment } = fault;
  if (moment === undefined) return { ...fault, atUs: change(fault.atUs) };
  return moment.fromUs === undefined ? fault : { ...fault, moment: { ...moment, fromUs: change(moment.fromUs) } };
}

/** The time at which a fault begins, or from which it waits for its moment, in µs. Undefined if it counts moments from the start of the run. */
export function plannedUs({ atUs, moment }: PlannedFault): number | undefined {
  return moment === undefined ? atUs : moment.fromUs;
}

export function postponed(plan: Plan, leadUs: number): Plan {
  if (leadUs === 0) return plan;
  return {
    ...plan,
    operations: plan.operations.map((operation) => ({ ...operation, atUs: operation.atUs + leadUs })),
    faults: plan.faults.map((fault) => retimed(fault, (us) => us + leadUs)),
    healAtUs: plan.healAtUs + leadUs,
  };
}
