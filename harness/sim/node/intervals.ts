/** Lets monitors read the state of nodes between two events, when only their clocks move. */

import type { Interval } from "../../protocol.ts";
import type { EventLoop } from "../core/loop.ts";
import type { Monitors } from "../trace/monitors.ts";
import { inspect } from "./inspect.ts";
import type { SimNode } from "./node.ts";

export class Intervals {
  /** The nodes that have run a handler since the last interval, or whose `inspect()` read a clock during that interval. */
  private changing = new Map<string, SimNode>();
  private readonly monitors: Monitors;
  private readonly hasOwnClients: boolean;

  constructor(loop: EventLoop, monitors: Monitors, hasOwnClients: boolean) {
    this.monitors = monitors;
    this.hasOwnClients = hasOwnClients;
    loop.beforeAdvance = (toUs) => this.report(loop.nowUs, toUs);
  }

  /** Notes that a handler of this node has returned. */
  handled(node: SimNode): void {
    if (!node.isClient || (this.hasOwnClients && !node.isMonitor)) this.changing.set(node.id, node);
  }

  private report(fromUs: number, toUs: number): void {
    const { changing } = this;
    if (changing.size === 0) return;
    const timed = new Map<string, SimNode>();
    this.changing = timed;
    const interval: Interval = {
      fromMs: fromUs / 1000,
      toMs: toUs / 1000,
      nodes: [...changing.values()].filter(({ up }) => up).map(({ id }) => id),
      readState(id, atMs, read) {
        const node = changing.get(id);
        if (node?.up !== true) throw new Error(`readState expected one of the interval's nodes, found ${id}`);
        const value = inspect(node, Math.round(atMs * 1000), read);
        if (node.inspectReadClock) timed.set(id, node);
        return value;
      },
      readsClock: (id) => timed.has(id),
    };
    this.monitors.interval(interval);
  }
}
