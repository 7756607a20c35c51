/** The `Fault` interface: its schema, how it is generated, and how it begins and ends. Each fault has its own file. */

import type * as fc from "fast-check";
import type { z } from "zod";
import type { Code } from "../codes.ts";
import type { Byzantine, NodeId, Tolerance } from "../protocol.ts";
import type { ActionPlace, CutPlace, FaultTarget } from "../sim/model/fault-target.ts";
import type { EffectRoutes } from "../sim/servers/stubs.ts";
import type { MomentWord } from "../sim/trace/moments.ts";

/** What faults and the planner must know about a node that runs containers. */
export interface ContainerTraits {
  /** The service or workload of which the node is a replica. */
  readonly service?: string;
  /** Whether a rollout starts the node's replacement before it stops the node. */
  readonly hasSurge?: boolean;
  /** The settings that no container of the pod has, and that help a rollout to avoid dropping requests. */
  readonly lacksForRollout?: readonly ("preStop delay" | "readiness probe")[];
  /** Whether the node's platform restarts and recreates all replicas of the service at the same time. */
  readonly stopsWithReplicas?: boolean;
  /** The containers that Compose restarts together with this container, because they depend on it with `restart: true`. */
  readonly dependents?: readonly NodeId[];
  /** Whether one of the `dependents` waits until this container is healthy. */
  readonly isHealthAwaited?: boolean;
  /** Whether only an autoscaler asks for this pod. */
  readonly isAutoscaled?: boolean;
  /** The names of the containers that keep running. */
  readonly names: readonly string[];
  /** The maximum duration of an orderly stop with the node's own grace period, in µs. */
  readonly longestStopUs: number;
  /** Whether the node can write to a volume that outlives the fault `recreate`. */
  readonly hasVolume: boolean;
  /** Whether every orderly stop replaces the node, as happens to a pod. `persistence` then includes the fault `recreate`. */
  readonly isReplacedAtStop: boolean;
  /** Containers have the same value if Docker may give them each other's addresses. */
  readonly addressPool?: string | undefined;
  /**
   * If a controller rolls the node out: its position in the rollout, from 0. The next node then stops when this node is ready.
   */
  readonly rolloutPlace?: number | undefined;
  /** How long the controller requires the node to be ready before the next node stops, in µs. */
  readonly minReadyUs?: number | undefined;
  /** If the node's platform restarts a container that hangs: the maximum time until that restart, in µs. */
  readonly longestHangUs?: number | undefined;
}

/** The cluster as it is known before a run. Targets and shapes are generated from it. */
export interface Cluster {
  readonly servers: readonly { readonly id: NodeId; readonly role: string }[];
  readonly clients: readonly NodeId[];
  /** Servers that targets such as "any" and "all" leave out, because they are jobs or part of the test. */
  readonly unharmed?: readonly NodeId[] | undefined;
  /** The servers that get their operations locally. Absent if unknown. */
  readonly devices?: readonly NodeId[];
  /** Servers that only stand for a route of the clients, such as a ClusterIP. A partition puts them on the first client's side. */
  readonly relays?: readonly NodeId[] | undefined;
  /** The monitor of `observe`. It is neither server nor client, so a fault can target it only by name. */
  readonly monitor?: NodeId | undefined;
  /** The nodes of each zone. They share a location, and so may fail together. */
  readonly zones?: Readonly<Record<string, readonly NodeId[]>>;
  /** The tabs of each profile of a browser. Absent if unknown. */
  readonly profiles?: Readonly<Record<string, readonly NodeId[]>>;
  /** The effects of each HTTP stub that has any. Absent if unknown. */
  readonly stubs?: Readonly<Record<NodeId, EffectRoutes>>;
  /** Names of the protocol's selectors. */
  readonly selectors: readonly string[];
  /** The protocol's transport, if known. Some faults apply to only one transport. */
  readonly transport?: "datagram" | "stream";
  /** Whether the cluster's nodes, including the clients, communicate over TCP. */
  readonly usesTcp?: boolean;
  /** Only in a scenario with `old`. `services`: the nodes that seedquake provides, which an upgrade does not restart. */
  readonly versions?: { readonly services: readonly NodeId[]; readonly unchanged?: readonly NodeId[] };
  /** Whether the cluster's nodes can receive SIGTERM. */
  readonly hasSignals?: boolean;
  /** The servers that run containers. Absent if unknown. */
  readonly containers?: ReadonlyMap<NodeId, ContainerTraits> | undefined;
  /** Whether the scenario has `services`. Containers without a volume are then recreated too. */
  readonly hasServices?: boolean;
  /** Whether an app file submits jobs to those services. Their storage is then tested too. */
  readonly hasOwnJobs?: boolean;
  /** Whether the scenario is explicit. Its faults then do only what they specify. */
  readonly isExplicit?: boolean;
  /** Whether some of the servers are Go programs whose goroutines can be delayed. */
  readonly hasGoroutines?: boolean;
  /** Whether some of the servers are executables, whose threads can be delayed. */
  readonly hasThreads?: boolean;
  /** Whether `bit-rot` changes the bytes of the servers' files. Absent if unknown. */
  readonly hasDamagedFiles?: boolean;
  /** Whether the system does not declare how many servers it can lose. */
  readonly hasUnknownTolerance?: boolean;
  /** Names of the orders that the protocol's nodes understand, where the protocol is known. */
  readonly orders?: readonly string[];
  /** The role whose members change in this scenario, and its spares. False if no role changes; absent if unknown. */
  readonly membership?: { readonly role: string; readonly spares: readonly NodeId[] } | false;
  /** How much durable state may be destroyed, where the protocol is known. */
  readonly bears?: Tolerance;
  /** By role: how many servers may stay unavailable permanently, if the protocol is known. */
  readonly survivesWithout?: Readonly<Record<string, number>>;
  /** The Byzantine faults that the protocol tolerates, if known. */
  readonly byzantine?: readonly Byzantine[];
  /** Whether the protocol has its own clients, and whether it deduplicates requests. Absent if unknown. */
  readonly asking?: { readonly ownClients: boolean; readonly once: boolean };
}

