/** Which operation of a client caused each record of a trace. */

import type { TracedRun } from "../../run/run.ts";
import { isOfApp } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";

export interface Causality {
  /** By the number of a record: the `invoke` that led to it. */
  readonly operations: ReadonlyMap<number, TraceRecord & { readonly kind: "invoke" }>;
  /** By the number of a record that belongs to an operation: that of the record which led to it. */
  readonly parents: ReadonlyMap<number, number>;
}

/** After an operation has returned, so many more handlers count as its work. A heartbeat that it set off would go on for ever. */
const maxHandlersAfterReturn = 60;

const known = new WeakMap<readonly TraceRecord[], Causality>();

export function causalityOf({ trace, story }: TracedRun): Causality {
  const found = known.get(trace);
  if (found !== undefined) return found;
  const operations = new Map<number, TraceRecord & { readonly kind: "invoke" }>();
  const parents = new Map<number, number>();
  const invocations = new Map<string, TraceRecord & { readonly kind: "invoke" }>();
  /** Of operations that have returned: how many handlers they have caused since. */
  const afterwards = new Map<string, number>();
  // A machine has one timer for all its tasks, so the handler that set it last says nothing about the task that runs.
  const sharesTimer = isOfApp({ story });
  for (const record of trace) {
    if (record.kind === "invoke") invocations.set(record.op, record);
    const isOwn = record.kind === "invoke" || record.kind === "return";
    const parent = record.kind === "timer" && sharesTimer ? (record.scheduledBy ?? 0) : record.cause;
    const operation = isOwn ? invocations.get(record.op) : operations.get(parent);
    if (operation === undefined) continue;
    if (record.kind === "return") afterwards.set(record.op, 0);
    const since = afterwards.get(operation.op);
    if (since !== undefined && (record.kind === "timer" || record.kind === "deliver")) {
      if (since >= maxHandlersAfterReturn || (record.kind === "timer" && !sharesTimer)) continue;
      afterwards.set(operation.op, since + 1);
    }
    operations.set(record.n, operation);
    if (!isOwn) parents.set(record.n, parent);
  }
  known.set(trace, { operations, parents });
  return { operations, parents };
}
