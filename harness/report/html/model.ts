/** The data of an HTML page: plain JSON, written by the reports and read in the browser. Parts that a page may lack are optional. */

import type { Anomaly } from "../../check/anomaly.ts";
import type { Coverage } from "../../check/coverage.ts";
import type { RowName } from "../../check/servers/disruptions.ts";
import type { Strip } from "../../check/servers/strips.ts";
import type { HolderPeriod } from "../../run/metrics/holders.ts";
import type { RunMetrics } from "../../run/metrics/metrics.ts";
import type { CampaignMetrics } from "../../run/metrics/totals.ts";
import type { Sample } from "../../sim/model/trace.ts";
import type { Departure } from "../cause/right-code.ts";
import type { Comparison } from "../servers/words/comparison.ts";
import type { DisruptionRow, DisruptionTable } from "../servers/words/disruptions.ts";

/** Incremented when a field changes its meaning or is removed. */
export const pageFormat = 1;

export type Page = RunPage | SuitePage;

/** One run, or one recorded history: then only the history and its faults are there. */
export interface RunPage {
  readonly page: "run";
  readonly format: number;
  readonly title: string;
  readonly verdict: "valid" | "invalid" | "unknown";
  /** "election safety is violated" */
  readonly headline: string;
  /** What was found, in a sentence. */
  readonly sentence?: string;
  /** What the violated check demands, in a sentence. */
  readonly demands?: string;
  /** What the run is about. */
  readonly description?: string;
  /** Names and values: where it comes from, how small it is. */
  readonly about: readonly (readonly [string, string])[];
  readonly commands: readonly { readonly what: string; readonly command: string }[];
  /** The file of the report that those commands name. */
  readonly ownFile?: OwnFile | undefined;
  /** The scenario that replays it. */
  readonly yaml?: string;
  /** Why it went wrong; absent where nothing was violated. */
  readonly cause?: PageCause;
  /** All that happened, in short. */
  readonly story?: Story;
  /** The source around the places that the trace names. */
  readonly sources?: readonly SourceFile[];
  /** Other pages of the same folder. */
  readonly links?: Links;
  readonly necessity?: readonly Necessity[];
  readonly noReturn?: NoReturnCurve;
  readonly endUs: number;
  /** The unit of the times in `cause`, which the whole page then uses. The default is milliseconds. */
  readonly timeUnit?: "s";
  readonly faults: readonly FaultBand[];
  readonly diagram?: Diagram;
  /** For Linux servers: what all nodes logged, in order. */
  readonly logs?: PageLogs;
  readonly history?: PageHistory;
  readonly metrics?: RunMetrics;
  readonly samples?: readonly Sample[];
  readonly dashboard?: PageDashboard;
  /** Where the app loses its correlation ids, in sentences without a stop. */
  readonly correlation?: readonly string[];
  /** The nodes that the protocol's selectors selected, over time. */
  readonly held?: readonly HolderPeriod[];
  /** For Linux servers. */
  readonly cluster?: PageCluster;
  /** The standard disruptions of this run, or with `hasCampaignDisruptions` those of all runs of its campaign. */
  readonly disruptions?: PageDisruptions | undefined;
  readonly hasCampaignDisruptions?: boolean;
  /** Names of parts that could not be made. */
  readonly missing?: readonly string[];
}

export interface OwnFile {
  /** Its path as the commands have it. */
  readonly written: string;
  /** Its URL, relative to the page. */
  readonly link: string;
}

/** The page of an earlier release has none of these fields. */
export interface PageDisruption extends DisruptionRow {
  readonly name?: RowName;
  readonly strip?: Strip;
  /** The longest outage is marked only if another row is the worst. */
  readonly rank?: "worst" | "longest outage";
  readonly hasLoss?: true;
  /** Set beside `hasLoss` if the final reads have all writes, and only other reads lack some. */
  readonly isOnlyMissed?: true;
  readonly neverResumed?: true;
  /** Set if a failure of the page is about this disruption. */
  readonly hasViolation?: true;
}

export interface PageDisruptions extends DisruptionTable {
  readonly rows: readonly PageDisruption[];
}

export interface NodePeriod {
  readonly node: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly label: string;
}

