/** Groups the records of a trace by the call of a handler to which they belong. */

import type { TraceRecord } from "../../sim/model/trace.ts";

/** The records that a handler produces. Their cause is its input. */
const effects: ReadonlySet<TraceRecord["kind"]> = new Set([
  "send",
  "write",
  "append",
  "truncate",
  "sync",
  "fact",
  "statement",
  "goal",
  "log",
  "return",
]);

/** The number of the input whose handler has produced this record. For any other record, its own number. */
export function handlerOf({ n, kind, cause }: TraceRecord): number {
  return effects.has(kind) && cause !== 0 ? cause : n;
}
