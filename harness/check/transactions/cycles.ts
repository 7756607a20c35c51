/**
 * Finds a shortest cycle of each kind that Adya names. Whether a level is broken follows from the components alone, in linear time. Only
 * the search for shorter cycles, and for further kinds, has a budget.
 */

import { components, type Edges, follow, type Graph, type Paths, PROCESS, REALTIME, RW, WR, WW } from "./graph.ts";

/** An edge between two transactions, without the junctions on its way. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  readonly fromStep: number;
  readonly toStep: number;
}

export type Cycle = readonly Arrow[];

const DATA = WW | WR | RW;

/** A cycle of a kind has an edge `through`, lies in a component of `kinds` and `apart`, and comes back along `back`. */
const searches = [
  { name: "G0", through: WW, kinds: WW, apart: 0, back: WW, fewest: 2 },
  { name: "G1c", through: WR, kinds: WW | WR, apart: 0, back: WW | WR, fewest: 2 },
  { name: "G-single", through: RW, kinds: DATA, apart: 1, back: WW | WR, fewest: 2 },
  { name: "G-nonadjacent", through: RW, kinds: DATA, apart: 1, back: DATA, fewest: 4 },
  { name: "G2-item", through: RW, kinds: DATA, apart: 0, back: DATA, fewest: 2 },
] as const;

const orders = [
  { suffix: "", order: 0 },
  { suffix: "-process", order: PROCESS },
  { suffix: "-realtime", order: PROCESS | REALTIME },
] as const;

/** Short cycles are looked for first, because that is cheap even in a large component. */
const lengths = [2, 3, 5, Infinity];
/** One round of searches may look at this many edges, beyond twice those of the graph. */
const EDGES = 300_000;

/** By the name of the anomaly. */
export function findCycles(edges: Edges): ReadonlyMap<string, Cycle> {
  const found = new Map<string, Cycle>();
  const tangled = components(edges.graph(), { kinds: DATA | PROCESS | REALTIME, apart: 0 });
  if (tangled === undefined) return found;
  const graph = edges.graph(tangled);
  const search = new Search(edges, graph);
  /** Bit i: the edge is on a cycle of search i that needs less of the clients' order, and says nothing new with more of it. */
  const explained = new Uint8Array(graph.to.length);
  for (const { suffix, order } of orders) {
    let component: Int32Array | undefined;
    searches.forEach(({ name, through, kinds, apart, back, fewest }, nth) => {
      const paths = { kinds: kinds | order, apart };
      // G-nonadjacent has the components of G-single.
      if (name !== "G-nonadjacent") component = components(graph, paths);
      if (component === undefined) return;
      const firsts = edgesWithin(graph, paths, component, through).filter(([, edge]) => (explained[edge]! & (1 << nth)) === 0);
      for (const [, edge] of firsts) explained[edge]! |= 1 << nth;
      const shortest = (): number => found.get(name + suffix)?.length ?? Infinity;
      for (const length of lengths) {
        search.budget = EDGES + 2 * graph.to.length;
        for (const [state, edge] of firsts) {
          const max = Math.min(length, shortest() - 1);
          if (max < fewest || search.budget < 0) break;
          const cycle = search.cycleThrough(state, edge, paths, back | order, component, max);
          if (cycle === undefined) continue;
          const own = nameOf(cycle);
          if (cycle.length < (found.get(own)?.length ?? Infinity)) found.set(own, cycle);
        }
        if (shortest() <= length && search.budget >= 0) break;
      }
    });
  }
  return found;
}

/** The edges of one kind that lie on a cycle, each with the state that it leaves. */
function edgesWithin(graph: Graph, paths: Paths, component: Int32Array, kind: number): (readonly [number, number])[] {
  const within: (readonly [number, number])[] = [];
  for (let node = 0; node < graph.transactions; node++) {
    const state = node << paths.apart;
    if (component[state]! < 0) continue;
    for (let edge = graph.start[node]!; edge < graph.start[node + 1]!; edge++) {
      const next = (graph.kind[edge]! & kind) === 0 ? -1 : follow(graph, paths, state, edge);
      if (next >= 0 && component[next] === component[state]) within.push([state, edge]);
    }
  }
  return within;
}

/** Adya's name for a cycle, with Elle's suffix for the order of clients that it needs. */
function nameOf(cycle: Cycle): string {
  const all = cycle.reduce((kinds, { kind }) => kinds | kind, 0);
  const antidependencies = cycle.filter(({ kind }) => (kind & RW) !== 0).length;
  const suffix = (all & REALTIME) !== 0 ? "-realtime" : (all & PROCESS) !== 0 ? "-process" : "";
  if (antidependencies === 0) return ((all & WR) === 0 ? "G0" : "G1c") + suffix;
  return (antidependencies === 1 ? "G-single" : hasAdjacent(cycle) ? "G2-item" : "G-nonadjacent") + suffix;
}

