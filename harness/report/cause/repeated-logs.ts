/** Recognises log lines that only repeat a message of the trace, as those of Maelstrom's Go library do. */

import type { TraceRecord } from "../../sim/model/trace.ts";

/** How far from its log line a message is looked for, in records. */
const reach = 50;
/** The messages that set up a Maelstrom node are not in the trace. */
const setUp = /"type": ?"(?:init|topology)(?:_ok)?"/;

/** Whether a line is a message that its node received or sent at that moment, as JSON, with at most one word such as "Sent" beside it. */
export function repeatsMessage(trace: readonly TraceRecord[], record: TraceRecord): boolean {
  if (record.kind !== "log") return false;
  const line = String(record.message);
  const [start, end] = [line.indexOf("{"), line.lastIndexOf("}")];
  if (start < 0 || end < start) return false;
  if ((`${line.slice(0, start)} ${line.slice(end)}`.match(/\p{L}{2,}/gu) ?? []).length > 1) return false;
  if (setUp.test(line)) return true;
  const nearby = trace.slice(Math.max(0, record.n - reach), record.n + reach).filter(({ cause }) => cause === record.cause);
  return [trace[record.cause - 1], ...nearby].some((other) => {
    const { type } = other?.kind === "deliver" || other?.kind === "send" ? Object(other.message) : { type: undefined };
    return typeof type === "string" && line.includes(JSON.stringify(type), start);
  });
}
