/** Unfolds the records that have many log lines each. */

import type { TraceRecord } from "../../sim/model/trace.ts";

/** The trace with a record for each line in `more`. Those records share their number, so it is no index any more. */
export function withEveryLine(trace: readonly TraceRecord[]): TraceRecord[] {
  const records: TraceRecord[] = [];
  for (const record of trace) {
    records.push(record);
    if (record.kind !== "log") continue;
    const { n, atUs, node, cause, kind, event, more = [] } = record;
    for (const message of more) records.push({ n, atUs, node, cause, kind, message, ...(event && { event }) });
  }
  return records;
}

/** Stories read only the first line of such a record, so their counts of lines are then lower bounds. */
export function hasFlood(trace: readonly TraceRecord[]): boolean {
  return trace.some((record) => record.kind === "log" && (record.more?.length ?? 0) > 0);
}
