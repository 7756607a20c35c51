/** A 4-ary heap, ordered by time and then by sequence number. */

import { assertInvariant } from "./assert.ts";

/** `order` is the sequence number that decides between items of the same time. */
export class Heap<T> {
  private times = new Float64Array(64);
  private orders = new Float64Array(64);
  /** Never gets shorter, as shortening an array at every pop would be slow. */
  private readonly items: (T | undefined)[] = [];
  private count = 0;

  get size(): number {
    return this.count;
  }

  /** The time of the first event; Infinity if the heap is empty. */
  get firstTime(): number {
    return this.count === 0 ? Number.POSITIVE_INFINITY : this.times[0]!;
  }

  /** The items, in no particular order. */
  values(): readonly T[] {
    return this.items.slice(0, this.count) as T[];
  }

  push(time: number, order: number, item: T): void {
    if (this.count === this.times.length) this.grow();
    const { times, orders } = this;
    const items = this.items;
    let at = this.count++;
    while (at > 0) {
      const parent = (at - 1) >> 2;
      const parentTime = times[parent]!;
      if (parentTime < time || (parentTime === time && orders[parent]! < order)) break;
      times[at] = parentTime;
      orders[at] = orders[parent]!;
      items[at] = items[parent];
      at = parent;
    }
    times[at] = time;
    orders[at] = order;
    items[at] = item;
  }

  /** Removes the first event and returns it. The queue must not be empty. */
  pop(): T {
    assertInvariant(this.count > 0, "the queue has an event to remove");
    const { times, orders, items } = this;
    const first = items[0] as T;
    const last = --this.count;
    const time = times[last]!;
    const order = orders[last]!;
    const item = items[last];
    items[last] = undefined;
    if (last === 0) return first;
    let at = 0;
    for (;;) {
      const child = at * 4 + 1;
      if (child >= last) break;
      let smallest = child;
      let smallestTime = times[child]!;
      let smallestOrder = orders[child]!;
      const end = Math.min(child + 4, last);
      for (let other = child + 1; other < end; other++) {
        const otherTime = times[other]!;
        if (otherTime < smallestTime || (otherTime === smallestTime && orders[other]! < smallestOrder)) {
          smallest = other;
          smallestTime = otherTime;
          smallestOrder = orders[other]!;
        }
      }
      if (time < smallestTime || (time === smallestTime && order < smallestOrder)) break;
      times[at] = smallestTime;
      orders[at] = smallestOrder;
      items[at] = items[smallest];
      at = smallest;
    }
    times[at] = time;
    orders[at] = order;
    items[at] = item;
    return first;
  }

  /** Drops all events. */
  clear(): void {
    this.count = 0;
    this.items.length = 0;
  }

  private grow(): void {
    const times = new Float64Array(this.times.length * 2);
    times.set(this.times);
    this.times = times;
    const orders = new Float64Array(this.orders.length * 2);
    orders.set(this.orders);
    this.orders = orders;
  }
}
