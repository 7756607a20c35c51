/** The real-time order of recorded events: by their index, else by their times, else by their lines. */

import { FormatError, type HistoryEvent } from "./event.ts";

/** What the order of the events was taken from. */
export type OrderedBy = "index" | "time" | "lines";

/** An event with the process that it belongs to, as a number. */
export interface ProcessEvent {
  readonly event: HistoryEvent;
  readonly process: number;
  /** True for the two events of an operation that the file writes in one line: then the order of lines says nothing. */
  readonly together?: boolean;
}

export interface RealTimeOrder {
  readonly by: OrderedBy;
  /** True if the lines are in a different order. */
  readonly differs: boolean;
  /** True if the index decides, and the times of the events give a different order. */
  readonly timesDiffer?: boolean;
  /** How many events lack a time, where the others' times contradict the order of the lines, which counts. */
  readonly untimed?: number;
  /** All events, in order. */
  readonly events: readonly ProcessEvent[];
  /**
   * For each event, how early it may have been at least and how late at most, when clocks were too coarse for one order to say it
   * all: several processes went on to their next operation at the very same time. Then an operation overlaps all others whose times touch.
   */
  readonly loose?: readonly number[];
}

/**
 * Events of one time have no order, so operations of different processes that touch overlap: invocations go first. Each process keeps the
 * order of its own events.
 *
 * @param wanted what the user wants the order to be taken from
 * @throws FormatError when the times of a process contradict the order of its lines, or when events lack what is wanted
 */
export function realTimeOrder(events: readonly ProcessEvent[], wanted?: OrderedBy): RealTimeOrder {
  const byLines = { by: "lines", differs: false, events } as const;
  if (wanted === "lines") return byLines;
  const byIndex = wanted === undefined || wanted === "index" ? orderByIndex(events) : undefined;
  if (byIndex !== undefined) return byIndex;
  const without = events.find(({ event }) => (wanted === "index" ? event.index : event.at) === undefined);
  if (wanted === "index")
    throw new FormatError(
      without?.event.line ?? 0,
      "an index for each event, as --order index requires",
      without === undefined ? "one index twice" : "none",
    );
  if (without === undefined) return orderByTime(events);
  if (wanted === "time") throw new FormatError(without.event.line, "a time for each event, as --order time requires", "none");
  const untimed = events.filter(({ event }) => event.at === undefined).length;
  return { ...byLines, ...(stepsBack(events) && { untimed }) };
}

/** True when an event has an earlier time than one before it. */
function stepsBack(events: readonly ProcessEvent[]): boolean {
  let latest = Number.NEGATIVE_INFINITY;
  for (const { event } of events) {
    if (event.at === undefined) continue;
    if (event.at < latest) return true;
    latest = event.at;
  }
  return false;
}

/** Undefined unless each event has an index of its own. */
function orderByIndex(events: readonly ProcessEvent[]): RealTimeOrder | undefined {
  let last = -1;
  let ascends = true;
  for (const { event } of events) {
    if (event.index === undefined) return undefined;
    if (event.index <= last) ascends = false;
    last = event.index;
  }
  const sorted = ascends ? events : [...events].sort((a, b) => a.event.index! - b.event.index!);
  if (!ascends && sorted.some(({ event }, i) => i > 0 && event.index === sorted[i - 1]!.event.index)) return undefined;
  return { by: "index", differs: !ascends, ...(stepsBack(sorted) && { timesDiffer: true }), events: sorted };
}

