/** Gives the faults in the trace of Linux servers their own wording. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { describeServerFault } from "../../text/fault-words.ts";

export function withServerWords(trace: readonly TraceRecord[]): TraceRecord[] {
  return trace.map((record) =>
    record.kind === "fault" && record.item !== undefined ? { ...record, what: describeServerFault(record.item) } : record,
  );
}
