/** A loaded scenario: checked against the catalogue, with durations in microseconds and all defaults filled in. Plain JSON. */

import type { Monitoring } from "../alerts/monitoring/settings.ts";
import type { InvariantShape } from "../check/invariants/shapes.ts";
import type { Disruption, RowName } from "../check/servers/disruptions.ts";
import type { ContainerTraits, PlannedFault, PlannedMoment } from "../faults/fault.ts";
import type { Allowance } from "../observations/allow.ts";
import type { Observation } from "../observations/observation.ts";
import type { ClientPolicy, NodeId, Options, OptionValue } from "../protocol.ts";
import type { DiskModelName } from "../sim/contract/write-order.ts";
import type { NetworkConditions } from "../sim/model/fault-target.ts";
import type { FindingId } from "../sim/model/finding-id.ts";
import type { UpgradeJob } from "../sim/model/rollout.ts";
import type { RunInputs } from "../sim/servers/inputs.ts";
import type { PlannedOperation, RoundTripKind } from "../workloads/workload.ts";
import type { Service, ServiceTraffic, Silence } from "./servers/services.ts";

/** A range of microseconds, both ends included; min = max for a single value. */
export interface RangeUs {
  readonly minUs: number;
  readonly maxUs: number;
}

/** The moment that a fault waits for. `nth` counts from 1 and may be a range to choose from, both ends included. */
export interface MomentRange extends Omit<PlannedMoment, "nth"> {
  readonly nth: { readonly min: number; readonly max: number };
}

/** When a fault happens: once at a time, repeatedly, at a named moment, or at every effect of a node, one effect for each run. */
export type When =
  | { readonly at: RangeUs }
  | { readonly every: RangeUs }
  | { readonly moment: MomentRange }
  | { readonly enumerate: { readonly place: "before" | "after" } };

/** One item under `faults:`. */
export interface FaultItem {
  /** The item's `name`, or the fault word with a number ("crash-2": the second crash item that has no name). */
  readonly id: string;
  readonly fault: string;
  /** The item without its name and times, as the fault's schema accepts it. */
  readonly item: unknown;
  readonly when: When;
  /** If absent, the fault either lasts until the heal or is instantaneous, depending on its type. */
  readonly for?: RangeUs;
  /** Set if the item comes from `tolerated`: only some runs have it, and it may have no effect on this protocol. */
  readonly isOptional?: true;
  /** The item's line in the file, from 1. */
  readonly line: number;
}

/** Figures that `limits` can bound, in virtual time or as a count. The last two have a value for each standard disruption. */
export type FigureName =
  | "failover"
  | "unavailable"
  | "latency"
  | "messages"
  | "staleness"
  | "blocked"
  | "writes-resume"
  | "lost-writes"
  | "requests-resume"
  | "failed-requests"
  | "repeated-writes"
  | "no-failures-in";

/** An upper limit for one figure of a campaign. */
export interface Limit {
  readonly figure: FigureName;
  /** "max": the limit applies to every single value. */
  readonly quantile: "p50" | "p95" | "p99" | "max";
  /** In microseconds, or a number of messages or writes. */
  readonly most: number;
  /** The limit applies only to these rows of a table. Each entry is the name of a row, or a service with all its rows. */
  readonly rows?: readonly string[];
}

/**
 * The expected result of a campaign. `within`: the violation must be found in this many runs. `check`: "linearizable", an invariant's name,
 * "invariants" (any of them), "liveness", "contract" or "any".
 */
export type Expectation =
  | {
      readonly kind: "valid";
      /** Set if the scenario names a mutant and has no `expect`, so that nothing says the mutant should go unnoticed. */
      readonly isImplied?: true;
    }
  | { readonly kind: "violation"; readonly check: string; readonly within: number };

/** A claim about an algorithm or a guarantee, and its source. */
export interface Claim {
  readonly says: string;
  readonly source: string;
  /** The condition under which the claim holds, when it holds only in some of the cases. */
  readonly "only-if"?: string | undefined;
  /** The reason, in one sentence. */
  readonly because: string;
}

/** The search strategies for any system. */
export type GeneralStrategyName =
  "mixture" | "random" | "swarm" | "places" | "fates" | "pct" | "pos" | "coverage" | "crash-points" | "exhaustive";

/** A kind of run of Linux servers. planner/servers/profiles/index.ts lists them. */
export type ProfileName = string & {};

