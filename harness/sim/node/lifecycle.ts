/** Starts, crashes, pauses and restarts nodes. */

import type { Node } from "../../protocol.ts";
import { enterHandler, leaveHandler } from "../contract/guards.ts";
import { handlerKind } from "../contract/handler-kinds.ts";
import { hashText } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { eventKind } from "../model/events.ts";
import { type FaultId, usualGraceUs } from "../model/fault-target.ts";
import type { Transport } from "../network/transport.ts";
import type { ContainerKill } from "../servers/machine.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import type { Watches } from "../trace/moments.ts";
import type { Monitors } from "../trace/monitors.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";
import type { ActiveHandler } from "./active-handler.ts";
import type { ClockFaults } from "./clock-faults.ts";
import type { NodeContext } from "./context.ts";
import type { Crashes } from "./crashes.ts";
import type { DiskFaults } from "./disk-faults.ts";
import type { EffectRunner } from "./effect-runner.ts";
import type { HandlerCalls } from "./handler-calls.ts";
import type { OperationHooks } from "./hooks.ts";
import type { Inbox } from "./inbox.ts";
import type { Lives } from "./lives.ts";
import type { Membership } from "./membership.ts";
import type { ArmedCrash, Order, SimNode } from "./node.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
  readonly monitors: Monitors;
  readonly watches: Watches;
  readonly membership: Membership;
  readonly transport: Transport;
  readonly handler: ActiveHandler;
  readonly effectRunner: EffectRunner;
  readonly calls: HandlerCalls;
  readonly inbox: Inbox;
  readonly lives: Lives | undefined;
  readonly crashes: Crashes;
  readonly clockFaults: ClockFaults;
  readonly diskFaults: DiskFaults;
  readonly operations: OperationHooks;
  readonly createContext: (node: SimNode) => NodeContext;
  /** Calls the protocol's constructor. */
  readonly create: (context: NodeContext, node: SimNode) => Node;
}

/** See `terminate` of FaultTarget. */
interface Termination {
  readonly graceUs: number | undefined;
  readonly recreates: boolean;
  readonly isDependent?: boolean;
}

export class Lifecycle {
  private readonly deps: Dependencies;
  private isHealed = false;
  /** The last restart of a server with a start offset. */
  private lastRestart: { readonly node: SimNode; readonly atUs: number } | undefined;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  boot(node: SimNode): void {
    this.start(node, true);
  }

  /** False when the node is up already. */
  restart(node: SimNode): boolean {
    if (node.up) return false;
    if (!this.waitsForTurn(node, () => this.restart(node))) this.start(node, false);
    return true;
  }

  /** Of the servers with start offsets, only one restarts in each millisecond. For the other servers, `retry` is called later. */
  private waitsForTurn(node: SimNode, retry: () => void): boolean {
    const { loop } = this.deps;
    if (node.startOffsetUs === undefined) return false;
    const freeAtUs = this.lastRestart === undefined || this.lastRestart.node === node ? 0 : this.lastRestart.atUs + 1_000;
    if (loop.nowUs < freeAtUs) loop.call(freeAtUs, retry);
    else this.lastRestart = { node, atUs: loop.nowUs };
    return loop.nowUs < freeAtUs;
  }

  private start(node: SimNode, isBoot: boolean): void {
    if (node.stoppedForGood) return;
    const { loop, recorder, handler, calls, monitors, operations, transport, createContext, create } = this.deps;
    node.incarnation++;
    node.clock.boot(loop.nowUs);
    const context = createContext(node);
    node.context = context;
    recorder.addToDigest(isBoot ? digestKind.start : digestKind.restart, node.key, node.incarnation);
    const cause = recorder.tracing ? recorder.record(node.id, 0, { kind: isBoot ? "start" : "restart" }) : 0;
    if (!node.isClient) monitors.node(isBoot ? "onStart" : "onRestart", node.id);
    else if (!isBoot && !node.isMonitor) monitors.node("onClientRestart", node.id);
    handler.kind = handlerKind.start;
    handler.record = cause;
    handler.task = undefined;
    handler.constructing = context;
    enterHandler(context);
    try {
      node.code = create(context, node);
    } catch (error) {
      handler.threw(node, error);
    }
    leaveHandler();
    handler.constructing = undefined;
    if (node.code === undefined || loop.stop !== undefined) return;
    calls.start(node, cause);
    if (!node.isClient) transport.nodeStarted(node);
    operations.onClientStarted(node);
    if (!isBoot) this.deps.watches.trigger(node, "after", "restart", "");
  }

