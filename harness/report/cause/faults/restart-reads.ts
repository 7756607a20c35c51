/** Describes the records that a node read from its disk after a crash, and where it had written them. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { startedRecord } from "../../../text/started-record.ts";
import { type RecordOf, shortSite } from "../../words/events.ts";
import { cut, formatData, ms, visible } from "../../words/text.ts";
import type { CauseStep } from "../step.ts";

type Write = RecordOf<"write">;

const max = { records: 3, valueLength: 40 } as const;

/** Adds them to the step of a crash. The latest writes come first, as the crash may have split them. */
export function withRestartReads(run: TracedRun, step: CauseStep, restart: TraceRecord): CauseStep {
  const crash = run.trace[step.n - 1];
  if (crash?.kind !== "crash") return step;
  const writes = writesReadAfter(run, restart).sort((a, b) => b.n - a.n);
  const [latest] = writes;
  if (latest === undefined) return step;
  const details = writes.slice(0, max.records).map(describeRead);
  if (writes.length > max.records) details.push(`reads ${writes.length - max.records} more`);
  // If nothing was lost, a mark at the next effect alone would suggest a missing sync.
  const isSuspect = crash.cut !== undefined && crash.lost + crash.torn === 0 && latest.atUs === crash.atUs;
  if (!isSuspect || latest.site === undefined) return { ...step, details };
  const says = `${crash.node} writes ${visible(latest.record)}, and reads it after its crash`;
  return { ...step, details, marks: [{ site: latest.site, says }, ...(step.marks ?? [])] };
}

/** The crash may have lost the last write of a record, so a write is recognised by its value. */
function writesReadAfter({ trace, diskReads = [], violation }: TracedRun, restart: TraceRecord): Write[] {
  const own = trace.filter(({ node }) => node === restart.node);
  const end = own.find(({ kind, n }) => kind === "crash" && n > restart.n)?.n ?? Infinity;
  const earlier = own.filter((one) => one.kind === "write").filter(({ n }) => n < restart.n);
  return diskReads.flatMap(({ node, n, atUs, record, value }) => {
    if (record === startedRecord || node !== restart.node || n < restart.n || n >= end || atUs > violation!.atUs) return [];
    return earlier.findLast((write) => write.record === record && Object.is(write.value, value)) ?? [];
  });
}

function describeRead({ record, value, atUs, site }: Write): string {
  const where = site === undefined ? "" : ` (${shortSite(site)})`;
  const shown = cut(formatData(value), max.valueLength);
  return `reads ${visible(record)} = ${shown}, written at ${ms(atUs)} ms${where}`;
}
