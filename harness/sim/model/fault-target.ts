/** What faults can do to a simulated cluster. cluster.ts implements it. */

import type { NodeId } from "../../protocol.ts";
import type { DelayRule } from "../servers/delays.ts";
import type { Orchestrator } from "../servers/orchestrator.ts";
import type { StubFaults } from "../servers/stubs.ts";
import type { MembershipTarget } from "./membership.ts";
import type { Browsers } from "./pages.ts";
import type { Rollout, Version } from "./rollout.ts";

/** Identifies one planned fault. Its effects are counted under this id. */
export type FaultId = string;

/** A directed link. */
export interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** How long a message travels, in whole microseconds. */
export type Latency =
  | { readonly kind: "constant"; readonly us: number }
  | { readonly kind: "uniform"; readonly minUs: number; readonly maxUs: number }
  /** minUs plus an exponential delay of the given mean. */
  | { readonly kind: "exponential"; readonly minUs: number; readonly meanUs: number }
  /** minUs plus a Pareto delay of shape 2, so that the total has the median medianUs and never exceeds maxUs. */
  | { readonly kind: "heavy-tail"; readonly minUs: number; readonly medianUs: number; readonly maxUs: number };

/** The usual behaviour of a link, without faults. Shares are in parts per million. */
export interface NetworkConditions {
  readonly latency: Latency;
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  /** Links with another latency, each in one direction. */
  readonly links?: readonly (Link & { readonly latency: Latency })[];
}

/** Where in its range a delay is generated: the slow end, the fast end, or for each message one of the two. */
export type Toward = "late" | "early" | "either";

/** What a fault changes about a link while it lasts. */
export interface LinkChange {
  /** Only messages of these types are lost, duplicated or delayed. Default: all. */
  readonly types?: readonly string[] | undefined;
  /** Added to every message's delay. */
  readonly extraLatency?: Latency;
  /** In addition to the loss of the network. */
  readonly lossPpm?: number;
  readonly duplicatePpm?: number;
  /** From which end of its range a delay is generated. If several faults set it, the last fault decides. */
  readonly toward?: Toward;
  /** How many copies a duplicated message has, and how much later they arrive. Default: one copy, with an ordinary delay. */
  readonly copies?: { readonly count: number; readonly lateUs: number };
  /** This share of the messages is delayed by `extraUs`. */
  readonly slowLane?: { readonly ppm: number; readonly extraUs: number };
  /**
   * The link carries `perSecond` messages a second. Further messages wait in a queue; when the queue holds `queue` messages, more
   * are lost.
   */
  readonly rate?: { readonly perSecond: number; readonly queue?: number };
}

/** Keeps messages at the end of a link. */
export type LinkGate =
  /** No message gets through. At most `keeps` messages are kept, and the rest are dropped. */
  | { readonly kind: "jam"; readonly keeps: number; readonly drops: "oldest" | "newest" | "any" }
  /**
   * Messages wait until there are `count` of them, or the first has waited for `withinUs`. Then all arrive in a random order.
   * `types`: only messages of these types wait.
   */
  | { readonly kind: "shuffle"; readonly count: number; readonly withinUs: number; readonly types?: readonly string[] };

/** How a byzantine server lies. `field` is the field of its messages that is changed; default: a random field. */
export type Lie =
  /** A message that goes to several servers is changed for the servers in `to`. */
  | { readonly kind: "equivocate"; readonly to: readonly NodeId[]; readonly field?: string }
  /** This share of the server's messages has a field changed. */
  | { readonly kind: "corrupt"; readonly ppm: number; readonly field?: string }
  /** This share of the server's messages is sent again after `afterUs`. */
  | { readonly kind: "replay"; readonly ppm: number; readonly afterUs: number };

/**
 * Which ends learn immediately that a fault closed their connection; "one" means the first end. The remaining ends learn it from
 * their keep-alive.
 */
export type Heard = "both" | "one" | "none";

/** In which handler a crash between effects falls: the node's next handler that writes to disk, sends, or has two effects. */
export type CutCondition = "persists" | "sends" | "two-effects";

/** The exact place of a crash inside a handler. */
export interface CutPlace {
  /** "start", "request", "timer election", "message AppendEntries", "connect n2" or "order add-server". */
  readonly handler: string;
  /** How many of the handler's effects are applied before the crash. */
  readonly after: number;
}

/** The place of a crash inside a handler, in a form that a new log line does not move. */
export type ActionPlace = {
  readonly handler: string;
  /** How many effects other than log lines, facts and goals are applied before the crash. */
  readonly actions: number;
  /** How many of the facts and goals before the next action are still recorded. Default: all. */
  readonly facts?: number;
};

/**
 * For a node that is a machine of an app: only the process on the machine dies or starts. The machine stays up, its disk keeps
 * every write, and the orders "kill" and "start" notify it. If the node has several containers, only one container dies: the main
 * container, the named container, or with "any" a container that the seed chooses.
 */
export type ProcessOnly = "process" | { readonly container: string };

