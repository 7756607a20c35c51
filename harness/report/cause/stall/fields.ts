/** The state of nodes, field by field: a flag that is stuck is often one field deep inside an object that keeps changing. */

import type { TracedRun } from "../../../run/run.ts";
import { cut, formatData } from "../../words/text.ts";
import { type StateChange, splitChange, stateChanges } from "../state-changes.ts";

/** `field` is a path, such as "progress.n3.paused". */
export interface FieldChange extends StateChange {
  readonly atUs: number;
}

const longestValue = 100;

export function fieldChanges({ states, trace }: TracedRun): FieldChange[] {
  return [...stateChanges(states).values()]
    .flat()
    .flatMap((change) => splitChange(change))
    .map((change) => ({ ...change, atUs: trace[change.n - 1]?.atUs ?? 0 }));
}

/** The top-level fields of a node at the time of the violation. */
export function finalState({ states, trace, violation }: TracedRun, node: string): ReadonlyMap<string, unknown> {
  const state = new Map<string, unknown>();
  for (const { n, first, changed, gone = [] } of states.filter((one) => one.node === node)) {
    if ((trace[n - 1]?.atUs ?? 0) > violation!.atUs) break;
    if (first) state.clear();
    for (const [field, value] of Object.entries(changed)) state.set(field, value);
    for (const field of gone) state.delete(field);
  }
  return state;
}

/** A value on part of a line. A long list is shown by its length and its last item. */
export function shortValue(value: unknown, width = longestValue): string {
  const whole = value === undefined ? "none" : formatData(value);
  if (whole.length <= width || !Array.isArray(value) || value.length < 2) return cut(whole, width);
  return `[${value.length} items, the last ${cut(formatData(value.at(-1)), width - 20)}]`;
}