  /** False when the node is down already. */
  crash(id: FaultId, node: SimNode): boolean {
    if (!node.up) return false;
    this.crashNow(id, node);
    this.deps.faultEffects.count(id);
    return true;
  }

  /** Crashes the node, and never starts it again. */
  stopForGood(id: FaultId, node: SimNode): void {
    node.stoppedForGood = true;
    this.crash(id, node);
  }

  private crashNow(id: FaultId, node: SimNode): void {
    const { crashes, effectRunner } = this.deps;
    const { position } = effectRunner;
    if (position?.node === node) crashes.crash(node, { by: id, cause: position.cause, place: position.place });
    else crashes.crash(node, { by: id });
  }

  rollBack(id: FaultId, node: SimNode, ageUs: number, beyond: boolean): boolean {
    return this.deps.diskFaults.rollBack(id, node, ageUs, beyond, () => this.crashNow(id, node));
  }

  armCrash(node: SimNode, armed: ArmedCrash): void {
    node.armed.push(armed);
  }

  /** Ends the process on a machine of an app. Returns false if no process is running. */
  kill(id: FaultId, node: SimNode): boolean {
    if (!this.hasProcess(node)) return false;
    const { crashes, effectRunner, faultEffects, inbox } = this.deps;
    if (effectRunner.position?.node === node) node.killedBy = id;
    else
      effectRunner.betweenEffects(() => {
        const { busy } = node;
        node.busy = undefined;
        crashes.endProcess(node, { by: id }, busy?.effects.base);
        if (busy !== undefined) inbox.nodeResumed(node);
      });
    faultEffects.count(id);
    return true;
  }

  /**
   * Ends one container of a machine with `isSupervised`. Returns false if the container is not running, or a fault has already
   * stopped the node.
   */
  killContainer(id: FaultId, node: SimNode, meaning: ContainerKill): boolean {
    if (!this.hasProcess(node) || node.terminating !== undefined || !node.code!.mayKill!(meaning)) return false;
    const { crashes, faultEffects } = this.deps;
    this.queueOrder(node, { order: "kill", meaning, by: undefined, cause: crashes.recordEnd(node, "kill", { by: id }) });
    faultEffects.count(id);
    return true;
  }

  private hasProcess(node: SimNode): boolean {
    const isMidway = node.busy !== undefined || this.deps.effectRunner.position?.node === node;
    return node.up && !node.killed && (isMidway || node.code!.isFinished !== true);
  }

  /** See `terminate` of FaultTarget. */
  terminate(
    id: FaultId,
    node: SimNode,
    { graceUs, recreates, isDependent }: Termination,
    then: (isOwn: boolean) => void,
  ): boolean {
    if (!this.hasProcess(node) || node.terminating !== undefined) return false;
    const { loop } = this.deps;
    const terminating = {
      by: id,
      untilUs: loop.nowUs + (graceUs ?? node.code!.longestStopUs ?? usualGraceUs),
      ended: (by: FaultId): void => {
        node.terminating = undefined;
        if (this.isHealed) loop.call(loop.nowUs, () => this.startProcess(node));
        else then(by === id);
      },
    };
    node.terminating = terminating;
    this.deps.lives?.record(node, "leaving");
    const usesOwnGrace = graceUs === undefined && node.code!.longestStopUs !== undefined;
    this.queueOrder(node, {
      order: "SIGTERM",
      meaning: recreates || usesOwnGrace ? { recreates, usesOwnGrace, ...(isDependent && { isDependent }) } : "terminate",
      by: id,
    });
    // The heal does not cut the grace period short, as a program may rely on it.
    loop.call(terminating.untilUs, () => {
      if (node.terminating === terminating && !this.kill(id, node)) terminating.ended("");
    });
    return true;
  }

