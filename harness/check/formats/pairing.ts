/** Pairs each invocation with its completion, and refuses what no set of clients can have done. */

import { FormatError, type HistoryEvent } from "./event.ts";
import { type OrderedBy, type ProcessEvent, type RealTimeOrder, realTimeOrder } from "./real-time.ts";

/** An invocation with its completion, and their positions in the real-time order. */
export interface Call {
  readonly process: number;
  readonly invocation: HistoryEvent;
  readonly completion: HistoryEvent | undefined;
  readonly invoked: number;
  readonly returned: number;
  /** The positions when the clocks were too coarse for one order (see RealTimeOrder). */
  readonly loose?: readonly [invoked: number, returned: number];
  /** True when its process went on although its outcome is unknown. */
  isAbandoned?: boolean;
}

export interface Calls {
  /** In order of invocation. */
  readonly calls: readonly Call[];
  readonly order: Omit<RealTimeOrder, "events" | "loose">;
  /** The events of the clients, in order: what a fault's place among them is found by. */
  readonly events: readonly ProcessEvent[];
}

/** Operations that the file writes in one line each. */
export interface SingleLineOperations {
  readonly invocation: HistoryEvent;
  readonly completion: HistoryEvent | undefined;
}

/** Numbers processes; one that the file calls by a number keeps it. */
class Processes {
  readonly #words = new Map<string, number>();
  #next: number;

  constructor(events: readonly HistoryEvent[]) {
    this.#next = events.reduce((next, { process }) => (typeof process === "number" && process >= next ? process + 1 : next), 0);
  }

  numberOf(process: number | string): number {
    if (typeof process === "number") return process;
    const known = this.#words.get(process);
    if (known !== undefined) return known;
    this.#words.set(process, this.#next);
    return this.#next++;
  }

  another(): number {
    return this.#next++;
  }
}

/** @throws FormatError */
export function callsOf(events: readonly HistoryEvent[], wanted?: OrderedBy): Calls {
  const processes = new Processes(events);
  const placed = events.map((event) => ({ event, process: processes.numberOf(event.process) }));
  const order = realTimeOrder(placed, wanted);
  const calls: { -readonly [Name in keyof Call]: Call[Name] }[] = [];
  const last = new Map<number, (typeof calls)[number]>();
  for (let position = 0; position < order.events.length; position++) {
    const { event, process } = order.events[position]!;
    const open = last.get(process);
    const isOpen = open !== undefined && open.completion === undefined;
    const loose = order.loose?.[position];
    if (event.type === "invoke") {
      if (isOpen) throw overlapError(open.invocation, event);
      if (open?.completion?.type === "info") open.isAbandoned = true;
      const call: (typeof calls)[number] = {
        process,
        invocation: event,
        completion: undefined,
        invoked: position,
        returned: Infinity,
      };
      if (loose !== undefined) call.loose = [loose, Infinity];
      last.set(process, call);
      calls.push(call);
      continue;
    }
    if (!isOpen) throw missingInvokeError(event);
    if (event.f !== open.invocation.f) throw mismatchedReturnError(open.invocation, event);
    open.completion = event;
    open.returned = position;
    if (loose !== undefined) open.loose = [open.loose![0], loose];
  }
  const { events: ordered, loose: _loose, ...said } = order;
  return { calls, order: said, events: ordered };
}

/** The same for operations of one line each. A client that does several things at once counts as several. */
export function singleLineCalls(operations: readonly SingleLineOperations[], wanted?: OrderedBy): Calls {
  const processes = new Processes(operations.map(({ invocation }) => invocation));
  const end = ({ completion }: SingleLineOperations): number => completion?.at ?? Infinity;
  const sorted = [...operations].sort((a, b) => a.invocation.at! - b.invocation.at! || end(a) - end(b) || 0);
  const lanes = new Map<number | string, { readonly process: number; until: number }[]>();
  const placed: ProcessEvent[] = [];
  const byEvent = new Map<HistoryEvent, number>();
  for (const operation of sorted) {
    const { invocation, completion } = operation;
    const own = lanes.get(invocation.process) ?? [];
    lanes.set(invocation.process, own);
    let lane = own.find(({ until }) => until <= invocation.at!);
    if (lane === undefined) {
      lane = { process: own.length === 0 ? processes.numberOf(invocation.process) : processes.another(), until: 0 };
      own.push(lane);
    }
    lane.until = end(operation);
    placed.push({ event: invocation, process: lane.process, together: true });
    if (completion !== undefined) placed.push({ event: completion, process: lane.process, together: true });
  }
  const order = realTimeOrder(placed, wanted === "lines" ? "time" : wanted);
  for (const [position, { event }] of order.events.entries()) byEvent.set(event, position);
  const processOf = new Map(placed.map(({ event, process }) => [event, process]));
  const calls = sorted.map(({ invocation, completion }): Call => {
    const invoked = byEvent.get(invocation)!;
    const returned = completion === undefined ? Infinity : byEvent.get(completion)!;
    const loose = order.loose && ([order.loose[invoked]!, returned === Infinity ? Infinity : order.loose[returned]!] as const);
    return { process: processOf.get(invocation)!, invocation, completion, invoked, returned, ...(loose && { loose }) };
  });
  calls.sort((a, b) => a.invoked - b.invoked);
  return { calls, order: { by: order.by, differs: false }, events: order.events };
}

function overlapError(open: HistoryEvent, next: HistoryEvent): FormatError {
  const { process } = next;
  return new FormatError(
    next.line,
    `the ${open.f} that process ${process} invoked in line ${open.line} to return first`,
    `that it invokes ${withArticle(next.f)}; give each thread a process of its own, and record info for a call without an answer`,
    "history-order",
  );
}

function missingInvokeError({ line, process, type, f }: HistoryEvent): FormatError {
  return new FormatError(
    line,
    `an open invoke of process ${process} before this ${type} of ${withArticle(f)}`,
    "none; an event is missing or duplicated",
    "history-order",
  );
}

function mismatchedReturnError(open: HistoryEvent, { line, process, type, f }: HistoryEvent): FormatError {
  return new FormatError(
    line,
    `the return of the ${open.f} that process ${process} invoked in line ${open.line}`,
    `${type} of ${withArticle(f)}`,
    "history-order",
  );
}

/** "a read", "an add" */
export function withArticle(f: string): string {
  return `${/^[aeiou]/i.test(f) ? "an" : "a"} ${f}`;
}
