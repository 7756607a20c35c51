/** A precedence graph of operations that includes real time: finds a topological ordering, or else a short cycle. */

import type { Columns } from "./form.ts";

/** One operation comes before another, for a reason, which may be about a key. */
export interface Edge<Why> {
  readonly from: number;
  readonly to: number;
  readonly why: Why;
  readonly key: number;
}

/** How many operations of a circle are tried as the beginning of a shorter one. */
const STARTS = 16;

/**
 * Nodes are the operations, in order of invocation, and behind them joints: "all that has returned by now", and "all that saw the whole list
 * of a key". They save an edge from each of many to each of many.
 */
export class Precedence<Why> {
  readonly #size: number;
  readonly #time: Why;
  #nodes: number;
  readonly #from: number[] = [];
  readonly #to: number[] = [];
  readonly #why: Why[] = [];
  readonly #key: number[] = [];
  readonly #ends = new Map<number, number>();
  readonly #isLeftOut: Uint8Array;

  /** @param time the reason of what real time says */
  constructor({ size, events }: Columns, time: Why) {
    this.#size = size;
    this.#nodes = size;
    this.#time = time;
    this.#isLeftOut = new Uint8Array(size);
    let returned = -1;
    let isClosed = true;
    for (const event of events) {
      if (event >= 0) {
        if (returned !== -1) this.add(returned, event, time, -1);
        isClosed = true;
        continue;
      }
      if (isClosed) {
        const before = returned;
        returned = this.#nodes++;
        if (before !== -1) this.add(before, returned, time, -1);
        isClosed = false;
      }
      this.add(-1 - event, returned, time, -1);
    }
  }

  add(from: number, to: number, why: Why, key: number): void {
    if (from === to) return;
    this.#from.push(from);
    this.#to.push(to);
    this.#why.push(why);
    this.#key.push(key);
  }

  /** An operation that saw all of a list that anything saw. */
  addLast(key: number, operation: number): void {
    this.add(operation, this.#endOf(key), this.#time, key);
  }

  /** An operation whose effect on a list nothing saw, so that it comes after all that saw the list. */
  addUnseen(key: number, operation: number, why: Why): void {
    this.add(this.#endOf(key), operation, why, key);
  }

  /** An operation that did not happen. */
  leaveOut(operation: number): void {
    this.#isLeftOut[operation] = 1;
  }

  /** The operations, each after all that come before it; undefined when there is a circle. */
  order(): Int32Array | undefined {
    const { sorted, count } = this.#sorted();
    if (count < this.#nodes) return undefined;
    return sorted.filter((node) => node < this.#size && this.#isLeftOut[node] === 0);
  }

  /** A short circle; undefined when there is none. */
  findCycle(): readonly Edge<Why>[] | undefined {
    const { sorted, count } = this.#sorted();
    if (count === this.#nodes) return undefined;
    const isLeft = new Uint8Array(this.#nodes).fill(1);
    for (let n = 0; n < count; n++) isLeft[sorted[n]!] = 0;
    // Each node that is left has one before it that is left, so that going back leads into a circle.
    const before = new Int32Array(this.#nodes).fill(-1);
    for (let edge = 0; edge < this.#from.length; edge++)
      if (isLeft[this.#from[edge]!] === 1) before[this.#to[edge]!] = this.#from[edge]!;
    const isPassed = new Uint8Array(this.#nodes);
    let node = isLeft.indexOf(1);
    while (isPassed[node] === 0 || node >= this.#size) {
      isPassed[node] = 1;
      node = before[node]!;
    }
    const next = this.#outgoing();
    let shortest = this.#circleFrom(node, next, isLeft)!;
    for (const { from } of shortest.slice(0, STARTS)) {
      const other = this.#circleFrom(from, next, isLeft);
      if (other !== undefined && other.length < shortest.length) shortest = other;
    }
    return shortest;
  }

  #endOf(key: number): number {
    const known = this.#ends.get(key);
    if (known !== undefined) return known;
    this.#ends.set(key, this.#nodes);
    return this.#nodes++;
  }

  /** The edges by the node that they leave: those of `node` are `edges[starts[node]]` to `edges[starts[node + 1]]` (exclusive). */
  #outgoing(): { readonly starts: Int32Array; readonly edges: Int32Array } {
    const starts = new Int32Array(this.#nodes + 2);
    for (const from of this.#from) starts[from + 2]!++;
    for (let node = 2; node < starts.length; node++) starts[node]! += starts[node - 1]!;
    const edges = new Int32Array(this.#from.length);
    for (let edge = 0; edge < edges.length; edge++) edges[starts[this.#from[edge]! + 1]!++] = edge;
    return { starts, edges };
  }

  /** Nodes, each after all that come before it: the first `count`. The others are in circles or behind them. */
  #sorted(): { readonly sorted: Int32Array; readonly count: number } {
    const { starts, edges } = this.#outgoing();
    const waiting = new Int32Array(this.#nodes);
    for (const to of this.#to) waiting[to]!++;
    const sorted = new Int32Array(this.#nodes);
    let count = 0;
    for (let node = 0; node < this.#nodes; node++) if (waiting[node] === 0) sorted[count++] = node;
    for (let n = 0; n < count; n++) {
      const node = sorted[n]!;
      for (let at = starts[node]!; at < starts[node + 1]!; at++) {
        const to = this.#to[edges[at]!]!;
        if (--waiting[to]! === 0) sorted[count++] = to;
      }
    }
    return { sorted, count };
  }

  /** The circle with the fewest operations through one of them. Joints do not count. */
  #circleFrom(
    start: number,
    { starts, edges }: { readonly starts: Int32Array; readonly edges: Int32Array },
    isLeft: Uint8Array,
  ): readonly Edge<Why>[] | undefined {
    const by = new Int32Array(this.#nodes).fill(-1);
    let level = [start];
    while (level.length > 0) {
      const next: number[] = [];
      // Joints are appended to the level that is being walked.
      for (const node of level) {
        for (let at = starts[node]!; at < starts[node + 1]!; at++) {
          const edge = edges[at]!;
          const to = this.#to[edge]!;
          if (isLeft[to] === 0 || by[to] !== -1) continue;
          by[to] = edge;
          if (to === start) return this.#walked(start, by);
          (to >= this.#size ? level : next).push(to);
        }
      }
      level = next;
    }
    return undefined;
  }

  /** The edges from `start` round to itself. A way through joints is one edge, for the reason of its last part. */
  #walked(start: number, by: Int32Array): readonly Edge<Why>[] {
    const circle: Edge<Why>[] = [];
    let to = start;
    do {
      const last = by[to]!;
      let from = this.#from[last]!;
      while (from >= this.#size) from = this.#from[by[from]!]!;
      circle.push({ from, to, why: this.#why[last]!, key: this.#key[last]! });
      to = from;
    } while (to !== start);
    return circle.reverse();
  }
}
