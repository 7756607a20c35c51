/** The state of one simulated node: what survives a crash, and the incarnation, which does not. */

import type { MembershipChange, NodeId, Request } from "../../protocol.ts";
import type { Effects } from "../contract/effects.ts";
import type { GuardedContext } from "../contract/guards.ts";
import { hashText } from "../core/chance.ts";
import { eventKind, type ScheduledEvent } from "../model/events.ts";
import type { ActionPlace, Clocks, CutCondition, CutPlace, FaultId, ProcessOnly } from "../model/fault-target.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { MachineNode, MachineOrder } from "../servers/machine.ts";
import { NodeClock } from "./clock.ts";
import { SimDisk } from "./disk.ts";

/** An operator's order, and the fault that gives it. */
export interface Order {
  readonly order: string;
  /** For the machine of an app. */
  readonly meaning?: MachineOrder;
  /** Given if the order is a request to add or remove a server. */
  readonly change?: Request<MembershipChange>;
  /** Undefined if the order continues an earlier action of a fault. It then does not count as an effect. */
  readonly by: FaultId | undefined;
  /** For an order without `by`: the trace record of what the fault did. */
  readonly cause?: number;
}

/**
 * A node's timer of one name. Setting the timer again to a later time leaves its event in the queue, and the event reschedules
 * itself when it is dequeued. So a heartbeat that resets an election timeout costs no queue operation.
 */
export interface Timer {
  readonly name: string;
  /** Its name, or the key of an `OwnTimer`. */
  readonly key: string | number;
  data: unknown;
  armed: boolean;
  /** On the node's stopwatch. */
  dueElapsedUs: number;
  /**
   * When the timer is due in true time, and the sequence number that it got when it was set. Together they are its position in
   * the queue.
   */
  dueUs: number;
  order: number;
  /** The current position of the timer's event in the queue, or -1 if no event is queued. */
  queuedUs: number;
  queuedOrder: number;
  cause: number;
  hash: number;
  /** The line of source that set the timer; only in a traced run. */
  site: string | undefined;
}

/** A crash that waits for the next handler that fits. */
export interface ArmedCrash {
  readonly id: FaultId;
  readonly where: CutCondition | CutPlace | ActionPlace;
  /** In a traced run: the effect kinds of each call of the target handler that had too few effects for this crash. */
  passed?: (readonly number[])[];
  readonly then: () => void;
  readonly only: ProcessOnly | undefined;
}

/** The node has effects left to apply, and handles nothing until then. */
export interface BusyState {
  readonly effects: Effects;
  readonly untilUs: number;
  /** The handler that recorded the effects: its trace record, its kind, and what it was called with. */
  readonly cause: number;
  readonly kind: number;
  readonly subject: unknown;
}

export class SimNode implements NodeIdentity {
  readonly id: NodeId;
  readonly index: number;
  readonly role: string;
  readonly isClient: boolean;
  readonly isMonitor: boolean;
  readonly key: number;
  readonly startOffsetUs: number | undefined;
  readonly disk = new SimDisk();
  readonly clock = new NodeClock();

  /** The running protocol code; undefined while the node is down. */
  code: MachineNode | undefined = undefined;
  /** The ctx of this incarnation. */
  context: (GuardedContext & { readonly id: NodeId }) | undefined = undefined;
  /**
   * While the node's `inspect()` runs: the true time at which it reads the clocks. A method of ctx that has an effect throws, but
   * does not end the run.
   */
  inspectingAtUs: number | undefined = undefined;
  /** Whether the node's last `inspect()` has read a clock. */
  inspectReadClock = false;
  incarnation = 0;
  timers = new Map<string | number, Timer>();
  busy: BusyState | undefined = undefined;
  /** The node's elapsed time when it last started, or continued after being paused or busy. */
  punctualSinceUs = 0;
  /** The events that arrived while the node was paused or busy. */
  waiting: ScheduledEvent[] = [];
  /** Timers that became due while the node was paused. */
  overdue: Timer[] = [];

  readonly pausedBy = new Set<FaultId>();
  readonly slowBy = new Map<FaultId, number>();
  readonly driftBy = new Map<FaultId, number>();
  readonly jumpedBy = new Map<FaultId, number>();
  readonly frozenBy = new Map<FaultId, Clocks>();
  armed: ArmedCrash[] = [];
  /** Counts the random numbers of one millisecond, for the keys of ctx.random. */
  drawMs = -1;
  draws = 0;
  /** Counts the node's calls, sleeps, flushes and standard timers over all incarnations, so that each has a unique number. */
  waits = 0;
  crashes = 0;
  /** A machine of an app whose process was killed, and not started since. */
  killed = false;
  /** Whether the node stays unavailable after the heal. */
  isGone = false;
  /** The kill that falls between two effects, until the first of the two effects has been applied. */
  killedBy: FaultId | undefined = undefined;
  /** Set from a SIGTERM until the process has ended. `untilUs`: when the process is killed. */
  terminating: { readonly by: FaultId; readonly untilUs: number; ended(by: FaultId): void } | undefined = undefined;
  /** No fault and no heal starts the node again. */
  stoppedForGood = false;

  constructor(id: NodeId, index: number, role: string, isClient: boolean, startOffsetUs?: number) {
    this.id = id;
    this.index = index;
    this.role = role;
    this.isClient = isClient;
    this.isMonitor = isClient && role === "monitor";
    this.key = hashText(id);
    this.startOffsetUs = startOffsetUs;
  }

  get up(): boolean {
    return this.code !== undefined;
  }

  get paused(): boolean {
    return this.pausedBy.size > 0;
  }

  /** Whether the node's handlers wait for the end of a pause. */
  get isHalted(): boolean {
    return this.pausedBy.size > 0 && this.code?.isSupervised !== true && !this.isPausedInPart;
  }

  /** See `worksDuringPause` of a machine. */
  get isPausedInPart(): boolean {
    return this.pausedBy.size > 0 && this.code?.worksDuringPause === true;
  }

  /** Whether this event waits for the end of a pause. */
  holdsBack({ kind, from }: ScheduledEvent): boolean {
    return this.isPausedInPart ? kind === eventKind.order || from?.isClient === true : this.isHalted;
  }

  /** Drops the state of a node whose run is over. */
  release(): void {
    this.code = undefined;
    this.busy = undefined;
    this.timers.clear();
    this.waiting.length = 0;
    this.overdue.length = 0;
    this.armed.length = 0;
    this.disk.release();
  }

  /** How long each handler keeps the node busy, by all faults together. */
  slowUs(): number {
    let sum = 0;
    for (const extra of this.slowBy.values()) sum += extra;
    return sum;
  }
}
