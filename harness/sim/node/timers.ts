/** A node's timers, which follow its monotonic clock even when the clock drifts. */

import type { EventLoop } from "../core/loop.ts";
import { eventKind, type ScheduledEvent } from "../model/events.ts";
import type { SimNode, Timer } from "./node.ts";
import { OwnTimer } from "./wakeups.ts";

/** Timers are set less than this far ahead. */
export const farthestMs = 1e9;

const endOf = (data: unknown): number | undefined => (data instanceof OwnTimer ? data.endsUs : undefined);

export class Timers {
  private readonly loop: EventLoop;

  constructor(loop: EventLoop) {
    this.loop = loop;
  }

  /** Sets the timer of this name, again or for the first time. */
  set(
    node: SimNode,
    name: string,
    data: unknown,
    dueElapsedUs: number,
    hash: number,
    cause: number,
    site: string | undefined,
  ): void {
    const { loop } = this;
    const key = data instanceof OwnTimer ? data.key : name;
    let timer = node.timers.get(key);
    const dueUs = Math.max(loop.nowUs, endOf(data) ?? node.clock.trueAt(dueElapsedUs));
    const order = loop.nextOrder();
    if (timer === undefined) {
      timer = { name, key, data, armed: true, dueElapsedUs, dueUs, order, queuedUs: -1, queuedOrder: -1, cause, hash, site };
      node.timers.set(key, timer);
      this.enqueue(node, timer);
      return;
    }
    timer.data = data;
    timer.armed = true;
    timer.dueElapsedUs = dueElapsedUs;
    timer.dueUs = dueUs;
    timer.order = order;
    timer.cause = cause;
    timer.site = site;
    timer.hash = hash;
    // An earlier event of this timer reschedules itself when it comes out of the queue.
    if (timer.queuedUs < 0 || timer.queuedUs > dueUs) this.enqueue(node, timer);
    if (node.overdue.length > 0) node.overdue = node.overdue.filter((other) => other !== timer);
  }

  /** Cancels the timer of this name, or else the `OwnTimer` that is given as `data`. */
  cancel(node: SimNode, name: string, data: unknown): void {
    const timer = node.timers.get(name);
    if (data instanceof OwnTimer) this.remove(node, data.key);
    else if (timer !== undefined) timer.armed = false;
  }

  /** Cancels a timer whose key is never used again. */
  remove(node: SimNode, key: number): void {
    const timer = node.timers.get(key);
    if (timer !== undefined) timer.armed = false;
    node.timers.delete(key);
  }

  /**
   * Returns the timer of a dequeued event, if the timer is due now. Otherwise the timer has been set to a later time, or no
   * longer exists.
   */
  due(node: SimNode, event: ScheduledEvent): Timer | undefined {
    const { nowUs } = this.loop;
    const timer = event.subject as Timer;
    // A timer of an earlier incarnation, or an event whose timer has a newer event in the queue.
    if (node.timers.get(timer.key) !== timer || timer.queuedUs !== nowUs || timer.queuedOrder !== event.hash) return undefined;
    timer.queuedUs = -1;
    if (!timer.armed) return undefined;
    if (timer.dueUs <= nowUs && timer.order === event.hash) return timer;
    this.enqueue(node, timer);
    return undefined;
  }

  /** The rate of the node's stopwatch changed: computes again when its timers are due. */
  rateChanged(node: SimNode): void {
    const { nowUs } = this.loop;
    for (const timer of node.timers.values()) {
      if (!timer.armed || endOf(timer.data) !== undefined || node.overdue.includes(timer)) continue;
      timer.dueUs = Math.max(nowUs, node.clock.trueAt(timer.dueElapsedUs));
      if (timer.queuedUs < 0 || timer.queuedUs > timer.dueUs) this.enqueue(node, timer);
    }
  }

  private enqueue(node: SimNode, timer: Timer): void {
    timer.queuedUs = timer.dueUs;
    timer.queuedOrder = timer.order;
    const { dueUs, order } = timer;
    this.loop.push(
      dueUs,
      { kind: eventKind.timer, node, from: undefined, channel: 0, subject: timer, hash: order, cause: 0 },
      order,
    );
  }
}
