/**
 * A strategy makes the plan of a seed from the one that the scenario generates. The result is an ordinary plan: replay, shrinking and shards
 * need to know nothing of strategies.
 *
 * A strategy makes some schedules more likely, but allows no new ones. It may leave out, move and regenerate faults with `every`, and choose
 * delays within the limits of the network. It may pause the workload. Faults at a given time or moment stay. Only the faults of `tolerated` may get other durations.
 */

import type { ContainerTraits, Params, Traits } from "../../faults/fault.ts";
import type { NodeId, Order } from "../../protocol.ts";
import type { Observer } from "../../sim/index.ts";
import type { Costs } from "../../sim/servers/activity.ts";
import type { MaintenanceKind } from "../../workloads/servers/maintenance.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { DisruptionPlan, Plan, Scenario } from "../../worlds/scenario.ts";
import type { ServiceTraffic } from "../../worlds/servers/services.ts";
import type { EventCounts } from "./census.ts";
import type { Chance } from "./chance.ts";

/** Generates single parts of a scenario's plans. Search strategies compose their own plans from them. */
export interface PlanSource {
  /** Generates operations for these clients. `settings` replaces the scenario's own workload settings. */
  operations(next: () => number, clients: readonly NodeId[], settings?: unknown): readonly PlannedOperation[];
  /** Generates other parameters (target, size, shape) for an occurrence of the fault item with this id. */
  params(next: () => number, item: string): Params;
  /** These parameters of an occurrence, with each amount at the nearer end of the item's range. */
  extreme(item: string, params: Params): Params;
  /** These parameters of an occurrence without these nodes. Undefined if the fault would then do nothing. */
  without(item: string, params: Params, nodes: ReadonlySet<NodeId>): Params | undefined;
  /** Generates another duration for it. Undefined for a fault without a duration. */
  lasting(next: () => number, item: string): number | undefined;
  /** Whether its fault happens at one moment. Any other fault without a duration lasts until the heal. */
  isMomentary(item: string): boolean;
}

/** What the dry run has shown of how the servers work together. Times are in µs. */
export interface Replication {
  /** The server that writes depend on most. */
  readonly leader: NodeId | undefined;
  /** How long writes fail when it is cut off. Undefined if they do for good. */
  readonly failoverUs: number | undefined;
  readonly writeUs: number;
  /** The servers that only pass the requests of clients on. */
  readonly proxies: readonly NodeId[];
  /** Whether several servers take part in each write. */
  readonly isReplicated: boolean;
  /** Whether some writes do without the leader. */
  readonly hasShards: boolean;
  /** The servers of which one may stay away for good. Empty without `supports: [failover]`. */
  readonly losses: readonly NodeId[];
  /** How long writes failed when only the leader was cut off, and whether they did for good. Neither is set if it was not cut off. */
  readonly leaderOutageUs: number | undefined;
  readonly needsLeader: boolean;
  /**
   * Set if the leader's outage is left to the first standard disruption, so that `failoverUs` and those two say nothing yet. `othersUs`: how long
   * writes fail without another server, and undefined if they do for good.
   */
  readonly untimed?: { readonly othersUs: number | undefined };
  /** See `DisruptionPlan`, `ReactivePlan` and `Findings`. */
  readonly leaders: DisruptionPlan["leaders"];
  readonly stores: readonly NodeId[];
  readonly indispensable: Readonly<Record<NodeId, string>>;
  readonly unnamed?: readonly NodeId[];
  /** With `services`: the servers that get the requests of clients, directly or through a Service. */
  readonly fronts?: readonly NodeId[];
  /** With `services`: the jobs, whose containers have ended without any fault. */
  readonly finished?: readonly NodeId[];
  /** With `services`: the servers that listen. */
  readonly listeners?: readonly NodeId[];
  /** It is measured if there are several `services`. */
  readonly traffic?: ServiceTraffic | undefined;
}

/** What the single dry run of Linux servers has shown. */
export interface Measurements {
  readonly costs?: Costs | undefined;
  readonly replication?: Replication | undefined;
  /** The servers that run the same programs. */
  readonly groups: readonly (readonly NodeId[])[];
  /** The time from when all servers listened until the app was ready, in µs. */
  readonly formingUs: number;
  /** Whether its clients perform single requests, which a run can send and time. Test commands and programs that end do not. */
  readonly hasRequests: boolean;
}

