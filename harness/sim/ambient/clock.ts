/**
 * The standard clocks of a node: `Date` reads its wall clock, and all other clocks read its stopwatch. Clock faults apply as they
 * do to ctx.
 */

import type { RealCall } from "../contract/guards.ts";
import type { Incarnation } from "./incarnation.ts";

export class AmbientClock {
  private readonly incarnation: Incarnation;

  constructor(incarnation: Incarnation) {
    this.incarnation = incarnation;
  }

  /** In whole ms. */
  dateNow(): number {
    const { node, deps } = this.incarnation;
    const atUs = this.inspectionTime();
    return Math.floor((atUs === undefined ? deps.clockFaults.readWall(node) : node.clock.wallUs(atUs)) / 1000);
  }

  elapsedUs(): number {
    const { node, deps } = this.incarnation;
    const atUs = this.inspectionTime();
    return atUs === undefined ? deps.clockFaults.readElapsed(node) : node.clock.elapsedUs(atUs);
  }

  /** What the wall clock showed when the stopwatch started, in ms. */
  get timeOrigin(): number {
    return this.incarnation.node.clock.bootWallUs / 1000;
  }

  /** Seconds and nanoseconds, since the start or since an earlier result. */
  hrtime(since: unknown, real: RealCall): [number, number] {
    if (since !== undefined) real(since);
    const [seconds, nanoseconds] = (since ?? [0, 0]) as [number, number];
    const ns = this.elapsedUs() * 1000 - (seconds * 1e9 + nanoseconds);
    const whole = Math.floor(ns / 1e9);
    return [whole, ns - whole * 1e9];
  }

  /** Faults do not notice a reading inside `inspect()`. */
  private inspectionTime(): number | undefined {
    const { node } = this.incarnation;
    if (node.inspectingAtUs !== undefined) node.inspectReadClock = true;
    return node.inspectingAtUs;
  }
}