/** The search strategies that a scenario can name. */
export type StrategyName = GeneralStrategyName | ProfileName;

/** A scenario's file (as in `Scenario.name`) and case. */
export type ScenarioName = Pick<Scenario, "name" | "case">;

/** The key `old`: the version with which the servers start. */
export interface OldVersion {
  /** The name of the old version's system in the catalogue. */
  readonly protocol: string;
  /** The same as `protocol`, except that for a version from git it is the path of the version's file in the working tree. */
  readonly file: string;
  readonly git?: { readonly commit: string; readonly build?: string };
  /** All options or environment variables of the old version. */
  readonly options: Options;
  /** The arguments of a Maelstrom node, if the new version has different arguments. */
  readonly args?: readonly string[];
  /** The nodes that seedquake provides, and the databases among them for which the new version has a migration. */
  readonly services: readonly NodeId[];
  readonly migrated: readonly NodeId[];
  /** The nodes that an upgrade does not restart, because their template is the same. */
  readonly unchanged?: readonly NodeId[];
  /** The pods that their controller does not replace, even if their template has changed. */
  readonly kept?: readonly NodeId[];
  readonly jobs?: readonly UpgradeJob[];
  /** The pods of the Jobs that only the old version installs. */
  readonly removedJobs?: readonly NodeId[];
  readonly notes: readonly string[];
  /** In a run that is made for comparison: every node has this version throughout, and an upgrade only restarts it. */
  readonly only?: "old" | "new";
}

