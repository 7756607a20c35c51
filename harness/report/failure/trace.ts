/** trace.jsonl: every record of a run, one a line, in the order in which things happened. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { RunFile } from "../reporter.ts";
import { withFewBytes } from "../words/bytes.ts";
import { json } from "../words/text.ts";

function shortRecord(record: TraceRecord): TraceRecord {
  if (record.kind === "append") return { ...record, value: withFewBytes(record.value) };
  return "tcp" in record ? { ...record, message: withFewBytes(record.message) } : record;
}

/** One record; what all records have comes first and in this order, then the record's own fields by name. */
export function traceLine(record: TraceRecord): string {
  const { n, atUs, node, kind, cause } = record;
  const ordered: Record<string, unknown> = { n, atUs, node, kind, cause };
  for (const name of Object.keys(record).sort()) ordered[name] = record[name as keyof TraceRecord];
  return json(ordered);
}

const recordsPerPiece = 200;

function* tracePieces({ trace, story }: TracedRun): Generator<string> {
  for (let start = 0; start < trace.length; start += recordsPerPiece) {
    const records = trace.slice(start, start + recordsPerPiece);
    yield records.map((record) => `${traceLine(story === "servers" ? shortRecord(record) : record)}\n`).join("");
  }
}

export const traceLines = (run: TracedRun): string => [...tracePieces(run)].join("");

export const traceFile: RunFile = {
  name: "trace.jsonl",
  render: ({ run }) => traceLines(run),
  stream: ({ run }) => tracePieces(run),
};
