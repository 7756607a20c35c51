/** The `World` interface: runs a plan and returns a recording. Its flags say what it offers, and its `policy` how its runs are planned and explained. */

import type { CodePlace } from "../check/checkers/code-events.ts";
import type { Recording, WorldKind } from "../check/checkers/recording.ts";
import type { Script } from "../check/checkers/reruns.ts";
import type { Legacy } from "../compat/formats.ts";
import { latestFormat, legacyOf } from "../compat/formats.ts";
import type { ContainerTraits, Fault } from "../faults/fault.ts";
import type { Invariant, Mutant, Protocol, Tolerance } from "../protocol.ts";
import type { Budgets, Cluster, MomentWord, Mutation, MutationSiteCollector, Observer } from "../sim/index.ts";
import type { Stop } from "../sim/model/budgets.ts";
import type { CodeMap } from "../sim/servers/activity.ts";
import type { CommandCatalog } from "../sim/servers/commands.ts";
import type { Healthy } from "../sim/servers/health.ts";
import type { Routing } from "../sim/servers/roles.ts";
import type { Variables } from "../text/secrets.ts";
import type { MaintenanceKind } from "../workloads/servers/maintenance.ts";
import type { Workload } from "../workloads/workload.ts";
import { type Policy, policies } from "./policy.ts";
import type { PurposeOptions } from "./purpose.ts";
import type { Findings, Format, OldVersion, Plan, Scenario } from "./scenario.ts";
import type { ShortWait } from "./servers/short-wait.ts";
import type { Director } from "./servers/stage.ts";

/** See `OldVersion`. */
export type VersionComparison = Partial<Pick<OldVersion, "services" | "migrated" | "notes" | "unchanged" | "kept">>;

/** What a scenario adds to the comparison of two versions. */
export interface VersionContext {
  readonly legacy: Legacy;
  /** Whether it gives them different options or variables. */
  readonly hasOtherEnv: boolean;
}

export type { ContainerTraits };

