/** The event queue: ordered by time and then by sequence number, so that events of the same time have a fixed order. */

import { Heap } from "./heap.ts";

/** With more events, a heap is faster than a sorted list. */
const maxListEvents = 16;

/**
 * A priority queue. `order` is the sequence number that decides between events of the same time.
 *
 * Most messages arrive before any timer, operation or fault is due. They pass through a short sorted list, and never meet the heap.
 */
export class EventQueue<T> {
  private readonly later = new Heap<T>();
  /** The events that are earlier than every event in the heap. The earliest event is stored last. */
  private readonly times = new Float64Array(maxListEvents);
  private readonly orders = new Float64Array(maxListEvents);
  private readonly items = new Array<T | undefined>(maxListEvents).fill(undefined);
  private soon = 0;

  get size(): number {
    return this.soon + this.later.size;
  }

  /** The time of the first event; Infinity if the queue is empty. */
  get firstTime(): number {
    return this.soon === 0 ? this.later.firstTime : this.times[this.soon - 1]!;
  }

  push(time: number, order: number, item: T): void {
    if (this.soon === maxListEvents) this.moveToHeap();
    const { later, times, orders, items } = this;
    if (time >= later.firstTime) {
      later.push(time, order, item);
      return;
    }
    let at = this.soon++;
    for (; at > 0 && (times[at - 1]! < time || (times[at - 1] === time && orders[at - 1]! < order)); at--) {
      times[at] = times[at - 1]!;
      orders[at] = orders[at - 1]!;
      items[at] = items[at - 1];
    }
    times[at] = time;
    orders[at] = order;
    items[at] = item;
  }

  /** Removes the first event and returns it. The queue must not be empty. */
  pop(): T {
    return this.soon === 0 ? this.later.pop() : (this.items[--this.soon] as T);
  }

  /** The waiting events that pass the test, in no particular order. */
  filter(test: (item: T) => boolean): readonly T[] {
    return [...(this.items.slice(0, this.soon) as T[]), ...this.later.values()].filter(test);
  }

  /** Drops all events. */
  clear(): void {
    this.soon = 0;
    this.items.fill(undefined);
    this.later.clear();
  }

  private moveToHeap(): void {
    for (let at = this.soon - 1; at >= 0; at--) this.later.push(this.times[at]!, this.orders[at]!, this.items[at] as T);
    this.soon = 0;
  }
}
