/** The `World` interface: runs a plan and returns a recording. Its `policy` names the kind of its systems. */

import type { Recording, WorldKind } from "../check/checkers/recording.ts";
import type { ContainerTraits, Fault } from "../faults/fault.ts";
import type { Observation } from "../observations/observation.ts";
import type { Invariant, Mutant, NodeId, Protocol, Tolerance } from "../protocol.ts";
import type { Budgets, Cluster, MomentWord, Mutation, MutationSiteCollector, Observer } from "../sim/index.ts";
import type { Stop } from "../sim/model/budgets.ts";
import type { StaleWrites } from "../sim/tasks/stale-writes.ts";
import type { RunDriver } from "../workloads/run-driver.ts";
import type { Workload } from "../workloads/workload.ts";
import type { Consent, StartProblem } from "./consent.ts";
import type { DrivenRun } from "./drivers/driven-run.ts";
import { type Policy, policies } from "./policy.ts";
import type { PurposeOptions } from "./purpose.ts";
import { askedRole, type Findings, type OldVersion, type Plan, type Scenario } from "./scenario.ts";
import type { ServerOptions, ServerSetup, ServerSystem, ServerWorld } from "./servers/world.ts";

/** See `OldVersion`. */
export type VersionComparison = Partial<
  Pick<OldVersion, "services" | "migrated" | "notes" | "unchanged" | "kept" | "jobs" | "removedJobs">
>;

/** What a scenario adds to the comparison of two versions. */
export interface VersionContext {
  /** Whether it gives them different options or variables. */
  readonly hasOtherEnv: boolean;
}

export type { ContainerTraits };

export interface World extends ServerWorld {
  /** For a world of real processes: why this scenario's processes cannot start here. It starts none of the user's programs. */
  findStartProblem?(start: Pick<Setup, "scenario" | "old" | "consent">): StartProblem | undefined;
  /** The key by which scenarios name its systems. */
  readonly runs: WorldKind;
  /**
   * What its nodes are.
   * - "handlers": those of a protocol, with options, a visible state, typed messages and named disk records.
   * - "processes": programs with environment variables and files, which exchange the simulator's messages.
   * - "machines": such processes with TCP and signals, named by their roles. They show only facts, load the user's packages, and do
   *   not declare how many servers they can lose. Their own client code can perform any workload.
   */
  readonly nodeKind: "handlers" | "processes" | "machines";
  /** The roles that run the user's JavaScript in the simulation. Their servers start at different times, and their code can be mutated. */
  readonly nodeJsRoles?: readonly string[];
  /** The kind of its systems, and their traits. */
  readonly policy: Policy;
  /** A simulated monitor can scrape its nodes, as `observe` requires. */
  readonly supportsMonitor?: true;
  /** The time to settle, unless a scenario states one. */
  readonly settleUs?: number;
  /**
   * Whether a plan and a seed always give the same recording. If not, no digest is compared, no run is made only to plan or explain
   * another, and a failure is reported with the trace of the very run that failed.
   */
  readonly repeats: boolean;
  /** What an upgrade from `old` involves under this workload, or why it cannot be tested. Absent if the world cannot run two versions. */
  compareVersions?(old: System, workload: string, context: VersionContext): VersionComparison | string;
  /** These roles only run to their end when the system is installed, so a later version may lack them. */
  readonly jobRoles?: readonly string[];
  /** The moments that its faults can wait for; default: all. */
  readonly moments?: readonly MomentWord[];
  /** Why the nodes of this role cannot get the fault of this word, and what to write instead; undefined when they can. */
  refuses(fault: string, role: string): string | undefined;
  /** Runs a plan. `seed` decides what the plan leaves open, such as delays. A world that must wait blocks its thread. */
  run(setup: Setup, plan: Plan, seed: number, options: WorldOptions): PlayedRecording;
}

export interface PlayedRecording extends Recording {
  /** For a reactive plan: the ordinary one that repeats its run, with the times at which things really happened. */
  readonly playedPlan?: Plan;
  /** What the director of a reactive plan has measured, such as the table of disruptions. */
  readonly findings?: Findings | undefined;
}

/** What holds for an app both in the simulator and as real processes. */
export const appCapabilities = {
  runs: "app",
  nodeKind: "machines",
  policy: policies.app,
} as const satisfies Partial<World>;

/** A system under test. Without a world of its own, it is a protocol in the simulator. */
export interface System extends Protocol, ServerSystem {
  readonly world?: World;
  /** Whether its servers are devices, at which the operations of any workload are made. See `localRequests` of ClusterOptions. */
  readonly hasLocalRequests?: boolean;
  /** Notes on how it was set up, such as the migrations that were applied. Reports show them. */
  readonly notes?: readonly string[];
  /** What was observed when it was set up. Every run has these observations. */
  readonly observations?: readonly Observation[];
  /** Why it cannot run on this computer, and what to do about that. Its scenarios are then skipped, which with `isError` is no pass. */
  readonly unavailable?: { readonly reason: string; readonly isError: boolean } | undefined;
  /** Loads what only its runs need, such as a database engine. A thread must await this once before it makes a run. */
  load?(): Promise<void>;
}

/** A system whose nodes are programs. Its world starts them, so it states none of what only protocols have. */
export function programsIn(
  world: World,
  system: Pick<System, "name" | "description" | "roles" | "client"> & Partial<System>,
): System {
  const create = (): never => {
    throw new Error(`the nodes of ${system.name} do not run in the simulator`);
  };
  const none = { workloads: [], invariants: [], mutants: [] };
  return { ...none, transport: "datagram", tolerates: () => ({ wiped: 0 }), create, ...system, world };
}

