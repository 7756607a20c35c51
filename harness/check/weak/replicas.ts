/** Sets, counters and registers whose replicas may lag: Jepsen's set-full and counter, and convergence. */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History } from "../history.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { expectNames, isRead, lastReads, objects, type Placed, refuse, resultOf } from "./shared.ts";

/** Whether it adds an element to a set, or an amount to a counter. */
export const isAdd = ({ input }: Placed): boolean => input.f === "add" || input.f === "broadcast" || input.f === "append";
const elementsOf = (read: Placed): readonly unknown[] =>
  Array.isArray(read.output ?? []) ? ((read.output ?? []) as unknown[]) : refuse(read, "a read to return a list", read.output);

/** Reports elements that nobody added or that are there twice. Returns for each element the first operation to end that shows it is in. */
export function knownElements(
  operations: readonly Placed[],
  found: Anomalies,
): ReadonlyMap<unknown, { by: Placed; value: unknown }> {
  const adds = Map.groupBy(
    operations.filter((one) => isAdd(one) && one.outcome !== "fail"),
    ({ input }) => fingerprint(input.value),
  );
  const known = new Map<unknown, { by: Placed; value: unknown }>();
  for (const by of operations.filter(({ outcome }) => outcome === "ok")) {
    const seen = new Set<unknown>();
    for (const value of isRead(by) ? elementsOf(by) : isAdd(by) ? [by.input.value] : []) {
      const name = fingerprint(value);
      const added = adds.get(name);
      if (added === undefined || added[0]!.invoked > by.returned)
        found.add("unexpected", [by.place], () => `T1 read ${show(value)}, which nobody had added.`, [value]);
      else if (seen.has(name) && added.length === 1)
        found.add("duplicated", [by.place], () => `T1 read ${show(value)} twice.`, [value]);
      else if (by.returned < (known.get(name)?.by.returned ?? Infinity)) known.set(name, { by, value });
      seen.add(name);
    }
  }
  return known;
}

/** Reports what was known to be in the set before a read began, and is not in it. */
function findLost(read: Placed, known: ReturnType<typeof knownElements>, found: Anomalies): void {
  const present = new Set<unknown>(elementsOf(read).map((value) => fingerprint(value)));
  for (const [name, { by, value }] of known)
    if (by.returned < read.invoked && !present.has(name))
      found.add(
        "lost",
        [by.place, read.place],
        () => `T1 ${isAdd(by) ? "added" : "read"} ${show(value)}, but the last read, T2, lacks it.`,
        [value],
      );
}

/** Jepsen's set-full, and Maelstrom's broadcast: reads may lag, but the last read has everything that was added or read before it. */
export function checkSetFull(history: History): ConsistencyResult {
  const found = new Anomalies();
  let stable = 0;
  for (const operations of objects(history)) {
    expectNames(operations, ["add", "broadcast", "read"]);
    const known = knownElements(operations, found);
    const last = operations.findLast(isRead);
    if (last === undefined) continue;
    findLost(last, known, found);
    stable += elementsOf(last).length;
  }
  return resultOf("set-full", found, stable === 0 ? "the history is inconclusive, because no element was read." : undefined, {
    stable,
  });
}

/** @throws HistoryError */
export const amountOf = (add: Placed): number =>
  typeof add.input.value === "number" ? add.input.value : refuse(add, "a number to add", add.input.value);

/**
 * Reports each read that no choice of additions explains. Those that had ended before a read in `fresh` began must count; all others
 * that had begun before it ended may.
 */
function findOutOfBounds(operations: readonly Placed[], fresh: ReadonlySet<Placed>, found: Anomalies): void {
  const events = operations
    .filter((one) => (isAdd(one) ? one.outcome !== "fail" : isRead(one)))
    .flatMap((one) => [
      { at: one.invoked, one, ends: false },
      ...(one.outcome === "ok" ? [{ at: one.returned, one, ends: true }] : []),
    ])
    .sort((a, b) => a.at - b.at);
  const begun = { up: 0, down: 0 };
  const ended = { up: 0, down: 0 };
  const certain = new Map<Placed, typeof ended>();
  for (const { one, ends } of events) {
    if (isAdd(one)) (ends ? ended : begun)[amountOf(one) < 0 ? "down" : "up"] += amountOf(one);
    else if (!ends) certain.set(one, fresh.has(one) ? { ...ended } : { up: 0, down: 0 });
    else {
      const [min, max] = [certain.get(one)!.up + begun.down, certain.get(one)!.down + begun.up];
      const { output } = one;
      if (typeof output === "number" && output >= min && output <= max) continue;
      const allowed = min === max ? min : `${min} to ${max}`;
      found.add(
        Number(output) < min ? "too-low" : "too-high",
        [one.place],
        () => `T1 read ${show(output)}, but the additions give ${allowed}.`,
        [output, min, max],
      );
    }
  }
}

/** Jepsen's counter: each read lies between the sum of the additions that had ended and the sum of all additions that had begun. */
export function checkCounterBounds(history: History): ConsistencyResult {
  const found = new Anomalies();
  for (const operations of objects(history)) findOutOfBounds(operations, new Set(operations), found);
  return resultOf("counter-bounds", found);
}

/** More sums than this are not listed; the bounds alone judge then. */
export const maxSums = 10_000;