export interface Scenario {
  /** The path as the user wrote it, with forward slashes. */
  readonly file: string;
  /** The file's path relative to the scenarios folder (or as given), without .yaml: "mutants/raft-vote-not-persisted". */
  readonly name: string;
  /** Which of the file's cases this is; absent in a file without cases. */
  readonly case?: string;
  /** The scenario's former names: of the file, the case, or both. */
  readonly aliases?: readonly ScenarioName[];
  readonly description: string;
  /** Notes on how the file was read. Reports show them. */
  readonly notes?: readonly string[];
  /** What was observed when the file was read. Every run has these observations. */
  readonly observations?: readonly Observation[];
  /** What the scenario's faults leave untested. Reports show these notes only if no run fails. */
  readonly notesOnPass?: readonly string[];
  /** The claim that the cases of its file test. */
  readonly claim?: Claim;
  readonly protocol: string;
  readonly old?: OldVersion;
  /** Set if the scenario runs on real processes, so that its runs are not exactly repeatable. */
  readonly live?: true;
  /**
   * Set if the scenario only stands for a test suite in the reports of `seedquake race`. Such a scenario has no file and no
   * seeds.
   */
  readonly testCommand?: string;
  /** The mutant's name, never its id. */
  readonly mutant?: string;
  /** The id of a bug that `seedquake mutate` planted. */
  readonly mutation?: string;
  /** Every option of the protocol, defaults filled in. */
  readonly options: Options;
  /** The command-line arguments of a program. */
  readonly args?: readonly string[];
  /**
   * Options that the file does not set and that may vary: the values that are generated for each option, including its default.
   */
  readonly openOptions?: Readonly<Record<string, readonly OptionValue[]>>;
  /** More values of these options, for runs in which timers are approximately correct. */
  readonly openWithSteadyTimers?: Readonly<Record<string, readonly OptionValue[]>>;
  /** The members, followed by the spares. */
  readonly servers: readonly { readonly id: NodeId; readonly role: string; readonly spare?: true }[];
  /** The role whose members the operator adds and removes. Absent if the members are fixed, or change only by a protocol's own orders. */
  readonly membership?: string;
  /** The entries of `supports`, which a pass must have tested. Absent in an explicit scenario. */
  readonly supports?: readonly string[];
  /** Set by `supports: [damaged-files]`. */
  readonly toleratesDamage?: true;
  /** Set if the scenario tests a service by its responses, instead of a store by its data. */
  readonly services?: readonly Service[];
  /** Set if the test of a service also looks for lost work. */
  readonly roundTrip?: RoundTripKind;
  /** Set by `supports: [failover]`. */
  readonly toleratesFailover?: true;
  /** Set by `supports: [recreation]`. */
  readonly toleratesRecreation?: true;
  /** Set by `supports: [host-failure]`. */
  readonly toleratesHostFailure?: true;
  /** Set by `supports: [reboot]`. */
  readonly toleratesReboot?: true;
  /** Set by `supports: [maintenance]`. */
  readonly toleratesMaintenance?: true;
  /** For the roles whose size is generated: the minimum number of members. `servers` lists the maximum. */
  readonly fewest?: Readonly<Record<string, number>>;
  /** Further clients, which only some runs have. `fewest` is then present too, even if it is empty. */
  readonly extraClients?: readonly NodeId[] | undefined;
  /** Set in the scenario of a run that has those clients. */
  readonly hasExtraClients?: true;
  readonly clients: readonly NodeId[];
  /** Groups of nodes that can fail together, as targets of faults. */
  readonly zones?: Readonly<Record<string, readonly NodeId[]>>;
  readonly policy: ClientPolicy;
  readonly workload: { readonly name: string; readonly settings: unknown };
  /** The key `network`: latency, loss and duplication without faults. */
  readonly weather: NetworkConditions;
  /** For protocols on streams: after how long without traffic a connection breaks. */
  readonly streamTimeoutUs?: number;
  /** Set by `network: { reliable: true }`: the nodes of a program use streams, which do not time out unless `streamTimeoutUs` says so. */
  readonly hasReliableLinks?: true;
  /** The disk model of all machines. If absent, each machine uses its default model. */
  readonly disk?: DiskModelName;
  /**
   * warm: what the servers wrote before they were ready is durable. Absent: the seed decides, for Linux servers.
   * forming: the run ends when the app is ready, and judges only whether its servers crash or cannot start.
   */
  readonly start?: "first" | "warm" | "forming";
  /** The key `date`, and the offset that machines add to their clocks so that a run begins at that date. */
  readonly date?: { readonly written: string; readonly epochMs: number };
  /** The keys `observe` and `alerts`, with the rules of their files. */
  readonly observe?: Monitoring;
  readonly faults: readonly FaultItem[];
  /** The search may stretch one outage of a run to this length. Absent: only `tolerated` has long outages. */
  readonly longestOutageUs?: number;
  /** Within this time after the heal, new operations of every client must get a response. */
  readonly settleUs: number;
  /** Set for Linux servers if the scenario does not specify `settle`. The time to settle is then not a hard deadline. */
  readonly hasDefaultSettle?: true;
  /** "linearizable", "invariants" (all of them), invariants by name. The built-in checks are always judged. */
  readonly check: readonly string[];
  /** Always checked in addition to `check`. Absent if there are none. */
  readonly invariants?: readonly InvariantShape[];
  /** The messages of the assertions whose failure does not end a run. */
  readonly knownAssertions?: readonly string[];
  /** The other findings that do not decide a run. They change no plan. */
  readonly knownFindings?: readonly FindingId[];
  /** The observations that do not prevent a pass. */
  readonly allow?: readonly Allowance[];
  readonly expect: Expectation;
  /** The minimum share of planned operations that must get a response (ok or fail) over the campaign, in ppm. */
  readonly require: {
    readonly answeredPpm: number;
    /** With the workload `api`: the minimum share of write operations that must be exercised, in ppm; by default all. */
    readonly exercisedPpm?: number;
  };
  /** Goals of the protocol that the campaign must have reached. */
  readonly reach: readonly string[];
  /** By goal: why no run is meant to reach it. It changes no run and no verdict. */
  readonly outOfReach?: Readonly<Record<string, string>>;
  readonly limits: readonly Limit[];
  readonly runs: number;
  /** How schedules are searched. Absent: the default strategy. */
  readonly strategy?: StrategyName;
  /** For a regression: the first seed of its runs, whatever the command line says. */
  readonly from?: number;
  /** Set if the scenario comes from a suite file, and reproduces a bug that was found earlier. */
  readonly regression?: true;
  /** For a regression: what is known of the failure that it repeats. */
  readonly recorded?: RecordedFailure;
  /** Set for those runs of a regression in which some fault must have an effect. */
  readonly failsIfStale?: true;
  /** Set if each seed varies the explicit plan. `suite` is the file that lists the regression, and `longestUs` its key `longest`. */
  readonly variations?: { readonly suite: string; readonly longestUs: Readonly<Record<string, number>> };
  /** For an explicit scenario: its plan, and the seed for message delays and losses. Nothing else is generated. */
  readonly explicit?: { readonly seed: number; readonly plan: Plan };
  /** For an explicit scenario: the edition that saved it. Absent if it was written by hand. See `lastUnstatedEdition` for old files. */
  readonly edition?: number;
  /**
   * For a counterexample: the check that the run violated when the counterexample was saved. Absent in a plan that is not known
   * to have failed.
   */
  readonly violated?: string;
  /** For a counterexample: the scenario that found it, with a path relative to the working directory. */
  readonly foundIn?: { readonly file: string; readonly case?: string | undefined };
  /** For a counterexample of executables: what its run read when it was saved. */
  readonly inputs?: RunInputs | undefined;
  /** 1-based line of the case, or of the protocol key, for annotations. */
  readonly line: number;
}

