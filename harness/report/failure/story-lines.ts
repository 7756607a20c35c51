/** Turns a trace record into a story line: its importance, who acted, and what happened. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import {
  crashText,
  eventWords,
  fateText,
  occasionText,
  type RecordOf,
  receiptText,
  sentText,
  shortSite,
} from "../words/events.ts";
import { messageName } from "../words/messages.ts";
import type { OperationWords } from "../words/operations.ts";
import { ms, wordsOf } from "../words/text.ts";

/** Priorities for when not everything fits. Lower ranks are kept first. */
export const rank = { violation: 0, fault: 1, operation: 2, fact: 3, faultyMessage: 4, message: 5 } as const;
export type Rank = (typeof rank)[keyof typeof rank];

const weights = ["violation", "fault", "operation", "fact", "message", "message"] as const;
/** The name of a rank, by which causes and pages style a step. */
export const weightOfRank = (own: Rank = rank.message): (typeof weights)[Rank] => weights[own];

export interface StoryLine {
  /** The number of its record in the trace. */
  readonly n: number;
  readonly atUs: number;
  readonly rank: Rank;
  readonly who: string;
  /** What happened. For a message this is only its name; receivers and fate are added when it is printed. */
  readonly text: string;
  /** For a fact or an answer: the sender of the message that led to it. */
  readonly from?: string | undefined;
  /** Data was lost on a disk, which may break promises anywhere in the cluster. */
  readonly loses?: boolean;
  /** Marks the begin or end of an interval, such as a crash and its restart. Both lines are shown, or neither. */
  readonly lasting?: { readonly what: string; readonly ends: boolean };
  /**
   * Dropped if not everything fits, because a later line repeats it. Set on the beginning of a fault whose crash came
   * later.
   */
  readonly spare?: true;
  readonly message?: { readonly to: readonly string[]; readonly fate: string };
  /** The record, if it is a fact or a statement. */
  readonly fact?: RecordOf<"fact" | "statement">;
  /** For a fact: its statement, trigger and source location. `text` contains all three. */
  readonly parts?: { readonly what: string; readonly why: string; readonly where: string };
  /** Lines with the same key between two events of more weight are one line, with how often it happened. */
  readonly fold?: string;
  readonly times: number;
  /** The operation that begins or ends here. */
  readonly op?: { readonly id: string; readonly ends: boolean };
}

/** How a story finds what led to a record. */
export interface Causes {
  of(n: number): TraceRecord | undefined;
  /** Whether this delivery is of a message that had come before: its second copy. */
  cameAgain?(n: number): boolean;
  /** The description of this fault if it begins with a crash. The crash's line then reports it. */
  begunWith?(id: string): string | undefined;
  /** Whether the answer to a statement never reached its sender. */
  lostAnswer?(statement: RecordOf<"statement">): boolean;
}

const stopping: ReadonlySet<string | undefined> = new Set(["crash", "crash-loop", "power-cut", "kill", "terminate", "pause"]);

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
  // An HTTP answer names its request already.
  return `, ${request === messageName(cause) ? `requested by ${cause.from}` : occasionText(cause, copy)}${old}`;
}

/** The line of a record; `undefined` when a story does without it. */
export function storyLine(record: TraceRecord, operations: OperationWords, causes: Causes): StoryLine | undefined {
  const { n, atUs, node } = record;
  const said = (): string => eventWords(record, operations).text;
  const line = (own: Rank, text = said(), who = node): StoryLine => ({ n, atUs, rank: own, who, text, times: 1 });
  const lasting = (what: string, ends: boolean) => ({ lasting: { what: `${what} ${node}`, ends } });
  const cause = causes.of(record.cause);
  const from = cause?.kind === "deliver" ? cause.from : undefined;
  switch (record.kind) {
    case "fault":
      return { ...line(rank.fault, said(), "fault"), ...lasting(record.id || `${record.fault}`, record.phase === "end") };
    case "heal":
      return line(rank.fault, said(), "heal");
    case "crash": {
      const begun = causes.begunWith?.(record.by);
      const text = crashText(record, { fault: begun === undefined || wordsOf(begun).has(node) ? undefined : begun });
      return { ...line(rank.fault, text), loses: record.lost + record.torn > 0, ...lasting("down", false) };
    }
    case "restart":
      return { ...line(rank.fault), ...lasting("down", true) };
    case "wipe":
    case "disk":
      return { ...line(rank.fault), loses: true };
    case "pause":
    case "resume":
      return { ...line(rank.fault), ...lasting("paused", record.kind === "resume") };
    case "order":
      return line(rank.fault);
    case "connect":
      return line(rank.message);
    case "disconnect":
      return line(rank.fact);
    case "invoke":
      return { ...line(rank.operation), op: { id: record.op, ends: false } };
    case "return": {
      const op = { id: record.op, ends: true };
      if (from === undefined || record.outcome !== "ok") return { ...line(rank.operation), op };
      return { ...line(rank.operation, `${said()}, from ${from}`), from, op };
    }
    case "fact": {
      const parts = {
        what: said(),
        why: trigger(record, causes),
        where: record.site === undefined ? "" : ` (${shortSite(record.site)})`,
      };
      return {
        ...line(rank.fact, parts.what + parts.why + parts.where),
        from,
        fact: record,
        parts,
        fold: `${node} fact ${record.name}`,
      };
    }
    case "statement": {
      // Its sender is the one who acts, at the line that wrote the message.
      const where = record.site === undefined ? "" : ` (${shortSite(record.site)})`;
      const isLost = causes.lostAnswer?.(record) === true;
      const parts = { what: sentText(record, isLost), why: "", where };
      const own = isLost ? rank.operation : record.verb === "BEGIN" ? rank.message : rank.fact;
      const fold = `${record.from} ${record.connection} ${parts.what}`;
      return { ...line(own, parts.what + parts.where, record.from), from: node, fact: record, parts, fold };
    }
    case "send": {
      const fate = fateText(record);
      if (fate === "") return undefined;
      // Only faults cut and hold; loss and doubling may be the ordinary network.
      const isOrdinary = (record.by ?? []).length === 0 && (record.fate === "lost" || record.fate === "doubled");
      const name = messageName(record);
      const message = { to: [record.to], fate };
      return { ...line(isOrdinary ? rank.message : rank.faultyMessage, name), message, fold: `${node} ${name} ${fate}` };
    }
    case "deliver":
      if (cause?.kind !== "send" || cause.fate !== "held") return undefined;
      return line(rank.faultyMessage, `${receiptText(record)}, held back since ${ms(cause.atUs)} ms`);
    case "violation":
      return line(rank.violation);
    default:
      return undefined;
  }
}
