/** The view model of a trace: the delivery outcome of each message, causes and effects, and the prominence of each moment. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Diagram, Lane, NodePeriod, Wait } from "../html/model.ts";
import { unpack } from "../html/pack.ts";
import { clockText } from "../words/events.ts";
import { isBookkeeping, messageName } from "../words/messages.ts";

/** The fate of a message. Late: it took far longer than most. Dropped: it reached the receiver, but was not delivered. */
export type MessageFate = "delivered" | "late" | "held" | "doubled" | "lost" | "cut" | "dropped" | "flying";

type Send = Extract<TraceRecord, { kind: "send" }>;

export interface Arrival {
  readonly n: number;
  readonly atUs: number;
  readonly taken: boolean;
  readonly look: MessageFate;
}

export interface Message {
  readonly send: Send;
  readonly from: number;
  readonly to: number;
  readonly name: string;
  readonly look: MessageFate;
  /** Empty if it never arrived; two if it was duplicated. */
  readonly arrivals: readonly Arrival[];
  /** It is not among the messages of the story. */
  readonly isBesideStory: boolean;
}

/** A period in which a node was down, paused, the leader or no member, or had a wrong clock. */
export interface Span {
  readonly lane: number;
  readonly what: "down" | "paused" | "clock" | "leader" | "no member";
  readonly fromUs: number;
  readonly toUs: number;
  readonly text: string;
}

export interface View {
  readonly lanes: readonly Lane[];
  readonly laneOf: ReadonlyMap<string, number>;
  readonly records: readonly TraceRecord[];
  /** The index of a record, by its number. */
  readonly placeOf: ReadonlyMap<number, number>;
  readonly effects: ReadonlyMap<number, readonly number[]>;
  readonly messages: readonly Message[];
  /** By the number of its sending and of its arrivals. */
  readonly messageOf: ReadonlyMap<number, Message>;
  /** Names of messages, most frequent first. */
  readonly names: readonly { readonly name: string; readonly count: number }[];
  readonly spans: readonly Span[];
  readonly waits: readonly Wait[];
  /** Events of the whole cluster: the end of the faults, and the violation. */
  readonly moments: readonly Extract<TraceRecord, { kind: "heal" | "violation" }>[];
  readonly endUs: number;
}

/** A message is late if it took more than this multiple of the median latency. */
const lateFactor = 4;

/** `down`: when Linux servers were down. It overrides their records, which lack the restart of a container. */
export function viewOf(
  { lanes, trace, faultsEndUs, waits = [], storyMessages }: Omit<Diagram, "states" | "left">,
  down?: readonly NodePeriod[],
): View {
  const records = unpack(trace);
  const laneOf = new Map(lanes.map(({ id }, lane) => [id, lane]));
  const placeOf = new Map(records.map(({ n }, place) => [n, place]));
  const effects = new Map<number, number[]>();
  for (const { n, cause } of records) {
    const list = effects.get(cause);
    if (list === undefined) effects.set(cause, [n]);
    else list.push(n);
  }
  const endUs = records.at(-1)?.atUs ?? 0;
  const messages = messagesOf(records, laneOf, storyMessages && new Set(storyMessages));
  const messageOf = new Map<number, Message>();
  const counts = new Map<string, number>();
  for (const message of messages) {
    messageOf.set(message.send.n, message);
    for (const { n } of message.arrivals) messageOf.set(n, message);
    counts.set(message.name, (counts.get(message.name) ?? 0) + 1);
  }
  const names = [...counts]
    .map(([name, count]) => ({ name, count }))
    .sort((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1));
  const moments = records
    .filter((record) => record.kind === "heal" || record.kind === "violation")
    .map((record) => (record.kind === "heal" ? { ...record, atUs: faultsEndUs ?? record.atUs } : record));
  const isOverridden = ({ what, lane }: Span): boolean => down !== undefined && what === "down" && lanes[lane]!.kind !== "client";
  const spans = spansOf(records, laneOf, endUs).filter((span) => !isOverridden(span));
  for (const { node, fromUs, toUs, label } of down ?? [])
    spans.push({ lane: laneOf.get(node)!, what: "down", fromUs, toUs, text: label });
  return { lanes, laneOf, records, placeOf, effects, messages, messageOf, names, spans, waits, moments, endUs };
}

