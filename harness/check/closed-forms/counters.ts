/** Checks linearizability without a search for counters: add and read, fetch-and-add, and unique ids. */

import type { Operation } from "../history.ts";
import type { Model } from "../model.ts";
import { Numbers, prefix, rankEvents } from "./columns.ts";
import { type ClosedFormResult, type Columns, type Form, invalid, uncovered, VALID } from "./form.ts";
import { Schedule } from "./schedule.ts";
import { orderSums } from "./sums.ts";
import { Heap } from "./sweep.ts";

const ADD = 1;
/** A read; for fetch-add, one that returned. */
const READ = 2;
/** An addition in a history with different amounts. `x` has its own. */
const ADD_AMOUNT = 3;

/** With fewer timed-out additions the general search is quick, and it explains a contradiction in more detail. */
const minTimeoutsForSums = 12;

/** `x` is an amount, or what was read; divided by the one amount that is added, and from 0. */
function readCounter(operations: readonly Operation[], model: Model): Columns | string {
  const size = operations.length;
  const kind = new Uint8Array(size);
  const x = new Float64Array(size);
  let amount = 0;
  for (let i = 0; i < size; i++) {
    const { input, output } = operations[i]!;
    const { f, value } = input as { readonly f: string; readonly value?: unknown };
    if (f === "add") {
      if (!Number.isSafeInteger(value)) return "an amount is not a whole number";
      if (value === 0) continue;
      if (amount !== 0 && value !== amount) return readAmounts(operations, model);
      amount = value as number;
      kind[i] = ADD;
    } else if (output !== undefined) {
      kind[i] = READ;
      x[i] = typeof output === "number" ? output - (model.init as number) : Number.NaN;
    }
  }
  const a = new Int32Array(0);
  if (amount !== 0) for (let i = 0; i < size; i++) x[i]! /= amount;
  return { size, kind, a, b: a, ids: 0, ...rankEvents(operations), x };
}

/** For `orderSums`. A counter that only shrinks is mirrored, and a read without a result is an addition of 0. */
function readAmounts(operations: readonly Operation[], model: Model): Columns | string {
  const amounts = operations.map(({ input }): number => (Object(input).f === "add" ? Object(input).value : 0));
  if (operations.filter(({ outcome }) => outcome === "info").length < minTimeoutsForSums) return "different amounts are added";
  const sign = amounts.some((amount) => amount < 0) ? -1 : 1;
  if (amounts.some((amount) => sign * amount < 0)) return "amounts are both added and subtracted";
  const total = amounts.reduce((sum, amount) => sum + amount, model.init as number);
  if (![...amounts, model.init, total].every(Number.isSafeInteger)) return "an amount is not a whole number";
  const kind = Uint8Array.from(operations, ({ input, output }) =>
    Object(input).f === "add" || output === undefined ? ADD_AMOUNT : READ,
  );
  const x = Float64Array.from(operations, ({ output }, i) => {
    if (kind[i] === ADD_AMOUNT) return sign * amounts[i]!;
    return typeof output === "number" ? sign * (output - (model.init as number)) : Number.NaN;
  });
  const a = new Int32Array(0);
  return { size: operations.length, kind, a, b: a, ids: 0, ...rankEvents(operations), x };
}

const hasAmounts = ({ kind }: Columns): boolean => kind.includes(ADD_AMOUNT);

const ofKind = ({ kind }: Columns, wanted: number): number[] => [...kind.keys()].filter((i) => kind[i] === wanted);

const orderAmounts = (columns: Columns): ReturnType<typeof orderSums> =>
  orderSums(columns, ofKind(columns, ADD_AMOUNT), ofKind(columns, READ));

/** Only the return of a read can make a history invalid. Bisection finds the first that does. */
function decideAmounts(columns: Columns): ClosedFormResult {
  const order = orderAmounts(columns);
  if (order === "undecided") return uncovered("too many combinations of amounts");
  if (order !== "invalid") return VALID;
  const { ret } = columns;
  const reads = ofKind(columns, READ).sort((a, b) => ret[a]! - ret[b]!);
  let [low, high] = [0, reads.length - 1];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (orderAmounts(prefix(columns, ret[reads[middle]!]!, counterForm)) === "invalid") high = middle;
    else low = middle + 1;
  }
  const read = reads[high]!;
  return invalid(
    [read],
    (say) => `${say(read)}, but no choice among the additions gives both that sum and those of the other reads`,
    true,
  );
}

