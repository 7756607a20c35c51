/** Keeps the search's internals out of a story: the ids that it generates for faults, and the delays that it picks. */

import type { TracedRun } from "../../run/run.ts";
import { isOfApp } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";

/** A bias only picks among the delays that the network has anyway. */
export const isSearchFault = (record: TraceRecord): boolean => record.kind === "fault" && record.fault === "bias";

/** The search numbers the faults that it generates ("fate.37"), and the shrinker its losses and delays ("late-5"). */
const generatedId = /\.\d+$|^(?:lost|late)-\d+$/;
const idsOfRaceSearch = ["kill-at-step", "disconnect-at-step", "timeout-at-step"];

/** Whether reports leave out this id of a fault. */
export function isHiddenId({ story, unnamedFaults = [] }: TracedRun, id: string): boolean {
  return generatedId.test(id) || (isOfApp({ story }) && (unnamedFaults.includes(id) || idsOfRaceSearch.includes(id)));
}

/** The record with the hidden ids left empty, and with the shares that the search generated rounded to two digits. */
export function withoutFaultIds<R extends TraceRecord>(run: TracedRun, record: R): R {
  const shown = (id: string): string => (isHiddenId(run, id) ? "" : id);
  if (record.kind === "fault") return { ...record, id: shown(record.id), what: withRoundedShares(record.what) };
  if (!("by" in record) || record.by === undefined) return record;
  return { ...record, by: typeof record.by === "string" ? shown(record.by) : record.by.map(shown) };
}

/** "24.9344%" becomes "25%". A share below 100% stays below it. */
export function withRoundedShares(text: string): string {
  return text.replace(/\d+\.\d{2,}(?=%)/g, (digits) => {
    const share = Number(digits);
    return String(
      share >= 99 && share < 100 ? Math.floor(share * 10) / 10 : share >= 10 ? Math.round(share) : Number(share.toPrecision(2)),
    );
  });
}
