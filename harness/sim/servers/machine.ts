/** The interface between the simulator and the machine of a hosted app, in addition to the interface of a protocol's node. */

import type { Allowance } from "../../observations/allow.ts";
import type { Context, Disk, Node, NodeId } from "../../protocol.ts";
import type { ProcessEnd } from "../../text/exits.ts";
import type { ContractViolation } from "../contract/violation.ts";
import type { Cover, DiskModelName, DiskWrite } from "../contract/write-order.ts";
import type { FileDamage } from "../model/fault-target.ts";
import type { LifeNote } from "../model/lives.ts";
import type { RosterView } from "../model/membership.ts";
import type { PageEvent, PageFact } from "../model/pages.ts";
import type { ConnectionBreak, ContainerOutput, MachineEvent, Statement } from "../model/trace.ts";
import type { KnownFindings } from "../trace/known-findings.ts";
import type { PathLoss } from "./activity.ts";
import type { NodeDelays } from "./delays.ts";
import type { DiskUse } from "./disk-steps.ts";

/** What a fault asks of a machine. Only a machine with `isSupervised` gets "pause" and "resume", and a `ContainerKill`. */
export type MachineOrder =
  "terminate" | "start" | "rejoin" | "pause" | "resume" | KillOrder | ContainerKill | StopOrder | BreakOrder | DamageOrder;

/** Kills the machine's process after this many effects of its last handler. */
interface KillOrder {
  readonly killAfter: number;
}

/** Kills one container: see `ProcessOnly`. `choice`: a random number in 0..2^32-1. */
export interface ContainerKill {
  readonly container: string | undefined;
  readonly choice: number;
}

/** Like "terminate", for a container. See `terminate` of FaultTarget. */
export interface StopOrder {
  readonly recreates: boolean;
  readonly usesOwnGrace: boolean;
  readonly isDependent?: true;
}

/** Damages a file. `perform` calls `act` unless the node must be spared, and records what `act` returns. */
export interface DamageOrder {
  readonly damage: FileDamage;
  /** A number in 0..2^32-1 for each purpose. */
  draw(purpose: string): number;
  perform(act: () => string | undefined): void;
}

/** `arriving`: the messages that were on their way from the peer at the time of the break. */
export interface BreakOrder extends ConnectionBreak {
  readonly arriving: readonly unknown[];
}

/** What a power cut leaves of the unsynced entries of a log, and how many of them it lost or tore. */
export interface Remains {
  readonly entries: readonly unknown[];
  readonly lost: number;
  readonly torn: number;
}

/**
 * Decides which unsynced writes a power cut keeps whole, and which it loses. The remaining writes are then decided name by name.
 * `tearsNext`: a fault tears the write that follows `unsynced`.
 */
export type DiskCrash = (
  unsynced: readonly DiskWrite[],
  nextRandom: (i: number) => number,
  tearsNext: boolean,
) => { readonly kept: ReadonlySet<DiskWrite>; readonly lost: ReadonlySet<DiskWrite> } | undefined;

/** The records and logs of a disk at one moment. */
export interface DiskContents {
  read(name: string): unknown;
  log(name: string): readonly unknown[];
}

/** What the trace of a Linux server says about a crash. */
export interface CrashWitness {
  /** The site of the file call in which the process waits, if the process is waiting in such a call. */
  waitingSite(): string | undefined;
  lossesOf(before: DiskContents, after: DiskContents, unsynced: readonly DiskWrite[]): readonly PathLoss[];
}

export interface MachineNode extends Node {
  /** Only in a run that is traced for a report. */
  readonly witness?: CrashWitness | undefined;
  /** `order` names the handler for digests and crash points; `meaning` says what to do. */
  onOrder?(order: string, meaning?: MachineOrder): void;
  /**
   * A message has arrived or a timer is due while the node is paused or busy, after `applied` effects of its last handler. The
   * kernel acts on the event now. The usual handler is still called for the event later.
   */
  onKernel?(applied: number, arrival?: { readonly from: NodeId; readonly message: unknown }): void;
  /** Whether too many effects in one handler are a limit of the simulation. In a protocol they are a violation. */
  readonly mayBeBusy?: boolean;
  /**
   * Whether the program under test runs outside the handlers, as a real process does. What the handlers throw is then an error of
   * seedquake.
   */
  readonly isExternal?: boolean;
  /** Whether the machine's process has finished its work permanently, so that there is no process to stop. */
  readonly isFinished?: boolean;
  /**
   * Whether a supervisor on the machine outlives the faults of its processes. A kill or a pause is then an order, which the
   * supervisor carries out between two handlers, since one handler has the effects of several containers.
   */
  readonly isSupervised?: boolean;
  /**
   * Whether a pause stops only a part of the machine. Orders and the requests of clients then wait, but it still gets packets and timers, and
   * must itself keep that part from running and report what waits with `noteHeldBack`. A timer wakes it when the pause is over.
   */
  readonly worksDuringPause?: boolean;
  /** With `isSupervised`: whether that container runs. */
  mayKill?(order: ContainerKill): boolean;
  /** For a container: how long an orderly stop with its own grace period takes at most, in µs. */
  readonly longestStopUs?: number | undefined;
  /** Called when the machine loses power. This method is not a handler, so it may have no effects. */
  onPowerCut?(): void;
  readonly diskCrash?: DiskCrash | undefined;
  /** Which of the unsynced writes its kernel has made durable by now. */
  readonly writtenBack?: ((unsynced: readonly DiskWrite[], nowUs: number) => ReadonlySet<DiskWrite>) | undefined;
  /**
   * Decides what a power cut leaves of a file. `nextRandom(i)` is an unsigned 32-bit number. `tearsLast`: a fault tears the last
   * write.
   */
  readonly remainsOf?:
    | ((unsynced: readonly unknown[], nextRandom: (i: number) => number, tearsLast: boolean) => Remains)
    | undefined;
}