/**
 * Lazily: an addition happens only when it must, for it returns, or for a read returns that shows more than there is. Those
 * that are due soonest go first. `sum` at the invocation of a read is the least it can have seen.
 */
function decideCounter(columns: Columns): ClosedFormResult {
  const { size, kind, x, ret, end, events } = columns;
  const open = new Heap(ret);
  const done = new Uint8Array(size);
  const min = new Int32Array(size);
  let sum = 0;
  for (let rank = 0; rank < events.length; rank++) {
    const event = events[rank]!;
    const i = event >= 0 ? event : -1 - event;
    if (event >= 0) {
      if (kind[i] === ADD) open.push(i);
      else min[i] = sum;
    } else if (ret[i] !== end && kind[i] === ADD) {
      while (done[i] === 0) {
        done[open.pop()] = 1;
        sum++;
      }
    } else if (ret[i] !== end && kind[i] === READ) {
      const shown = x![i]!;
      if (!(shown >= 0 && Number.isInteger(shown))) return reportImpossibleSum(i);
      if (shown < min[i]!) return reportSumTooLow(i, columns);
      while (sum < shown && open.size > 0) {
        done[open.pop()] = 1;
        sum++;
      }
      if (sum < shown) return reportSumTooHigh(i);
    }
  }
  return VALID;
}

function reportImpossibleSum(one: number): ClosedFormResult {
  return invalid([one], (say) => `${say(one)}, but no combination of the additions gives that sum`, true);
}

function reportSumTooHigh(one: number): ClosedFormResult {
  return invalid([one], (say) => `${say(one)}, but the additions that had begun by then add up to less`, true);
}

/** A sum that had been passed: by what a read before it showed, and the additions that began after that read and completed. */
function reportSumTooLow(one: number, { size, kind, x, inv, ret, events }: Columns): ClosedFormResult {
  const shown = x![one]!;
  const now = inv[one]!;
  let after = 0;
  let since = -1;
  for (let rank = now - 1; rank >= 0 && since < 0; rank--) {
    const event = events[rank]!;
    if (event >= 0 && kind[event] === ADD && ret[event]! < now) after++;
    if (event >= 0 || kind[-1 - event] !== READ) continue;
    const seen = x![-1 - event]!;
    if (seen > 0 && seen + after > shown) since = -1 - event;
  }
  const start = since < 0 ? -1 : ret[since]!;
  const needed = Math.floor(shown - (since < 0 ? 0 : x![since]!)) + 1;
  const adds: number[] = [];
  for (let i = 0; i < size && adds.length < needed; i++) {
    if (kind[i] === ADD && inv[i]! > start && ret[i]! < now) adds.push(i);
  }
  return invalid(
    [one, since, ...adds],
    (say) =>
      since < 0
        ? `${say(one)}, but more had been added when it began, last by ${say(adds.at(-1) ?? one)}`
        : `${say(one)}, but ${say(since)} had completed before it began, and nothing was subtracted since`,
    true,
  );
}

/** The order that `decideCounter` finds: an addition goes where it is applied, a read where the sum first equals its response. */
function orderCounter(columns: Columns): Int32Array {
  const { size, kind, x, ret, end, events } = columns;
  const open = new Heap(ret);
  const done = new Uint8Array(size);
  const order = new Int32Array(size);
  // By sum that is yet to come: the reads that wait for it.
  const waiting = new Map<number, number[]>();
  let length = 0;
  let sum = 0;
  const take = (i: number): void => {
    done[i] = 1;
    order[length++] = i;
  };
  const add = (): void => {
    take(open.pop());
    for (const reader of waiting.get(++sum) ?? []) if (done[reader] === 0) take(reader);
    waiting.delete(sum);
  };
  for (let rank = 0; rank < events.length; rank++) {
    const event = events[rank]!;
    const i = event >= 0 ? event : -1 - event;
    if (event >= 0) {
      if (kind[i] === ADD) open.push(i);
      else if (kind[i] === 0) {
        if (ret[i] !== end) take(i);
      } else if (x![i] === sum) take(i);
      else {
        const others = waiting.get(x![i]!);
        if (others === undefined) waiting.set(x![i]!, [i]);
        else others.push(i);
      }
    } else if (rank === ret[i] && done[i] === 0) {
      if (kind[i] === ADD) while (done[i] === 0 && open.size > 0) add();
      else while (done[i] === 0 && open.size > 0 && sum < x![i]!) add();
    }
  }
  return order.subarray(0, length);
}