export interface World {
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
  /** The disk model of all its machines, unless a scenario selects one; default strict. */
  readonly diskModel?: "ext4";
  /** The roles whose processes are Go programs with delay points. */
  readonly goRoles?: readonly string[];
  /** The roles that are executables, whose threads can be delayed. */
  readonly executableRoles?: readonly string[];
  /** The roles whose servers a replay can stop for a debugger or a shell. */
  readonly inspectableRoles?: readonly string[];
  /** By role: the names of its nodes, where a compose file fixes them. */
  readonly nodeNames?: ReadonlyMap<string, readonly string[]>;
  /** The servers that run containers. */
  readonly containers?: ReadonlyMap<string, ContainerTraits> | undefined;
  /** See `unharmed` of Cluster in faults/fault.ts. */
  readonly unharmed?: readonly string[] | undefined;
  /** See `relays` of Cluster in faults/fault.ts. */
  readonly relays?: readonly string[] | undefined;
  /** The servers that get only these faults, by their words, unless the scenario aims another at them. */
  readonly allowedFaults?: ReadonlyMap<string, readonly string[]> | undefined;
  /** Roles that only run test commands against the others. Their nodes are unharmed too. */
  readonly testerRoles?: readonly string[];
  /** The roles whose servers seedquake provides, such as databases. */
  readonly serviceRoles?: readonly string[];
  /** Its nodes are Linux servers, such as etcd. This decides which faults and checks a scenario may name. */
  readonly hasCompleteServers?: true;
  readonly policy: Policy;
  /** The SHA-256 hash of the compiled program that its nodes run. A counterexample records it. */
  readonly programHash?: string;
  /** The Go executables that its nodes run, with the prefixes that lead from the paths in each to its own source files. */
  readonly goPrograms?: readonly { readonly importPath: string; readonly sourceRoots: readonly (readonly [string, string])[] }[];
  /** The code of its programs whose coverage is measured. Undefined if they were not built. */
  codeMaps?(): readonly CodeMap[] | undefined;
  /** A simulated monitor can scrape its nodes, as `observe` requires. */
  readonly supportsMonitor?: true;
  /** What its nodes add to the simulator's wall clock, in ms, unless the scenario has `date`; default 0. */
  readonly epochMs?: number;
  /** The `format` in which its counterexamples are written; default 1. */
  readonly format?: Format;
  /** The time to settle, unless a scenario states one. */
  readonly settleUs?: number;
  /**
   * Whether a plan and a seed always give the same recording. If not, no digest is compared, no run is made only to plan or explain
   * another, and a failure is reported with the trace of the very run that failed.
   */
  readonly repeats: boolean;
  /** Whether its systems need time until clients can use them. Generated plans then begin that much later: see the purpose `start`. */
  readonly takesTimeToStart?: boolean;
  /** Its nodes are real processes, in real time. A run of a folder leaves such scenarios out unless it is asked for them. */
  readonly isLive?: true;
  /** The variables of its .env files, whose values no result may show. */
  readonly secrets?: readonly Variables[];
  /** Names, such as those of services, that readers see even if one of those variables has one as its value. */
  readonly publicNames?: readonly string[] | undefined;
  /** Why a workload with a script cannot run on this system; undefined if it can. */
  whyNoScripts?(): string | undefined;
  /** What an upgrade from `old` involves under this workload, or why it cannot be tested. Absent if the world cannot run two versions. */
  compareVersions?(old: System, workload: string, context: VersionContext): VersionComparison | string;
  /** The moments that its faults can wait for; default: all. */
  readonly moments?: readonly MomentWord[];
  /** Where results that depend only on its system and a key are kept across commands. Undefined if they cannot be kept safely. */
  cache?(): ResultCache | undefined;
  /** See `Reruns.scanProject`. */
  scanProject?(loadedFiles: readonly string[]): readonly CodePlace[];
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

/**
 * Returns what `compute` returned for this key before, or else calls it. The value must be plain data, which may include maps. With `turns`,
 * threads and processes that need the same result wait for the first, as long as it calls `showProgress` every few seconds.
 * A new value is saved unless `shouldSave` returns false for it.
 */
export type ResultCache = <Value>(
  key: string,
  compute: (showProgress: () => void) => Value,
  turns?: Turns,
  shouldSave?: (value: Value) => boolean,
) => Value;

export interface Turns {
  /** Called many times a second while another computes the result. False ends the wait. */
  readonly keepsWaiting: () => boolean;
}

/** What holds for an app both in the simulator and as real processes. */
export const appCapabilities = {
  runs: "app",
  nodeKind: "machines",
  policy: policies.app,
  format: latestFormat,
} as const satisfies Partial<World>;

/** A system under test. Without a world of its own, it is a protocol in the simulator. */
export interface System extends Protocol {
  readonly world?: World;
  /** Remarks on how it was set up, such as the migrations that were applied. Reports show them. */
  readonly notes?: readonly string[];
  /** Why it cannot run on this computer, and what to do about that. Its scenarios are then skipped, which with `isError` is no pass. */
  readonly unavailable?: { readonly reason: string; readonly isError: boolean } | undefined;
  /** The names of the maintenance operations that its clients can perform. */
  readonly maintenance?: readonly string[];
  /** Those that its built-in client offers. In a prepared run: those that the scenario asks for. */
  readonly builtInMaintenance?: Readonly<Record<string, MaintenanceKind>> | undefined;
  /** The built-in client that performs its operations. `defaults`: the keys of a scenario that has no workload. */
  readonly builtInClient?: {
    readonly name: string;
    readonly workloads: readonly string[];
    readonly defaults: Readonly<Record<string, unknown>>;
    /** The default check of some workloads, by their names. */
    readonly checks: Readonly<Record<string, string>>;
    /** What each operation needs that it cannot perform with its connection string. */
    readonly unsupportedOperations: Readonly<Record<string, string>>;
    readonly guarantee: { readonly summary: string; readonly settings: readonly string[] };
  };
  /** Whether `connect` is the URL of an HTTP service. */
  readonly isHttpService?: boolean;
  /** A scenario that has no workload gets these keys, even if the app has its own `operate`. */
  readonly defaults?: Readonly<Record<string, unknown>>;
  /** With `connect`: how clients find a new primary. */
  readonly routing?: Routing | undefined;
  /** The `date` of a scenario that has none, if its certificates are not valid on the usual one. */
  readonly defaultDate?: string | undefined;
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
export interface Setup {
  /** Under the workload `commands`, except in the run that makes the catalog. */
  readonly commandCatalog?: (() => CommandCatalog) | undefined;
  /** What the system does without faults. After the heal it must do that again. */
  readonly healthy?: Healthy | undefined;
  /** That of `WorldOptions`. */
  readonly shortWait?: ShortWait | undefined;
  /** For a control run: no container of a compose file ever gets another address. */
  readonly keepsAddresses?: boolean;
  readonly scenario: Scenario;
  /** See `formatOf`. */
  readonly format?: Format;
  /** The system under test, of any kind. */
  readonly protocol: System;
  /** The system that `scenario.old` names. */
  readonly old?: System | undefined;
  readonly mutant: Mutant | undefined;
  /** The scenario's, if it names one. */
  readonly mutation: Mutation | undefined;
  readonly workload: Workload;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly invariants: readonly Invariant[];
}

/** Called before each event, for the watchdog in another thread. */
export type Heartbeat = (event: number, node: number, atUs: number) => void;

/** A world outside the simulator needs to follow only `beat`. */
export interface WorldOptions extends PurposeOptions {
  /** Whether the recording must have its trace, samples and states. */
  readonly trace?: boolean;
  /** Whether the history so far has a violation that no further response can undo. The run then does not wait for a slow recovery. */
  readonly hasViolation?: ((recording: Recording) => boolean) | undefined;
  /** Lets an app wait only briefly for its recovery. If that expires, no further run confirms the stall. */
  readonly shortWait?: ShortWait | undefined;
  /**
   * Lets executables skip what earlier runs of this thread have computed: in a boot that seeds share, or in the whole run. The recording is the
   * same, but is no evidence that runs repeat. The run may begin twice, so callbacks with a state need `onRestart`.
   */
  readonly reuses?: "boot" | "run" | undefined;
  /** Ends the run once its clients have their final responses, without watching the servers. It then shows only what has failed by that time. */
  readonly skipsWatch?: boolean;
  /** Called before a run with `reuses` begins for the second time. */
  readonly onRestart?: () => void;
  /** Goes on for this long after the end of the run, before it looks for a deadlock. In microseconds. */
  readonly lingersUs?: number;
  /** Directs the clients, in the place of the plan's operations. */
  readonly script?: Script;
  /** Chooses the operations and further faults of a plan with `reactive`. */
  readonly director?: Director | undefined;
  /** Whether the instruments record what the project's own code does. */
  readonly measuresCode?: boolean;
  readonly budgets?: Budgets;
  /** Changes what crashes leave of unsynced writes, and no other random choice. Default: 0. */
  readonly diskSalt?: number;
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
  /** Records what the nodes send, write and set, as places where bugs can be planted. */
  readonly survey?: MutationSiteCollector | undefined;
  /** The bug that is planted in the nodes, instead of the scenario's own, if any. */
  readonly mutation?: Mutation | undefined;
}

/** Servers that are members of the group from the start. */
export function memberCount({ servers }: Scenario): number {
  return servers.filter(({ spare }) => spare === undefined).length;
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
export function hasDamagedFiles(
  { world }: System,
  { toleratesDamage }: Pick<Scenario, "toleratesDamage">,
  format: number = latestFormat,
): boolean {
  const isSimulatedApp = world?.runs === "app" && world.isLive !== true;
  return isSimulatedApp && (world.hasCompleteServers ?? toleratesDamage) === true && !legacyOf(format).unreadableRot;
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