function counterConverges(operations: readonly Placed[], last: readonly Placed[], found: Anomalies): void {
  findOutOfBounds(operations, new Set(last), found);
  const adds = operations.filter(isAdd);
  let sums = new Set([adds.reduce((sum, add) => sum + (add.outcome === "ok" ? amountOf(add) : 0), 0)]);
  for (const add of adds.filter(({ outcome }) => outcome === "info")) {
    if (sums.size > maxSums) return;
    sums = new Set([...sums].flatMap((sum) => [sum, sum + amountOf(add)]));
  }
  if (found.has("too-low") || found.has("too-high")) return;
  for (const { output, place } of last)
    if (!sums.has(output as number))
      found.add(
        "unexpected",
        [place],
        () => `T1 read ${show(output)}, which no combination of the additions with an unknown outcome produces.`,
      );
}

function setConverges(operations: readonly Placed[], last: readonly Placed[], found: Anomalies): void {
  const known = new Map(knownElements(operations, found));
  for (const { input, outcome } of operations)
    if (input.f === "remove" && outcome !== "fail") known.delete(fingerprint(input.value));
  for (const read of last) findLost(read, known, found);
}

/**
 * Demands only what observed-remove and last-write-wins sets both guarantee, also on logical clocks. An element is present if one server made
 * all its removals and then added it: another server may not have heard of a removal, and give its addition an earlier timestamp.
 * It is absent if it was added once, and then removed by a server that had it.
 */
function addRemoveSetConverges(operations: readonly Placed[], last: readonly Placed[], found: Anomalies): void {
  setConverges(operations, last, found);
  const updates = operations.filter(({ input, outcome }) => input.f !== "read" && outcome !== "fail");
  const finals = last.map((read) => ({ read, has: new Set<unknown>(elementsOf(read).map((value) => fingerprint(value))) }));
  for (const [name, own] of Map.groupBy(updates, ({ input }) => fingerprint(input.value))) {
    const adds = own.filter(isAdd);
    const removes = own.filter(({ input }) => input.f === "remove");
    if (adds.length === 0 || removes.length === 0) continue;
    const value = show(adds[0]!.input.value);
    const kept = adds.find(
      (add) =>
        add.outcome === "ok" &&
        add.server !== undefined &&
        removes.every((one) => one.outcome === "ok" && one.returned < add.invoked && one.server === add.server),
    );
    const [only] = adds.length === 1 && adds[0]!.outcome === "ok" ? adds : [];
    const removal = removes.find(
      ({ outcome, output, invoked }) =>
        outcome === "ok" &&
        (output === true ? adds.length === 1 : output !== false && only !== undefined && only.returned < invoked),
    );
    for (const { read, has } of finals) {
      if (kept !== undefined && !has.has(name))
        found.add(
          "lost",
          [kept.place, read.place],
          () => `T1 added ${value} after its last removal, but the last read, T2, lacks it.`,
          [kept.input.value],
        );
      else if (kept === undefined && removal !== undefined && has.has(name))
        found.add("resurrected", [removal.place, read.place], () => `T1 removed ${value}, but the last read, T2, has it.`, [
          removal.input.value,
        ]);
    }
  }
}

/** Any write may win over any other, but not the initial value. */
function registerConverges(operations: readonly Placed[], last: readonly Placed[], found: Anomalies, initial: unknown): void {
  const writes = operations.filter(({ input, outcome, output }) => input.f !== "read" && outcome !== "fail" && output !== false);
  const values = new Set(writes.map(({ input }) => fingerprint(input.f === "cas" ? input["to"] : input.value)));
  const acknowledged = writes.findLast(({ outcome }) => outcome === "ok");
  for (const { output, place } of last) {
    if (values.has(fingerprint(output))) continue;
    if (output !== initial) found.add("unexpected", [place], () => `T1 read ${show(output)}, which nobody wrote.`);
    else if (acknowledged !== undefined)
      found.add(
        "lost",
        [acknowledged.place, place],
        () => "T1 was acknowledged, but the last read, T2, found the initial value.",
        [acknowledged.input.value, output],
      );
  }
}

const checks = {
  set: setConverges,
  "add-remove-set": addRemoveSetConverges,
  counter: counterConverges,
  register: registerConverges,
};

/** What the replicas hold. In a `set`, any `remove` may or may not take effect; an `add-remove-set` also checks removals. */
export type ReplicatedType = "set" | "add-remove-set" | "counter" | "register";

/** Reports two of the last reads of an object that differ. */
export function findDiverged(last: readonly Placed[], kind: ReplicatedType, found: Anomalies): void {
  const stateOf = (read: Placed): unknown =>
    fingerprint(kind.endsWith("set") ? [...new Set(elementsOf(read).map((value) => fingerprint(value)))].sort() : read.output);
  const where = ({ input, output }: Placed): string =>
    show(output) + (input["replica"] === undefined ? "" : ` from ${String(input["replica"])}`);
  const state = last[0] && stateOf(last[0]);
  const other = last.find((read) => stateOf(read) !== state);
  if (other !== undefined)
    found.add(
      "diverged",
      [last[0]!.place, other.place],
      () => `When all updates were over, T1 read ${where(last[0]!)} and T2 read ${where(other)}.`,
    );
}

/** Eventual consistency: the last reads are all the same, and include every acknowledged update. */
export function checkConvergence(history: History, kind: ReplicatedType, initial: unknown = null): ConsistencyResult {
  const found = new Anomalies();
  let compared = 0;
  for (const operations of objects(history)) {
    const last = lastReads(operations);
    compared += last.length;
    checks[kind](operations, last, found, initial);
    findDiverged(last, kind, found);
  }
  const doubt =
    compared === 0 ? "convergence could not be judged, because no read got a response after the last update." : undefined;
  return resultOf("eventual", found, doubt, { lastReads: compared });
}
