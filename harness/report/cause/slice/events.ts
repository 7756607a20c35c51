/**
 * Divides a trace into events. An event is one call of a handler, with everything that the handler did. For a process, that includes
 * what it did for the same input after short waits, as long as nothing else came between.
 */

import type { TracedRun } from "../../../run/run.ts";
import type { NodeState, TraceRecord } from "../../../sim/model/trace.ts";
import { startedRecord } from "../../../text/started-record.ts";
import { isBookkeeping, messageName } from "../../words/messages.ts";
import { formatData } from "../../words/text.ts";
import { repeatsMessage } from "../repeated-logs.ts";
import { type StateChange, splitChange, stateChanges } from "../state-changes.ts";
import { addValues } from "./values.ts";

type Trace = readonly TraceRecord[];

/** A change of something that a later handler of the node may depend on: a field, a record on disk, or what a fact or a log line reports. */
interface Update {
  readonly place: string;
  /** The event that had changed it before. */
  readonly previous: Event | undefined;
}

export interface Event {
  /** What the handler was called for. */
  readonly record: TraceRecord;
  readonly effects: TraceRecord[];
  readonly changes: StateChange[];
  /** The event whose work it continues, after a long wait or after other events of its node. */
  readonly continues: Event | undefined;
  readonly updates: Update[];
  /** The values that it received, sent, recorded, stored or overwrote. */
  readonly values: Set<string>;
  /** The event before it at its node. */
  readonly previous: Event | undefined;
  /** The events that received its messages or its timers, or in which its handler continued. */
  readonly receivers: Event[];
  /** How its message arrived, if not in the usual way: as a second copy, or after one that was sent later on the same link. */
  readonly arrival: "again" | "overtaken" | undefined;
  /**
   * The places of its stale writes. If none is known in the run, the fields and records that it changes after an `await`, although another
   * handler has changed them during that wait. Correct code does that too, so it only helps to choose the steps.
   */
  overwrites: readonly string[];
  /** Equal for events that react to the same kind of input in the same way, whatever their nodes and values. */
  pattern: string;
}

export interface Events {
  /** In the order of the run, up to the violation. */
  readonly all: readonly Event[];
  /** The event that a record is, or whose handler made it. */
  of(n: number): Event | undefined;
  /** By node and place: the events that changed it, in order. */
  readonly writers: ReadonlyMap<string, ReadonlyMap<string, readonly Event[]>>;
  /** By value: the events that have it, in order. */
  readonly holders: ReadonlyMap<string, readonly Event[]>;
  readonly clients: ReadonlySet<string>;
  readonly byPattern: ReadonlyMap<string, readonly Event[]>;
}

/** Records for which a handler is called. */
export const inputs: ReadonlySet<TraceRecord["kind"]> = new Set([
  "start",
  "restart",
  "deliver",
  "timer",
  "invoke",
  "order",
  "connect",
  "disconnect",
]);
/** Records that a handler makes. */
const outputs: ReadonlySet<TraceRecord["kind"]> = new Set([
  "send",
  "write",
  "append",
  "truncate",
  "sync",
  "fact",
  "log",
  "return",
]);

/** The number of the event whose handler made this record, or of the record itself if it is such an event. */
export function handlerOf(trace: Trace, n: number): number {
  const record = trace[n - 1];
  return record === undefined || inputs.has(record.kind) ? n : record.cause;
}

/** Work that follows an input within this time is shown at the time of the input. */
const shortWaitUs = 10_000;

/** Makes events from the records of a trace, which it gets in order. */
class EventList {
  readonly all: Event[] = [];
  readonly byRecord: (Event | undefined)[] = [];
  private readonly changes: ReadonlyMap<number, readonly StateChange[]>;
  private readonly trace: Trace;
  private readonly latest = new Map<string, Event>();
  private readonly arrivalOf = arrivals();

  constructor(trace: Trace, changes: ReadonlyMap<number, readonly StateChange[]>) {
    this.trace = trace;
    this.changes = changes;
  }