/** Who led and who served. */
export interface PageCluster {
  readonly servers: readonly string[];
  /** What `leaders` is known from: the roles that the servers report, or the app's declared facts. An HTTP service has none. */
  readonly source: "roles" | "facts" | "none" | "service";
  readonly leaders: readonly NodePeriod[];
  readonly down: readonly NodePeriod[];
  /** When a server ran, but was not ready. */
  readonly unready: readonly NodePeriod[];
  /** `isNamed`: the violation is about this operation. */
  readonly responses: readonly {
    readonly node: string;
    readonly atUs: number;
    readonly label: string;
    readonly isNamed?: boolean;
  }[];
}

/** The panels of dashboard.json with their values, and the alerts of the run. */
export interface PageDashboard {
  /** The time between two values of a series, the first of which is at 0. */
  readonly stepUs: number;
  readonly endUs: number;
  readonly panels: readonly {
    readonly title: string;
    readonly expr: string;
    readonly threshold?: number;
    readonly series: readonly { readonly name: string; readonly values: readonly (number | null)[] }[];
    /** Series that are not shown. */
    readonly left: number;
  }[];
  readonly alerts: readonly { readonly name: string; readonly state: string; readonly fromUs: number; readonly toUs: number }[];
  readonly suffered: readonly { readonly fromUs: number; readonly toUs: number }[];
  /** Only with `observe`. */
  readonly scores?: {
    readonly columns: readonly string[];
    readonly rows: readonly string[][];
    readonly sentences: readonly string[];
  };
}

export interface PageLogs {
  /** The record, its time, its node with any container, its level or "", and the line without its header. */
  readonly lines: readonly (readonly [n: number, atUs: number, node: string, level: string, text: string])[];
  /** Lines that are not in `lines`, as there would be too many: the earliest. */
  readonly left: number;
}

/** Relative addresses. */
interface Links {
  readonly index: string;
  readonly previous?: string;
  readonly next?: string;
}

export interface PageCause {
  readonly headline: string;
  readonly steps: readonly StoryStep[];
  /** Where the correct code does something else. */
  readonly departure?: Departure;
  /** For a stall: what each node was left with, and the exchanges that never end. */
  readonly sections?: readonly { readonly title: string; readonly lines: readonly string[] }[];
  /** The headings of two operations that raced. */
  readonly race?: readonly [string, string];
  /** How the nearest run that passes differs. */
  readonly nearest?: string;
  /** The rows of the database that differ from those of a serial ordering. */
  readonly rows?: readonly string[];
  readonly remedy?: string;
}

export interface SourceFile {
  readonly file: string;
  /** Numbers and texts, in order; with gaps. */
  readonly lines: readonly (readonly [number, string])[];
}

interface Story {
  readonly steps: readonly StoryStep[];
  /** Events that it leaves out. */
  readonly left: number;
}

export interface StoryStep {
  /** The trace record that it describes. */
  readonly n: number;
  readonly atUs: number;
  /** That time in words, where milliseconds would be too fine. */
  readonly time?: string;
  /** One node, or several: "n1, n2". */
  readonly who: string;
  readonly text: string;
  /** Its trigger and source location. */
  readonly aside?: string;
  /** What it changed in its node: "votedFor n2 -> null". */
  readonly changes?: readonly string[];
  /** Further sentences, each on a line of its own. */
  readonly details?: readonly string[];
  /** The lines of source behind it, the most relevant first. */
  readonly places?: readonly Place[];
  /** The records of the others that did the same. */
  readonly also?: readonly number[];
  /** In a race: 0 or 1, the operation that it belongs to. */
  readonly side?: number;
  readonly weight: "violation" | "fault" | "operation" | "fact" | "message";
}

/** A line of source. */
export interface Place {
  /** "protocols/raft/replication.ts:133" */
  readonly site: string;
  /** What happened there. */
  readonly says?: string;
}

/** What becomes of the violation without one part of the counterexample. */
interface Necessity {
  /** "fault nap", "operation o3". */
  readonly part: string;
  readonly what: string;
  readonly needed: boolean;
  /** What happens without it. */
  readonly without: string;
}

