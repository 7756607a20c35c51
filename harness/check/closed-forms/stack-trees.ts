/** The trees that the stack check uses: how many items cover each segment of time, and which operations wait for a segment. */

import type { Columns } from "./form.ts";

/**
 * For each segment of time, the number of items that must be on the stack throughout it. A segment with a count of 0 is vacant.
 * Counts only fall and never become negative, and `takeVacant` returns each vacant segment exactly once.
 */
export interface Covers {
  /** Subtracts 1 from the counts of the segments in [from, to). */
  lower(from: number, to: number): void;
  /** Returns a vacant segment that it has not returned before, or -1 if there is none. */
  takeVacant(): number;
}

/** Up to this average stack depth, scanning all segments of an item is faster than a tree. */
const SHALLOW = 64;

export function coversOf(cover: Int32Array): Covers {
  let total = 0;
  for (let i = 0; i < cover.length; i++) total += cover[i]!;
  return total <= SHALLOW * cover.length ? new ShallowCovers(cover) : new DeepCovers(cover);
}

/** An array of counts, and a stack of the vacant segments. `lower` takes time linear in its range. */
export class ShallowCovers implements Covers {
  readonly #cover: Int32Array;
  readonly #vacant: Int32Array;
  #vacants = 0;

  constructor(cover: Int32Array) {
    this.#cover = cover.slice();
    this.#vacant = new Int32Array(cover.length);
    for (let i = cover.length - 1; i >= 0; i--) if (cover[i] === 0) this.#vacant[this.#vacants++] = i;
  }

  lower(from: number, to: number): void {
    const cover = this.#cover;
    for (let i = from; i < to; i++) if (--cover[i]! === 0) this.#vacant[this.#vacants++] = i;
  }

  takeVacant(): number {
    return this.#vacants === 0 ? -1 : this.#vacant[--this.#vacants]!;
  }
}

/**
 * A segment tree with range addition and range minimum, without push-down. Both operations take O(log n).
 *
 * Node 1 is the root, node i has the children 2i and 2i + 1, and segment s is the leaf `leaves + s`. Between calls:
 * - `added[i]` has been added to every segment below the inner node i, and is not included in the nodes below it.
 * - `min[i]` is the smaller `min` of its children plus `added[i]`. So `min[1]` is the smallest count of all.
 * - A leaf that was returned, or that only pads the tree to a power of two, holds TAKEN and never reaches 0 again.
 */
export class DeepCovers implements Covers {
  readonly #leaves: number;
  readonly #min: Int32Array;
  readonly #added: Int32Array;

  constructor(cover: Int32Array) {
    const segments = cover.length;
    this.#leaves = 2 ** (32 - Math.clz32(Math.max(2, segments) - 1));
    this.#min = new Int32Array(2 * this.#leaves).fill(TAKEN);
    this.#added = new Int32Array(this.#leaves);
    for (let i = 0; i < segments; i++) this.#min[this.#leaves + i] = cover[i]!;
    for (let node = this.#leaves - 1; node > 0; node--) {
      this.#min[node] = Math.min(this.#min[2 * node]!, this.#min[2 * node + 1]!);
    }
  }

  lower(from: number, to: number): void {
    const min = this.#min;
    const added = this.#added;
    const leaves = this.#leaves;
    let left = from + leaves;
    let right = to + leaves;
    let first = left;
    let last = right - 1;
    for (; left < right; left >>= 1, right >>= 1) {
      if (left & 1) {
        min[left]!--;
        if (left < leaves) added[left]!--;
        left++;
      }
      if (right & 1) {
        right--;
        min[right]!--;
        if (right < leaves) added[right]!--;
      }
    }
    // Recompute the ancestors of both ends up to the common one, and from there only as long as a minimum changes.
    for (first >>= 1, last >>= 1; first !== last; first >>= 1, last >>= 1) {
      this.#recompute(first);
      this.#recompute(last);
    }
    this.#recompute(first);
    this.#recomputeAncestors(first);
  }

  takeVacant(): number {
    const min = this.#min;
    if (min[1] !== 0) return -1;
    let node = 1;
    while (node < this.#leaves) {
      const needed = min[node]! - this.#added[node]!;
      node *= 2;
      if (min[node] !== needed) node++;
    }
    min[node] = TAKEN;
    this.#recomputeAncestors(node);
    return node - this.#leaves;
  }

  #recomputeAncestors(below: number): void {
    for (let node = below >> 1; node > 0 && this.#recompute(node); node >>= 1);
  }

  /** Restores the invariant of `min` for one inner node. Returns whether its value has changed. */
  #recompute(node: number): boolean {
    const min = this.#min;
    const a = min[2 * node]!;
    const b = min[2 * node + 1]!;
    const now = (a < b ? a : b) + this.#added[node]!;
    if (min[node] === now) return false;
    min[node] = now;
    return true;
  }
}

const TAKEN = 1 << 30;

