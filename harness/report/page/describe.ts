/** Formats a trace record for the page: a label for the diagram, a description for the panel, and its contents as rows. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { type EventWords, eventWords } from "../words/events.ts";
import { cut, fields, formatData } from "../words/text.ts";
import type { MarkedOperation } from "./disputed.ts";
import { responseBodyOf } from "./payload.ts";
import type { MessageFate, View } from "./view.ts";

export type Operations = ReadonlyMap<string, MarkedOperation>;

function wordsOf(record: TraceRecord, operations: Operations): EventWords {
  return eventWords(record, { asked: (op) => operations.get(op)?.asked ?? op, outcome: ({ outcome }) => `-> ${outcome}` });
}

/** The label beside a record's symbol. A fact is shortened, from "term {term: 2}" to "term 2". */
export function label(record: TraceRecord, view: View, operations: Operations): string {
  // The story and the event's panel say where in its handler a node crashed.
  if (record.kind === "crash") {
    const { cut: _place, ...crash } = record;
    return wordsOf(crash, operations).label;
  }
  if (record.kind !== "fact") return wordsOf(record, operations).label;
  // The data of such a fact is the body of the request, but what follows a status is read as the response.
  if (record.request !== undefined) return `${record.name} ${responseBodyOf(view, record)}`.trim();
  const own = fields(record.data ?? {}).map(([name, value]) => `${name === record.name ? "" : `${name} `}${formatData(value)}`);
  return `${record.name} ${own.join(", ")}`.trim();
}

/** What the page knows of a message's whole way, and its record does not. */
const later: Partial<Record<MessageFate, string>> = {
  late: ", which is delayed",
  dropped: ", which is dropped on arrival",
  flying: ", which is still in flight at the end",
};
const earlier: Partial<Record<MessageFate, string>> = {
  late: ", late",
  held: ", which was held back",
  doubled: ", which was duplicated",
};

export function describeRecord(record: TraceRecord, view: View, operations: Operations): string {
  const { n, node } = record;
  const { text, label: whole } = wordsOf(record, operations);
  const message = view.messageOf.get(n);
  switch (record.kind) {
    case "send":
      return `${node} ${text}${(record.fate === "sent" && later[message?.look ?? "delivered"]) || ""}`;
    case "deliver":
      return `${node} ${text}${earlier[message?.arrivals.find((one) => one.n === n)?.look ?? "delivered"] ?? ""}`;
    case "fact":
      return `${node}: ${text}`;
    case "return":
      return `${node}: ${operations.get(record.op)?.text ?? text}`;
    default:
      return node === "" ? whole : `${node} ${text}`;
  }
}

/** Contents as names and values, as far as there are names. */
export function rows(content: unknown): [string, string][] {
  if (content === undefined) return [];
  if (typeof content !== "object" || content === null || Array.isArray(content)) return [["", formatLongValue(content)]];
  return fields(content).map(([name, value]) => [name, formatLongValue(value)]);
}

export function formatLongValue(value: unknown): string {
  return value === undefined ? "none" : cut(formatData(value), 2000);
}