  add(record: TraceRecord): void {
    const { n, kind, cause, follows = 0 } = record;
    const changes = (this.changes.get(n) ?? []).flatMap((change) => splitChange(change));
    const origin = (kind === "timer" ? record : this.trace[cause - 1])?.kind === "timer" ? this.byRecord[follows] : undefined;
    let event = outputs.has(kind) ? this.byRecord[cause] : undefined;
    // A wake-up that does nothing by itself is no event.
    if (origin !== undefined) event = kind === "timer" && changes.length === 0 ? origin : this.continuationOf(origin, record);
    else if (event === undefined && (inputs.has(kind) || kind === "fact" || kind === "return")) {
      event = this.begin(record, undefined);
      if (kind === "deliver" || kind === "timer") this.byRecord[causeOf(record)]?.receivers.push(event);
      for (const began of record.task?.continues ?? []) this.byRecord[began.n]?.receivers.push(event);
    }
    event?.changes.push(...changes);
    if (outputs.has(kind)) event?.effects.push(record);
    this.byRecord[n] = event;
  }

  private continuationOf(origin: Event, record: TraceRecord): Event {
    const { n, atUs, node, cause } = record;
    let last = this.latest.get(node);
    while (last !== origin && last?.record.kind === "timer" && last.effects.length + last.changes.length === 0)
      last = last.previous;
    if ((last === origin || last?.continues === origin) && atUs - last.record.atUs <= shortWaitUs) return last;
    const event = this.begin({ n, atUs, node, cause, kind: "timer", name: "" }, origin);
    origin.receivers.push(event);
    return event;
  }

  private begin(record: TraceRecord, continues: Event | undefined): Event {
    const previous = this.latest.get(record.node);
    const empty = {
      effects: [],
      changes: [],
      updates: [],
      values: new Set<string>(),
      receivers: [],
      overwrites: [],
      pattern: "",
    };
    const event = { record, continues, previous, arrival: this.arrivalOf(record), ...empty };
    this.all.push(event);
    this.latest.set(record.node, event);
    return event;
  }
}

/** All tasks of a process share one timer, which may have been set for another task. */
export const causeOf = (record: TraceRecord): number =>
  record.kind === "timer" ? (record.scheduledBy ?? record.cause) : record.cause;

/** What a machine records for itself. Its facts about files only repeat the writes and syncs before them. */
function isOfMachine(record: TraceRecord): boolean {
  if (record.kind === "fact") return record.isFileCall === true;
  return (record.kind === "write" && record.record === startedRecord) || (record.kind === "sync" && record.of === startedRecord);
}

/** Unless a program shows its own state, the first state of each start has only the fields of its machine. */
const showsOwnState = (states: readonly NodeState[]): boolean =>
  !states.some(({ first, changed }) => first && "process" in changed);

/** `correct`: the same run without its mutant. It only decides which of the fields that a crash lost are shown. */
export function eventsOf(run: TracedRun, correct?: TracedRun): Events {
  const { trace, states, history, violation, staleWrites, story = "protocol" } = run;
  const clients = new Set(history.map(({ client }) => client));
  // A client's state is its request, which the operation already shows.
  const shown = story === "protocol" || showsOwnState(states) ? states.filter(({ node }) => !clients.has(node)) : [];
  const list = new EventList(trace, stateChanges(shown, correct?.states));
  // A history is checked after its run, which goes on after the wrong response.
  const end =
    trace.find(({ kind }) => kind === "violation") ??
    trace.findLast(({ kind, atUs }) => kind === "return" && atUs === violation!.atUs);
  for (const record of trace.slice(0, end?.n)) {
    if (record.atUs > violation!.atUs) break;
    if (("channel" in record && isBookkeeping(record)) || repeatsMessage(trace, record)) continue;
    if (isOfMachine(record)) list.byRecord[record.n] = list.byRecord[record.n - 1];
    else list.add(record);
  }
  const { all, byRecord } = list;
  const writers = findUpdates(all);
  const holders = new Map<string, Event[]>();
  if (staleWrites === undefined) findOverwrites(all);
  else for (const event of all) event.overwrites = staleWrites.flatMap(({ n, place }) => (n === event.record.n ? place : []));
  for (const event of all) {
    event.pattern = patternOf(event, trace);
    for (const value of collectValues(event)) (holders.get(value) ?? holders.set(value, []).get(value)!).push(event);
  }
  return { all, of: (n) => byRecord[n], writers, holders, clients, byPattern: Map.groupBy(all, ({ pattern }) => pattern) };
}

/** Returns a function that is called with the records in order. */
function arrivals(): (record: TraceRecord) => Event["arrival"] {
  const delivered = new Set<number>();
  const newest = new Map<string, number>();
  return (record) => {
    if (record.kind !== "deliver" || record.cause === 0) return undefined;
    if (delivered.has(record.cause)) return "again";
    delivered.add(record.cause);
    const link = `${record.from} ${record.node}`;
    if (record.cause < (newest.get(link) ?? 0)) return "overtaken";
    newest.set(link, record.cause);
    return undefined;
  };
}

