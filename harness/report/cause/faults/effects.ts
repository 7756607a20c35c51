/** Collects what each fault of a run did. An effect is any record that names the fault in `by`, so a new kind of fault needs no code here. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { RecordOf } from "../../words/events.ts";
import { isBookkeeping } from "../../words/messages.ts";

export interface FaultEffects {
  readonly id: string;
  /** Absent if no planned fault is responsible, as when a node dies of a disk error. */
  begin?: RecordOf<"fault">;
  end?: RecordOf<"fault">;
  /** The messages that it lost, delayed, duplicated or changed. */
  readonly messages: RecordOf<"send">[];
  /** The orders and broken connections that it made nodes handle. */
  readonly inputs: RecordOf<"order" | "disconnect">[];
  /** Everything else that it did to a node, such as a crash or a jump of its clock. */
  readonly atNodes: TraceRecord[];
}

/** The faults in the order in which they first appear. */
export function effectsOfFaults(trace: readonly TraceRecord[]): FaultEffects[] {
  const faults = new Map<string, FaultEffects>();
  const faultOf = (id: string): FaultEffects =>
    faults.get(id) ?? faults.set(id, { id, messages: [], inputs: [], atNodes: [] }).get(id)!;
  let latest: { readonly id: string; readonly atUs: number } | undefined;
  for (const record of trace) {
    if (record.kind === "fault") {
      faultOf(record.id)[record.phase] ??= record;
      latest = record;
      continue;
    }
    // A pause and a wipe do not name their fault. They directly follow its beginning, or the crash that it caused.
    const unnamed = record.kind === "pause" || record.kind === "wipe" ? [latest?.atUs === record.atUs ? latest.id : ""] : [];
    for (const id of "by" in record ? [record.by ?? []].flat() : unnamed) {
      if (record.kind === "send") {
        if (!isBookkeeping(record)) faultOf(id).messages.push(record);
      } else if (record.kind === "order" || record.kind === "disconnect") faultOf(id).inputs.push(record);
      else {
        faultOf(id).atNodes.push(record);
        latest = { id, atUs: record.atUs };
      }
    }
  }
  return [...faults.values()];
}