function orderByTime(events: readonly ProcessEvent[]): RealTimeOrder {
  let ascends = true;
  let isStrict = true;
  for (let i = 1; i < events.length; i++) {
    const [before, after] = [events[i - 1]!.event.at!, events[i]!.event.at!];
    if (after < before) ascends = false;
    if (after <= before) isStrict = false;
  }
  const by = "time";
  if (isStrict) return { by, differs: false, events };
  const sorted = ascends ? events : [...events].sort((a, b) => a.event.at! - b.event.at!);
  if (!ascends && !events[0]!.together) refuseStepsBack(events);
  const ordered = sorted.slice();
  /** Where events of one time begin and end. */
  const ties: (readonly [from: number, to: number])[] = [];
  let isCoarse = false;
  for (let from = 0, to = 1; from < sorted.length; from = to++) {
    const { at } = sorted[from]!.event;
    while (to < sorted.length && sorted[to]!.event.at === at) to++;
    if (to === from + 1) continue;
    const arranged: ProcessEvent[] = [];
    if (arrangeTiedEvents(sorted.slice(from, to), arranged)) isCoarse = true;
    for (let i = from; i < to; i++) ordered[i] = arranged[i - from]!;
    ties.push([from, to]);
  }
  return { by, differs: !ascends, events: ordered, ...(isCoarse && { loose: loosePositions(ordered, ties) }) };
}

/** Among events of one time, all invocations come before all returns. */
function loosePositions(ordered: readonly ProcessEvent[], ties: readonly (readonly [number, number])[]): number[] {
  const loose = ordered.map((_, position) => position);
  for (const [from, to] of ties) {
    let nextInvocation = from;
    let nextReturn = from + ordered.slice(from, to).filter(({ event }) => event.type === "invoke").length;
    for (let i = from; i < to; i++) loose[i] = ordered[i]!.event.type === "invoke" ? nextInvocation++ : nextReturn++;
  }
  return loose;
}

/**
 * Appends events of one time: invocations as early and returns as late as the order within each process lets them. True when
 * several processes returned and went on at that time, so that some operations do not overlap here although they may have.
 */
function arrangeTiedEvents(together: readonly ProcessEvent[], ordered: ProcessEvent[]): boolean {
  // The usual tie needs no queues.
  if (together.length === 2 && together[0]!.process !== together[1]!.process) {
    const first = together[0]!.event.type !== "invoke" && together[1]!.event.type === "invoke" ? 1 : 0;
    ordered.push(together[first]!, together[1 - first]!);
    return false;
  }
  const queues = new Map<number, ProcessEvent[]>();
  for (const placed of together) {
    const queue = queues.get(placed.process);
    if (queue === undefined) queues.set(placed.process, [placed]);
    else queue.push(placed);
  }
  const next = new Map<number, number>();
  const takeInvocations = (process: number, queue: readonly ProcessEvent[]): void => {
    let at = next.get(process) ?? 0;
    while (at < queue.length && queue[at]!.event.type === "invoke") ordered.push(queue[at++]!);
    next.set(process, at);
  };
  for (const [process, queue] of queues) takeInvocations(process, queue);
  let turning = 0;
  for (const [process, queue] of queues) {
    const last = queue.findLastIndex(({ event }) => event.type === "invoke");
    if (last >= next.get(process)!) turning++;
    while (next.get(process)! <= last) {
      ordered.push(queue[next.get(process)!]!);
      next.set(process, next.get(process)! + 1);
      takeInvocations(process, queue);
    }
  }
  for (const [process, queue] of queues) ordered.push(...queue.slice(next.get(process)!));
  return turning > 1;
}

/**
 * Lines with times may be in any order. But if each process's lines are consistent as written, a time that goes back means
 * that a clock was set back, and then the times say nothing.
 */
function refuseStepsBack(events: readonly ProcessEvent[]): void {
  const last = new Map<number, HistoryEvent>();
  let stepBack: readonly [HistoryEvent, HistoryEvent] | undefined;
  for (const { event, process } of events) {
    const before = last.get(process);
    if ((event.type === "invoke") === (before?.type === "invoke")) return;
    if (before !== undefined && event.at! < before.at!) stepBack ??= [before, event];
    last.set(process, event);
  }
  if (stepBack === undefined) return;
  const [before, event] = stepBack;
  throw new FormatError(
    event.line,
    `a time after ${before.at}, the time of the last event of process ${event.process} (line ${before.line})`,
    `${event.at}; if its clock was set back and the lines are in order, add --order lines`,
    "history-order",
  );
}
