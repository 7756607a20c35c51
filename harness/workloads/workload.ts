/** The `Workload` interface: what clients do, and the model that checks it. Each workload has its own file. */

import type * as fc from "fast-check";
import type { z } from "zod";
import type { Checker } from "../check/checkers/checker.ts";
import type { Capabilities } from "../check/checkers/instruments.ts";
import type { Op, RecordedOperation } from "../check/checkers/recording.ts";
import type { PlannedOperation, Reruns, Script } from "../check/checkers/reruns.ts";
import type { Coverage } from "../check/coverage.ts";
import type { Model } from "../check/model.ts";
import type { Code } from "../codes.ts";
import type { Observation } from "../observations/observation.ts";
import type { NodeId } from "../protocol.ts";
import type { Cluster } from "../sim/index.ts";
import type { Variables } from "../text/secrets.ts";
import type { DriverContext, RunDriver } from "./run-driver.ts";

export type { Op, PlannedOperation };

/** How an operation appears in history.jsonl. */
export interface HistoryFields {
  readonly f: string;
  readonly key?: string;
  readonly value: unknown;
}

/** An operation that has begun. `output` is its result if the outcome is "ok". */
export interface EarlierOperation {
  readonly client: NodeId;
  readonly op: Op;
  readonly outcome: "open" | "ok" | "fail" | "info";
  readonly output: unknown;
}

/** The number of clients of a run, and the operations that they have begun before its final requests. */
export interface RunSoFar {
  readonly clients: number;
  readonly operations: readonly Op[];
}

/** The ids of operations. A write that no read covers is in neither list, and `acknowledged` includes `lost`. */
export interface LostWrites {
  readonly acknowledged: readonly string[];
  readonly lost: readonly string[];
  /** In a round trip: the writes that have come back more than once. */
  readonly repeated?: readonly string[];
}

/**
 * How the values of a round trip are read: by an app's own `operate`, or by the HTTP client, in one list or one value at a time.
 */
export type RoundTripKind = "own" | "list" | "each-value";

/** The requests with which a service is tested for lost work. Their numbers must be unique in a run. */
export interface RoundTrip {
  /** Returns a request of the steady load, which may be a write. */
  requestOf(number: number): Op;
  writeOf(number: number): Op;
  readonly readsEachValue: boolean;
}

/** Reads a file as JSON data. `name` is what messages call it. @throws UserModuleError */
export type DocumentReader = (name: string, path: string) => Promise<unknown>;

/** The system that a workload searches. */
export interface Deployment {
  readonly can: Capabilities;
  /** The role that takes the requests, and how many nodes it has. */
  readonly role: string;
  readonly nodes: number;
}

/**
 * `Settings` is the value in the YAML under the workload's name, after defaults.
 * The lengths are exactly what the scenario specifies, and values are generated without bias.
 */
