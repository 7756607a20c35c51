/** The table of steps against faults, as cells. */

import type { StepRow } from "../../../run/servers/metrics/step-faults.ts";
import { visible } from "../../words/text.ts";

export const stepTableTitle = "runs in which a fault struck each step:";

/** The heading comes first. A dash stands for a fault that does not apply to the step. */
export function stepTable(rows: readonly StepRow[]): string[][] {
  const widestFirst = rows.toSorted((a, b) => Object.keys(b.runs).length - Object.keys(a.runs).length);
  const columns = [...new Set(widestFirst.flatMap(({ runs }) => Object.keys(runs)))];
  return [
    ["step", ...columns],
    ...rows.map(({ step, runs }) => [visible(step), ...columns.map((one) => String(runs[one] ?? "-"))]),
  ];
}
