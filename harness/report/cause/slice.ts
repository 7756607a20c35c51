/**
 * A backward slice from a violation. It follows messages to their senders, and changed values to the events that had
 * set them.
 */

import type { TraceRecord } from "../../sim/model/trace.ts";
import type { StateChange } from "./state-changes.ts";

type Trace = readonly TraceRecord[];

/** Records for which a handler is called, or which change a node by themselves. */
const calls: ReadonlySet<TraceRecord["kind"]> = new Set([
  "start",
  "restart",
  "deliver",
  "timer",
  "invoke",
  "order",
  "connect",
  "disconnect",
]);

/** The event whose handler made this record; the record itself when it is such an event. */
export function handlerOf(trace: Trace, n: number): number {
  const record = trace[n - 1];
  return record === undefined || calls.has(record.kind) ? n : record.cause;
}

/** The share of an event's weight that passes to its causes. State lost in a crash is the most common cause. */
const weights = { message: 0.8, state: 0.85, lost: 1, timer: 0.4 } as const;
const min = 0.15;

/** The weight of each event that led to one of `ends`, from 1 downwards. `ends`: events with the weight that they begin with. */
export function slice(
  trace: Trace,
  changes: ReadonlyMap<number, readonly StateChange[]>,
  ends: ReadonlyMap<number, number>,
): ReadonlyMap<number, number> {
  const found = new Map<number, number>();
  const queue = [...ends];
  for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
    const [n, weight] = next;
    const record = trace[n - 1];
    if (record === undefined || weight < min || (found.get(n) ?? 0) >= weight) continue;
    found.set(n, weight);
    const lead = (to: number, share: number): void => {
      if (to > 0 && to < n) queue.push([to, weight * share]);
    };
    if (record.kind === "deliver") lead(handlerOf(trace, trace[record.cause - 1]?.cause ?? 0), weights.message);
    else if (record.kind === "timer") lead(handlerOf(trace, record.cause), weights.timer);
    else if (!calls.has(record.kind)) lead(handlerOf(trace, n), 1);
    for (const change of changes.get(n) ?? []) {
      const setter = changes.get(change.setAt)?.some(({ field, lost }) => field === change.field && lost);
      lead(change.setAt, change.lost || setter === true ? weights.lost : weights.state);
    }
  }
  return found;
}