export interface Workload<Settings = unknown> {
  readonly name: string;
  readonly doc: string;
  /** A strict zod object with `operations` (a count) and `within` (a duration) among its fields, each with .describe(). No transforms. */
  readonly schema: z.ZodType<Settings>;
  /** How long clients work, in microseconds. */
  withinUs(settings: Settings): number;
  /** Sentences about impossible settings, with the path inside the settings. */
  check(
    settings: Settings,
  ): readonly { readonly path: readonly (string | number)[]; readonly code?: Code; readonly message: string }[];
  /**
   * Returns the settings with the defaults for apps with executables. `written` has only the settings that the scenario
   * specifies.
   */
  forServers?(settings: Settings, written: Partial<Settings>): Settings;
  /**
   * The workload of the same name that replaces this workload in a scenario with `old`. Its check then replaces this workload's
   * checks.
   */
  readonly forUpgrades?: Workload<Settings>;
  /**
   * Returns the workload of the same name that replaces this workload in the test of a service. The returned workload has
   * `roundTrip`.
   */
  forRoundTrip?(kind: RoundTripKind): Workload<Settings>;
  readonly roundTrip?: RoundTrip;
  /** Returns the workload of the same name that replaces this workload with these settings, if there is one. */
  forSettings?(settings: Settings): Workload<Settings> | undefined;
  /** The facts that the workload's setting `effects` names. The system must declare each of these facts. */
  readonly facts?: readonly string[];
  /**
   * Whether the work continues after the responses. A dry run of an app then finds the steps of that work, and the faults follow
   * those steps.
   */
  readonly followsWork?: true;
  /** The readers of the settings that name files of data. Only included workloads can have such settings. */
  readonly documents?: Readonly<Record<string, DocumentReader>>;
  /** Returns the credentials that results must not show. `documents` has the contents of those files, by their paths. */
  secrets?(settings: Settings, documents: Readonly<Record<string, unknown>>): readonly Variables[];
  /** Whether the first role is a program that ends, instead of a server that clients use. */
  readonly runsToEnd?: true;
  /** Whether the workload's operations are programs on the nodes of an app. */
  readonly runsCommands?: true;
  /**
   * Whether the workload's operations are made at a server instead of being sent to the server. See `localRequests` of
   * ClusterOptions.
   */
  readonly isLocal?: true;
  /** The time to settle in microseconds, unless the scenario sets it. Default: the world's time to settle. */
  readonly settleUs?: number;
  /** Whether the workload's driver makes the final edits that a plan specifies. See `finalEditsAfterUs` of Plan. */
  readonly hasFinalEdits?: true;
  /** Whether the first seed has no faults, so that it tests the user's set-up alone. */
  readonly beginsWithoutFaults?: true;
  /** Creates the hooks with which the workload drives one run itself. Only included workloads have this method. */
  driver?(settings: Settings, cluster: Cluster, context: DriverContext): Partial<RunDriver>;
  /** Whether the workload's anomalies need many overlapping operations more than they need faults. */
  readonly needsOverlap?: true;
  /**
   * Generates the operations of one run: as many as the settings specify, sorted by time, with the ids o1, o2 ... `reruns` may be
   * used once a value is generated. `servers` are the servers that take the requests.
   */
  draw(
    settings: Settings,
    clients: readonly NodeId[],
    reruns?: Reruns,
    servers?: readonly NodeId[],
  ): fc.Arbitrary<readonly PlannedOperation[]>;
  /** Moves operations so that they are under way when faults begin. `nextRandom` gives a whole number from 0 to `max`. */
  aim?(
    operations: readonly PlannedOperation[],
    faultsAtUs: readonly number[],
    nextRandom: (max: number) => number,
  ): readonly PlannedOperation[];
  /** For a workload that searches by itself: the operations of each failing plan that it has found. If there are any, seeds run them in turn. */
  findings?(reruns: Reruns): readonly (readonly PlannedOperation[])[];
  /**
   * Runs the search of `findings`, until `reruns.isOutOfTime()` at the latest, and returns what it tested. With `onlyDiscovers`,
   * the search ends once it knows which operations succeed, and plans that share its result overlap nothing.
   */
  search?(
    reruns: Reruns,
    onlyDiscovers?: boolean,
  ): { readonly coverage: Coverage; readonly notes: readonly string[]; readonly observations: readonly Observation[] };
  /** Returns notes on the kinds of test that such a search leaves out with these settings, on this system. */
  searchGaps?(settings: Settings, deployment: Deployment): readonly string[];
  /** Whether a failing plan needs no shrinking, because such a search has produced the plan. */
  isMinimal?(operations: readonly PlannedOperation[]): boolean;
  /** What each operation of an explicit plan must satisfy. */
  readonly operationSchema?: z.ZodType;
  /**
   * Completes a planned operation when its client begins it, if the operation depends on earlier responses, as the revision of a
   * watch does. `earlier` has the operations of all clients so far.
   */
  resolve?(op: Op, client: NodeId, earlier: readonly EarlierOperation[]): Op;
  /**
   * Whether the workload's script uses the instruments of the stage. Instruments slow a run down, so other workloads run without
   * them.
   */
  readonly usesInstruments?: true;
  /** Whether those instruments also control the app's background jobs. */
  controlsJobs?(settings: Settings): boolean;
  /**
   * For shrinking a script: the ids of the operations whose responses this operation uses, and whether later operations may see
   * its effect.
   */
  dataFlow?(op: Op): { readonly uses: readonly string[]; readonly writes: boolean };
  /**
   * For operations that depend on earlier responses: returns a script that makes the clients perform the operations. It replaces
   * `probes`.
   */
  script?(settings: Settings, operations: readonly PlannedOperation[]): Script;
  /**
   * Fresh operations by which a client shows after the heal that everything works again: each must get a response. `round`
   * counts from 0 and makes written values unique.
   */
  probes(settings: Settings, client: NodeId, round: number): readonly Op[];
  /**
   * Reads that come before the final requests, if the final requests would overwrite the evidence of a lost write. `nth` is the
   * client's index, from 0. The workload's setting `final-reads` can turn these reads off. Default: the final requests that only
   * read.
   */
  finalReads?(settings: Settings, nth: number, run?: RunSoFar): readonly Op[];
  /** Whether one of the `finalReads` has to be retried although it got this response, such as a transaction that was aborted. */
  retriesFinalRead?(op: Op, result: unknown): boolean;
  /**
   * Returns the acknowledged writes of a history, and the writes that its latest reads show to be lost. Returns undefined if no
   * read covers a write. The method is absent if a later write can hide a loss, as in a register. If `reads` is "any", a write
   * counts as lost as soon as it is missing from one read that covers it.
   */
  findLostWrites?(history: readonly RecordedOperation[], reads?: "latest" | "any"): LostWrites | undefined;
  /**
   * Returns a write to a new key, for a workload whose `findLostWrites` counts only such markers. `number` counts from 1.
   * The standard disruptions send the markers through built-in clients. An app's own client may know only the workload's keys.
   */
  markerWrite?(number: number): Op;
  /**
   * The kinds under which an operation is counted, each with whether the operation has succeeded as that kind. Default: the
   * operation's `f` and its outcome.
   */
  kindsOf?(operation: RecordedOperation): readonly (readonly [kind: string, hasSucceeded: boolean])[];
  /** Whether an operation changes nothing, where neither a model nor its kind says so. */
  onlyReads?(op: Op): boolean;
  /** Judges histories of (op, result); absent when only monitors judge. */
  readonly model?: Model<unknown, Op, unknown>;
  /** Further checkers for the workload's runs, in addition to the linearizability check that a model provides. */
  readonly checkers?: readonly Checker[];
  /** Simpler operations to try when shrinking (a cas becomes a write), simplest first. */
  simpler(op: Op): readonly Op[];
  /**
   * For an operation with an `origin`: variants of the operation with smaller values. Shrinking continues from the first variant
   * that still fails.
   */
  shrinkValues?(planned: PlannedOperation): Iterable<PlannedOperation>;
  /** For history.jsonl; `result` is undefined on an invoke. `ok: false` writes a `fail` line (a compare-and-set that found another value). */
  history(op: Op, result: unknown): HistoryFields & { readonly ok: boolean };
  /** "write x = 7", "write x = 7 -> ok": for stories and timelines. */
  describe(op: Op, result: unknown): string;
  /** Replaces `describe` in the stories of Linux servers, unless it returns undefined. */
  describeForServers?(op: Op, result: unknown): string | undefined;
}
