/** Turns a trace record into a story line: its importance, who acted, and what happened. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { eventWords, occasionText, type RecordOf, sentText, shortSite } from "../words/events.ts";
import { messageName } from "../words/messages.ts";
import type { OperationWords } from "../words/operations.ts";
import { ms } from "../words/text.ts";

/** Priorities for when not everything fits. Lower ranks are kept first. */
export const rank = { violation: 0, fault: 1, operation: 2, fact: 3, message: 4 } as const;
export type Rank = (typeof rank)[keyof typeof rank];

const weights = ["violation", "fault", "operation", "fact", "message"] as const;
/** The name of a rank, by which causes and pages style a step. */
export const weightOfRank = (own: Rank = rank.message): (typeof weights)[Rank] => weights[own];

export interface StoryLine {
  /** The number of its record in the trace. */
  readonly n: number;
  readonly atUs: number;
  readonly rank: Rank;
  readonly who: string;
  readonly text: string;
  /** The record, if it is a fact or a statement. */
  readonly fact?: RecordOf<"fact" | "statement">;
  /** For a fact: its statement, trigger and source location. `text` contains all three. */
  readonly parts?: { readonly what: string; readonly why: string; readonly where: string };
  /** The operation that begins or ends here. */
  readonly op?: { readonly id: string; readonly ends: boolean };
}

/** How a story finds what led to a record. */
export interface Causes {
  of(n: number): TraceRecord | undefined;
  /** Whether this delivery is of a message that had come before: its second copy. */
  cameAgain?(n: number): boolean;
}

/** Looks up causes in a trace. */
export function causesIn(trace: readonly TraceRecord[]): Causes {
  const delivered = new Set<number>();
  const copies = new Set<number>();
  for (const { kind, cause, n } of trace) {
    if (kind !== "deliver" || cause === 0) continue;
    if (delivered.has(cause)) copies.add(n);
    delivered.add(cause);
  }
  return { of: (n) => trace[n - 1], cameAgain: (n) => copies.has(n) };
}

const stopping: ReadonlySet<string | undefined> = new Set([
  "crash",
  "crash-loop",
  "power-cut",
  "kill",
  "terminate",
  "reboot",
  "recreate",
  "pause",
]);

/** Whether the fault only stops a node, which the node's own record tells as well. */
export function stopsNode({ fault }: RecordOf<"fault">): boolean {
  return stopping.has(fault);
}

/** A message that was in flight this long is shown with its send time. */
const longUnderWayUs = 100_000;

/** What a node was handling when it stated a fact. The trigger often explains the bug. */
function trigger({ cause: n, request }: RecordOf<"fact">, causes: Causes): string {
  const cause = causes.of(n);
  if (cause?.kind !== "deliver") return occasionText(cause) && `, ${occasionText(cause)}`;
  const sent = causes.of(cause.cause);
  const old = sent !== undefined && cause.atUs - sent.atUs >= longUnderWayUs ? `, sent at ${ms(sent.atUs)} ms` : "";
  const copy = causes.cameAgain?.(n) === true ? "a second copy of " : "";
  // An HTTP response names its request already.
  return `, ${request === messageName(cause) ? `requested by ${cause.from}` : occasionText(cause, copy)}${old}`;
}

/** The line of a fault, an operation, a fact or the violation. Other records have none. */
export function storyLine(record: TraceRecord, operations: OperationWords, causes: Causes): StoryLine | undefined {
  const { n, atUs, node } = record;
  const words = (): string => eventWords(record, operations).text;
  const line = (own: Rank, text = words(), who = node): StoryLine => ({ n, atUs, rank: own, who, text });
  const where = record.site === undefined ? "" : ` (${shortSite(record.site)})`;
  switch (record.kind) {
    case "fault":
    case "heal":
      return line(rank.fault, words(), record.kind);
    case "crash":
    case "restart":
    case "wipe":
    case "disk":
    case "pause":
    case "resume":
    case "order":
      return line(rank.fault);
    case "disconnect":
      return line(rank.fact);
    case "invoke":
      return { ...line(rank.operation), op: { id: record.op, ends: false } };
    case "return": {
      const cause = causes.of(record.cause);
      const from = cause?.kind === "deliver" && record.outcome === "ok" ? `, from ${cause.from}` : "";
      return { ...line(rank.operation, words() + from), op: { id: record.op, ends: true } };
    }
    case "fact": {
      const parts = { what: words(), why: trigger(record, causes), where };
      return { ...line(rank.fact, parts.what + parts.why + where), fact: record, parts };
    }
    case "statement": {
      if (record.verb === "BEGIN") return undefined;
      // Its sender is the one who acts, at the line that wrote the message.
      const parts = { what: sentText(record, false), why: "", where };
      return { ...line(rank.fact, parts.what + where, record.from), fact: record, parts };
    }
    case "violation":
      return line(rank.violation);
    default:
      return undefined;
  }
}
