/** Chooses the records that the diagram of a long run shows. */

import type { TraceRecord } from "../../sim/model/trace.ts";

/** More records are not drawn. */
export const maxRecords = 20_000;
/** So many records are drawn before the fault that matters, or after the violation. */
const margin = 1_000;
const maxLandmarks = maxRecords / 4;
const landmarkKinds: ReadonlySet<TraceRecord["kind"]> = new Set([
  "fault",
  "crash",
  "restart",
  "pause",
  "resume",
  "heal",
  "invoke",
  "return",
]);

/** What the failure of Linux servers is about. Its violation may be seen minutes later. */
export interface Focus {
  /** When its disruption or fault began, in µs. */
  readonly fromUs: number | undefined;
  /** The numbers of the records in its story. */
  readonly steps: ReadonlySet<number>;
}

export interface DrawnRecords {
  readonly records: readonly TraceRecord[];
  /** The period in which no record is left out, in µs. Absent if that is the whole run. */
  readonly complete?: { readonly fromUs: number; readonly toUs: number };
}

/**
 * Returns a stretch that leads to the violation, or else to the end. With a focus, the stretch begins no later than that, and the story,
 * faults and operations outside it are kept too.
 */
export function drawnRecords(trace: readonly TraceRecord[], focus?: Focus): DrawnRecords {
  if (trace.length <= maxRecords) return { records: trace };
  const landmarks = new Set(focus && landmarksOf(trace, focus));
  const length = maxRecords - landmarks.size;
  const violation = trace.findIndex(({ kind }) => kind === "violation");
  const fault = trace.findIndex(({ atUs }) => atUs >= (focus?.fromUs ?? Number.POSITIVE_INFINITY));
  const starts = [trace.length - length];
  if (violation >= 0) starts.push(violation + margin - length);
  if (fault >= 0) starts.push(fault - margin);
  const start = Math.max(0, Math.min(...starts));
  const end = start + length;
  return {
    records: trace.filter((record, i) => (i >= start && i < end) || landmarks.has(record)),
    complete: { fromUs: trace[start]!.atUs, toUs: trace[end - 1]!.atUs },
  };
}

function landmarksOf(trace: readonly TraceRecord[], { steps }: Focus): TraceRecord[] {
  const told = trace.filter(({ n, kind }) => kind === "violation" || steps.has(n));
  return [...trace.filter(({ kind }) => landmarkKinds.has(kind)), ...told].slice(-maxLandmarks);
}
