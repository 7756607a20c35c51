/** The members of `World`, `System`, `Setup` and `WorldOptions` that only programs, apps and Linux servers have. */

import type { CodePlace } from "../../check/checkers/code-events.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import type { TableProgress } from "../../check/servers/disruptions.ts";
import type { ContainerTraits } from "../../faults/fault.ts";
import type { CodeMap } from "../../sim/servers/activity.ts";
import type { CommandCatalog } from "../../sim/servers/commands.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import type { Routing } from "../../sim/servers/roles.ts";
import type { EffectRoutes } from "../../sim/servers/stubs.ts";
import type { Variables } from "../../text/secrets.ts";
import type { MaintenanceKind } from "../../workloads/servers/maintenance.ts";
import type { RoundTripKind } from "../../workloads/workload.ts";
import type { Findings } from "../scenario.ts";
import type { ShortWait } from "./short-wait.ts";

export interface ServerWorld {
  /** The disk model of all its machines, unless a scenario selects one; default strict. */
  readonly diskModel?: "ext4";
  /** The roles whose processes are Go programs with delay points. */
  readonly goRoles?: readonly string[];
  /** The roles that are executables, whose threads can be delayed. */
  readonly executableRoles?: readonly string[];
  /** Whether Node.js processes or pages run beside its Linux servers. */
  readonly hasNodeRoles?: boolean;
  /** The roles whose servers a replay can stop for a debugger or a shell. */
  readonly inspectableRoles?: readonly string[];
  /** By role: the names of its nodes, where a compose file fixes them. */
  readonly nodeNames?: ReadonlyMap<string, readonly string[]>;
  /** The profile of a server that is a tab of a browser, such as "profile1". Absent without pages. */
  profileOf?(server: { readonly id: string; readonly role: string }): string | undefined;
  /** The servers that run containers. */
  readonly containers?: ReadonlyMap<string, ContainerTraits> | undefined;
  /** Whether it has the containers of a compose file or of roles with `image`, which may have health checks. Pods have probes instead. */
  readonly hasDockerContainers?: boolean;
  /** See `unharmed` of Cluster in faults/fault.ts. */
  readonly unharmed?: readonly string[] | undefined;
  /** See `relays` of Cluster in faults/fault.ts. */
  readonly relays?: readonly string[] | undefined;
  /** The servers that get only these faults, by their words, unless the scenario aims another at them. */
  readonly allowedFaults?: ReadonlyMap<string, readonly string[]> | undefined;
  /** Roles that only run test commands against the others. Their nodes are unharmed too. */
  readonly testerRoles?: readonly string[];
  /** The roles of an app that call `runNode`, and so can show their state. */
  readonly stateRoles?: readonly string[];
  /** The roles that keep their data in memory, so that `tolerated` does not restart them. */
  readonly volatileRoles?: readonly string[] | undefined;
  /** The effects of each HTTP stub that has any, by its node. Those nodes are unharmed too. */
  readonly stubs?: Readonly<Record<string, EffectRoutes>>;
  /** The roles whose servers seedquake provides, such as databases. */
  readonly serviceRoles?: readonly string[];
  /** The service roles that are simulated databases. */
  readonly databases?: readonly SimulatedDatabase[];
  /** Its nodes are Linux servers, such as etcd. This decides which faults and checks a scenario may name. */
  readonly hasCompleteServers?: true;
  /** The SHA-256 hash of the compiled program that its nodes run. A counterexample records it. */
  readonly programHash?: string;
  /** The Go executables that its nodes run, with the prefixes that lead from the paths in each to its own source files. */
  readonly goPrograms?: readonly { readonly importPath: string; readonly sourceRoots: readonly (readonly [string, string])[] }[];
  /** The code of its programs whose coverage is measured. Undefined if they were not built. */
  codeMaps?(): readonly CodeMap[] | undefined;
  /** What its nodes add to the simulator's wall clock, in ms, unless the scenario has `date`; default 0. */
  readonly epochMs?: number;
  /** Whether its systems need time until clients can use them. Generated plans then begin that much later: see the purpose `start`. */
  readonly takesTimeToStart?: boolean;
  /** Its nodes are real processes, in real time. A run of a folder leaves such scenarios out unless it is asked for them. */
  readonly isLive?: true;
  /** The variables whose values no result may show: those of its .env files, and the credentials among its settings. */
  readonly secrets?: readonly Variables[];
  /** Further secrets, which this thread's runs have given to processes so far. The list grows. */
  readonly learnedSecrets?: readonly Variables[];
  /** Names, such as those of services, that reports show even if one of those variables has one as its value. */
  readonly publicNames?: readonly string[] | undefined;
  /** Why a workload with a script cannot run on this system; undefined if it can. */
  whyNoScripts?(): string | undefined;
  /** Where results that depend only on its system and a key are kept across commands. Undefined if they cannot be kept safely. */
  cache?(): ResultCache | undefined;
  /** See `Reruns.scanProject`. */
  scanProject?(loadedFiles: readonly string[]): readonly CodePlace[];
}