  /** Restarts the process that was killed. Returns false if no process was killed. */
  startProcess(node: SimNode): boolean {
    if (!node.up || !node.killed || node.stoppedForGood) return false;
    if (this.waitsForTurn(node, () => this.startProcess(node))) return true;
    const { recorder, monitors } = this.deps;
    node.killed = false;
    recorder.addToDigest(digestKind.restart, node.key, node.incarnation);
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "restart" });
    if (!node.isMonitor) monitors.node(node.isClient ? "onClientRestart" : "onRestart", node.id);
    this.queueOrder(node, { order: "start", meaning: "start", by: undefined });
    if (!node.isClient) this.deps.transport.nodeStarted(node);
    this.deps.watches.trigger(node, "after", "restart", "");
    return true;
  }

  disarmCrash(id: FaultId, node: SimNode): void {
    node.armed = node.armed.filter((armed) => armed.id !== id);
  }

  pause(id: FaultId, node: SimNode): void {
    if (!node.up) return;
    const { recorder } = this.deps;
    if (!node.paused) {
      this.deps.lives?.record(node, "stopped");
      recorder.addToDigest(digestKind.pause, node.key, 0);
      if (recorder.tracing) recorder.record(node.id, 0, { kind: "pause" });
    }
    node.pausedBy.add(id);
    if (node.code!.isSupervised !== true) return;
    this.deps.faultEffects.count(id);
    this.queueOrder(node, { order: "pause", meaning: "pause", by: undefined });
  }

  resume(id: FaultId, node: SimNode): void {
    if (node.pausedBy.delete(id) && !node.paused && node.up) this.finishResume(node);
  }

  private finishResume(node: SimNode): void {
    const { recorder, inbox } = this.deps;
    this.deps.lives?.record(node, "resumed");
    recorder.addToDigest(digestKind.resume, node.key, 0);
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "resume" });
    if (node.code!.worksDuringPause === true) inbox.wake(node);
    if (node.code!.isSupervised === true) this.queueOrder(node, { order: "resume", meaning: "resume", by: undefined });
    else inbox.nodeResumed(node);
  }

  /** Sends the node an order. */
  operate(id: FaultId, node: SimNode, order: string): void {
    // A selector may name a client, and a protocol's own clients take no orders.
    if (node.isClient && this.deps.membership.hasOwnClients) return;
    this.queueOrder(node, { order, by: id });
  }

  /** Gives an order in a separate event, as the fault may begin in the middle of a handler. */
  queueOrder(node: SimNode, order: Order): void {
    const { loop } = this.deps;
    loop.push(loop.nowUs, {
      kind: eventKind.order,
      node,
      from: undefined,
      channel: 0,
      subject: order,
      hash: hashText(order.order),
      cause: 0,
    });
  }

  /** Restarts and resumes every node, sets clocks to the true rate, ends disk errors and disarms crashes. */
  heal(): void {
    const { membership, clockFaults, diskFaults } = this.deps;
    this.isHealed = true;
    for (const node of membership.nodes) {
      node.armed = [];
      node.slowBy.clear();
      this.deps.lives?.setThrottled(node, "slow", false);
      clockFaults.heal(node);
      diskFaults.heal(node);
      if (!node.up) this.restart(node);
      else {
        if (node.paused) {
          node.pausedBy.clear();
          this.finishResume(node);
        }
        this.startProcess(node);
      }
    }
  }
}
