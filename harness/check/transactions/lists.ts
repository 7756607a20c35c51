/**
 * Infers dependencies between transactions from their reads of lists, which show the order of appends, as in Elle. A transaction of
 * unknown outcome needs no special care, because no edge leaves it unless one of its appends was read, and then it has committed.
 */

import { show } from "../anomaly.ts";
import type { Accesses } from "./accesses.ts";
import { RW, WR, WW } from "./graph.ts";
import { WRITE } from "./steps.ts";

/** A list, with the append of each element (-1: there is none), and the first place of each kind of wrong element (Infinity: none). */
interface Traced {
  readonly list: readonly unknown[];
  readonly appends: readonly number[];
  readonly garbage: number;
  readonly duplicate: number;
  readonly aborted: number;
}

/** Adds the anomalies and the edges of all lists. */
export function inferFromLists(accesses: Accesses): void {
  const { steps } = accesses;
  // Where each append stands in the list that was traced last, from 1.
  const places = new Int32Array(steps.kind.length);
  for (let key = 0; key < steps.keys.length; key++) {
    const found = accesses.of(key);
    if (found === undefined) continue;
    const { reads, writes } = found;
    const list = steps.lists[key]!;
    // Only as far as all reads agree is the order known.
    let agreed = Infinity;
    for (const read of reads) {
      const other = steps.value[read];
      if (!Array.isArray(other)) continue;
      const differs = other.findIndex((element, i) => element !== list[i]);
      agreed = Math.min(agreed, differs);
      reportFork(accesses, reads, read, differs);
      const traced = trace(accesses, other, writes, places);
      checkRead(accesses, read, traced, other.length, places);
      for (const append of traced.appends) if (append >= 0) places[append] = 0;
    }
    const traced = trace(accesses, list, writes, places);
    const updaters = new Map<unknown, number>();
    for (const read of reads) {
      const length = steps.value[read];
      if (typeof length !== "number") continue;
      checkRead(accesses, read, traced, length, places);
      accesses.checkUpdate(read, length, updaters);
    }
    const unread = agreed < Infinity ? [] : unreadAppends(accesses, writes, places);
    linkInOrder(accesses, reads, traced.appends.slice(0, agreed), unread);
  }
}

function trace(accesses: Accesses, list: readonly unknown[], writes: ReadonlyMap<unknown, number>, places: Int32Array): Traced {
  let [garbage, duplicate, aborted] = [Infinity, Infinity, Infinity];
  let dirty = -1;
  const appends = list.map((element, i) => {
    const append = writes.get(element);
    if (append === undefined) garbage = Math.min(garbage, i);
    else if (places[append] !== 0) duplicate = Math.min(duplicate, i);
    if (append === undefined || places[append] !== 0) return -1;
    places[append] = i + 1;
    const outcome = accesses.outcomeOf(append);
    if (outcome === "fail") {
      aborted = Math.min(aborted, i);
      dirty = append;
    } else if (outcome === "ok" && dirty >= 0) {
      const sentence = (): string =>
        `T1 ${accesses.did(dirty)} and failed, but T2 ${accesses.did(append)} on top of that and committed.`;
      accesses.report("dirty-update", [dirty, append], sentence);
      dirty = -1;
    }
    return append;
  });
  return { list, appends, garbage, duplicate, aborted };
}

/** The other read is searched for only once, so that many such reads take linear time. */
function reportFork(accesses: Accesses, reads: readonly number[], read: number, differs: number): void {
  const { value } = accesses.steps;
  const name = "incompatible-order";
  const other = accesses.anomalies.has(name)
    ? read
    : reads.find((one) => typeof value[one] === "number" && value[one] > differs)!;
  const second = accesses.owner[other] === accesses.owner[read] ? "it also" : "T2";
  accesses.report(
    name,
    [other, read],
    () =>
      `T1 ${accesses.did(other)} and ${second} ${accesses.did(read)}. They differ in element ${differs + 1}, so no single ordering of the appends produces both.`,
  );
}

