/** The operations that contradict each other. Every view shows them in red, and opens where they are. */

import type { PageHistory, PageOperation } from "../html/model.ts";
import type { View } from "./view.ts";

export interface MarkedOperation extends PageOperation {
  readonly isDisputed?: true;
}

export interface MarkedHistory extends PageHistory {
  readonly operations: readonly MarkedOperation[];
}

/** Marks the operations that the checker names as the evidence of a violation. */
export function markDisputed(history: PageHistory): MarkedHistory {
  const { judged, operations } = history;
  if (judged?.verdict !== "invalid") return history;
  const places = new Set([...judged.core, judged.culprit]);
  return {
    ...history,
    operations: operations.map((operation, place) => (places.has(place) ? { ...operation, isDisputed: true } : operation)),
  };
}

/** When the disputed operations were invoked and when they returned, in order. */
export function disputedTimes(operations: readonly MarkedOperation[]): number[] {
  return operations
    .flatMap(({ isDisputed, fromUs, toUs }) => (isDisputed === true ? [fromUs, toUs ?? fromUs] : []))
    .sort((a, b) => a - b);
}

/** Whether a record is the invocation of a disputed operation, its return, or the arrival of its response. */
export function isDisputedRecord(view: View, operations: ReadonlyMap<string, MarkedOperation>, n: number): boolean {
  const record = view.records[view.placeOf.get(n) ?? -1];
  if (record?.kind === "invoke" || record?.kind === "return") return operations.get(record.op)?.isDisputed === true;
  return record?.kind === "deliver" && (view.effects.get(n) ?? []).some((effect) => isDisputedRecord(view, operations, effect));
}
