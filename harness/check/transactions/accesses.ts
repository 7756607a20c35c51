/** The steps of a history by key, and what lists and registers have in common: who wrote a value, and the reads that no level allows. */

import { Anomalies, show, showKey } from "../anomaly.ts";
import type { Operation } from "../history.ts";
import { Edges } from "./graph.ts";
import { type Groups, groupBy } from "./ints.ts";
import { ASKED, type Steps, WRITE } from "./steps.ts";

/** A transaction whose steps are a row of `Steps`: those of its response if it has one, else those that it asked for. */
export interface Transaction extends Pick<Operation, "process" | "outcome" | "invoked" | "returned"> {
  readonly row: number;
}

export class Accesses {
  readonly steps: Steps;
  readonly transactions: readonly Transaction[];
  /** By step: its transaction. */
  readonly owner: Int32Array;
  /** By step: the last step of its transaction on the same key before it, or -1. */
  readonly previous: Int32Array;
  /** By step: the last write of its transaction to the same key, or -1. */
  readonly finalWrite: Int32Array;
  readonly edges: Edges;
  readonly anomalies = new Anomalies();
  /** The keys that are not judged, because a value does not say who wrote it: each with such a value. */
  readonly ambiguous = new Map<number, unknown>();
  readonly #byKey: Groups;

  constructor(steps: Steps, transactions: readonly Transaction[]) {
    this.steps = steps;
    this.transactions = transactions;
    this.edges = new Edges(transactions.length);
    const size = steps.kind.length;
    const [start, kind, key] = [steps.start.data, steps.kind.data, steps.key.data];
    const owner = new Int32Array(size).fill(-1);
    const previous = new Int32Array(size).fill(-1);
    const finalWrite = new Int32Array(size).fill(-1);
    const used = new Int32Array(size).fill(-1);
    const latest = new Int32Array(steps.keys.length).fill(-1);
    for (let t = 0; t < transactions.length; t++) {
      const from = start[transactions[t]!.row]!;
      const to = start[transactions[t]!.row + 1]!;
      for (let step = from; step < to; step++) {
        if (kind[step] === ASKED) continue;
        const own = key[step]!;
        owner[step] = t;
        used[step] = own;
        if (latest[own]! >= from && latest[own]! < to) previous[step] = latest[own]!;
        latest[own] = step;
      }
      for (let step = to - 1; step >= from; step--) {
        if (kind[step] === WRITE && finalWrite[step] === -1) finalWrite[step] = step;
        if (previous[step]! >= 0) finalWrite[previous[step]!] = finalWrite[step]!;
      }
    }
    this.owner = owner;
    this.previous = previous;
    this.finalWrite = finalWrite;
    this.#byKey = groupBy(used, size, steps.keys.length);
  }

  /** The reads of a key, and its writes by their value. Undefined, and the key is noted, if two writes that may have happened are equal. */
  of(key: number): { readonly reads: readonly number[]; readonly writes: ReadonlyMap<unknown, number> } | undefined {
    const { start, members } = this.#byKey;
    const { kind, value } = this.steps;
    const reads: number[] = [];
    const writes = new Map<unknown, number>();
    for (let i = start[key]!; i < start[key + 1]!; i++) {
      const step = members[i]!;
      if (kind.data[step] !== WRITE) {
        reads.push(step);
        continue;
      }
      const other = writes.get(value[step]);
      // A transaction that failed may be tried again with the same values.
      if (other === undefined || this.outcomeOf(other) === "fail") writes.set(value[step], step);
      else if (this.outcomeOf(step) !== "fail") {
        this.ambiguous.set(key, value[step]);
        return undefined;
      }
    }
    return { reads, writes };
  }

  outcomeOf(step: number): Transaction["outcome"] {
    return this.transactions[this.owner[step]!]!.outcome;
  }

  /** Notes an anomaly of the transactions that these steps belong to. */
  report(name: string, steps: readonly number[], sentence: () => string): void {
    this.anomalies.add(name, [...new Set(steps.map((step) => this.owner[step]!))], sentence);
  }

  /** "read x = [1, 2]", "appended 3 to x", "wrote x = 3" */
  did(step: number): string {
    const { steps } = this;
    const [key, value] = [showKey(steps.keys[steps.key.data[step]!]), show(steps.valueAt(step))];
    if (steps.kind.data[step] !== WRITE) return `read ${key} = ${value}`;
    return steps.model === "list-append" ? `appended ${value} to ${key}` : `wrote ${key} = ${value}`;
  }

  abortedRead(read: number, write: number): void {
    this.report("G1a", [write, read], () => `T1 ${this.did(write)} and failed, but T2 ${this.did(read)}.`);
  }

  /** Reports a read of another transaction's write, unless that is its last one to the key. */
  checkIsFinal(read: number, write: number): void {
    const last = this.finalWrite[write]!;
    if (last === write) return;
    const sentence = (): string =>
      `T1 ${this.did(write)} and then ${this.did(last)}, but T2 ${this.did(read)}, the state in between.`;
    this.report("G1b", [write, read], sentence);
  }

  futureRead(read: number, write: number): void {
    this.report("future-read", [read], () => `T1 ${this.did(read)}, and only later ${this.did(write)} itself.`);
  }

  internal(earlier: number, read: number): void {
    this.report("internal", [read], () => `T1 ${this.did(earlier)}, but later in the same transaction it ${this.did(read)}.`);
  }

  /** Of the transactions that read one version of a key before they write to it, only one may commit. `updaters` remembers that one. */
  checkUpdate(read: number, version: unknown, updaters: Map<unknown, number>): void {
    const write = this.finalWrite[read]!;
    if (this.previous[read] !== -1 || write === -1) return;
    const other = updaters.get(version);
    if (other === undefined) {
      updaters.set(version, read);
      return;
    }
    this.report(
      "lost-update",
      [other, read],
      () =>
        `T1 and T2 both ${this.did(read)}; then T1 ${this.did(this.finalWrite[other]!)} and T2 ${this.did(write)}, and both committed.`,
    );
  }
}
