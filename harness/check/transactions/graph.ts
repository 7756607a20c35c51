/**
 * The dependency graph of transactions, and its strongly connected components. The first nodes are transactions. The others are
 * junctions, through which one edge reaches many transactions, so that the graph grows only as fast as the history.
 */

import { groupBy, Ints } from "./ints.ts";

/** The kinds of edges are bits. An edge with two of them is a dependency that holds only if that order is promised. */
export const WW = 1;
export const WR = 2;
export const RW = 4;
export const PROCESS = 8;
export const REALTIME = 16;
/** An edge that leaves a junction. It continues the edge that led there. */
export const ONWARD = 0;

/** The edges of node n are those from `start[n]` up to `start[n + 1]`. */
export interface Graph {
  readonly transactions: number;
  readonly nodes: number;
  readonly start: Int32Array;
  readonly to: Int32Array;
  readonly kind: Uint8Array;
  /** The number under which each edge was added to `Edges`. */
  readonly added: Int32Array;
}

/** A graph while it is built. */
export class Edges {
  readonly transactions: number;
  readonly from = new Ints();
  readonly to = new Ints();
  readonly kind = new Ints();
  /** The steps that show an edge, at its two ends; -1 where there is none. */
  readonly fromStep = new Ints();
  readonly toStep = new Ints();
  #nodes: number;

  constructor(transactions: number) {
    this.transactions = transactions;
    this.#nodes = transactions;
  }

  junction(): number {
    return this.#nodes++;
  }

  /** A transaction does not depend on itself, so such an edge is dropped. */
  link(from: number, to: number, kind: number, fromStep = -1, toStep = -1): void {
    if (from === to) return;
    this.from.push(from);
    this.to.push(to);
    this.kind.push(kind);
    this.fromStep.push(fromStep);
    this.toStep.push(toStep);
  }

  /** Links the transaction of each read to that of each write, except to itself. No two of the writes are of one transaction. */
  linkAll(reads: readonly number[], writes: readonly number[], kind: number, owner: Int32Array): void {
    if (reads.length * writes.length <= 4 * (reads.length + writes.length)) {
      for (const read of reads) for (const write of writes) this.link(owner[read]!, owner[write]!, kind, read, write);
      return;
    }
    // Two chains of junctions lead to all writes before a place, and to all after it.
    const [before, after] = [writes.map(() => this.junction()), writes.map(() => this.junction())];
    const places = new Map<number, number>();
    writes.forEach((write, i) => {
      places.set(owner[write]!, i);
      this.link(before[i]!, owner[write]!, ONWARD, -1, write);
      this.link(after[i]!, owner[write]!, ONWARD, -1, write);
      if (i === 0) return;
      this.link(before[i]!, before[i - 1]!, ONWARD);
      this.link(after[i - 1]!, after[i]!, ONWARD);
    });
    for (const read of reads) {
      const own = places.get(owner[read]!) ?? -1;
      if (own > 0) this.link(owner[read]!, before[own - 1]!, kind, read);
      if (own + 1 < writes.length) this.link(owner[read]!, after[own + 1]!, kind, read);
    }
  }

  /** With `component`, only the edges within a component. */
  graph(component?: Int32Array): Graph {
    const { from, to, kind } = this;
    const isInside = (node: number, edge: number): boolean =>
      component![node]! >= 0 && component![node] === component![to.data[edge]!];
    const sources =
      component === undefined
        ? from.data
        : from.data.subarray(0, from.length).map((node, edge) => (isInside(node, edge) ? node : -1));
    const { start, members } = groupBy(sources, from.length, this.#nodes);
    const graph = { start, added: members, to: new Int32Array(members.length), kind: new Uint8Array(members.length) };
    for (let i = 0; i < members.length; i++) {
      graph.to[i] = to.data[members[i]!]!;
      graph.kind[i] = kind.data[members[i]!]!;
    }
    return { ...graph, transactions: this.transactions, nodes: this.#nodes };
  }
}

/**
 * Which paths count: those along edges that have no bit but `kinds`. If `apart` is 1, no rw edge may follow another. A path is then in
 * one of two states at each node, 2n or 2n + 1, the second after an rw edge. If it is 0, the state is the node.
 */
export interface Paths {
  readonly kinds: number;
  readonly apart: 0 | 1;
}

/** The state after an edge; -1 if the edge may not be taken. */
export function follow(graph: Graph, { kinds, apart }: Paths, state: number, edge: number): number {
  const kind = graph.kind[edge]!;
  if ((kind & ~kinds) !== 0) return -1;
  const to = graph.to[edge]!;
  if (apart === 0) return to;
  if (kind === ONWARD) return 2 * to + (state & 1);
  return (kind & RW) === 0 ? 2 * to : (state & 1) === 0 ? 2 * to + 1 : -1;
}

/** For each state the number of its component, or -1 if it lies on no cycle. Undefined if there is no cycle. Tarjan's algorithm. */
export function components(graph: Graph, paths: Paths): Int32Array | undefined {
  const { start } = graph;
  const { apart } = paths;
  const size = graph.nodes << apart;
  const OPEN = -2;
  const component = new Int32Array(size).fill(OPEN);
  const found = new Int32Array(size);
  const lowest = new Int32Array(size);
  const nextEdge = new Int32Array(size);
  const path = new Int32Array(size);
  const waiting = new Int32Array(size);
  let clock = 0;
  let waits = 0;
  let count = 0;
  for (let root = 0; root < size; root++) {
    if (found[root] !== 0) continue;
    let depth = 0;
    path[0] = root;
    while (depth >= 0) {
      const state = path[depth]!;
      if (found[state] === 0) {
        found[state] = lowest[state] = ++clock;
        nextEdge[state] = start[state >> apart]!;
        waiting[waits++] = state;
      }
      const end = start[(state >> apart) + 1]!;
      let edge = nextEdge[state]!;
      let next = -1;
      for (; edge < end; edge++) {
        next = follow(graph, paths, state, edge);
        if (next < 0) continue;
        if (found[next] === 0) break;
        if (component[next] === OPEN && lowest[next]! < lowest[state]!) lowest[state] = lowest[next]!;
      }
      // The edge is looked at again when the search comes back.
      nextEdge[state] = edge;
      if (edge < end) {
        path[++depth] = next;
        continue;
      }
      depth--;
      if (lowest[state] !== found[state]) continue;
      const number = waiting[waits - 1] === state ? -1 : count++;
      do component[waiting[--waits]!] = number;
      while (waiting[waits] !== state);
    }
  }
  return count === 0 ? undefined : component;
}
