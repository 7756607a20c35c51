/** Receives what arrives at a node, and keeps it while the node is paused or busy. */

import type { EventLoop } from "../core/loop.ts";
import { eventKind, type ScheduledEvent } from "../model/events.ts";
import type { ConnectionNews } from "../network/connections.ts";
import type { Transport } from "../network/transport.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import type { EffectRunner } from "./effect-runner.ts";
import type { HandlerCalls } from "./handler-calls.ts";
import type { SimNode, Timer } from "./node.ts";
import type { Timers } from "./timers.ts";

interface Dependencies {
  /** All nodes, by their index. */
  readonly nodes: readonly SimNode[];
  readonly loop: EventLoop;
  readonly faultEffects: FaultEffects;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly calls: HandlerCalls;
  readonly effectRunner: EffectRunner;
}

/** Removes the oldest event that need not wait for the end of a pause. */
function takeWaiting(node: SimNode): ScheduledEvent | undefined {
  if (!node.isPausedInPart) return node.waiting.shift();
  const place = node.waiting.findIndex((event) => !node.holdsBack(event));
  return place < 0 ? undefined : node.waiting.splice(place, 1)[0];
}

export class Inbox {
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
    const { loop } = deps;
    loop.on(eventKind.timer, (event) => this.timerDue(event));
    loop.on(eventKind.resume, (event) => this.resumeEffects(event));
    loop.on(eventKind.connection, (event) => {
      const { end, process } = event.subject as ConnectionNews;
      if (end.process === process) this.receive(event);
    });
    loop.on(eventKind.order, (event) => {
      if (event.node!.up) this.receive(event);
    });
  }

  /** An event has reached its node: it is handled at once, or when the node is free. */
  receive(event: ScheduledEvent): void {
    const { nodes, transport, faultEffects, calls } = this.deps;
    const node = nodes[event.node!.index]!;
    if (node.code === undefined) {
      transport.drop(event, "down");
      return;
    }
    if (!node.holdsBack(event) && node.busy === undefined) {
      calls.handle(node, event);
      return;
    }
    if (!node.isPausedInPart || node.holdsBack(event)) faultEffects.countAll(node.pausedBy);
    node.waiting.push(event);
    calls.callKernel(node, event);
  }

  private timerDue(event: ScheduledEvent): void {
    const { nodes, timers, faultEffects, calls } = this.deps;
    const node = nodes[event.node!.index]!;
    const timer = timers.due(node, event);
    if (timer === undefined) return;
    if (node.isHalted) {
      faultEffects.countAll(node.pausedBy);
      node.overdue.push(timer);
    } else if (node.busy !== undefined) node.waiting.push(event);
    else {
      calls.fireTimer(node, timer);
      return;
    }
    calls.callKernel(node, event);
  }

  /** A busy node may continue, unless a crash has dropped its effects or a resume has already applied them. */
  private resumeEffects(event: ScheduledEvent): void {
    const node = this.deps.nodes[event.node!.index]!;
    if (node.busy === event.subject && !node.isHalted) this.continue(node);
  }

  private continue(node: SimNode): void {
    this.deps.effectRunner.resume(node);
    this.drain(node);
  }

  /** Makes a node run its due tasks, in a separate event. */
  wake(node: SimNode): void {
    this.deps.timers.set(node, "resume", undefined, node.clock.elapsedUs(this.deps.loop.nowUs), 0, 0, undefined);
  }

  /** No fault pauses the node any more. */
  nodeResumed(node: SimNode): void {
    if (node.busy === undefined) this.drain(node);
    else if (node.busy.untilUs <= this.deps.loop.nowUs) this.continue(node);
  }

  /**
   * Handles what waited: first what arrived while the node was paused or busy, in that order, then the timers that became due
   * during a pause. Timers of a busy node wait among the messages: otherwise a node with more messages than it can handle would
   * never see a timer.
   */
  private drain(node: SimNode): void {
    const { loop, calls } = this.deps;
    node.punctualSinceUs = node.clock.elapsedUs(loop.nowUs);
    while (loop.stop === undefined && node.up && !node.isHalted && node.busy === undefined) {
      const next = takeWaiting(node);
      if (next !== undefined) {
        if (next.kind !== eventKind.timer) calls.handle(node, next);
        else {
          const timer = next.subject as Timer;
          if (timer.armed && timer.order === next.hash) calls.fireTimer(node, timer);
        }
        continue;
      }
      const timer = node.overdue.shift();
      if (timer === undefined) return;
      if (timer.armed) calls.fireTimer(node, timer);
    }
  }
}
