/** A list of 32-bit integers that grows, outside the heap that the garbage collector walks. */

export class Ints {
  /** Longer than `length`, and replaced when it is full. */
  data = new Int32Array(64);
  length = 0;

  push(value: number): void {
    if (this.length === this.data.length) {
      const larger = new Int32Array(2 * this.length);
      larger.set(this.data);
      this.data = larger;
    }
    this.data[this.length++] = value;
  }
}

/** The numbers below `count`, grouped: group g is `members` from `start[g]` up to `start[g + 1]`, in ascending order. */
export interface Groups {
  readonly start: Int32Array;
  readonly members: Int32Array;
}

/** A counting sort. A number whose group is negative is left out. */
export function groupBy(groupOf: Int32Array, count: number, groups: number): Groups {
  const start = new Int32Array(groups + 1);
  for (let i = 0; i < count; i++) if (groupOf[i]! >= 0) start[groupOf[i]! + 1]!++;
  for (let group = 0; group < groups; group++) start[group + 1]! += start[group]!;
  const next = start.slice();
  const members = new Int32Array(start[groups]!);
  for (let i = 0; i < count; i++) if (groupOf[i]! >= 0) members[next[groupOf[i]!]!++] = i;
  return { start, members };
}
