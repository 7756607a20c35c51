/** The table of steps against faults: in how many runs a fault that was aimed at a step has had an effect. */

import type { Recording } from "../../../check/checkers/recording.ts";
import type { PlannedSteps } from "../../../worlds/scenario.ts";

export interface StepRow {
  readonly step: string;
  /** By the name of each kind of fault that can be aimed at the step. */
  readonly runs: Readonly<Record<string, number>>;
}

/** The table of one run. */
export function stepFaultsOf({ rows, aimed }: PlannedSteps, effects: Recording["effects"]): StepRow[] {
  const effective = aimed.filter(({ id }) => (effects.get(id) ?? 0) > 0);
  const countOf = (step: string, column: string): number =>
    Number(effective.some((aim) => aim.step === step && aim.column === column));
  return rows.map(({ step, columns }) => ({ step, runs: Object.fromEntries(columns.map((one) => [one, countOf(step, one)])) }));
}

export function addStepFaults(sum: readonly StepRow[], more: readonly StepRow[]): StepRow[] {
  const rows = new Map<string, Record<string, number>>();
  for (const { step, runs } of [...sum, ...more]) {
    const row = rows.get(step) ?? {};
    rows.set(step, row);
    for (const [column, count] of Object.entries(runs)) row[column] = (row[column] ?? 0) + count;
  }
  return [...rows].map(([step, runs]) => ({ step, runs }));
}