/** How many runs fail that continue from a moment of this one with other random choices, for several moments. */
export interface NoReturnCurve {
  /** Follows the heading "Point of no return": "n1's crash at 386.000 ms. ..." */
  readonly sentence: string;
  readonly points: readonly { readonly atUs: number; readonly failed: number; readonly of: number }[];
  /** The record of the event that changed most. */
  readonly jump?: { readonly n: number; readonly atUs: number };
}

/** The start and end of a fault. They are equal for a momentary fault. */
export interface FaultBand {
  readonly id: string;
  /** The id was generated, and means nothing to the reader. */
  readonly isUnnamed?: true;
  /** Beside `isUnnamed`: its word in scenarios, which labels it where `what` has no room. */
  readonly word?: string | undefined;
  readonly what: string;
  /** What such a fault does, in a sentence. */
  readonly means?: string;
  /** The affected node or links. */
  readonly where?: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** How often it had an effect; absent if effects were not counted. */
  readonly effects?: number;
  /** A bias of the search, which only picks among the delays that the network has anyway. */
  readonly isBias?: true;
}

export interface Lane {
  readonly id: string;
  readonly kind: "server" | "spare" | "client" | "storage" | "worker";
  readonly role: string;
  /** For a tab of a browser, and for the workers and the storage of its profile. */
  readonly profile?: string;
}

export interface Diagram {
  /** When the last fault ended, in µs, if the violation counts from then. The heal may be much later. */
  readonly faultsEndUs?: number;
  readonly lanes: readonly Lane[];
  readonly trace: PackedTrace;
  readonly states: readonly PackedState[];
  /** Records that are not in `trace`, as it would be too long. */
  readonly left: number;
  /** If some are left out: the period that has all its records. */
  readonly complete?: { readonly fromUs: number; readonly toUs: number };
  /** When the failing disruption began. The diagram opens there. */
  readonly focusUs?: number;
  /** The record of the violation. */
  readonly violation?: number;
  /** Only for a protocol with async handlers. */
  readonly waits?: readonly Wait[];
  /** The records that sent the messages of the story. */
  readonly storyMessages?: readonly number[];
}

/** A period in which a handler waited at an `await`. */
export interface Wait {
  readonly node: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** "node.ts:40" */
  readonly site: string;
  /** A step of the story names its handler. */
  readonly isInStory?: true;
  /** It ends with a stale write on which the violation depends. */
  readonly isStale?: true;
}

/** A trace without repetitions; see pack.ts. */
export interface PackedTrace {
  /** Texts and contents, each once. */
  readonly values: readonly unknown[];
  readonly rows: readonly (readonly number[])[];
}

/** [after record, lane, 1 of a new incarnation else 0, then name and value of each changed field (value 0: gone)], by their places in `values`, from 1. */
export type PackedState = readonly number[];

export interface PageOperation {
  /** "o17", or "line 12" of a recorded history. */
  readonly id: string;
  readonly process: number;
  readonly client?: string;
  readonly asked?: string;
  /** The operation with its outcome, in words. */
  readonly text: string;
  readonly outcome: "ok" | "fail" | "info";
  readonly fromUs: number;
  /** When it returned or was given up; null if it never ended. */
  readonly toUs: number | null;
  /** Set for a write that was acknowledged and then lost. */
  readonly isLost?: true;
  /** The independent part (key) of the history that it belongs to. */
  readonly part?: string;
}

export interface PageHistory {
  readonly operations: readonly PageOperation[];
  /** False if the history has no times. Positions are used instead. */
  readonly timed: boolean;
  readonly judged?: PageJudgement;
}

/** A checker's finding. Operations are indexes into the history. */
export interface PageJudgement {
  readonly verdict: "valid" | "invalid" | "unknown";
  readonly reason: string;
  readonly model?: string;
  /** The part that is invalid or unknown. */
  readonly part?: string;
  /** The operation that cannot be placed. */
  readonly culprit?: number;
  /** The fewest operations that contradict each other. */
  readonly core: readonly number[];
  /** An order that explains everything, or all that returned before the culprit; with the state after each. */
  readonly order: readonly { readonly operation: number; readonly atUs: number; readonly state: string }[];
  /** Of a checker that looks for anomalies. An operation that is not on the page is -1. */
  readonly anomalies?: readonly Anomaly[];
}