function hasAdjacent(cycle: Cycle): boolean {
  return cycle.some(({ kind }, i) => (kind & cycle[(i + 1) % cycle.length]!.kind & RW) !== 0);
}

/** A closed path that visits a transaction twice is two closed paths. If it has no two rw edges in a row, one of them has none either. */
function withoutLoops(walk: Cycle): Cycle {
  const places = new Map<number, number>();
  for (const [i, { from }] of walk.entries()) {
    const first = places.get(from);
    if (first !== undefined) {
      const loop = walk.slice(first, i);
      return hasAdjacent(loop) ? withoutLoops([...walk.slice(0, first), ...walk.slice(i)]) : loop;
    }
    places.set(from, i);
  }
  return walk;
}

/** Breadth-first searches in one graph, which share their memory. */
class Search {
  /** Goes down by one for each edge that is looked at. A search that has begun is finished. */
  budget = 0;
  readonly #edges: Edges;
  readonly #graph: Graph;
  readonly #seenIn: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Int32Array;
  #searches = 0;

  constructor(edges: Edges, graph: Graph) {
    this.#edges = edges;
    this.#graph = graph;
    this.#seenIn = new Int32Array(2 * graph.nodes);
    this.#cameFrom = new Int32Array(2 * graph.nodes);
    this.#cameBy = new Int32Array(2 * graph.nodes);
  }

  /** The shortest cycle of at most `max` transactions that leaves `home` by the edge `first`, and comes back along edges of `back`. */
  cycleThrough(home: number, first: number, paths: Paths, back: number, component: Int32Array, max: number): Cycle | undefined {
    const graph = this.#graph;
    const { apart } = paths;
    const onward = { kinds: back, apart };
    const mark = ++this.#searches;
    let reached: number[] = [];
    /** The states whose edges lead to transactions at the same distance: the last round's transactions, and junctions. */
    let open: number[] = [];
    const enter = (state: number, from: number, edge: number): void => {
      this.#seenIn[state] = mark;
      this.#cameFrom[state] = from;
      this.#cameBy[state] = edge;
      (state >> apart < graph.transactions ? reached : open).push(state);
    };
    enter(follow(graph, paths, home, first), home, first);
    for (let length = 1; length <= max && open.length + reached.length > 0; length++) {
      for (let i = 0; i < open.length; i++) {
        const state = open[i]!;
        const end = graph.start[(state >> apart) + 1]!;
        for (let edge = graph.start[state >> apart]!; edge < end; edge++) {
          this.budget--;
          const next = follow(graph, onward, state, edge);
          if (next < 0 || this.#seenIn[next] === mark || component[next] !== component[home]) continue;
          enter(next, state, edge);
          if (next === home) return withoutLoops(this.#pathTo(home, apart)).map((arrow) => this.#plainest(arrow));
        }
      }
      open = reached;
      reached = [];
    }
    return undefined;
  }

  #pathTo(home: number, apart: number): Cycle {
    const { added, kind, transactions } = this.#graph;
    const { fromStep, toStep } = this.#edges;
    const arrows: Arrow[] = [];
    let state = home;
    do {
      const to = state;
      while (this.#cameFrom[state]! >> apart >= transactions) state = this.#cameFrom[state]!;
      const edge = this.#cameBy[state]!;
      state = this.#cameFrom[state]!;
      arrows.push({
        from: state >> apart,
        to: to >> apart,
        kind: kind[edge]!,
        fromStep: fromStep.data[added[edge]!]!,
        toStep: toStep.data[added[this.#cameBy[to]!]!]!,
      });
    } while (state !== home);
    return arrows.reverse();
  }

  /** Where two transactions are also linked by ww or wr, that edge counts: the cycle is then a graver anomaly, and not a further one. */
  #plainest(arrow: Arrow): Arrow {
    const { start, to, kind, added } = this.#graph;
    const { fromStep, toStep } = this.#edges;
    let best = arrow;
    for (let edge = start[arrow.from]!; edge < start[arrow.from + 1]!; edge++) {
      this.budget--;
      if (to[edge] === arrow.to && kind[edge]! <= WR && kind[edge]! < best.kind)
        best = { ...arrow, kind: kind[edge]!, fromStep: fromStep.data[added[edge]!]!, toStep: toStep.data[added[edge]!]! };
    }
    return best;
  }
}
