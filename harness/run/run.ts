/** The result of one run: its verdict, its digest, and what happened in it. Plain data. */

import type { Observed } from "../alerts/monitoring/observed.ts";
import type { Scores } from "../alerts/monitoring/scores.ts";
import type { Judgement, Violation } from "../check/checkers/checker.ts";
import type { KindName, MessageFates, RecordedOperation, WorldKind } from "../check/checkers/recording.ts";
import type { Coverage, Unreached } from "../check/coverage.ts";
import type { Code } from "../codes.ts";
import type { Observation } from "../observations/observation.ts";
import type { SilentCheck, StaleWrite } from "../sim/index.ts";
import type { DiskRead } from "../sim/model/disk-reads.ts";
import type { ChangeCounts } from "../sim/model/membership.ts";
import type { NodeState, Sample, TraceRecord } from "../sim/model/trace.ts";
import type { Plan } from "../worlds/scenario.ts";
import type { PlayedRecording } from "../worlds/world.ts";
import type { KnownViolation } from "./known-findings.ts";
import type { Extent } from "./metrics/extent.ts";
import type { Figures } from "./metrics/figures.ts";
import type { KindCounts } from "./metrics/operation-kinds.ts";
import type { ServerRun, TracedServerRun } from "./servers/run.ts";

export type { RecordedOperation, Violation };

export interface Run extends RunVerdict, RunActivity, RunObservations, PlanAdditions, ServerRun {
  readonly seed: number;
  /** A hash of everything that happened, in order, as 16 hexadecimal digits. */
  readonly digest: string;
  readonly figures: Figures;
  /** For a protocol under `tolerated`: its longest outage and the size of its cluster. */
  readonly extent?: Extent;
  /** For a failing run that took long: its duration in ms and its plan, so that the run can be reported after an interrupt. */
  readonly slow?: { readonly tookMs: number; readonly plan: Plan };
  /** Set for a failing run that had control runs, so that its traced rerun can skip them. */
  readonly corrections?: Corrections;
}

/** The fields of a recording that its control runs have changed. They hold for every rerun with that digest. */
export type Corrections = Partial<PlayedRecording> & Pick<PlayedRecording, "digest">;

export interface RunVerdict {
  readonly verdict: "valid" | "invalid" | "unknown";
  readonly violation?: Violation;
  /** The violations that the scenario lists as known, in order. Absent if there are none. */
  readonly known?: readonly KnownViolation[];
  /** The reason why the verdict is "unknown", as a sentence. */
  readonly unknown?: string;
  /** That reason as a code of `seedquake explain`. */
  readonly unknownCode?: Code;
  /** Describes how faults have destroyed more durable state than the system tolerates. The text has no final period. */
  readonly exceeded?: string;
  /** Only with a violation: the servers whose durable state a fault has wiped, set back or damaged. */
  readonly destroyed?: readonly string[];
  /**
   * Only with a violation: how many final requests were sent before the violation, if any. In a stall the final requests are the
   * victims, so they are not counted.
   */
  readonly finalRequests?: number;
  /** For a reactive run that has failed: the ordinary plan that repeats it. */
  readonly playedPlan?: Plan;
}

/** What happened in a run. */
export interface RunActivity {
  /** The run has ended before its workload, as planned. */
  readonly skipsWorkload?: true;
  readonly events: number;
  /**
   * For a run with oversized handlers: the number of its effects and promises beyond what is usual for its number of events.
   * Budgets count each of them as an event.
   */
  readonly excessWork?: number;
  readonly messages: number;
  /** What became of the messages. */
  readonly post: MessageFates;
  /** The length of the run in virtual time, in µs. */
  readonly virtualUs: number;
  /**
   * `asked` counts the planned operations, and the other fields count the operations that were invoked. Final requests are not
   * counted.
   */
  readonly operations: { readonly asked: number; readonly ok: number; readonly fail: number; readonly info: number };
  /** Absent for a workload with a script, whose search reports what it has exercised. */
  readonly operationKinds?: KindCounts;
  /**
   * The time from the first final request until every client had its responses, in µs. Absent if some client never got its
   * responses.
   */
  readonly settledUs?: number;
  /** By the planned fault's id: how often it really had an effect. A planned fault without an effect is listed with 0. */
  readonly effects: Readonly<Record<string, number>>;
  /** The names of the goals that the run has reached, sorted. */
  readonly goals: readonly string[];
  /** Only in a scenario whose members change. */
  readonly membership?: ChangeCounts;
  /** In a scenario with `old`: the names of the mixtures of versions that ran. */
  readonly mixtures?: readonly string[];
  /** With `observe`: how each alert performed. */
  readonly alerts?: Scores;
}

