/** Rewords the faults in the trace of Linux servers, whose options are written for scenarios and the search. */

import type { TraceRecord } from "../../sim/model/trace.ts";

const rewordings: readonly (readonly [RegExp, string])[] = [
  // The records of the delays name the lines that these have chosen.
  [/, (?:count|pick): \d+/g, ""],
  [/, between: persists/, ", while it writes to disk"],
  [/, between: sends/, ", while it sends"],
  [/, (?:between: effects|cut: .*)/, ", between two system calls"],
  [/, between: (?:handlers|any)/, ""],
];

export function withServerWords(trace: readonly TraceRecord[]): TraceRecord[] {
  return trace.map((record) => {
    if (record.kind !== "fault") return record;
    return { ...record, what: rewordings.reduce((what, [pattern, words]) => what.replace(pattern, words), record.what) };
  });
}