/**
 * A centered interval tree of the operations that wait for one of their segments to become vacant. It is filled with `add` and `build`,
 * and then only shrinks.
 *
 * The tree is implicit: a node is the number of a segment, and its level is its number of trailing zero bits. An interval belongs to the
 * node of the highest level inside it, so [5, 9] belongs to 8. An interval of one segment belongs to the leaf `segment | 1`.
 *
 * Each node has its intervals in two linked lists: by ascending first segment, and by descending last segment. The intervals that contain
 * a given segment are therefore a prefix of one list in each of its ancestors. A released operation stays in its other list, and `waits`
 * keeps it from being released twice.
 */
export class WaitTree {
  readonly #nodes: number;
  readonly #low: Int32Array;
  readonly #high: Int32Array;
  readonly #waits: Uint8Array;
  /** By node: the head of each list, and the key of that head. By operation: its successor in each list. */
  readonly #headLow: Int32Array;
  readonly #headHigh: Int32Array;
  readonly #lowest: Int32Array;
  readonly #highest: Int32Array;
  readonly #nextLow: Int32Array;
  readonly #nextHigh: Int32Array;
  /** The longest interval, and a power of two that is more than twice as long. */
  #span = 0;
  #stride = 2;

  constructor(size: number, segments: number) {
    this.#nodes = segments + 1;
    this.#low = new Int32Array(size);
    this.#high = new Int32Array(size);
    this.#waits = new Uint8Array(size);
    this.#headLow = new Int32Array(this.#nodes).fill(-1);
    this.#headHigh = new Int32Array(this.#nodes).fill(-1);
    this.#lowest = new Int32Array(this.#nodes).fill(TAKEN);
    this.#highest = new Int32Array(this.#nodes).fill(-1);
    this.#nextLow = new Int32Array(size);
    this.#nextHigh = new Int32Array(size);
  }

  add(i: number, first: number, last: number): void {
    this.#low[i] = first;
    this.#high[i] = last;
    this.#waits[i] = 1;
    if (last - first > this.#span) this.#span = last - first;
  }

  /** Needs no sorting: first segments ascend in the order of invocation, and last segments in the order of return. */
  build({ size, ret, end, events }: Pick<Columns, "size" | "ret" | "end" | "events">): void {
    for (let i = size - 1; i >= 0; i--) {
      if (this.#waits[i] === 0) continue;
      const node = this.#node(i);
      this.#nextLow[i] = this.#headLow[node]!;
      this.#headLow[node] = i;
      this.#lowest[node] = this.#low[i]!;
    }
    for (let rank = 0; rank < events.length; rank++) {
      const i = -1 - events[rank]!;
      if (i >= 0 && ret[i] === rank && this.#waits[i] === 1) this.#prependByLast(i);
    }
    for (let i = 0; i < size; i++) if (ret[i] === end && this.#waits[i] === 1) this.#prependByLast(i);
    while (this.#stride <= 2 * this.#span) this.#stride *= 2;
  }

  #prependByLast(i: number): void {
    const node = this.#node(i);
    this.#nextHigh[i] = this.#headHigh[node]!;
    this.#headHigh[node] = i;
    this.#highest[node] = this.#high[i]!;
  }

  #node(i: number): number {
    const low = this.#low[i]!;
    const high = this.#high[i]!;
    if (low === high) return low | 1;
    const level = 31 - Math.clz32(low ^ high);
    return (high >> level) << level;
  }

  /** Removes every operation whose interval contains the segment, and calls `each` for it. */
  release(segment: number, each: (i: number) => void): void {
    const nodes = this.#nodes;
    const stride = this.#stride;
    const span = this.#span;
    const lowest = this.#lowest;
    const highest = this.#highest;
    // Nodes of higher levels are multiples of the stride. They can be skipped if no interval is long enough to reach one.
    const near = segment & (stride - 1);
    const max = near > span && stride - near > span ? stride : nodes;
    for (let bit = 1; bit < max; bit *= 2) {
      const node = (segment & -(2 * bit)) | bit;
      if (node >= nodes) continue;
      if (segment < node) {
        if (lowest[node]! <= segment) this.#releaseLow(node, segment, each);
      } else if (highest[node]! >= segment) this.#releaseHigh(node, segment, each);
    }
  }

  #releaseLow(node: number, segment: number, each: (i: number) => void): void {
    let i = this.#headLow[node]!;
    for (; i >= 0 && this.#low[i]! <= segment; i = this.#nextLow[i]!) this.#release(i, each);
    this.#headLow[node] = i;
    this.#lowest[node] = i < 0 ? TAKEN : this.#low[i]!;
  }

  #releaseHigh(node: number, segment: number, each: (i: number) => void): void {
    let i = this.#headHigh[node]!;
    for (; i >= 0 && this.#high[i]! >= segment; i = this.#nextHigh[i]!) this.#release(i, each);
    this.#headHigh[node] = i;
    this.#highest[node] = i < 0 ? -1 : this.#high[i]!;
  }

  #release(i: number, each: (i: number) => void): void {
    if (this.#waits[i] === 0) return;
    this.#waits[i] = 0;
    each(i);
  }
}
