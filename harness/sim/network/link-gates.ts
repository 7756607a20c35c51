/**
 * Datagram links that a fault has put a gate on: a jam keeps messages and drops what does not fit, a shuffle releases them in a
 * random order.
 */

import { mix } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import type { ScheduledEvent } from "../model/events.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { countOvertaken, isBlocked, pushedOut, shuffle, shuffleBurst } from "./gates.ts";
import type { Network } from "./network.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly faultEffects: FaultEffects;
  readonly network: Network<ScheduledEvent>;
  /** The message is lost, as the link's queue is full. */
  readonly drop: (event: ScheduledEvent) => void;
  /** The message leaves the queue and reaches the end of its link. */
  readonly release: (event: ScheduledEvent) => void;
}

export class LinkGates {
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** A message was added to the queue of a held link. */
  onQueued(link: number): void {
    const { loop, faultEffects, network, drop } = this.deps;
    const queue = network.queue(link);
    if (queue.gates.size === 0) return;
    const out = pushedOut(queue, network.chance(link, loop.nowUs, "jam"));
    if (out !== undefined) {
      faultEffects.count(out.by);
      drop(queue.waiting.splice(out.at, 1)[0]!);
      return;
    }
    if (isBlocked(queue)) return;
    const { count, withinUs } = shuffle(queue);
    if (queue.waiting.length >= count) this.release(link);
    else if (queue.waiting.length === 1) {
      const [first] = queue.waiting;
      loop.call(loop.nowUs + withinUs, () => {
        if (queue.waiting[0] === first && !isBlocked(queue)) this.release(link);
      });
    }
  }

  private release(link: number): void {
    const { loop, faultEffects, network, release } = this.deps;
    const queue = network.queue(link);
    const { by } = shuffle(queue);
    const order = shuffleBurst(queue.waiting.splice(0), mix(network.chance(link, loop.nowUs, "shuffle"), 1));
    for (let i = countOvertaken(order); i > 0; i--) faultEffects.countAll(by);
    for (const { message } of order) {
      if (loop.stop !== undefined) return;
      release(message);
    }
  }
}
