/** Keeps the search's internals out of an app's story: the ids that it generates for faults, and the delays that it picks. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";

/** A bias only picks among the delays that the network has anyway. */
export const isSearchFault = (record: TraceRecord): boolean => record.kind === "fault" && record.fault === "bias";

/** The ids of the faults that reports do not show. */
export const hiddenFaultIds = ({ world, unnamedFaults = [] }: TracedRun): readonly string[] =>
  world === "app" ? [...unnamedFaults, "kill-at-step", "disconnect-at-step", "timeout-at-step"] : [];

/** The records, by default those of the run, with the hidden ids left empty. */
export function withoutFaultIds(run: TracedRun, records = run.trace): readonly TraceRecord[] {
  const hidden = new Set(hiddenFaultIds(run));
  if (hidden.size === 0) return records;
  const shown = (id: string): string => (hidden.has(id) ? "" : id);
  return records.map((record) => {
    if (record.kind === "fault") return { ...record, id: shown(record.id) };
    if (!("by" in record) || record.by === undefined) return record;
    return { ...record, by: typeof record.by === "string" ? shown(record.by) : record.by.map(shown) } as TraceRecord;
  });
}