/** A text with its numbers left out, so that the lines of one log statement are equal. */
const withoutNumbers = (text: string): string => text.slice(0, 200).replace(/\d+/g, "#");

/** A fact that repeats its last data changes nothing. */
function findUpdates(all: readonly Event[]): Events["writers"] {
  const writers = new Map<string, Map<string, Event[]>>();
  const lastData = new Map<string, string>();
  for (const event of all) {
    const { node } = event.record;
    const ofNode = writers.get(node) ?? writers.set(node, new Map()).get(node)!;
    const places = event.effects.flatMap((effect) => {
      if (effect.kind === "log") return [`log ${withoutNumbers(String(effect.message))}`];
      if (effect.kind === "write") return [`disk ${effect.record}`];
      if (effect.kind === "append" || effect.kind === "truncate") return [`disk ${effect.log}`];
      if (effect.kind !== "fact") return [];
      const [key, data] = [`${node} ${effect.name}`, formatData(effect.data)];
      if (lastData.get(key) === data) return [];
      lastData.set(key, data);
      return [`fact ${effect.name}`];
    });
    for (const place of new Set([...event.changes.map(({ field }) => `field ${field}`), ...places])) {
      const earlier = ofNode.get(place) ?? ofNode.set(place, []).get(place)!;
      event.updates.push({ place, previous: earlier.at(-1) });
      earlier.push(event);
    }
  }
  return writers;
}

/** Such an event may act on what it had read before its wait. */
function findOverwrites(all: readonly Event[]): void {
  const lastRuns = new Map<number, number>();
  for (const event of all) {
    const { n, task } = event.record;
    const began = (task?.continues ?? []).map((one) => one.n);
    if (began.length === 0) continue;
    // If several handlers continue, the change may be that of the one that has waited least.
    const since = Math.max(...began.map((first) => lastRuns.get(first) ?? first));
    for (const first of began) lastRuns.set(first, n);
    // In other events, a handler of their own has run too, and may have made the change.
    if (!("settles" in event.record) && task?.response === undefined) continue;
    const changed = new Set(event.updates.flatMap(({ place, previous }) => ((previous?.record.n ?? 0) > since ? place : [])));
    event.overwrites = [
      ...event.changes.flatMap(({ field }) => (changed.has(`field ${field}`) ? field : [])),
      ...event.effects.flatMap((one) => (one.kind === "write" && changed.has(`disk ${one.record}`) ? one.record : [])),
    ];
  }
}

function collectValues({ record, continues, effects, changes, values }: Event): Set<string> {
  for (const one of [continues?.record ?? record, ...effects]) {
    if ("message" in one && one.kind !== "log") addValues(values, contentOf(one.message));
    else if (one.kind === "fact" || one.kind === "timer") addValues(values, one.data);
    else if (one.kind === "append") addValues(values, one.value);
    else if (one.kind === "invoke") addValues(values, one.input);
  }
  for (const { field, before, after } of changes) {
    addValues(values, field.split(".").slice(1));
    const [old, now] = [addValues(new Set(), before, true), addValues(new Set(), after, true)];
    for (const value of new Set([...old, ...now])) if (old.has(value) !== now.has(value)) values.add(value);
  }
  return values;
}

/** A message without its name, which is no value. */
function contentOf(message: unknown): unknown {
  return typeof message === "object" && message !== null && "type" in message ? { ...message, type: undefined } : message;
}

function patternOf({ effects, changes, continues, overwrites, ...own }: Event, trace: Trace): string {
  const { record, arrival } = continues ?? own;
  const reactions = [...effects.map(nameOf), ...changes.map(({ field }) => field.split(".")[0]!)];
  const continued = (record.task?.continues ?? []).flatMap(({ n }) => trace[n - 1] ?? []).map(nameOf);
  const input = [nameOf(record), ...continued, ...(overwrites.length > 0 ? ["overwrites"] : [])].join(" ");
  return withoutNumbers(`${input} ${arrival ?? ""}: ${[...new Set(reactions)].sort().join()}`);
}

function nameOf(record: TraceRecord): string {
  if ("channel" in record) {
    // An acceptance and a refusal are different reactions.
    const flags = Object.values(Object(record.message)).filter((value) => typeof value === "boolean");
    return `${record.kind} ${messageName(record)} ${flags.join()}`;
  }
  if (record.kind === "log") return withoutNumbers(String(record.message)).slice(0, 40);
  return "name" in record ? `${record.kind} ${record.name}` : record.kind;
}
