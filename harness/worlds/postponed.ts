/** Moves a plan to a later time, at which the system is ready for it. */

import type { Plan } from "./scenario.ts";

/** When its first operation, timed fault or heal is due, in microseconds. */
export function beginningOf({ operations, faults, healAtUs }: Plan): number {
  const timed = [...operations, ...faults.filter(({ moment }) => moment === undefined)];
  return timed.reduce((first, { atUs }) => Math.min(first, atUs), healAtUs);
}

export function postponed(plan: Plan, leadUs: number): Plan {
  if (leadUs === 0) return plan;
  return {
    ...plan,
    operations: plan.operations.map((operation) => ({ ...operation, atUs: operation.atUs + leadUs })),
    faults: plan.faults.map((fault) => (fault.moment === undefined ? { ...fault, atUs: fault.atUs + leadUs } : fault)),
    healAtUs: plan.healAtUs + leadUs,
  };
}
