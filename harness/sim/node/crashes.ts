/** Crashes nodes: discards what a crash destroys, and notifies the observers of the crash. */

import type { DiskError } from "../../protocol.ts";
import { below, type CurrentRoots, finish, hashText, mix } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { channelNumber, eventKind } from "../model/events.ts";
import type { ActionPlace, FaultId } from "../model/fault-target.ts";
import type { Transport } from "../network/transport.ts";
import type { StepWatches } from "../servers/step-watches.ts";
import type { Monitors } from "../trace/monitors.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";
import { type DiskFaults, faultOf } from "./disk-faults.ts";
import type { MutationHooks, OperationHooks } from "./hooks.ts";
import type { Lives } from "./lives.ts";
import type { Order, SimNode } from "./node.ts";

/** A process that died of a disk error is started again after a time in this range, generated for each crash. */
const restartAfterUs = { min: 500_000, max: 1_000_000 };

/** Between which effects of which handler a crash fell. */
export interface CrashPlace {
  readonly handler: string;
  readonly after: number;
  readonly of: number;
}

/** How a crash came about, for the trace. */
export interface CrashReason {
  readonly by: FaultId;
  /** The trace record that led to the crash. */
  readonly cause?: number;
  /** Set if the crash fell between two effects. */
  readonly place?: CrashPlace | undefined;
  readonly point?: ActionPlace | undefined;
  readonly site?: string | undefined;
  /** The disk error that the process died of. */
  readonly why?: string;
}

interface Dependencies {
  readonly steps: StepWatches;
  readonly lives: Lives | undefined;
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
  readonly recorder: Recorder;
  readonly transport: Transport;
  readonly diskFaults: DiskFaults;
  readonly monitors: Monitors;
  readonly operations: OperationHooks;
  readonly mutation: MutationHooks | undefined;
  readonly restart: (node: SimNode) => void;
  /** Gives the node an order at once. */
  readonly deliverOrder: (node: SimNode, order: Order, cause: number) => void;
}

export class Crashes {
  /** When a client crashed, or its process was ended. */
  readonly ofClients: { readonly node: string; readonly atUs: number }[] = [];
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** Stops the node: drops its object, its timers and what was not synced. */
  crash(node: SimNode, { by, cause = 0, place, point, site, why }: CrashReason): void {
    const { recorder, diskFaults, transport, operations, mutation, lives } = this.deps;
    mutation?.beforeCrash(node);
    const witness = node.code?.witness;
    const before = witness && node.disk.snapshot();
    const unsynced = witness === undefined ? [] : [...node.disk.pending];
    if (place === undefined) site ??= witness?.waitingSite();
    // A crash at a step tears the same writes when shrinking moves that step to another time.
    const occasion = this.deps.steps.fired.has(by) ? hashText(by) : undefined;
    // A Linux server nearly always has unsynced writes, such as the writes to its log.
    const isExposed = witness === undefined && node.disk.isExposed;
    const loss = {
      ...diskFaults.crash(node, occasion),
      ...(before && { losses: witness!.lossesOf(before, node.disk, unsynced) }),
    };
    if (isExposed && loss.lost + loss.torn > 0) recorder.knownFindings?.noteExposedLoss();
    mutation?.afterCrash(node);
    node.code?.onPowerCut?.();
    node.crashes++;
    node.killed = false;
    node.code = undefined;
    node.context = undefined;
    node.timers = new Map();
    node.busy = undefined;
    const unhandled = node.waiting;
    node.waiting = [];
    node.overdue = [];
    lives?.record(node, "killed");
    if (node.paused) lives?.record(node, "resumed");
    node.pausedBy.clear();
    recorder.addToDigest(digestKind.crash, node.key, mix(loss.lost, loss.torn));
    const more = { ...(place && { cut: place }), ...(point && { point }), ...(why === undefined ? {} : { why }) };
    const record = recorder.tracing ? recorder.record(node.id, cause, { kind: "crash", ...loss, by, ...more }, site) : 0;
    if (!node.isClient) transport.nodeCrashed(node, by, record);
    for (const event of unhandled) {
      // A client's next operation waits in the same inbox, but it was never sent: the client keeps it.
      const isOperation = node.isClient && event.channel === channelNumber.request;
      if (event.kind === eventKind.deliver && !isOperation) transport.drop(event, "down");
    }
    this.announce(node);
    if (node.isClient && !node.isMonitor) operations.onClientCrashed(node, record);
    node.terminating?.ended(by);
  }

