/**
 * Remembers the source line at which a program made an HTTP request. The request's bytes are sent later, when that line is no
 * longer on the stack.
 */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { running } from "../../machine/loop.ts";
import { callersNow, lineToKeep } from "../places.ts";

/** By the record of the handler in which the request was made. */
const lines = new Map<number, { readonly line: string; readonly caller?: string }>();

/** From the handler to the bytes: connect, accept and request are each sent and delivered. */
const maxHops = 5;

export function noteRequest(): void {
  const line = running.record > 0 && !lines.has(running.record) ? lineToKeep() : undefined;
  if (line === undefined) return;
  const caller = callersNow();
  lines.set(running.record, { line, ...(caller !== undefined && { caller }) });
}

/** Gives the segments that begin a request their `line` and its `caller`, and forgets the run. */
export function withRequestLines(trace: readonly TraceRecord[]): TraceRecord[] {
  const all = trace.map((record) => {
    if (record.kind !== "send" || record.tcp !== "data") return record;
    const message = record.message as { readonly bytes: string };
    if (!/^[A-Z]+ \S+ HTTP\//.test(message.bytes)) return record;
    for (let hops = 0, n = record.cause; hops < maxHops && n > 0; hops++, n = trace[n - 1]!.cause) {
      const call = trace[n - 1]!.node === record.node ? lines.get(n) : undefined;
      if (call !== undefined) return { ...record, message: { ...message, ...call } };
    }
    return record;
  });
  lines.clear();
  return all;
}