/** Values that a plan may hold: JSON. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };
export type Params = { readonly [key: string]: Json };

/**
 * A named moment in a plan. `by` is the node, role or selector whose events are counted. Without `by`, a "before" or "after"
 * moment counts the events of the fault's target, if the target consists of nodes. Otherwise the events of any node count.
 */
export type PlannedMoment = {
  readonly place: "before" | "after" | "when";
  readonly what: MomentWord;
  readonly name?: string;
  readonly by?: string;
  readonly nth: number;
  /** An occurrence counts only if the node has had no occurrence of the same name for this long. */
  readonly quietUs?: number;
  /** Only occurrences from this time on count. */
  readonly fromUs?: number;
  /** The fault begins this long after the moment. */
  readonly delayUs?: number;
};

/** A fault in a plan, as plain JSON. Everything is generated; only selectors ("leader") remain for the run to resolve. */
export interface PlannedFault {
  /**
   * Unique in the plan, and unchanged when other faults are removed: "lonely-leader" or "crash-1", with ".3" for the third
   * occurrence of a repeating fault.
   */
  readonly id: string;
  /** The fault word: "partition", "crash" ... */
  readonly fault: string;
  readonly atUs: number;
  /** How long the fault lasts. Absent for a fault that is instantaneous (a clock jump) or lasts until the heal. */
  readonly forUs?: number;
  /** The fault begins at this moment instead of at a time. `atUs` is then 0. */
  readonly moment?: PlannedMoment;
  /** The fault's parameters, as its `draw` returned them. */
  readonly params: Params;
}

/** A problem in a fault item that the schema cannot see: the path inside the item, and a whole sentence. */
export interface Problem {
  readonly path: readonly (string | number)[];
  /** The code for `seedquake explain`. Default: "fault-item". */
  readonly code?: Code;
  readonly message: string;
}

/**
 * What a fault does to the cluster. The strategies that search schedules use these traits and never a fault's word, so that a new
 * fault is searched like existing faults with the same traits. Factories such as `crashFault` and `linkFault` set the traits that
 * all faults of their kind share.
 */
export interface Traits {
  /**
   * Nodes go down, lose what is only in memory, and start again. "once": when the fault begins, and until it ends; a strategy may place such
   * a crash before any effect of a node.
   */
  readonly stopsNode?: "once" | "repeatedly";
  /** Nodes get new containers, which keep only their volumes. */
  readonly recreatesNode?: true;
  /** The fault applies only to the tabs of a browser. */
  readonly needsTabs?: true;
  /** Nodes change between the old and the new version. */
  readonly changesVersion?: true;
  /** The operator adds or removes servers. */
  readonly changesMembers?: true;
  /**
   * Servers stay unavailable after the heal. The fault's parameters list the servers in `nodes`, or name one server by a
   * selector.
   */
  readonly removesNodes?: true;
  /** Nodes lose durable state, in the way that the fault's parameters specify. */
  readonly destroysState?: true;
  /** File calls fail with an error. */
  readonly failsCalls?: "reads" | "writes" | "syncs";
  /** Syncs take longer. */
  readonly stallsSyncs?: true;
  /** Some nodes cannot reach other nodes for a while. Messages that are sent meanwhile are lost. */
  readonly isolatesNode?: true;
  /** Messages arrive later than the network alone would deliver them, or are handled later. */
  readonly delaysMessages?: true;
  /**
   * Messages on links wait until the fault ends, and arrive then. The fault's parameters have the type `Links`. Strategies may
   * delay single messages on such links for as long as the fault lasts.
   */
  readonly holdsLinks?: true;
  /** Threads or goroutines wait at the lines that the fault's parameter `pick` chooses, unless the fault has `lines`. */
  readonly delaysGoroutines?: true;
  /** The cluster may need the fault to make progress, so strategies neither omit nor move the fault. */
  readonly keepsSchedule?: true;
  /**
   * A server sends messages other than the messages that its protocol prescribes. The protocol declares whether it tolerates
   * that.
   */
  readonly byzantine?: Byzantine;
  /** The maximum error of a node's timers with these parameters, in parts per million. */
  timerErrorPpm?(params: Params): number;
}