/**
 * What is wrong with a disk while a fault lasts.
 *
 * - unreadable: reads fail.
 * - full: writes fail.
 * - unsyncable: the syncs of an app fail.
 * - slow: a sync takes longer.
 * - lies: a sync has no effect.
 * - tears: a crash tears the last unsynced write, even a write to a record.
 * - drops: a crash loses every unsynced write.
 * - keeps: a crash loses no write.
 *
 * With `beyond`, the fault applies even if it destroys more than the protocol tolerates.
 */
export type DiskFault =
  | { readonly kind: "unreadable" | "full" | "unsyncable" | "drops" | "keeps" }
  | { readonly kind: "slow"; readonly extraUs: number }
  | { readonly kind: "lies" | "tears"; readonly beyond: boolean };

/** `record`: a part of the file's path. */
export interface FileDamage {
  readonly how?: "flip" | "zero" | "truncate" | undefined;
  readonly record?: string | undefined;
  readonly beyond?: boolean | undefined;
}

/** Which clocks of a node stand still. */
export type Clocks = "wall" | "stop-watch" | "both";

/** The versions of the nodes in a scenario with `old`. */
export interface Versions {
  /** Twice the number of finished steps of rollouts, plus one while a step is in progress. */
  readonly stage: number;
  /** The version with which the node's next process starts. */
  of(node: NodeId): Version;
  /** The selectors `old` and `new`: a server that runs this version. */
  select(version: string): NodeId | undefined;
  /** Whether the node is a database or another service, which a rollback leaves as it is. */
  isService(node: NodeId): boolean;
  /** Begins the rollout, once the earlier rollouts have finished. */
  rollOut(id: FaultId, rollout: Rollout): void;
}

/**
 * The simulated cluster, as faults use it. Faults may overlap: each change is made and undone under the fault's id, and lasts as
 * long as any fault requires it. The cluster counts the effects of each fault, such as a message that was dropped, or a skewed
 * clock that was read. A fault calls `effect` only for what the cluster cannot observe.
 */
export interface FaultTarget {
  readonly nowUs: number;
  /** When the plan heals the faults, if that is known. */
  readonly plannedHealUs?: number | undefined;
  readonly servers: readonly NodeId[];
  readonly clients: readonly NodeId[];
  /** The monitor of `observe`, which is neither a server nor a client. */
  readonly monitor?: NodeId | undefined;
  role(node: NodeId): string;
  /** The node that a selector of the protocol names now. */
  select(selector: string): NodeId | undefined;

  cut(id: FaultId, link: Link): void;
  uncut(id: FaultId, link: Link): void;
  /**
   * Messages wait at the end of the link. They are delivered in order of arrival when no fault holds the link any more. `types`:
   * only messages of these types.
   */
  hold(id: FaultId, link: Link, types?: readonly string[]): void;
  release(id: FaultId, link: Link): void;
  /** Adds delay, loss or duplication to a link, until `restoreLink`. */
  degradeLink(id: FaultId, link: Link, change: LinkChange): void;
  restoreLink(id: FaultId, link: Link): void;
  gate(id: FaultId, link: Link, gate: LinkGate): void;
  /** The messages that waited are delivered in order of arrival, unless another fault keeps them. */
  ungate(id: FaultId, link: Link): void;

  /**
   * The server goes down or is cut off from all other nodes, permanently: no fault and no heal brings it back. The server is
   * spared if membership changes have left too few members to work without it, unless `beyond` is set. With "stopped", the
   * server's process is ending and is not started again.
   */
  abandon(id: FaultId, node: NodeId, how: "down" | "cut-off" | "stopped", beyond?: boolean): void;
  /** Whether the server has been abandoned. */
  isGone?(node: NodeId): boolean;

