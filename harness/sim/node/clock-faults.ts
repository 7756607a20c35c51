/** Reads the clocks of nodes, changes them for faults, and counts the faults that a node could notice. */

import type { EventLoop } from "../core/loop.ts";
import { type ClockError, clockErrorAt } from "../model/clock-errors.ts";
import type { Clocks, FaultId } from "../model/fault-target.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";
import { standsStill } from "./clock.ts";
import type { Lives } from "./lives.ts";
import type { SimNode } from "./node.ts";
import type { Timers } from "./timers.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
  readonly timers: Timers;
  readonly lives: Lives | undefined;
}

/** A node counts as throttled while its timers run this much too slowly. */
const throttledPpm = -100_000;

/** A jump that waits for a handler that reads the wall clock again. */
interface ArmedJump {
  readonly id: FaultId;
  readonly node: SimNode;
  readonly byUs: number;
  /** Whether the jump falls before the n-th of these readings. */
  readonly falls: (n: number) => boolean;
  /** The number of the event in which the node last read its clock. */
  event: number;
  readings: number;
}

export class ClockFaults {
  /** An entry for each change of a clock. */
  readonly errors: ClockError[] = [];
  private readonly rateErrorsPpm = new Map<SimNode, number>();
  private readonly armed = new Set<ArmedJump>();
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** The wall clock, in microseconds. */
  readWall(node: SimNode): number {
    if (this.armed.size > 0) this.jumpIfDue(node);
    this.countRead(node, true);
    return node.clock.wallUs(this.deps.loop.nowUs);
  }

  /** The stopwatch, in microseconds. */
  readElapsed(node: SimNode): number {
    this.countRead(node, false);
    return node.clock.elapsedUs(this.deps.loop.nowUs);
  }

  /** A clock fault has an effect when the changed clock is read, or a timer is set on it. */
  private countRead(node: SimNode, isWall: boolean): void {
    const { faultEffects } = this.deps;
    if (node.driftBy.size > 0) faultEffects.countAll(node.driftBy.keys());
    if (node.frozenBy.size > 0) for (const [id, clocks] of node.frozenBy) if (concerns(clocks, isWall)) faultEffects.count(id);
    if (isWall && node.jumpedBy.size > 0) for (const [id, us] of node.jumpedBy) if (us !== 0) faultEffects.count(id);
  }

  freeze(id: FaultId, node: SimNode, clocks: Clocks): void {
    node.frozenBy.set(id, clocks);
    this.updateRate(node, id);
  }

  thaw(id: FaultId, node: SimNode): void {
    if (!node.frozenBy.has(id)) return;
    this.countDelayedTimers(node);
    node.frozenBy.delete(id);
    this.updateRate(node, id);
  }

  /** A stopwatch that stood still has delayed the timers that are set. */
  private countDelayedTimers(node: SimNode): void {
    if (![...node.timers.values()].some(({ armed }) => armed)) return;
    for (const [id, clocks] of node.frozenBy) if (clocks !== "wall") this.deps.faultEffects.count(id);
  }

  jump(id: FaultId, node: SimNode, byUs: number): void {
    node.clock.jump(byUs);
    this.addError(byUs);
    node.jumpedBy.set(id, (node.jumpedBy.get(id) ?? 0) + byUs);
    this.deps.recorder.addToDigest(digestKind.jump, node.key, byUs);
    this.record(node, driftOf(node), id);
  }

  armJump(id: FaultId, node: SimNode, byUs: number, falls: ArmedJump["falls"]): void {
    this.armed.add({ id, node, byUs, falls, event: -1, readings: 0 });
  }

  private jumpIfDue(node: SimNode): void {
    const { events } = this.deps.loop;
    for (const jump of this.armed) {
      if (jump.node !== node) continue;
      if (jump.event === events && jump.falls(jump.readings++)) {
        this.armed.delete(jump);
        this.jump(jump.id, node, jump.byUs);
      }
      jump.event = events;
    }
  }

  drift(id: FaultId, node: SimNode, ppm: number): void {
    node.driftBy.set(id, ppm);
    this.updateRate(node, id);
  }

  undrift(id: FaultId, node: SimNode): void {
    if (node.driftBy.delete(id)) this.updateRate(node, id);
  }

  /** Both clocks run at the true rate again. A wall clock that jumped stays as it is. */
  heal(node: SimNode): void {
    this.armed.clear();
    if (node.driftBy.size === 0 && node.frozenBy.size === 0) return;
    this.countDelayedTimers(node);
    node.driftBy.clear();
    node.frozenBy.clear();
    this.updateRate(node);
  }

  private addError(jumpUs: number): void {
    const atUs = this.deps.loop.nowUs;
    const ppm = [...this.rateErrorsPpm.values()].reduce((sum, one) => sum + one, 0);
    this.errors.push({ atUs, totalUs: clockErrorAt(this.errors, atUs) + Math.abs(jumpUs), ppm });
  }

  private record(node: SimNode, ppm: number, by?: FaultId): void {
    const { loop, recorder } = this.deps;
    if (!recorder.tracing) return;
    const offsetUs = node.clock.offsetUs(loop.nowUs);
    const kinds = [...new Set(node.frozenBy.values())];
    const frozen = kinds.length === 0 ? {} : { frozen: kinds.length === 1 ? kinds[0]! : "both" };
    recorder.record(node.id, 0, { kind: "clock", offsetUs, ppm, ...frozen, ...(by === undefined ? {} : { by }) });
  }

  private updateRate(node: SimNode, by?: FaultId): void {
    const { loop, recorder, timers } = this.deps;
    const ppm = driftOf(node);
    const running = Math.max(-900_000, Math.min(9_000_000, ppm));
    const frozen = [...node.frozenBy.values()];
    const rateOf = (isWall: boolean): number => (frozen.some((clocks) => concerns(clocks, isWall)) ? standsStill : running);
    node.clock.setRate(loop.nowUs, rateOf(false), rateOf(true));
    this.rateErrorsPpm.set(node, Math.max(Math.abs(rateOf(false)), Math.abs(rateOf(true))));
    this.deps.lives?.setThrottled(node, "clock", rateOf(false) <= throttledPpm);
    this.addError(0);
    recorder.addToDigest(digestKind.rate, node.key, ppm);
    this.record(node, ppm, by);
    timers.rateChanged(node);
  }
}

function concerns(clocks: Clocks, isWall: boolean): boolean {
  return clocks === "both" || (clocks === "wall") === isWall;
}

/** How much faster the node's clocks run, by all faults together, in parts per million. */
function driftOf(node: SimNode): number {
  let ppm = 0;
  for (const drift of node.driftBy.values()) ppm += drift;
  return ppm;
}