/** What the user should know about a run, whatever its verdict. */
export interface RunObservations {
  /** What checkers want the user to know, such as what was left untested; absent when there is nothing. */
  readonly notes?: readonly string[];
  /** Set if a process was started again after the system was ready, for whatever reason. */
  readonly hasRestart?: true;
  /** The observations of the run. Absent if there are none. */
  readonly observations?: readonly Observation[];
  /** With the workload `api`: what its search tested. */
  readonly coverage?: Coverage;
  /** The operations that this search could not make succeed. */
  readonly unreached?: readonly Unreached[];
  /** Invariants whose monitors observed nothing; absent when there is none. */
  readonly silent?: readonly SilentCheck[];
  /** The names of the facts that were recorded. Present only together with `silent`. */
  readonly facts?: readonly string[];
}

/** What the strategy has added to the plan, although the scenario does not ask for it. */
export interface PlanAdditions {
  /** The strategy has generated options, added clients, given orders, removed servers, or made an outage very long. */
  readonly hasExtras?: true;
  /** The strategy has added a long outage, or faults after rare events, so there are more faults than the scenario asks for. */
  readonly hasAddedFaults?: true;
}

/** A run with its full trace and history. Its digest is the same as without tracing. */
export interface TracedRun extends Run, TracedServerRun {
  /** The kind of world that made the run; default "protocol". */
  readonly world?: WorldKind;
  /** The kind of system, which selects the form of the run's story. Default: "protocol". */
  readonly story?: KindName;
  /** The ids of the faults that have no name from the user, such as "kill-1.3". */
  readonly unnamedFaults?: readonly string[];
  readonly plan: Plan;
  readonly history: readonly RecordedOperation[];
  readonly trace: readonly TraceRecord[];
  /** What nodes have recorded through ctx.count, ctx.gauge and ctx.observe. */
  readonly samples: readonly Sample[];
  /** What the nodes of a protocol have read from their disks after a restart. */
  readonly diskReads?: readonly DiskRead[];
  /** The states that nodes have returned from `inspect()`. */
  readonly states: readonly NodeState[];
  /** The findings that have evidence, in the order of the checkers. */
  readonly judgements?: readonly Judgement[];
  /** With `observe`: the series, alerts and spans of the monitor. */
  readonly observed?: Observed;
  /** For a report: the same run without the mutant or the planted bug, if this run has such a bug and failed. */
  readonly correct?: TracedRun;
  /** For the report of a failure with `old`: the versions that fail in the same way by themselves. */
  readonly failsAlone?: readonly ("old" | "new")[];
  /** For the report of a protocol that failed: the writes after an `await` that used an outdated read, and on which the violation depends. */
  readonly staleWrites?: readonly StaleWrite[];
  /** For the report of an app that failed. */
  readonly nearest?: NearestRun;
}

/**
 * A passing run that differs from a failing run in one respect: it lacks a fault, its operations do not overlap, or it has other
 * delays.
 */
export interface NearestRun {
  readonly change:
    | { readonly kind: "without-fault"; readonly id: string }
    | { readonly kind: "apart" }
    | { readonly kind: "delays" };
  readonly run: TracedRun;
}

/** Whether a run's story is about requests to an app, which includes Linux servers. */
export function isOfApp({ story }: { readonly story?: KindName | undefined }): boolean {
  return story === "app" || story === "servers";
}