  /**
   * Kills the process on a machine that stays up, after `applied` effects of its last handler: everything that the process has
   * written is kept.
   */
  endProcess(node: SimNode, reason: CrashReason, applied = reason.place?.after ?? Number.POSITIVE_INFINITY): void {
    if (applied < Number.POSITIVE_INFINITY) node.disk.withdraw();
    // A paused machine may not have carried out its last restart yet, which this kill overtakes.
    node.waiting = node.waiting.filter(({ kind, subject }) => kind !== eventKind.order || (subject as Order).meaning !== "start");
    const record = this.recordEnd(node, "kill", reason);
    this.deps.deliverOrder(node, { order: "kill", meaning: { killAfter: applied }, by: undefined }, record);
    node.terminating?.ended(reason.by);
  }

  /** The process that got SIGTERM has ended. */
  terminated(node: SimNode, cause: number): void {
    const { terminating } = node;
    if (terminating === undefined) return;
    this.recordEnd(node, "terminate", { by: terminating.by, cause });
    terminating.ended(terminating.by);
  }

  private announce(node: SimNode): void {
    if (node.isMonitor) return;
    if (node.isClient) this.ofClients.push({ node: node.id, atUs: this.deps.loop.nowUs });
    this.deps.monitors.node(node.isClient ? "onClientCrash" : "onCrash", node.id);
  }

  /** Marks the node's process as ended by a fault. Returns the number of the trace record. */
  recordEnd(node: SimNode, how: "kill" | "terminate", { by, cause = 0, place, point, site }: CrashReason): number {
    const { recorder } = this.deps;
    node.killed = true;
    this.deps.lives?.record(node, how === "kill" ? "killed" : "left");
    recorder.addToDigest(digestKind.crash, node.key, 0);
    const witness = node.code?.witness;
    if (place === undefined) site ??= witness?.waitingSite();
    const more = { ...(place && { cut: place }), ...(point && { point }), ...(witness && { losses: [] }) };
    const record = recorder.tracing
      ? recorder.record(node.id, cause, { kind: "crash", how, lost: 0, torn: 0, by, ...more }, site)
      : 0;
    if (!node.isClient) this.deps.transport.nodeCrashed(node, by, record);
    this.dropUnread(node);
    this.announce(node);
    return record;
  }

  /**
   * Messages that have arrived over the connections of a process are lost with those connections, and never reach the next
   * process.
   */
  dropUnread(node: SimNode): void {
    const { transport } = this.deps;
    node.waiting = node.waiting.filter((event) => {
      const isLost = event.kind === eventKind.deliver && transport.isOnStream(event.from!, node, event.channel);
      if (isLost) transport.drop(event, "down");
      return !isLost;
    });
  }

  /** The node's code did not catch a disk error: its process dies, and is started again after a while. */
  die(node: SimNode, error: DiskError, cause: number, site: string | undefined): void {
    const { loop, random, restart } = this.deps;
    const { incarnation } = node;
    this.crash(node, { by: faultOf(error), cause, site, why: error.message });
    const randomValue = finish(mix(mix(random.roots.disks, hashText(`${node.id} comes back`)), Math.floor(loop.nowUs / 1000)));
    const { min, max } = restartAfterUs;
    loop.call(loop.nowUs + min + below(randomValue, max - min + 1), () => {
      if (!node.up && node.incarnation === incarnation) restart(node);
    });
  }
}