/** It has the same fields as `FailureRecord`. Only `check` may be known if the regression runs from its own copy. */
export interface RecordedFailure {
  readonly check?: string | undefined;
  /** For a regression of a suite: its `check`, or else the check that its note names, such as `contract`. */
  readonly violated?: string;
  readonly scenario?: string;
  readonly file?: string;
  readonly case?: string | undefined;
  readonly options?: Options | undefined;
  readonly extraSettleUs?: number | undefined;
  readonly longestUs?: Readonly<Record<string, number>> | undefined;
  /** Set if the failure comes from the summary of the last run, and no suite lists it. */
  readonly isLastFailed?: true;
  /** The settings of the search that reproduces the failure. See run/failure/reproduce.ts. */
  readonly search?: SavedRunSearch;
  /**
   * Set on the run that this search has found in place of the saved run. `isSeed` means that the run is a seed of the origin, and
   * not a variation.
   */
  readonly replaced?: { readonly isSeed: boolean; readonly isFromOtherEdition: boolean };
}

export interface SavedRunSearch {
  /** The scenario that found the failure, as it is now. */
  readonly origin?: Scenario | undefined;
  /** By the name of a fault: how long a variation may make the fault, in µs. Without this field, no fault gets longer. */
  readonly longestUs?: Readonly<Record<string, number>> | undefined;
  /** The number of variations that are skipped at the start, because a campaign runs them. */
  readonly skippedVariations?: number;
  /** For a regression: the file that lists it. */
  readonly suite?: string;
}

/** What is known of a scenario before its app has been built. */
export type ScenarioHead = Pick<
  Scenario,
  "file" | "name" | "case" | "aliases" | "description" | "protocol" | "regression" | "recorded"
>;

/** "raft-harsh", or "raft-harsh.nodes-3" for a case: the name of a scenario in lists, reports and options. */
export function fullName({ name, case: own }: ScenarioName): string {
  return own === undefined ? name : `${name}.${own}`;
}

/** Whether a scenario has, or had, this full name. */
export function isNamed(scenario: ScenarioName & Pick<Scenario, "aliases">, wanted: string): boolean {
  return [scenario, ...(scenario.aliases ?? [])].some((name) => fullName(name) === wanted);
}

/** Whether a scenario is, or was, the case of this name. */
export function isCase({ case: own, aliases = [] }: Pick<Scenario, "case" | "aliases">, wanted: string): boolean {
  return own === wanted || aliases.some((name) => name.case === wanted);
}

/** What a run does besides its operations and faults. See run-choices.ts. */
export interface RunChoices {
  /** The order of the steps at the end of the run. See settle.ts. */
  readonly ending: "quiet-first" | "requests-first";
  /**
   * For Docker containers. Each health check starts a process, so most runs have health checks only until the checks first
   * succeed.
   */
  readonly healthChecks?: "at-start" | "throughout";
  /**
   * For Linux servers: how long the servers that were restarted are watched at the end (servers/long-watch.ts). For jobs with
   * `effects`: whether late repeats are waited for. "days" is a long watch that may also hold back the polls of the servers for hours.
   */
  readonly watch?: "short" | "long" | "days";
}

/**
 * The plan of one run. Plain JSON. Each part has an id and an absolute time, so that removing one part does not move the other
 * parts.
 */