/** A whole invocation. */
export interface SuitePage {
  readonly page: "suite";
  readonly format: number;
  readonly title: string;
  readonly baseSeed: number;
  readonly interrupted: boolean;
  readonly scenarios: readonly SuiteRow[];
  /** For each file of which several cases have a table of disruptions. */
  readonly comparisons?: readonly Comparison[];
  /** Scenarios that did not run, and why; absent if all ran. */
  readonly notRun?: {
    readonly why: string;
    readonly scenarios: readonly { readonly name: string; readonly file: string; readonly description: string }[];
  };
  /** Scenarios that were skipped: their counts for the heading, and a sentence for each. */
  readonly skipped?: { readonly counts: string; readonly lines: readonly string[]; readonly hasError: boolean };
  /** Reports of earlier commands that the folder holds beside these. */
  readonly others?: readonly OtherReport[];
  /** The only place for wall-clock time: by the row, in milliseconds. */
  readonly timing: { readonly wallMs: readonly number[]; readonly workers: number };
}

/** A report of an earlier command, read from its folder. */
export interface OtherReport {
  /** Relative link. */
  readonly folder: string;
  readonly title: string;
  readonly protocol?: string;
  readonly check?: string;
  readonly sentence?: string;
}

export interface SuiteRow {
  readonly name: string;
  readonly file: string;
  readonly description: string;
  readonly protocol: string;
  readonly mutant?: string;
  readonly verdict: string;
  /** Whether the verdict is the expected one. */
  readonly good: boolean;
  readonly reason: string;
  /** With a baseline: why something is new or inconclusive, with the rule that has decided. */
  readonly objections?: readonly string[];
  /** If it passes with known violations: the sentence that names their checks. */
  readonly partlyGuarded?: string;
  /** How rare a bug must be to have stayed hidden, as a sentence. */
  readonly thoroughness?: string | undefined;
  /** Whether more seeds would find a hidden bug, as a sentence. */
  readonly forecast?: string | undefined;
  /** What the checks say beside their verdict, such as which operations never succeeded. */
  readonly notes?: readonly string[];
  readonly disruptions?: PageDisruptions | undefined;
  /** The products and roles that the servers have reported, in a line. */
  readonly servers?: string | undefined;
  /** What the search of the workload `api` tested. */
  readonly coverage?: Coverage;
  /** For Go roles: the share of statements that ran, and the relative link to the annotated source. */
  readonly code?: { readonly share: string; readonly link: string };
  readonly expects: string;
  readonly runs: number;
  readonly valid: number;
  readonly invalid: number;
  readonly unknown: number;
  readonly events: number;
  readonly virtualUs: number;
  /** In percent of the planned operations, "93.1%"; absent when there were none. */
  readonly answered?: string;
  readonly faults: readonly { readonly id: string; readonly planned: number; readonly effective: number }[];
  /** `why`: the scenario's reason why no run reaches the goal. */
  readonly goals: readonly { readonly name: string; readonly runs: number; readonly why?: string }[];
  readonly metrics: CampaignMetrics;
  readonly limits: readonly SuiteLimit[];
  /** In how many runs the faults exceeded what the protocol tolerates; absent if they never did. */
  readonly beyond?: string;
  readonly failures: readonly SuiteFailure[];
}

/** A figure with its limit: "failover.p95" was "1.2s", and may be "2s". */
export interface SuiteLimit {
  readonly name: string;
  readonly most: string;
  /** Absent when the figure never had a value. */
  readonly was?: string;
  readonly exceeded: boolean;
}

export interface SuiteFailure {
  readonly seed: number;
  readonly check: string;
  /** With a baseline: whether it accepts this failure. */
  readonly baseline?: "new" | "inconclusive" | "known" | undefined;
  readonly sentence: string;
  readonly foundAfter: number;
  /** "5 nodes -> 3, ..." */
  readonly sizes: string;
  /** Relative links to the files of its folder. */
  readonly folder: string;
  readonly replay: string;
  readonly ownFile?: OwnFile | undefined;
  readonly otherSeeds: number;
}
