/** Lists everything in a trace that can carry a value: messages between nodes, writes, broadcasts of tabs, and the states of nodes. */

import type { TracedRun } from "../../../run/run.ts";
import type { Content } from "../../../sim/model/contents.ts";
import type { NodeState, TraceRecord } from "../../../sim/model/trace.ts";
import { isRecord } from "../../../text/data.ts";
import { orElse } from "../../../text/or-else.ts";
import { actorOf, connectionOwners, isTabFact } from "../../words/actors.ts";
import type { RecordOf } from "../../words/events.ts";
import { messageName } from "../../words/messages.ts";
import { control, hasBinary } from "./encoded.ts";

export interface Carrier {
  /** "miss": a tab ends before it gets a broadcast. "abort": a write that was rolled back. "statement": one that has written nothing. */
  readonly kind: "message" | "write" | "broadcast" | "miss" | "abort" | "statement" | "state";
  /** The send or the write. For a state, the last record before it. */
  readonly record: TraceRecord;
  readonly node: string;
  /** The kind of a message, or the place of a write. */
  readonly name: string;
  /** What a story shows of it. */
  readonly data: unknown;
  /** What was really sent, if `data` is decoded from it. */
  readonly raw?: unknown;
  /** A value may be in it without being visible. */
  readonly isOpaque: boolean;
  /** For a write or a state: what it replaces, which includes the places that begin with it. The first item is the owner. */
  readonly place?: readonly string[];
  readonly to?: string;
  /** The worker of a browser that has sent or written it at `node`, and the one that gets it at `to`. */
  readonly worker?: string | undefined;
  readonly toWorker?: string | undefined;
  /** The deliveries with which a message became readable for its receiver. */
  readonly arrivals: RecordOf<"deliver">[];
  /** It arrived at a connection that was closed. */
  isRefused?: true;
  /** It arrived only after the violation, so that delivery is not among `arrivals`. */
  isLate?: true;
}

/** Bytes, with one character for each. */
export class Bytes {
  readonly text: string;
  /** Why they were not decoded. */
  readonly problem: string | undefined;
  /** How many there were, before `text` was cut or masked. */
  readonly size: number;

  constructor(text: string, problem?: string, size = text.length) {
    this.size = size;
    this.text = text;
    this.problem = problem;
  }
}

