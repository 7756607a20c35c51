/**
 * Adds to each statement in a trace the source line that sent it. That line is found in an earlier record of the sending node.
 */

import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Segment } from "../machine/network/tcp.ts";
import { isInPackage } from "../nodejs/places.ts";
import { withHandlerLines } from "./handler-lines.ts";

interface Sender {
  /** The line behind the connection's latest data. A driver may send one statement in several parts, and only the first for the user. */
  site: string | undefined;
  isUsed: boolean;
  /** The line of a statement that waits. */
  waiting: { readonly site: string | undefined } | undefined;
}

export function withSenders(trace: readonly TraceRecord[]): TraceRecord[] {
  return withHandlerLines(withSendersLines(trace));
}

function withSendersLines(trace: readonly TraceRecord[]): TraceRecord[] {
  const senders = new Map<number, Sender>();
  const sites = new Map<string, string | undefined>();
  return trace.map((record) => {
    if (record.kind === "statement") {
      // SQLite runs in the app's own process, where the record has its line already.
      const sender = senders.get(record.connection);
      if (sender === undefined || record.from === record.node) return record;
      const { site } = sender.waiting ?? sender;
      sender.isUsed ||= sender.waiting === undefined;
      sender.waiting = record.blocked ? { site } : undefined;
      return site === undefined ? record : { ...record, site };
    }
    if ((record.kind !== "send" && record.kind !== "deliver") || record.tcp !== "data") return record;
    const { c, n } = record.message as Segment & { kind: "data" };
    const key = `${c} ${n}`;
    // A segment that is sent again has no line of its own.
    if (c > 0 && record.kind === "send" && !sites.has(key)) sites.set(key, record.site);
    if (c > 0 && record.kind === "deliver" && sites.has(key)) {
      const [site, sender] = [sites.get(key), senders.get(c)];
      const isBetter = sender === undefined || sender.isUsed || (site !== undefined && !isInPackage(site));
      if (isBetter) senders.set(c, { site, isUsed: false, waiting: sender?.waiting });
    }
    return record;
  });
}
