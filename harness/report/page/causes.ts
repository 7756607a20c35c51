/** Computes the causes and effects of an event, and all events that one client operation caused. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import type { View } from "./view.ts";

/** The chain of what led to a record, nearest first. */
export function causesOf(view: View, n: number): number[] {
  const chain: number[] = [];
  for (let at = recordOf(view, n)?.cause ?? 0; at !== 0; at = recordOf(view, at)?.cause ?? 0) {
    if (chain.includes(at)) break;
    chain.push(at);
    if (!view.placeOf.has(at)) break;
  }
  return chain.filter((cause) => view.placeOf.has(cause));
}

/**
 * The same chain, as the panel lists it. A server may send a response while it handles the request of another client, or on a timer that it
 * set then. So the causes of a response end before another client's events, and then go to its own request.
 */
export function listedCausesOf(view: View, n: number): number[] {
  const chain = causesOf(view, n);
  const response = [n, ...chain].map((one) => recordOf(view, one)).find((record) => record?.kind === "return");
  if (response?.kind !== "return") return chain;
  const isOtherClient = (node: string): boolean =>
    node !== response.node && view.lanes[view.laneOf.get(node) ?? -1]?.kind === "client";
  const end = chain.findIndex((one) => {
    const record = recordOf(view, one)!;
    return one < response.n && isOtherClient(record.kind === "deliver" ? record.from : record.node);
  });
  if (end < 0) return chain;
  const request = view.records.find((record) => record.kind === "invoke" && record.op === response.op);
  return [...new Set([...chain.slice(0, end), ...(request === undefined ? [] : [request.n])])].sort((a, b) => b - a);
}

/**
 * Everything that a record caused. The chain ends at a timer, without the effects of the timer's handler:
 * otherwise the first heartbeat would have caused the whole run.
 */
export function effectsOf(view: View, n: number): number[] {
  const found: number[] = [];
  const queue = [n];
  for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
    for (const effect of view.effects.get(next) ?? []) {
      if (effect <= next) continue;
      const { kind } = recordOf(view, effect)!;
      if (kind === "violation") continue;
      found.push(effect);
      if (kind !== "timer") queue.push(effect);
    }
  }
  return found.sort((a, b) => a - b);
}

export interface OperationTrail {
  readonly op: string;
  readonly asked: TraceRecord | undefined;
  readonly records: readonly number[];
  readonly messages: number;
  readonly writes: number;
  readonly nodes: readonly string[];
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * What an operation caused: all that its invocation led to, what led to its response (another's message may have carried it
 * over a quorum), and whatever names its request.
 */
export function followOperation(view: View, op: string): OperationTrail {
  const invoke = view.records.find((record) => record.kind === "invoke" && record.op === op);
  const response = view.records.find((record) => record.kind === "return" && record.op === op);
  const found = new Set<number>();
  let id: string | undefined;
  if (invoke !== undefined) {
    found.add(invoke.n);
    for (const n of effectsOf(view, invoke.n)) found.add(n);
    for (const n of found) {
      const record = recordOf(view, n)!;
      if (record.kind !== "send" || record.channel !== "request" || record.node !== invoke.node) continue;
      id ??= String((record.message as { readonly id?: unknown }).id);
    }
  }
  if (response !== undefined) {
    found.add(response.n);
    for (const n of causesOf(view, response.n)) if (n >= (invoke?.n ?? 0)) found.add(n);
  }
  if (id !== undefined) {
    for (const record of view.records) {
      if (record.n > (invoke?.n ?? 0) && record.kind !== "violation" && mentionsId(contentOf(record), id)) found.add(record.n);
    }
  }
  const records = [...found].sort((a, b) => a - b).map((n) => recordOf(view, n)!);
  const nodes = new Set(records.map(({ node }) => node).filter((node) => node !== ""));
  return {
    op,
    asked: invoke,
    records: records.map(({ n }) => n),
    messages: records.filter(({ kind }) => kind === "send").length,
    writes: records.filter(({ kind }) => kind === "write" || kind === "append" || kind === "truncate").length,
    nodes: view.lanes.map(({ id: lane }) => lane).filter((lane) => nodes.has(lane)),
    fromUs: records[0]?.atUs ?? 0,
    toUs: (response ?? records.at(-1))?.atUs ?? 0,
  };
}

/** What directly followed from a record, as the details list it: also the effects of a fault, and the restart after a crash. */
export function listedEffectsOf(view: View, record: TraceRecord): number[] {
  const isConsequence = (other: TraceRecord): boolean =>
    record.kind === "fault" && "by" in other && [other.by].flat().includes(record.id);
  const others = view.records.filter((other) => other.n > record.n && isConsequence(other));
  const restart = record.kind === "crash" ? restartAfter(view, record) : undefined;
  const all = [...effectsOf(view, record.n), ...others.map(({ n }) => n), ...(restart === undefined ? [] : [restart.n])];
  return [...new Set(all)].sort((a, b) => a - b);
}

export function restartAfter({ records }: Pick<View, "records">, crash: TraceRecord): TraceRecord | undefined {
  return records.find(({ n, node, kind }) => n > crash.n && node === crash.node && kind === "restart");
}

export function recordOf(view: View, n: number): TraceRecord | undefined {
  const place = view.placeOf.get(n);
  return place === undefined ? undefined : view.records[place];
}

/** What a record carries, when it carries something. */
export function contentOf(record: TraceRecord): unknown {
  switch (record.kind) {
    case "send":
    case "deliver":
    case "drop":
      return record.shown ?? record.message;
    case "write":
    case "append":
      return record.value;
    case "fact":
    case "timer":
    case "log":
      return record.data;
    case "statement": {
      const { text, result, error, waitsFor, reads, writes } = record;
      return { statement: text, result, error, "waits for": waitsFor, reads, writes };
    }
    case "invoke":
      return record.input;
    case "return":
      return record.output;
    default:
      return undefined;
  }
}

function mentionsId(value: unknown, id: string): boolean {
  if (typeof value === "string") return value === id;
  if (typeof value !== "object" || value === null) return false;
  return Object.values(value).some((inner) => mentionsId(inner, id));
}
