/** The kinds of value that a key can hold. */

/** The first index whose item `isPast`, in a list where all such items come last. */
export function firstIndex<T>(items: readonly T[], isPast: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isPast(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export type Scored = readonly [member: string, score: number];

export class SortedSet {
  readonly scores = new Map<string, number>();
  /** By score, then by member. */
  readonly sorted: Scored[] = [];

  constructor(items: Iterable<Scored> = []) {
    for (const [member, score] of items) this.set(member, score);
  }

  get size(): number {
    return this.sorted.length;
  }

  rank(member: string): number | undefined {
    const score = this.scores.get(member);
    return score === undefined ? undefined : this.place(member, score);
  }

  set(member: string, score: number): void {
    this.delete(member);
    // Small sets store whole scores as integers, which have no negative zero.
    this.scores.set(member, score + 0);
    this.sorted.splice(this.place(member, score), 0, [member, score + 0]);
  }

  delete(member: string): boolean {
    const rank = this.rank(member);
    if (rank !== undefined) this.sorted.splice(rank, 1);
    return this.scores.delete(member);
  }

  private place(member: string, score: number): number {
    return firstIndex(this.sorted, ([other, its]) => its > score || (its === score && other >= member));
  }
}

/** The milliseconds in the upper 64 bits, and the sequence number in the lower. */
export type StreamId = bigint;

export interface StreamEntry {
  readonly id: StreamId;
  readonly fields: string[];
  /** Redis keeps entries in blocks, and trimming with `~` removes only whole blocks. */
  readonly block: number;
}

/** An entry that a consumer has received and not acknowledged. */
export interface Pending {
  readonly id: StreamId;
  consumer: string;
  deliveredMs: number;
  deliveries: number;
}

export interface ConsumerGroup {
  lastId: StreamId;
  entriesRead: number | undefined;
  /** By id. */
  readonly pending: Pending[];
  /** When each consumer was last seen. */
  readonly consumers: Map<string, number>;
}

export interface Stream {
  readonly entries: StreamEntry[];
  readonly groups: Map<string, ConsumerGroup>;
  lastId: StreamId;
  maxDeletedId: StreamId;
  entriesAdded: number;
  /** How many entries the last block has taken, deleted ones included. */
  blockFill: number;
}

export interface Values {
  string: string;
  list: string[];
  hash: Map<string, string>;
  set: Set<string>;
  zset: SortedSet;
  stream: Stream;
}

export type Type = keyof Values;
export type Typed = { [T in Type]: { readonly type: T; readonly value: Values[T] } }[Type];

export const emptyValue: { readonly [T in Type]: () => Values[T] } = {
  string: () => "",
  list: () => [],
  hash: () => new Map(),
  set: () => new Set(),
  zset: () => new SortedSet(),
  stream: () => ({ entries: [], groups: new Map(), lastId: 0n, maxDeletedId: 0n, entriesAdded: 0, blockFill: 0 }),
};

/** Whether the key goes, as its last element has gone. Strings and streams stay. */
export function isEmptied({ type, value }: Typed): boolean {
  return type === "list" ? value.length === 0 : type !== "string" && type !== "stream" && value.size === 0;
}

export function copyOf(typed: Typed): Typed {
  return typed.type === "zset" ? { type: "zset", value: new SortedSet(typed.value.sorted) } : structuredClone(typed);
}