  isUp(node: NodeId): boolean;
  isPaused(node: NodeId): boolean;
  /** Whether the system under test has asked for a period without faults, and that period is in progress. */
  readonly isQuiet?: boolean;
  /** Whether a server is up and takes requests. If this method is absent, a server takes requests as soon as it is up. */
  isReady?(node: NodeId): boolean;
  /** Only in a run of an app. */
  readonly orchestrator?: Orchestrator | undefined;
  /** Only in a run of an app with pages. */
  readonly browsers?: Browsers | undefined;
  /** Only the HTTP stubs of an app are affected by these faults. */
  readonly stubs?: Pick<StubFaults, "set"> | undefined;
  /** Only in a scenario whose members change. */
  readonly operator?: MembershipTarget | undefined;
  /** Only in a scenario with `old`. */
  readonly versions?: Versions | undefined;
  /**
   * Drops the node's object, and a random part of the writes that were not synced. False when the node is down already. `only`: see
   * ProcessOnly.
   */
  crash(id: FaultId, node: NodeId, only?: ProcessOnly): boolean;
  restart(id: FaultId, node: NodeId, only?: ProcessOnly): boolean;
  /**
   * Sends SIGTERM to the process of an app, and kills the process if it is still running after `graceUs`. Returns false if no
   * process is running. `then` is called when the process has ended; its argument says whether this fault ended the process and
   * so has to restart it. A process that ends after the heal is restarted immediately.
   *
   * Without `graceUs`, a container uses its configured grace period. With `recreates`, the next process gets a new container, as
   * it always does in a pod.
   */
  terminate(id: FaultId, node: NodeId, graceUs: number | undefined, then: (isOwn: boolean) => void, recreates?: boolean): boolean;
  /**
   * Like `terminate`, for a container whose dependency is recreated. After `restart`, the platform makes the container wait for
   * that dependency.
   */
  stopDependent?(id: FaultId, node: NodeId, then: (isOwn: boolean) => void): void;
  /**
   * Empties the disk of a node that is down, which counts as an effect if it held anything. Like all faults that destroy durable state it
   * stays within the protocol's tolerance, unless `beyond` is set.
   */
  wipe(id: FaultId, node: NodeId, beyond?: boolean): void;
  /** Makes the node's disk fail in this way, until `removeDiskFault`. */
  addDiskFault(id: FaultId, node: NodeId, defect: DiskFault): void;
  removeDiskFault(id: FaultId, node: NodeId): void;
  /** Damages one durable entry, in this record or log, or anywhere. Each read of the entry counts as an effect. */
  rot(id: FaultId, node: NodeId, beyond: boolean, record?: string): void;
  /** Whether `damageFile` takes the place of `rot` on this node. */
  hasDamagedFiles?(node: NodeId): boolean;
  /** Whether the tolerance allows damage to this node's disk. */
  mayDamage?(node: NodeId, beyond: boolean): boolean;
  /** Changes bytes of a file on a machine that is up, which counts as an effect. */
  damageFile?(id: FaultId, node: NodeId, damage: FileDamage): void;
  /** Crashes the node and sets its disk back by `ageUs`. False, without any effect, when nothing would be lost. */
  rollBack(id: FaultId, node: NodeId, ageUs: number, beyond: boolean): boolean;
  /** Makes disks keep their history from now on. `rollBack` needs this history, and cannot go back beyond its start. */
  rememberDisks(): void;
  /**
   * Closes the connection between two servers, if there is one. An end that does not learn of it (see `Heard`) keeps sending
   * without effect. Between machines of an app this method resets all connections, including the connections of clients.
   */
  disconnect(id: FaultId, first: NodeId, second: NodeId, heard: Heard): void;
  /** Crashes the node between two effects of the next handler that fits, and then calls `then`. */
  armCrash(id: FaultId, node: NodeId, where: CutCondition | CutPlace | ActionPlace, then: () => void, only?: ProcessOnly): void;
  disarmCrash(id: FaultId, node: NodeId): void;
  /** Counts that this fault has kept a device from starting. The returned function lets the device start. */
  delayStart?(id: FaultId, node: NodeId): () => void;
  pause(id: FaultId, node: NodeId): void;
  resume(id: FaultId, node: NodeId): void;
  /**
   * Gives an order to a node that is up; a paused node receives the order when it is resumed. The order counts as an effect when
   * the node receives it. The default client accepts only `resubmits`, which count when the client sends something. A protocol's
   * own clients take no orders.
   */
  operate(id: FaultId, node: NodeId, order: string): void;
  /** Makes the node's processes consult this rule at each delay point. Undefined removes the rule. */
  delayGoroutines?(id: FaultId, node: NodeId, rule: DelayRule | undefined): void;
  /** Each event keeps the node busy for `extraUs`. */
  slow(id: FaultId, node: NodeId, extraUs: number): void;
  unslow(id: FaultId, node: NodeId): void;
  /** Makes a server byzantine; clients never are. It counts as an effect when a node handles a message that was changed or sent again. */
  lie(id: FaultId, node: NodeId, lie: Lie): void;
  stopLying(id: FaultId, node: NodeId): void;

  /** Shifts the wall clock permanently. To undo it, shift it back. `between`: not now, but between two readings in one handler. */
  jumpClock(id: FaultId, node: NodeId, byUs: number, between?: "readings"): void;
  /** Both clocks run at the rate 1 + ppm/1e6 until `undrift`. The drifts of several faults add up. */
  drift(id: FaultId, node: NodeId, ppm: number): void;
  undrift(id: FaultId, node: NodeId): void;
  /** The clocks stand still until `thaw`, and then continue from there. */
  freeze(id: FaultId, node: NodeId, clocks: Clocks): void;
  thaw(id: FaultId, node: NodeId): void;

  /** Calls `action` after this much true virtual time, as a separate event. After the heal, `action` is no longer called. */
  later(afterUs: number, action: () => void): void;
  /** Counts an effect that the cluster cannot observe itself. */
  effect(id: FaultId): void;
  /** A number in 0..2^32-1 that depends only on the seed, the fault and `purpose`, for decisions that are made during the run. */
  draw(id: FaultId, purpose: string): number;
}

/**
 * The time between SIGTERM and SIGKILL unless a scenario or a container specifies another time, in µs. This is also Docker's
 * default.
 */
export const usualGraceUs = 10_000_000;

/** A sync that a fault makes at least this slow has stalled, in µs. A server may stop on purpose then, as after a disk error. */
export const minStallUs = 1_000_000;