function replayCounter({ kind, x }: Columns, order: Int32Array): boolean {
  let sum = 0;
  for (let n = 0; n < order.length; n++) {
    const i = order[n]!;
    if (kind[i] === ADD) sum++;
    else if (kind[i] === ADD_AMOUNT) sum += x![i]!;
    else if (kind[i] === READ && x![i] !== sum) return false;
  }
  return true;
}

export const counterForm: Form = {
  name: "lazy counting",
  pending: [0, ADD, 0, ADD_AMOUNT],
  read: readCounter,
  decide: (columns) => (hasAmounts(columns) ? decideAmounts(columns) : decideCounter(columns)),
  order(columns) {
    const order = hasAmounts(columns) ? orderAmounts(columns) : orderCounter(columns);
    return typeof order === "string" ? undefined : order;
  },
  replay: replayCounter,
};

const FETCH = 1;
const RETURNED = 2;

function readFetchAdd(operations: readonly Operation[], model: Model): Columns | string {
  const size = operations.length;
  const kind = new Uint8Array(size);
  const x = new Float64Array(size);
  let amount = 0;
  for (let i = 0; i < size; i++) {
    const { input, output, outcome } = operations[i]!;
    const { value } = input as { readonly value?: unknown };
    if (!Number.isSafeInteger(value) || value === 0) return "an amount is 0 or not a whole number";
    if (amount !== 0 && value !== amount) return "different amounts are added";
    amount = value as number;
    kind[i] = outcome === "ok" ? RETURNED : FETCH;
    if (outcome !== "ok") continue;
    if (output === undefined) return "a result is unknown";
    x[i] = typeof output === "number" ? output - (model.init as number) : Number.NaN;
  }
  const a = new Int32Array(0);
  for (let i = 0; i < size; i++) x[i]! /= amount;
  return { size, kind, a, b: a, ids: 0, ...rankEvents(operations), x };
}

/** Each response is a place in the one order; places without a response are for crashed ones, the earliest first. */
function decideFetchAdd(columns: Columns): ClosedFormResult {
  const { size, kind, x, inv, ret, end, events } = columns;
  const at = new Int32Array(size).fill(-1);
  let last = -1;
  let begun = 0;
  for (let rank = 0; rank < events.length; rank++) {
    const event = events[rank]!;
    if (event >= 0) begun++;
    const i = -1 - event;
    if (event >= 0 || ret[i] === end || kind[i] !== RETURNED) continue;
    const place = x![i]!;
    if (!(place >= 0 && Number.isInteger(place))) return reportImpossibleSum(i);
    if (place >= begun) return reportTooFewAdditions(i);
    const other = at[place]!;
    if (other !== -1) {
      return invalid(
        [other, i],
        (say) => `${say(i)}, but ${say(other)} got the same result, although each of them changes the sum`,
        true,
      );
    }
    at[place] = i;
    last = Math.max(last, place);
  }
  // By position: the earliest return among the operations there or later.
  const soonest = new Int32Array(last + 2).fill(-1);
  for (let place = last; place >= 0; place--) {
    const one = at[place]!;
    const after = soonest[place + 1]!;
    soonest[place] = one >= 0 && (after < 0 || ret[one]! < ret[after]!) ? one : after;
  }
  let crashed = 0;
  let latest = -1;
  for (let place = 0; place <= last; place++) {
    let one = at[place]!;
    if (one < 0) {
      while (crashed < size && (kind[crashed] !== FETCH || ret[crashed] !== end)) crashed++;
      const hurry = soonest[place]!;
      if (crashed === size || inv[crashed]! > ret[hurry]!) {
        return reportLaterAdditions(columns, hurry);
      }
      one = crashed++;
    } else if (latest >= 0 && ret[one]! < inv[latest]!) {
      const cause = latest;
      return invalid(
        [one, cause],
        (say) => `${say(one)} had returned before ${say(cause)} was invoked, which got a smaller result`,
        true,
      );
    }
    if (latest < 0 || inv[one]! > inv[latest]!) latest = one;
  }
  return VALID;
}