/** A disk as a file system uses it. Writes never fail for lack of space, because only some writes need space. */
export interface Drive extends Disk {
  /**
   * The same disk for the handlers of any node, even while this node is down. No fault makes it fail, and its writes are durable
   * immediately.
   */
  readonly direct?: Disk;
  /** Makes a write, which may have an ordering. `hashed` is plain data that stands for the write in the digest. */
  put(write: DiskWrite, hashed: unknown): void;
  sync(name?: string, cover?: Cover): void;
  /** The error for a write that needs space; undefined unless the disk is full. */
  lackOfSpace(name: string): Error | undefined;
  readonly isTraced: boolean;
  /** Adds to the trace what an error of `lackOfSpace` did to a call. It changes nothing in the run. */
  traceRefusal(error: Error, says: string): void;
  /** How long a sync takes now, in ms. */
  syncMs(): number;
  /** Ends a sync that the caller has waited for. Without `cover`, it covers all but the `later` writes that were made meanwhile. */
  finishSync(name: string, later: number, cover?: Cover): void;
  /** True if a fault fails the sync of this unsynced data. The entries for which `isLost` holds then never become durable. `path` is for the trace. */
  failsSync(name: string, isLost: (entry: unknown) => boolean, path?: string): boolean;
}

/** The server that a client's operation is meant for. */
export interface Route {
  readonly server: NodeId;
  /** The app has taken `server`, instead of choosing a server itself. */
  onUse(): void;
  /** The operation has sent something to this node. */
  onContact(node: NodeId): void;
}

export interface MachineContext extends Context {
  /** For a client: the route of the operation that it has just received. */
  beginRoute(): Route;
  /** How many effects the running handler has recorded. */
  readonly recorded: number;
  /** All servers, the spares last. Unlike `nodes()` of a client, it never changes. */
  readonly servers: readonly NodeId[];
  roleOf(node: NodeId): string;
  /** Whether a server stays unavailable after the heal. */
  isGone(node: NodeId): boolean;
  /** The scenario's `stream-timeout`, if it has that key. */
  readonly streamTimeoutMs: number | undefined;
  /** The violations that do not end the run. */
  readonly knownFindings?: KnownFindings | undefined;
  /** The observations that the scenario accepts. A crash among these observations does not end the run. */
  readonly allow?: readonly Allowance[] | undefined;
  /** The time of the run in µs, which no fault of a clock changes. It is for reports only. */
  readonly runTimeUs: number;
  /** Whether a fault has changed bytes of the machine's files. */
  readonly isDamaged: boolean;
  /** Only in a scenario whose members change. */
  readonly roster: RosterView | undefined;
  /** The scenario's `disk`, if it has that key. */
  readonly diskModel: DiskModelName | undefined;
  /** What a machine adds to `now` to get the time since 1970, in ms. It is a whole number of seconds, and follows the scenario's `date`. */
  readonly epochMs: number;
  /** The number of the running handler's record in the trace; 0 without a trace. */
  readonly handlerRecord: number;
  /** Notes in the trace that the running timer does what the handler of this record scheduled. */
  continues(record: number): void;
  /** Like `log`. In the trace, successive lines of this kind share one record, which has no site. */
  logInFlood(line: string, source?: ContainerOutput): void;
  /** Like `log`, for a line that the machine has worded from `event`. Only the line is part of the digest. */
  logEvent(line: string, event: MachineEvent): void;
  drive(): Drive;
  /**
   * The process is about to take this step on its disk. A fault may begin here, and is `weight` times as likely to begin here as
   * at a usual step.
   */
  beforeStep(name: string, weight: number): void;
  /** Tells the director of the run, if there is one. It changes nothing in the run. */
  noteDiskUse(use: DiskUse): void;
  /** The process begins a sync for which only the caller waits. A fault may begin here. */
  beforeSync(): void;
  /** Calls `work`. No fault may fall between the disk writes that `work` makes. */
  inseparably(work: () => void): void;
  readonly delays: NodeDelays;
  /** Records the fact that an HTTP request, such as "GET /notes", got a response. `body` is the body of the request. */
  answered(request: string, status: number, body?: object): void;
  /** Records a fact such as "syncs log", at which faults can be aimed. */
  calledOnFile(what: string): void;
  /** Records a fact of a tab. `event` is not part of the digest, and only a run with a trace needs it. */
  pageFact(name: PageFact, event: PageEvent | undefined, data?: object): void;
  /** Records the fact that the process has ended by itself. */
  exited(exit: ProcessEnd, data?: object): void;
  /** The process has exited with a code other than 0. Unless a fault has begun, that ends the run with a violation. */
  exitedWithError(code: number, cause?: string): void;
  /** Whether no fault has begun. */
  readonly isCalm: boolean;
  /** How long ago a fault last began or ended, in µs. It is 0 while a fault is active. */
  readonly sinceFaultUs: number;
  /** Ends the run with a violation of the contract, after what the handler has done so far. */
  breach(violation: ContractViolation): void;
  /** Calls `action` once the earlier effects of the handler have been applied, and never if a crash falls before that. */
  whenApplied(action: () => void): void;
  /** Records that the process which got SIGTERM has ended. */
  terminated(): void;
  /** Records a change in the life of the process that the simulator cannot see. "left" counts once the handler's earlier effects are applied. */
  noteLife(note: LifeNote): void;
  /** Records what a database did. */
  statement(statement: Statement): void;
}