/** A text as plain data if it is JSON, and otherwise as it is. */
export function parsed(text: string): unknown {
  return /^[[{"]/.test(text) ? orElse((): unknown => JSON.parse(text), text) : text;
}

function fromContent(
  { text, isBinary, isCut, decoded, problem, size }: Content,
  isClone = false,
): Pick<Carrier, "data" | "raw" | "isOpaque"> {
  const data = isBinary && !isClone ? new Bytes(text, problem, size) : parsed(text);
  if (decoded === undefined) return { data, isOpaque: isBinary === true || isCut === true || hasBinary(text) };
  return { data: decoded, raw: data, isOpaque: isOnlyName(decoded) };
}

const isOnlyName = (decoded: unknown): boolean =>
  !isRecord(decoded) || Object.entries(decoded).every(([key, value]) => key === "type" || key === "$message" || value === null);

/** How a trace writes byte arrays, and what it leaves out of a state. */
const hiddenPart = /"\$(?:Buffer|Uint8Array)":|"bytes:[\da-f]|"\(?\d+ bytes\)?"|"\.\.\.(?: \d+ more)?"/;

function hasHiddenPart(data: unknown): boolean {
  const text = asJson(data);
  return hiddenPart.test(text) || hasBinary(text);
}

export const asJson = (data: unknown): string => orElse(() => JSON.stringify(data) ?? "", '"..."');

type Owners = ReturnType<typeof connectionOwners>;

function messagesIn(send: RecordOf<"send">, ownerOf: Owners): Carrier[] {
  const { node, to, message, shown, contents, tcp } = send;
  const common = { kind: "message", record: send, node, to } as const;
  if (tcp !== undefined) {
    const { c } = message as { readonly c: number };
    const ends = { ...common, worker: ownerOf(node, c), toWorker: ownerOf(to, -c) };
    return (contents ?? []).map((one) => ({ ...ends, name: one.name ?? "a message", ...fromContent(one), arrivals: [] }));
  }
  const isOpaque = hasHiddenPart(shown ?? message) || (shown !== undefined && hasHiddenPart(message) && isOnlyName(shown));
  const data = shown ?? message;
  return [{ ...common, name: messageName(send), data, ...(shown !== undefined && { raw: message }), isOpaque, arrivals: [] }];
}

const pageKinds: Readonly<Record<string, Carrier["kind"]>> = {
  "storage-commit": "write",
  "storage-abort": "abort",
  "channel-post": "broadcast",
  "channel-miss": "miss",
};

function writesIn(record: TraceRecord): Carrier[] {
  const common = { kind: "write", record, node: record.node, arrivals: [] as Carrier["arrivals"] } as const;
  if (isTabFact(record) && record.page.contents !== undefined) {
    const { contents, profile, subject = "" } = record.page;
    return contents.map(({ place, ...content }) => ({
      ...common,
      kind: pageKinds[record.name]!,
      worker: record.page.worker && actorOf(record),
      name: place === undefined ? subject : [place.at(-1), ...place.slice(-2, -1)].join(" in "),
      ...fromContent(content, true),
      ...(place !== undefined && record.name === "storage-commit" && { place: [profile, ...place] }),
    }));
  }
  if (record.kind === "statement") {
    const { writes = [], error, blocked, text, from } = record;
    const own = { ...common, name: writes.join(", "), data: text, isOpaque: /(?:…|\.\.\.|~)$/.test(text) };
    return [writes.length > 0 && error === undefined && !blocked ? own : { ...own, kind: "statement", node: from }];
  }
  if (record.kind === "write" && !record.record.endsWith("/")) {
    const { value: data, record: name } = record;
    return [{ ...common, name, data, isOpaque: hasHiddenPart(data), place: [record.node, "disk", name] }];
  }
  if (record.kind !== "append") return [];
  const { bytes, oldSize } = Object(record.value);
  const name = record.path ?? record.log;
  if (typeof bytes !== "string" || oldSize === undefined)
    return [{ ...common, name, data: record.value, isOpaque: hasHiddenPart(record.value) }];
  if (control.test(bytes)) return [{ ...common, name, data: new Bytes(bytes), isOpaque: true }];
  return [{ ...common, name, ...fromContent({ text: Buffer.from(bytes, "latin1").toString().trim() }) }];
}

/** Returns a function that gets the states in order. */
function stateReader(trace: readonly TraceRecord[]): (state: NodeState) => Carrier[] {
  const latest = new Map<string, Readonly<Record<string, unknown>>>();
  return ({ n, node, first, changed, gone = [] }) => {
    const record = trace[n - 1];
    const fields = Object.entries({ ...(!first && latest.get(node)), ...changed }).filter(([name]) => !gone.includes(name));
    const data = Object.fromEntries(fields);
    latest.set(node, data);
    // A process shows no state while it is down or loading, or while its inspect() throws.
    if (record === undefined || fields.length === 0 || "inspect() failed" in data || ("process" in data && "connections" in data))
      return [];
    return [
      {
        kind: "state",
        record,
        node,
        name: "its state",
        data,
        isOpaque: hasHiddenPart(data),
        place: [node, "state"],
        arrivals: [],
      },
    ];
  };
}

/** Follows messages to their receivers. TCP retransmits a segment, and gives it to a program only once and after all earlier ones. */
class Deliveries {
  private readonly sent = new Map<number | string, readonly Carrier[]>();
  private readonly streams = new Map<number, { next: number; readonly early: Set<number> }>();
  private readonly byArrival = new Map<number, Carrier[]>();
  private readonly ownerOf: Owners;

  constructor(ownerOf: Owners) {
    this.ownerOf = ownerOf;
  }

  /** Returns the messages that are new. */
  send(record: RecordOf<"send">): readonly Carrier[] {
    const { c, n } = Object(record.message);
    if (record.tcp === "reset") {
      const refused = this.byArrival
        .get(record.cause)
        ?.filter((one) => Object((one.record as RecordOf<"send">).message).c === -c);
      // A program that resets a connection after it has read from it does so at a line of its own.
      for (const one of record.site === undefined ? (refused ?? []) : []) one.isRefused = true;
    }
    const key = record.tcp === undefined ? record.n : `${c} ${n}`;
    if (this.sent.has(key) || (record.tcp !== undefined && record.tcp !== "data")) return [];
    const messages = messagesIn(record, this.ownerOf);
    this.sent.set(key, messages);
    return messages;
  }

  deliver(record: RecordOf<"deliver">, isLate: boolean): void {
    const keys = record.tcp === undefined ? [record.cause] : this.readable(record);
    const messages = keys.flatMap((key) => this.sent.get(key) ?? []);
    for (const one of messages) {
      if (isLate) one.isLate = true;
      else one.arrivals.push(record);
    }
    if (record.tcp !== undefined && !isLate) this.byArrival.set(record.n, messages);
  }

  private readable({ tcp, message }: RecordOf<"deliver">): string[] {
    if (tcp !== "data" && tcp !== "probe") return [];
    const { c, n } = message as { readonly c: number; readonly n: number };
    const stream = this.streams.get(c) ?? this.streams.set(c, { next: 0, early: new Set() }).get(c)!;
    const keys: string[] = [];
    stream.early.add(n);
    while (stream.early.has(stream.next)) keys.push(`${c} ${stream.next++}`);
    return keys;
  }
}

/** In the order of the run, up to the violation. What clients send and get is left out, since their operations show it. */
export function carriersOf({ trace, states, history, violation, story }: TracedRun): Carrier[] {
  const clients = new Set(history.map(({ client }) => client));
  const deliveries = new Deliveries(connectionOwners(trace));
  const all = trace.flatMap((record) => {
    if (clients.has(record.node)) return [];
    const isLate = record.atUs > violation!.atUs;
    if (record.kind === "deliver") deliveries.deliver(record, isLate);
    if (isLate) return [];
    // The trace of Linux servers does not keep all that they write.
    if (record.kind === "append" && story === "servers") return writesIn(record).map((one) => ({ ...one, isOpaque: true }));
    if (record.kind !== "send") return writesIn(record);
    return record.channel === "message" && !clients.has(record.to) ? deliveries.send(record) : [];
  });
  const ofStates = states.filter(({ node }) => !clients.has(node)).flatMap(stateReader(trace));
  return [...ofStates.filter(({ record }) => record.atUs <= violation!.atUs), ...all].sort((a, b) => a.record.n - b.record.n);
}