function reportTooFewAdditions(one: number): ClosedFormResult {
  return invalid([one], (say) => `${say(one)}, but fewer additions than that had begun when it returned`, true);
}

/** Enough additions had begun when it returned, but some of them got a larger response. */
function reportLaterAdditions({ size, kind, x, inv, ret }: Columns, one: number): ClosedFormResult {
  const others: number[] = [];
  let begun = 0;
  for (let i = 0; i < size && inv[i]! < ret[one]!; i++) {
    if (i === one) continue;
    begun++;
    if (kind[i] === RETURNED && x![i]! > x![one]!) others.push(i);
  }
  return invalid(
    [one, ...others.slice(0, begun - x![one]! + 1)],
    (say) => `${say(one)}, but of the additions that had begun when it returned, too many got a larger result`,
    true,
  );
}

/** By response. Positions that no response claims go to the crashed operations, earliest first. */
function orderFetchAdd(columns: Columns): Int32Array {
  const { size, kind, x, inv, ret, end } = columns;
  const at = new Int32Array(size).fill(-1);
  let last = -1;
  for (let i = 0; i < size; i++) {
    if (kind[i] !== RETURNED) continue;
    at[x![i]!] = i;
    last = Math.max(last, x![i]!);
  }
  const schedule = new Schedule(columns);
  let crashed = 0;
  let latest = 0;
  for (let place = 0; place <= last && place < size; place++) {
    let one = at[place]!;
    if (one < 0) {
      while (crashed < size && (kind[crashed] !== FETCH || ret[crashed] !== end)) crashed++;
      if (crashed === size) break;
      one = crashed++;
    }
    latest = Math.max(latest, inv[one]!);
    schedule.put(one, latest);
  }
  return schedule.order();
}

function replayFetchAdd({ kind, x }: Columns, order: Int32Array): boolean {
  for (let n = 0; n < order.length; n++) if (kind[order[n]!] === RETURNED && x![order[n]!] !== n) return false;
  return true;
}

export const fetchAddForm: Form = {
  name: "one order",
  pending: [0, FETCH, FETCH],
  read: readFetchAdd,
  decide: decideFetchAdd,
  order: orderFetchAdd,
  replay: replayFetchAdd,
};

const GIVEN = 1;

function readIds(operations: readonly Operation[]): Columns | string {
  const size = operations.length;
  const kind = new Uint8Array(size);
  const a = new Int32Array(size);
  const numbers = new Numbers(size);
  for (let i = 0; i < size; i++) {
    const { output } = operations[i]!;
    if (output === undefined) continue;
    kind[i] = GIVEN;
    a[i] = numbers.of(output);
  }
  return { size, kind, a, b: a, ids: numbers.count, ...rankEvents(operations) };
}

function decideIds({ size, kind, a, ids, ret }: Columns): ClosedFormResult {
  const given = new Int32Array(ids).fill(-1);
  let worst: readonly [number, number] | undefined;
  for (let i = 0; i < size; i++) {
    if (kind[i] === 0) continue;
    const other = given[a[i]!]!;
    if (other < 0 || ret[i]! < ret[other]!) given[a[i]!] = i;
    if (other < 0) continue;
    if (worst === undefined || Math.max(ret[i]!, ret[other]!) < Math.max(ret[worst[0]]!, ret[worst[1]]!)) worst = [other, i];
  }
  if (worst === undefined) return VALID;
  const [one, other] = worst;
  return invalid([one, other], (say) => `${say(other)}, but ${say(one)} got the same identifier`);
}

/** Whatever the order: all that returned, as it was invoked. */
function orderIds({ size, ret, end }: Columns): Int32Array {
  const order = new Int32Array(size);
  let length = 0;
  for (let i = 0; i < size; i++) if (ret[i] !== end) order[length++] = i;
  return order.subarray(0, length);
}

function replayIds({ kind, a, ids }: Columns, order: Int32Array): boolean {
  const given = new Uint8Array(ids);
  for (let n = 0; n < order.length; n++) {
    const i = order[n]!;
    if (kind[i] === 0) continue;
    if (given[a[i]!] === 1) return false;
    given[a[i]!] = 1;
  }
  return true;
}

export const uniqueIdsForm: Form = {
  name: "no duplicates",
  pending: [0, 0],
  read: readIds,
  decide: decideIds,
  order: orderIds,
  replay: replayIds,
};