export interface Plan extends Partial<RunChoices> {
  /** The profile that made the plan. Counterexamples do not keep this field. */
  readonly profile?: ProfileName;
  /**
   * Which of the plan's faults are aimed at the steps of jobs. This field does not affect the run, and counterexamples do not
   * keep it.
   */
  readonly steps?: PlannedSteps;
  readonly operations: readonly PlannedOperation[];
  readonly faults: readonly PlannedFault[];
  /** Overrides the scenario's options. */
  readonly options?: Options;
  /** Takes the place of the run's seed until the system is ready. */
  readonly bootSeed?: number | undefined;
  /** When these servers start, by their names. Default: see `startOffsetsOf`. */
  readonly startOffsetsUs?: Readonly<Record<NodeId, number>> | undefined;
  /** Overrides the scenario's `streamTimeoutUs`. */
  readonly streamTimeoutUs?: number | undefined;
  /**
   * Set if the search has added a long outage, which extends `settle`. `timerUs` is the longest
   * timer of the servers. A counterexample has the extended `settle` instead.
   */
  readonly longOutage?: { readonly timerUs: number } | undefined;
  /**
   * Set if the search has added a fault at a time when nothing is written. No operation may be moved to that fault.
   * Counterexamples do not keep this field.
   */
  readonly hasQuietPhase?: true | undefined;
  /**
   * For `edits`: each replica makes one more edit this long after the replicas have converged, in µs. If absent, there are no
   * final edits.
   */
  readonly finalEditsAfterUs?: number | undefined;
  /** A container that keeps failing with one error is not started again until the deadline of its recovery. */
  readonly skipsStarts?: true | undefined;
  /** The round in which the final requests begin, because the plan has operations of earlier rounds. Default: 0. */
  readonly finalRound?: number | undefined;
  /** When all faults end. */
  readonly healAtUs: number;
  /** The run adds faults and a later heal as it goes, and chooses among the operations. It records what it has done as an ordinary plan. */
  readonly reactive?: ReactivePlan | undefined;
  /** The faults begin when the servers listen, while `ready` has yet to form the cluster. See `Scenario.start`. */
  readonly start?: "forming" | undefined;
}

/** The table of steps against faults, and the cell of each fault that a plan aims at a step. */
export interface PlannedSteps {
  readonly rows: readonly { readonly step: string; readonly columns: readonly string[] }[];
  readonly aimed: readonly { readonly id: string; readonly step: string; readonly column: string }[];
}

/** What a run that reacts to its cluster may do. Times are in µs. */
export interface ReactivePlan {
  readonly seed: number;
  /** The number of outages of ordinary length in the run. */
  readonly moveCount: number;
  /** How many writes come before the first outage, so that logs have been compacted. */
  readonly firstWrites: number;
  /** Whether the first outage cuts the leader off from the other servers, while the leader gets writes. */
  readonly beginsWithSplit: boolean;
  /** The leader of the dry run, and whether some writes succeeded without that leader. */
  readonly leader?: NodeId | undefined;
  readonly hasShards: boolean;
  /** The name of a move that makes up most of the run. */
  readonly repeatedMove?: string | undefined;
  /** The servers that get outages, including the spares, and the servers that only forward requests. */
  readonly servers: readonly NodeId[];
  readonly proxies: readonly NodeId[];
  /** The servers that write files. They are preferred for restarts. */
  readonly writers: readonly NodeId[];
  /** Servers of one kind, of which a minority may be down at the same time. */
  readonly groups: readonly (readonly NodeId[])[];
  readonly spares: readonly NodeId[];
  /** A removal leaves at least this many members. */
  readonly minMembers: number;
  /** By the word of each fault that is tolerated: an item of the scenario, and the servers that such a fault may strike. */
  readonly items: Readonly<Record<string, { readonly id: string; readonly nodes: readonly NodeId[] }>>;
  /** The servers that run containers, if there are any. */
  readonly containers?: Readonly<Record<NodeId, ContainerTraits>> | undefined;
  /** Some occurrences of the tolerated faults that no other move uses, such as a jump of a clock. */
  readonly others: readonly Pick<PlannedFault, "id" | "fault" | "params" | "forUs">[];
  readonly usesTcp: boolean;
  /** The first guess of the time of a failover, the longest usual time from a message to its response, and the time of a start. */
  readonly failoverUs: number;
  readonly roundTripUs: number;
  readonly startUs: number;
  readonly minStallUs: number;
  readonly longestOutageUs?: number | undefined;
  /** The work of a restart, as a multiple of the work of an outage. At least 1. */
  readonly restartCost: number;
  /** If the run ends with a server lost: the servers that may be lost. */
  readonly losses?: readonly NodeId[] | undefined;
  /** If the servers report their roles: the primaries and replicas of the test's data. */
  readonly stores?: readonly NodeId[] | undefined;
  /** If set, the run has the standard disruptions instead of moves. */
  readonly disruptions?: DisruptionPlan | undefined;
}

