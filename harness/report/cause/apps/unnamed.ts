/** Keeps the search's own business out of an app's story: the ids that it gives faults, and the delays that it picks. */

import type { TraceRecord } from "../../../sim/model/trace.ts";

/** A bias only picks among the delays that the network has anyway. */
export const isSearchFault = (record: TraceRecord): boolean => record.kind === "fault" && record.fault === "bias";

/** Whether an id was made up, as "power-cut-1.3" is, and not given by the scenario. */
export const isMadeUp = (id: string): boolean => /^[a-z-]+-\d+(?:\.\d+)*$/.test(id);

/** The same records, with the made-up ids of faults left empty. */
export function withoutFaultIds(trace: readonly TraceRecord[]): TraceRecord[] {
  return trace.map((record) => {
    if (record.kind === "fault") return isMadeUp(record.id) ? { ...record, id: "" } : record;
    if (!("by" in record) || record.by === undefined) return record;
    const by =
      typeof record.by === "string" ? (isMadeUp(record.by) ? "" : record.by) : record.by.map((id) => (isMadeUp(id) ? "" : id));
    return { ...record, by } as TraceRecord;
  });
}