/**
 * A fault. `Item` is its form in the YAML (without name, at, every, for), and `P` its parameters in a plan. `begin`
 * returns an undo function, which the run calls exactly once: after `forUs`, or at the heal.
 */
export interface Fault<Item = unknown, P extends Params = Params> {
  /** The word in the scenario: `partition: leader`. */
  readonly word: string;
  /** One sentence, for the schema's hover text and the reference. */
  readonly doc: string;
  /** What counts as the fault's effect, in words: "a message was really cut". */
  readonly effect: string;
  /** "for": it accepts `for`, and by default lasts until the heal. "moment": it is instantaneous. */
  readonly lasts: "for" | "moment";
  /** What the fault does, for code that chooses among faults. Absent if it has no traits. */
  readonly traits?: Traits;
  /** True if the normal network may do the same. Such a fault breaks nothing and needs no recovery. */
  readonly ordinary?: true;
  /** Generates the duration for an item without `for`. If absent, the fault lasts until the heal. */
  usualForUs?(item: Item): fc.Arbitrary<number>;
  /**
   * When `forUs` starts: at the fault's beginning (default), or at its effect. "effect" is for a fault that may have to wait for
   * its moment, such as a crash between two effects. Such a fault receives `forUs` in `begin` and ends by itself; the run calls
   * its undo function only at the heal.
   */
  readonly forFrom?: "begin" | "effect";
  /** For `forFrom: "effect"`: whether these parameters are an exception, so that the run ends the fault `forUs` after its beginning. */
  endsAfterFor?(world: FaultTarget, params: P): boolean;
  /** A strict zod object: the fault word itself (the target) and the fault's own options, each with .describe(). No transforms. */
  readonly schema: z.ZodType<Item>;
  /** Checks an item against the cluster (unknown node, reversed range, impossible number). */
  check(item: Item, cluster: Cluster): readonly Problem[];
  /** Fills in fixed defaults instead of random values, for an item that names its moment or is part of an explicit plan. */
  exact?(item: Item): Item;
  /** Everything that can be generated before the run, as plain JSON in the plan. Shapes become explicit names here. */
  draw(item: Item, cluster: Cluster): fc.Arbitrary<P>;
  /** Returns the generated parameters with each amount moved to the nearer end of the range that the item specifies. */
  extreme?(item: Item, params: P): P;
  /**
   * The plan's parameters written back in the scenario's language, so that a counterexample is a scenario. draw(explicit(p)) gives p again.
   * An item that will be read again needs `cluster`, because defaults may depend on it.
   */
  explicit(params: P, cluster?: Cluster): Item;
  /** Simpler variants to try when shrinking, simplest first: fewer targets, smaller numbers, a hold instead. May be empty. */
  simpler(params: P, cluster: Cluster): readonly { readonly fault: string; readonly params: Params }[];
  /**
   * Returns the parameters without these nodes, which the shrinker has removed. Returns undefined if the fault has nothing left
   * to do.
   */
  without(params: P, gone: ReadonlySet<NodeId>): P | undefined;
  /** For a crash between two effects: parameters that name the place where it fell, so that a counterexample is exact. */
  pin?(params: P, place: CutPlace | ActionPlace): P;
  /**
   * For parameters that name such a place: returns parameters for the neighbouring places. Returns an empty list for other
   * parameters.
   */
  unpin?(params: P): readonly P[];
  /** For a fault that chooses source lines during the run: parameters that name the lines or the threads that it has delayed. */
  pinLines?(params: P, lines: readonly string[], threads?: readonly string[]): P;
  /** Called once before the run, so that the world can start recording what the fault needs. */
  prepare?(world: FaultTarget, params: P): void;
  begin(world: FaultTarget, id: string, params: P, forUs?: number): () => void;
}

/** Whether the fault stops nodes once, with no more disk damage than an ordinary crash. */
export function isCrash({ stopsNode, destroysState }: Traits): boolean {
  return stopsNode === "once" && destroysState !== true;
}

/** Whether a node is down, cut off or has its messages delayed during the fault. */
export function hindersNode(traits: Traits): boolean {
  return isCrash(traits) || traits.isolatesNode === true || traits.delaysMessages === true;
}

/** Whether a fault with these traits keeps a node out of reach for a time, and may be moved by the search. */
export function isOutage(traits: Traits = {}): boolean {
  return traits.keepsSchedule !== true && hindersNode(traits);
}
