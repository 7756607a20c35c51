/**
 * Virtual time: takes events from the queue in order, and hands each to the part that scheduled it.
 *
 * No fault acts on the loop itself. Time is a whole number of microseconds and never goes back, events of the same time are
 * handled in the order of their sequence numbers, and no event is handled after the run has been closed. The times of `call` and
 * `runUntil` may come from a user's fault or plan, so those two methods round up. Everything else is asserted.
 */

import type { Budgets, Stop } from "../model/budgets.ts";
import { eventKind, type ScheduledEvent } from "../model/events.ts";
import { assertInvariant } from "./assert.ts";
import { EventQueue } from "./queue.ts";

export class EventLoop {
  nowUs = 0;
  stop: Stop | undefined = undefined;
  /** Set when the run needs no further events. */
  finished = false;
  /** Handler calls and actions so far. */
  events = 0;
  /** Called before virtual time moves on to `toUs`. It may end the run. */
  beforeAdvance: ((toUs: number) => void) | undefined = undefined;
  readonly budgets: Budgets;
  readonly queue = new EventQueue<ScheduledEvent>();
  private order = 0;
  private isClosed = false;
  /** Counts the calls of `dropCalls`. An action's event stores this count in its `hash` field. */
  private callGeneration = 0;
  private readonly handlers: ((event: ScheduledEvent) => void)[] = [];

  constructor(budgets: Budgets) {
    this.budgets = budgets;
    const unhandled = ({ kind }: ScheduledEvent): never => {
      throw new Error(`no part handles events of kind ${kind}`);
    };
    for (let kind = 0; kind <= eventKind.order; kind++) this.handlers.push(unhandled);
    this.on(eventKind.call, ({ subject, hash }) => {
      if (hash !== this.callGeneration) return;
      this.events++;
      (subject as () => void)();
    });
  }

  /** Registers the handler for events of this kind. */
  on(kind: number, handle: (event: ScheduledEvent) => void): void {
    this.handlers[kind] = handle;
  }

  /** A sequence number: events of the same time are handled in the order in which they were scheduled. */
  nextOrder(): number {
    return this.order++;
  }

  /** `order`: a sequence number from `nextOrder`, for an event that keeps an earlier place among the events of its time. */
  push(timeUs: number, event: ScheduledEvent, order = this.order++): void {
    // A time that is not a number would block all later events, and the run would pass without them.
    assertInvariant(timeUs >= this.nowUs, "an event is scheduled for the present or the future");
    assertInvariant(timeUs === Math.floor(timeUs), "an event is scheduled for a whole microsecond");
    assertInvariant(order < this.order, "the sequence number of an event was handed out by the loop");
    this.queue.push(timeUs, order, event);
  }

  /** Schedules an action as a separate event. */
  call(atUs: number, action: () => void): void {
    this.push(Math.max(Math.ceil(atUs), this.nowUs), {
      kind: eventKind.call,
      node: undefined,
      from: undefined,
      channel: 0,
      subject: action,
      hash: this.callGeneration,
      cause: 0,
    });
  }

  /** Ignores the actions that have been scheduled so far. */
  dropCalls(): void {
    this.callGeneration++;
  }

  /** Handles all events up to and including a moment, and moves time there. Ends early when the run is over. */
  runUntil(momentUs: number): void {
    assertInvariant(!this.isClosed, "no event is handled after the end of a run");
    const untilUs = Math.ceil(momentUs);
    const { queue, handlers, beforeAdvance } = this;
    while (this.stop === undefined && !this.finished && queue.firstTime <= untilUs) {
      if (beforeAdvance !== undefined && queue.firstTime > this.nowUs) {
        beforeAdvance(queue.firstTime);
        if (this.stop !== undefined) return;
      }
      const dueUs = queue.firstTime;
      assertInvariant(dueUs >= this.nowUs, "virtual time never goes back");
      this.nowUs = dueUs;
      const event = queue.pop();
      handlers[event.kind]!(event);
    }
    if (this.stop !== undefined || this.finished || this.nowUs >= untilUs) return;
    beforeAdvance?.(untilUs);
    if (this.stop === undefined) this.nowUs = untilUs;
  }

  /** The run is over. */
  close(): void {
    this.isClosed = true;
  }
}