function messagesOf(
  records: readonly TraceRecord[],
  laneOf: ReadonlyMap<string, number>,
  ofStory: ReadonlySet<number> | undefined,
): Message[] {
  const arrivals = new Map<number, Extract<TraceRecord, { kind: "deliver" | "drop" }>[]>();
  const sentAt = new Map<number, number>();
  const took: number[] = [];
  for (const record of records) {
    if (record.kind === "send") sentAt.set(record.n, record.atUs);
    if (record.kind !== "deliver" && record.kind !== "drop") continue;
    const sent = sentAt.get(record.cause);
    if (sent !== undefined) took.push(record.atUs - sent);
    const list = arrivals.get(record.cause);
    if (list === undefined) arrivals.set(record.cause, [record]);
    else list.push(record);
  }
  took.sort((a, b) => a - b);
  const lateUs = (took[took.length >> 1] ?? 0) * lateFactor;
  const messages: Message[] = [];
  for (const send of records) {
    if (send.kind !== "send" || isBookkeeping(send)) continue;
    const came = (arrivals.get(send.n) ?? []).map((record): Arrival => {
      const taken = record.kind === "deliver";
      const late = record.atUs - send.atUs > Math.max(lateUs, 1000);
      const look: MessageFate = !taken
        ? "dropped"
        : send.fate === "held"
          ? "held"
          : send.fate === "doubled"
            ? "doubled"
            : late
              ? "late"
              : "delivered";
      return { n: record.n, atUs: record.atUs, taken, look };
    });
    messages.push({
      send,
      from: laneOf.get(send.node) ?? 0,
      to: laneOf.get(send.to) ?? 0,
      name: messageName(send),
      look: fateOf(send.fate, came),
      arrivals: came,
      isBesideStory: ofStory?.has(send.n) === false,
    });
  }
  return messages;
}

function fateOf(fate: Send["fate"], arrivals: readonly Arrival[]): MessageFate {
  if (fate === "lost" || fate === "cut" || fate === "held" || fate === "doubled") return fate;
  return arrivals[0]?.look ?? "flying";
}

function spansOf(records: readonly TraceRecord[], laneOf: ReadonlyMap<string, number>, endUs: number): Span[] {
  const open = new Map<string, Span>();
  const spans: Span[] = [];
  const close = (key: string, toUs: number): void => {
    const span = open.get(key);
    if (span === undefined) return;
    spans.push({ ...span, toUs });
    open.delete(key);
  };
  for (const record of records) {
    const { kind, node, atUs } = record;
    const lane = laneOf.get(node);
    if (lane === undefined) continue;
    const begin = (what: Span["what"], text: string): void => {
      open.set(`${node} ${what}`, { lane, what, fromUs: atUs, toUs: endUs, text });
    };
    if (kind === "crash") {
      close(`${node} paused`, atUs);
      begin("down", "down");
    } else if (kind === "restart") close(`${node} down`, atUs);
    else if (kind === "pause") begin("paused", "paused");
    else if (kind === "resume") close(`${node} paused`, atUs);
    else if (kind === "clock") {
      close(`${node} clock`, atUs);
      const { offsetUs, ppm, frozen } = record;
      if (offsetUs !== 0 || ppm !== 0 || frozen !== undefined) begin("clock", clockText(record));
    }
  }
  for (const key of [...open.keys()]) close(key, endUs);
  return spans;
}

/** 2: an event that a story may show. 1: a message that did not arrive normally. 0: a routine event. */
export function prominenceOf(record: TraceRecord, view: Pick<View, "messageOf">): 0 | 1 | 2 {
  switch (record.kind) {
    case "fact":
    case "goal":
    case "order":
    case "crash":
    case "restart":
    case "wipe":
    case "disk":
    case "pause":
    case "resume":
    case "clock":
    case "fault":
    case "heal":
    case "invoke":
    case "return":
    case "violation":
      return 2;
    case "drop":
    case "disconnect":
      return 1;
    case "send":
    case "deliver":
      return view.messageOf.get(record.n)?.look === "delivered" ? 0 : 1;
    default:
      return 0;
  }
}
