/** Finds the connection events that explain an app's run: a request sent while its connection closed, and a retransmission. */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { type RecordOf, receiptText } from "../../../words/events.ts";
import { messageDetail, messageName } from "../../../words/messages.ts";
import { cut, formatRoughDuration, ms } from "../../../words/text.ts";
import { connectionOf } from "./owners.ts";

const longestDetail = 83;

const stepAt = ({ n, atUs, node }: TraceRecord, text: string): CauseStep => ({
  n,
  atUs,
  who: node,
  text,
  changes: [],
  weight: "message",
});

/** If a node acts on the end of a connection on which it has just asked something: the close, and that request. */
export function crossedClose(trace: readonly TraceRecord[], handler: TraceRecord | undefined): CauseStep[] {
  if (handler?.kind !== "deliver" || (handler.tcp !== "end" && handler.tcp !== "reset")) return [];
  const connection = connectionOf(handler);
  const sends = trace
    .slice(0, handler.n)
    .filter((record) => record.kind === "send")
    .filter((record) => Math.abs(connectionOf(record)) === Math.abs(connection));
  const close = sends.find((record) => record.tcp === "end" && connectionOf(record) === connection);
  const [response, asked] = [connection, -connection].map((side) =>
    sends.findLast((record) => record.tcp === "data" && connectionOf(record) === side),
  );
  if (close === undefined || asked === undefined || asked.n < (response?.n ?? 0)) return [];
  const isUnread = !trace.slice(asked.n, close.n).some(({ kind, cause }) => kind === "deliver" && cause === asked.n);
  const idle =
    isUnread && response !== undefined ? `, which has been idle for ${formatRoughDuration(close.atUs - response.atUs)}` : "";
  const how = isUnread ? "on that connection; the request and the close cross" : "and gets no response";
  return [
    stepAt(close, `closes its connection to ${close.to}${idle}`),
    stepAt(
      asked,
      `sends ${messageName(asked)} to ${asked.to} ${isUnread && asked.n < close.n ? "on a connection that is about to be closed" : how}`,
    ),
  ];
}

/** Messages that a client sent twice for one operation, each with its first arrival. HTTP requests are told by their responses instead. */
export function sentAgain(
  trace: readonly TraceRecord[],
  owners: ReadonlyMap<number, string>,
  clients: ReadonlySet<string>,
): CauseStep[] {
  const first = new Map<string, RecordOf<"deliver">>();
  return trace.flatMap((record) => {
    if (record.kind !== "deliver" || record.tcp !== "data" || !clients.has(record.from) || !owners.has(record.n)) return [];
    const { firstSentUs } = record.message as { readonly firstSentUs?: number };
    const text = receiptText(record, cut(messageDetail(record), longestDetail));
    const key = `${owners.get(record.n)} ${text}`;
    const before = first.get(key);
    if (before === undefined) first.set(key, record);
    if (before === undefined || firstSentUs === undefined) return [];
    return [stepAt(before, text), stepAt(record, `${text}, which had sent the same message at ${ms(firstSentUs)} ms`)];
  });
}