/** What a strategy may know of the scenario. */
export interface PlanContext {
  readonly scenario: Scenario;
  readonly source: PlanSource;
  /** The servers at which no fault is aimed. */
  readonly unharmed?: readonly string[] | undefined;
  /** See `devices` of Cluster. */
  readonly devices?: readonly NodeId[] | undefined;
  /** The servers that are tabs of a browser. */
  readonly tabs?: readonly NodeId[] | undefined;
  /** The servers that run containers. */
  readonly containers?: ReadonlyMap<NodeId, ContainerTraits> | undefined;
  /** The maintenance operations that a built-in client performs. */
  readonly builtInMaintenance?: Readonly<Record<string, MaintenanceKind>> | undefined;
  /** The traits of the fault with this word. Strategies classify the scenario's faults by traits instead of by name. */
  traits(fault: string): Traits;
  /** By role: how many servers may stay away for good. */
  readonly survivesWithout: Readonly<Record<string, number>>;
  /**
   * Whether the nodes are programs with connections. Their time-outs turn a longer outage or a series of losses into errors that the
   * scenario's own faults cannot cause.
   */
  readonly usesTcp?: boolean;
  /** Whether the nodes are processes, whose settings a strategy cannot vary. */
  readonly hasProcesses?: boolean;
  /** See `Workload`. */
  readonly needsOverlap?: boolean;
  /** Whether the plan's operations begin at their times, and no script or command decides that. */
  readonly hasTimedOperations?: boolean;
  /** It is true if the scenario tests an HTTP service by its URL. */
  readonly isHttpService?: boolean;
  /** For Linux servers: whether any has had several threads or processes in the dry run. */
  hasThreads?(): boolean;
  /** Undefined unless the system has a single dry run. */
  measurements?(): Measurements | undefined;
  /** Their `replication` without `untimed`, which may take a run. `hasDisruptions`: the first seeds have the standard disruptions. */
  timedReplication?(hasDisruptions: boolean): Replication | undefined;
  /** Only for an app with `supports: [failover]`: the servers of which one may stay away. It replaces `survivesWithout`. */
  readonly losses?: (() => readonly NodeId[]) | undefined;
  /** How long the system may take to get ready, in µs. A plan may begin earlier. */
  startUpUs(): number;
  /** Whether a message may overtake an earlier one on the same link. */
  readonly allowsReordering?: boolean;
  readonly ignoresWallClock: boolean;
  /** The protocol's orders, by name. */
  readonly orders: Readonly<Record<string, Order>>;
  /** The protocol's handlers and effects. Computed on the first call, from a few planning runs of the correct protocol. */
  counts(): EventCounts;
  /** Returns the result of `measure`, which is kept like that of `counts`. */
  idleScale?(measure: () => IdleScale): IdleScale;
  /** Runs a plan under a seed's network, with the code that is under test. */
  observe(seed: number, plan: Plan, observer: Observer): void;
  /** Like `observe`, but without a planted bug, so that runs with and without it get the same plan and can be compared. The run may end at `untilUs`. */
  observeWithoutBug(seed: number, plan: Plan, observer: Observer, untilUs?: number): void;
}

/** Whether the nodes are processes that exchange messages, as Maelstrom's do. */
export function isProgram({ hasProcesses, usesTcp }: PlanContext): boolean {
  return hasProcesses === true && usesTcp !== true;
}

/** Transforms the plan that the scenario generates for this seed. */
export type Transform = (plan: Plan, chance: Chance, seed: number) => Plan;

/** Called once per scenario. */
export type Strategy = (context: PlanContext) => Transform;

/** What it costs to let the system idle. See idle-scale.ts. */
export interface IdleScale {
  /** The longest idle time that costs no more than this many runs without faults, in µs. */
  affordableUs(runs: number): number;
  /** The times for which nodes have set timers, in µs. A machine shows only the time until its next one. */
  readonly timersUs: readonly number[];
}
