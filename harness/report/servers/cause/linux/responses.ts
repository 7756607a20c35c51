/** Finds which server responded to an operation, and what the servers had stored by then. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { RecordOf } from "../../../words/events.ts";
import { count, ms, visible } from "../../../words/text.ts";
import { servicesIn } from "../../words/containers.ts";

function recordsDuring({ trace }: TracedRun, { id }: RecordedOperation): readonly TraceRecord[] {
  const isOwn = (record: TraceRecord, kind: string): boolean => record.kind === kind && "op" in record && record.op === id;
  const [begin, end] = [trace.findIndex((one) => isOwn(one, "invoke")), trace.findIndex((one) => isOwn(one, "return"))];
  return begin < 0 || end < 0 ? [] : trace.slice(begin, end);
}

/** The record in which a server sent the last data that the client received before the operation ended. A Service only passes that on. */
export function responseTo(run: TracedRun, operation: RecordedOperation): TraceRecord | undefined {
  const { trace } = run;
  const sent = lastSendTo(run, operation);
  if (sent === undefined || !servicesIn(trace).has(sent.node)) return sent;
  const received = trace[sent.cause - 1];
  return received?.kind === "deliver" && received.from !== operation.client ? trace[received.cause - 1] : undefined;
}

function lastSendTo(run: TracedRun, operation: RecordedOperation): TraceRecord | undefined {
  if (operation.outcome === "info") return undefined;
  const received = recordsDuring(run, operation)
    .filter((record) => record.kind === "deliver")
    .filter(({ node, tcp = "data" }) => node === operation.client && tcp === "data");
  const last = received.at(-1);
  if (last === undefined) return undefined;
  // Another server may have sent something else, such as a heartbeat, before the client went on.
  const isCertain = last.atUs === operation.returnedAtUs || received.every(({ from }) => from === last.from);
  return isCertain ? run.trace[last.cause - 1] : undefined;
}

/** The records between the request and the moment at which the response was sent. */
export function recordsUntilResponse(run: TracedRun, operation: RecordedOperation): TraceRecord[] {
  const sentN = responseTo(run, operation)?.n ?? Number.POSITIVE_INFINITY;
  return recordsDuring(run, operation).filter(({ n }) => n < sentN);
}

export function fileWritesIn(records: readonly TraceRecord[]): RecordOf<"append">[] {
  return records.filter((record) => record.kind === "append").filter(({ value }) => "bytes" in Object(value));
}

const maxFiles = 2;

/** "to wal and synced that, and to LOG and had not synced that", for the records of one node. Empty if it wrote nothing. */
function writtenText(records: readonly TraceRecord[]): string {
  const syncs = records.filter((record) => record.kind === "sync");
  const durable = new Set(syncs.flatMap(({ covers = [] }) => covers));
  const stateOf = (writes: readonly RecordOf<"append">[]): string => {
    const unsynced = writes.filter(({ n }) => !durable.has(n));
    if (unsynced.length === 0) return "and synced that";
    const { log, n: firstN } = unsynced[0]!;
    if (records.some((one) => one.kind === "disk" && one.failedSyncOf === log && one.n > firstN))
      return "with a sync that failed";
    if (unsynced.length < writes.length) return "and synced a part of that";
    const sync = syncs.findLast(({ of, n }) => of === log && n > firstN);
    return sync === undefined ? "and had not synced that" : "with a sync that did not store it";
  };
  const byPath = Map.groupBy(fileWritesIn(records), ({ log, path = log }) => path);
  const nameOf = (path: string): string => {
    const name = path.slice(path.lastIndexOf("/"));
    return visible([...byPath.keys()].some((other) => other !== path && other.endsWith(name)) ? path : name.slice(1));
  };
  const parts = [...Map.groupBy([...byPath.keys()], (path) => stateOf(byPath.get(path)!))].map(
    ([state, paths]) => `to ${paths.length > maxFiles ? `${paths.length} files` : paths.map(nameOf).join(" and ")} ${state}`,
  );
  return parts.join(", and ");
}

/** "n1, n2 wrote to wal and synced that; n3 wrote to wal and had not synced that". Empty if these records have no write. */
export function storedText(records: readonly TraceRecord[]): string {
  const byNode = Map.groupBy(records, ({ node }) => node);
  const byText = Map.groupBy([...byNode.keys()].sort(), (node) => writtenText(byNode.get(node)!));
  byText.delete("");
  return [...byText].map(([text, nodes]) => `${nodes.join(", ")} wrote ${text}`).join("; ");
}

/** The length of a segment's data, in bytes. A trace may have only its beginning. */
function lengthOf(segment: unknown): number {
  const { bytes = "", length = bytes.length }: { bytes?: string; length?: number } = Object(segment);
  return length;
}

/** ", right after 950 bytes from n3", if another server's data has caused the response and is large enough to contain it. */
function sourceText({ trace }: TracedRun, { client }: RecordedOperation, response: TraceRecord): string {
  const received = trace[response.cause - 1];
  if (response.kind !== "send" || received?.kind !== "deliver" || [client, response.to].includes(received.from)) return "";
  const [bytes, sent] = [lengthOf(received.message), lengthOf(response.message)];
  return sent > 0 && bytes >= sent ? `, right after ${count(bytes, "byte")} from ${received.from}` : "";
}

/** ", from n2; before that response, n2 wrote to wal and had not synced that": what follows the result of an operation. */
export function servedText(run: TracedRun, operation: RecordedOperation, isEarlierWrite: boolean): string {
  const response = responseTo(run, operation);
  if (response === undefined) return "";
  const crashes = run.trace.filter(({ kind, n, atUs }) => kind === "crash" && n > response.n && atUs <= run.violation!.atUs);
  const outlives = crashes.some(({ node, atUs }) => node === response.node && atUs <= operation.returnedAtUs);
  const service = response.kind === "send" ? servicesIn(run.trace).get(response.to) : undefined;
  const through = service === undefined ? "" : ` through the Service ${visible(service)}`;
  const source = isEarlierWrite ? "" : sourceText(run, operation, response);
  const from = `, from ${response.node}${through}${source}${outlives ? `, which sent it at ${ms(response.atUs)} ms, before it went down` : ""}`;
  // What was on the disk matters only if a crash has lost something.
  const hasLoss = crashes.some((crash) => crash.kind === "crash" && (crash.losses ?? []).length > 0);
  const stored = isEarlierWrite && hasLoss ? storedText(recordsUntilResponse(run, operation)) : "";
  return stored === "" ? from : `${from}; before that response, ${stored}`;
}