/** Checks a read of the first `length` elements of a list, and links it to the append that it saw last. */
function checkRead(accesses: Accesses, read: number, traced: Traced, length: number, places: Int32Array): void {
  const { list, appends, garbage, duplicate, aborted } = traced;
  const { owner, previous, finalWrite, steps } = accesses;
  if (garbage < length)
    accesses.report("garbage-read", [read], () => `T1 ${accesses.did(read)}, but nobody appended ${show(list[garbage])}.`);
  if (duplicate < length)
    accesses.report(
      "duplicate-elements",
      [read],
      () => `T1 ${accesses.did(read)}, but ${show(list[duplicate])} was appended once.`,
    );
  if (aborted < length) accesses.abortedRead(read, appends[aborted]!);
  if (previous[read] !== -1) checkOwnSteps(accesses, read, list, length);
  for (let later = finalWrite[read]!; later > read; later = previous[later]!)
    if (steps.kind.data[later] === WRITE && places[later]! > 0 && places[later]! <= length) accesses.futureRead(read, later);
  const last = length === 0 ? -1 : appends[length - 1]!;
  if (last === -1 || owner[last] === owner[read] || accesses.outcomeOf(last) === "fail") return;
  accesses.checkIsFinal(read, last);
  accesses.edges.link(owner[last]!, owner[read]!, WR, last, read);
}

/** A transaction reads what it read before, if it did, followed by what it has appended since. */
function checkOwnSteps(accesses: Accesses, read: number, list: readonly unknown[], length: number): void {
  const { previous, steps } = accesses;
  let rest = length;
  let step = previous[read]!;
  for (; step !== -1 && steps.kind.data[step] === WRITE; step = previous[step]!) {
    if (rest === 0 || list[--rest] !== steps.value[step]) {
      accesses.internal(step, read);
      return;
    }
  }
  if (step === -1 || (steps.value[step] === rest && typeof steps.value[read] === "number")) return;
  const before = steps.valueAt(step) as readonly unknown[];
  if (before.length !== rest || before.some((element, i) => element !== list[i])) accesses.internal(step, read);
}

/** For each transaction that did not fail, its first append that no read shows. */
function unreadAppends(accesses: Accesses, writes: ReadonlyMap<unknown, number>, places: Int32Array): readonly number[] {
  const first = new Map<number, number>();
  for (const append of writes.values()) {
    const owner = accesses.owner[append]!;
    if (places[append] === 0 && accesses.outcomeOf(append) !== "fail" && !first.has(owner)) first.set(owner, append);
  }
  return [...first.values()];
}

/** Links each append to the next, and each read to the first append that it missed. Those that nobody read come after all others. */
function linkInOrder(accesses: Accesses, reads: readonly number[], appends: readonly number[], unread: readonly number[]): void {
  const { edges, owner, steps } = accesses;
  // From each place on, the first append that did not fail.
  const next = [...appends, -1];
  let last = -1;
  for (let i = appends.length - 1; i >= 0; i--) {
    const [append, after] = [appends[i]!, next[i + 1]!];
    if (append === -1 || accesses.outcomeOf(append) === "fail") next[i] = after;
    else if (after === -1) last = append;
    else edges.link(owner[append]!, owner[after]!, WW, append, after);
  }
  if (last !== -1) for (const append of unread) edges.link(owner[last]!, owner[append]!, WW, last, append);
  const complete: number[] = [];
  for (const read of reads) {
    const length = steps.value[read];
    if (typeof length !== "number" || length > appends.length) continue;
    // A read that ends with the transaction's own append says nothing that this append does not.
    if (length > 0 && owner[appends[length - 1]!] === owner[read]) continue;
    const missed = next[length]!;
    if (missed === -1) complete.push(read);
    else edges.link(owner[read]!, owner[missed]!, RW, read, missed);
  }
  edges.linkAll(complete, unread, RW, owner);
}
