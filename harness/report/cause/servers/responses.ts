/** Finds which server responded to an operation, and what the servers had stored by then. */

import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { ms } from "../../words/text.ts";

function recordsDuring({ trace }: TracedRun, { id }: RecordedOperation): readonly TraceRecord[] {
  const isOwn = (record: TraceRecord, kind: string): boolean => record.kind === kind && "op" in record && record.op === id;
  const [begin, end] = [trace.findIndex((one) => isOwn(one, "invoke")), trace.findIndex((one) => isOwn(one, "return"))];
  return begin < 0 || end < 0 ? [] : trace.slice(begin, end);
}

/** The record in which a server sent the last data that the client received before the operation ended. */
export function responseTo(run: TracedRun, operation: RecordedOperation): TraceRecord | undefined {
  if (operation.outcome === "info") return undefined;
  const last = recordsDuring(run, operation).findLast(
    (record) => record.kind === "deliver" && record.node === operation.client && (record.tcp ?? "data") === "data",
  );
  return last && run.trace[last.cause - 1];
}

/** The servers that wrote to a file between the request and the response, and those of them that also synced such a file in that time. */
export function writersDuring(run: TracedRun, operation: RecordedOperation): { wrote: string[]; synced: string[] } {
  const sentN = responseTo(run, operation)?.n ?? Number.POSITIVE_INFINITY;
  const files = new Map<string, Set<string>>();
  const synced = new Set<string>();
  for (const record of recordsDuring(run, operation)) {
    const { node, n } = record;
    if (n > sentN) break;
    if (record.kind === "append" && record.log.startsWith("/")) files.set(node, (files.get(node) ?? new Set()).add(record.log));
    else if (record.kind === "sync" && files.has(node) && (record.of === undefined || files.get(node)!.has(record.of)))
      synced.add(node);
  }
  return { wrote: [...files.keys()].sort(), synced: [...synced].sort() };
}

function storedText(run: TracedRun, operation: RecordedOperation): string {
  const { wrote, synced } = writersDuring(run, operation);
  if (wrote.length === 0) return "";
  const text = `; before that response, ${wrote.join(", ")} wrote to disk`;
  if (synced.length === 0) return `${text} without a sync`;
  return synced.length === wrote.length ? `${text} and synced` : `${text}, and ${synced.join(", ")} synced`;
}

/** ", from n2; before that response, n1, n2 wrote to disk, and n2 synced": what follows the result of an operation. */
export function servedText(run: TracedRun, operation: RecordedOperation, isEarlierWrite: boolean): string {
  const response = responseTo(run, operation);
  if (response === undefined) return "";
  const crashes = run.trace.filter(({ kind, n, atUs }) => kind === "crash" && n > response.n && atUs <= run.violation!.atUs);
  const outlives = crashes.some(({ node, atUs }) => node === response.node && atUs <= operation.returnedAtUs);
  const from = `, from ${response.node}${outlives ? `, which sent it at ${ms(response.atUs)} ms, before it went down` : ""}`;
  // What was on the disk matters only if a crash has lost something.
  const hasLoss = crashes.some((crash) => crash.kind === "crash" && (crash.losses ?? []).length > 0);
  return isEarlierWrite && hasLoss ? `${from}${storedText(run, operation)}` : from;
}