export interface ServerSystem {
  /** The names of the maintenance operations that its clients can perform. */
  readonly maintenance?: readonly string[];
  /** The maintenance operations of the built-in client. A prepared run has only the operations that the scenario asks for. */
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
    /** These two are set if the scenario of an HTTP service has `login`, and `write` with `read`. */
    readonly logsIn?: boolean;
    readonly roundTrip?: RoundTripKind;
  };
  /** Whether `connect` is the URL of an HTTP service. */
  readonly isHttpService?: boolean;
  /** A scenario that has no workload gets these keys, even if the app has its own `operate`. */
  readonly defaults?: Readonly<Record<string, unknown>>;
  /** With `connect`: how clients find a new primary. */
  readonly routing?: Routing | undefined;
  /** The `date` of a scenario that has none, if its certificates are not valid on the usual one. */
  readonly defaultDate?: string | undefined;
}

export interface ServerSetup {
  /** Under the workload `commands`, except in the run that makes the catalog. */
  readonly commandCatalog?: (() => CommandCatalog) | undefined;
  /** What the system does without faults. After the heal it must do that again. */
  readonly healthy?: Healthy | undefined;
  /** The same as in the options of the run. */
  readonly shortWait?: ShortWait | undefined;
  /** For a control run: no container of a compose file ever gets another address. */
  readonly keepsAddresses?: boolean;
}

export interface ServerOptions {
  /** Whether the history so far has a violation that no further response can undo. The run then does not wait for a slow recovery. */
  readonly hasViolation?: ((recording: Recording) => boolean) | undefined;
  /** Lets an app wait only briefly for its recovery. If that expires, no further run confirms the stall. */
  readonly shortWait?: ShortWait | undefined;
  /**
   * Lets executables skip what earlier runs of this thread have computed: in a boot that seeds share, or in the whole run. The recording is the
   * same, but is no evidence that runs repeat. The run may begin twice, so callbacks with a state need `onRestart`.
   */
  readonly reuses?: "boot" | "run" | undefined;
  /**
   * Ends the run once its clients have their final responses, without watching the servers. It then shows only what has failed by that time.
   * See also `mayEndEarly` of `DriverContext`.
   */
  readonly skipsWatch?: boolean;
  /** See `DriverContext`. */
  readonly skipsReopening?: boolean;
  /** See `DriverContext`. */
  readonly endsAtAgreement?: boolean;
  /** See `DriverContext`. */
  readonly stuckUs?: number;
  /** A run with this digest has violated liveness although it had its control run, so its repetition needs none. */
  readonly confirmedDigest?: string | undefined;
  /** Called before a run with `reuses` begins for the second time. */
  readonly onRestart?: () => void;
  /** Goes on for this long after the end of the run, before it looks for a deadlock. In microseconds. */
  readonly lingersUs?: number;
  /** Receives the findings of a reactive run when its search begins. They grow while the run goes on. */
  readonly onDirect?: (findings: Findings) => void;
  /** Receives the layout of a service's table, and each row as soon as it has been measured. A run without faults may still correct that. */
  readonly onTableProgress?: ((progress: TableProgress) => void) | undefined;
  /** Whether the instruments record what the project's own code does. */
  readonly measuresCode?: boolean;
  /** See `DriverContext`. */
  readonly measuresWork?: boolean;
  /** Changes what crashes leave of unsynced writes, and no other random choice. Default: 0. */
  readonly diskSalt?: number;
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

/** What the fault `terminate` does to a simulated database. */
export interface OrderlyRestart {
  /** Why it may lose data, as a clause for a note. Absent if it loses none. */
  readonly loss?: string;
}

export interface SimulatedDatabase extends OrderlyRestart {
  readonly role: string;
}