/** Times are in µs. */
export interface DisruptionPlan {
  /** The disruptions of each run, and which of those runs this is, from 0. */
  readonly runs: readonly (readonly RowName[])[];
  readonly index: number;
  /** See `Scenario`. The rows then disrupt these services by name. */
  readonly services?: readonly Service[];
  /** These servers belong to the other services, which get no rows. */
  readonly spared?: readonly NodeId[];
  /** All services, including the services without rows. Their traffic is watched. */
  readonly allServices?: readonly Service[];
  /** Set if this run makes up for skipped disruptions. The run omits the disruptions that come before this row. */
  readonly first?: RowName;
  /** Whether the scenario claims that the other servers take over from a server that is unavailable. */
  readonly claimsFailover?: boolean;
  /** The stores that clients cannot switch to, because `connect` does not name them. */
  readonly unnamed?: readonly NodeId[];
  /** How the leader is known. "none": the servers say that there is none. */
  readonly leaders: "asked" | "inferred" | "none";
  readonly serverCount: number;
  /** The servers to which clients send. */
  readonly entries: readonly NodeId[];
  /** The traffic that the dry run has measured, if there are several services. */
  readonly traffic?: ServiceTraffic | undefined;
  /** See `Findings`. */
  readonly sparedServices?: readonly string[];
  /** A row interrupts at most `count` starts. It leaves out the `skipped` most promising moments, which earlier runs have had. */
  readonly interruptedStarts?: { readonly count: number; readonly skipped: number };
  /** The maintenance operations that come before the first disruption. */
  readonly routine?: readonly string[];
  /** See `Findings`. */
  readonly indispensable: Readonly<Record<NodeId, string>>;
  /** How long a client waits for a response. */
  readonly timeoutUs: number;
  /** Measured from the end of the start. */
  readonly beginsAtUs: number;
  /** How long the leader stays out if no other server takes over, and how long the cluster may take to recover. */
  readonly takeoverUs: number;
  readonly recoveryUs: number;
  /** True if the takeover has been timed, and no server took over. */
  readonly needsLeader?: boolean;
  /** Clients write slowly for this long after a recovery, and after the last recovery of the run. */
  readonly restUs: number;
  readonly lastRestUs: number;
  /** Set if this run times the takeover. The run then adapts `takeoverUs` and `recoveryUs` to the result. */
  readonly timing?: {
    readonly shortest: Pick<DisruptionPlan, "takeoverUs" | "recoveryUs">;
    /** The servers that may still reach a leader that is cut off. */
    readonly bystanders: readonly NodeId[];
  };
}

/** How long it took until another server was the primary and took writes, rounded up, in µs. Absent if no server took over. */
export interface Takeover {
  readonly afterUs?: number;
}

/** The time from the beginning of a disruption to the end of the rest after it, in µs. */
interface DisruptionPeriod {
  readonly fromUs: number;
  readonly toUs: number;
  /** When the interruption that the row shows began. Absent if there was no interruption. */
  readonly interruptedUs?: number | undefined;
  /** False if the period ended because the wait for a recovery timed out. */
  readonly hasRecovered?: boolean;
}

/** What a directed run learns as it goes. */
export interface Findings {
  /** All rows of the table. The rows of the other runs are marked as not tested. */
  disruptions?: readonly Disruption[];
  /** The period of each disruption that was played. */
  periods?: Readonly<Record<string, DisruptionPeriod>>;
  /** For a service: the number of consecutive successes that ends an interruption. */
  successStreak?: number;
  /** With `supports: [failover]`: the servers that may not stay down, each with the reason, worded to follow "because". */
  indispensable?: Readonly<Record<NodeId, string>>;
  /** Set if a leader, or a server of a store without a leader, has stayed down. */
  hasLostLeader?: true;
  /** These services have no rows, because faults spare them. Jobs are not among them. */
  sparedServices?: readonly string[] | undefined;
  /** A run without faults has yet to confirm these silences. */
  silences?: readonly Silence[];
  /** Only in a run with `timing`. */
  takeover?: Takeover;
}

/** The role whose servers take the requests of clients. */
export function askedRole({ servers, policy }: Pick<Scenario, "servers" | "policy">): string | undefined {
  return policy.role ?? servers[0]?.role;
}