/** A scenario with everything that it names looked up. */
export interface Setup extends ServerSetup {
  readonly scenario: Scenario;
  /** The system under test, of any kind. */
  readonly protocol: System;
  /** The system that `scenario.old` names. */
  readonly old?: System | undefined;
  /** Given if real processes may start without a sandbox. */
  readonly consent?: Consent | undefined;
  readonly mutant: Mutant | undefined;
  /** The scenario's, if it names one. */
  readonly mutation: Mutation | undefined;
  readonly workload: Workload;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly invariants: readonly Invariant[];
}

/** Called before each event, for the watchdog in another thread. */
export type Heartbeat = (event: number, node: number, atUs: number) => void;

/** Lets the caller of a run add a driver to it. */
export interface DriverFactory {
  /** Whether a script replaces the plan's operations and the final requests. Such a run only serves to judge or plan another. */
  readonly isScripted?: true;
  /** Returns the hooks that replace those of `inner`. A hook may call the hook that it replaces, and add steps before or after it. */
  create(setup: Setup, run: DrivenRun, inner: RunDriver): Partial<RunDriver>;
}

/** A world outside the simulator needs to follow only `beat`. */
export interface WorldOptions extends PurposeOptions, ServerOptions {
  /** Default: the plan and the workload drive the run. */
  readonly driver?: DriverFactory | undefined;
  /** Whether the recording must have its trace, samples and states. */
  readonly trace?: boolean;
  readonly budgets?: Budgets;
  /** Whether a trace names the lines of protocol code that its effects come from; default true. */
  readonly sites?: boolean;
  /** Whether a trace keeps what nodes show of their state; default true. */
  readonly states?: boolean;
  readonly beat?: Heartbeat;
  /** Ends the run before the handler of this event, with a violation of the contract: that handler is known not to return. */
  readonly halt?: Pick<Stop, "check" | "sentence" | "code" | "data"> & { readonly event: number };
  /** Called before each handler, with the cluster; it may change the cluster's chance from there on. */
  readonly step?: (event: number, cluster: Cluster) => void;
  /** Called after each handler, also when no trace is kept. */
  readonly observer?: Observer | undefined;
  /** For a protocol: watches what its handlers read and write. It needs a trace. */
  readonly staleWrites?: StaleWrites | undefined;
  /** Records what the nodes send, write and set, as places where bugs can be planted. */
  readonly survey?: MutationSiteCollector | undefined;
  /** The bug that is planted in the nodes, instead of the scenario's own, if any. */
  readonly mutation?: Mutation | undefined;
}

/** The transport between the servers of a scenario. */
export function transportOf(
  { transport }: Protocol,
  { hasReliableLinks }: Pick<Scenario, "hasReliableLinks">,
): Protocol["transport"] {
  return hasReliableLinks === true ? "stream" : transport;
}

/** Servers that are members of the group from the start. */
export function memberCount({ servers }: Scenario): number {
  return servers.filter(({ spare }) => spare === undefined).length;
}

/** The initial members of the role that takes the requests. */
export function askedServers({ servers, policy }: Pick<Scenario, "servers" | "policy">): readonly NodeId[] {
  const asked = askedRole({ servers, policy });
  return servers.filter(({ role, spare }) => role === asked && spare !== true).map(({ id }) => id);
}

/** How much lost state the protocol tolerates during this plan, when orders have made a group of `members` as small as they can. */
export function toleranceDuring({ protocol, scenario }: Setup, { faults }: Plan, members = memberCount(scenario)): Tolerance {
  const shrinksGroup = ({ params }: Plan["faults"][number]): boolean =>
    typeof params["order"] === "string" && protocol.orders?.[params["order"]]?.shrinks === true;
  return toleranceOf(protocol, scenario, Math.max(1, members - faults.filter(shrinksGroup).length));
}

/** The tolerance of a system with so many members in all. With `supports: [damaged-files]`, it includes a minority of its first role. */
export function toleranceOf(
  protocol: Protocol,
  { toleratesDamage, servers }: Pick<Scenario, "toleratesDamage" | "servers">,
  members: number,
): Tolerance {
  const tolerance = protocol.tolerates(members);
  if (toleratesDamage !== true) return tolerance;
  const ofOtherRoles = servers.filter(({ role }) => role !== protocol.roles[0]!.name).length;
  return { ...tolerance, damaged: Math.max(0, Math.ceil((members - ofOtherRoles) / 2) - 1) };
}

/** Whether `bit-rot` changes the bytes of the system's own files. Otherwise it makes a whole record or file unreadable. */
export function hasDamagedFiles({ world }: System, { toleratesDamage }: Pick<Scenario, "toleratesDamage">): boolean {
  const isSimulatedApp = world?.runs === "app" && world.isLive !== true;
  return isSimulatedApp && (world.hasCompleteServers ?? toleratesDamage) === true;
}

/** By role: how many servers may stay away for good. `counts`: the members of each role. `supports: [failover]` claims a minority. */
export function survivalOf(
  protocol: Protocol,
  { options, toleratesFailover }: Pick<Scenario, "options" | "toleratesFailover">,
  counts: Readonly<Record<string, number>>,
): Readonly<Record<string, number>> {
  if (toleratesFailover !== true) return protocol.survivesWithout?.(counts, options) ?? {};
  return Object.fromEntries(Object.entries(counts).map(([role, count]) => [role, Math.max(0, Math.floor((count - 1) / 2))]));
}
