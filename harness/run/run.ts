/** The result of one run: its verdict, its digest, and what happened in it. Plain data. */

import type { Observed } from "../alerts/monitoring/observed.ts";
import type { Scores } from "../alerts/monitoring/scores.ts";
import type { Judgement, Violation } from "../check/checkers/checker.ts";
import type {
  KindName,
  MessageFates,
  RecordedOperation,
  ServerRequests,
  Traffic,
  WorldKind,
} from "../check/checkers/recording.ts";
import type { Coverage, Unreached } from "../check/coverage.ts";
import type { Disruption, WriteCounts } from "../check/servers/disruptions.ts";
import type { Code } from "../codes.ts";
import type { SilentCheck } from "../sim/index.ts";
import type { DiskRead } from "../sim/model/disk-reads.ts";
import type { ChangeCounts } from "../sim/model/membership.ts";
import type { Remark } from "../sim/model/remarks.ts";
import type { NodeState, Sample, TraceRecord } from "../sim/model/trace.ts";
import type { ServerActivity } from "../sim/servers/activity.ts";
import type { NodeGoroutines } from "../sim/servers/goroutines.ts";
import type { RunInputs } from "../sim/servers/inputs.ts";
import type { RoleLog } from "../sim/servers/roles.ts";
import type { StateChange } from "../sim/servers/server-states.ts";
import type { Findings, Plan } from "../worlds/scenario.ts";
import type { Extent } from "./metrics/extent.ts";
import type { Figures } from "./metrics/figures.ts";
import type { KindCounts } from "./metrics/operation-kinds.ts";
import type { UsualLogs } from "./servers/metrics/activity.ts";
import type { DelaySitesData } from "./servers/metrics/delay-sites.ts";
import type { SearchFigures } from "./servers/metrics/search.ts";

export type { RecordedOperation, Violation };

export interface Run {
  readonly seed: number;
  /** 16 hex digits over everything that happened, in order. */
  readonly digest: string;
  /** For Linux servers, and for apps with replicas under `tolerated`: its profile, and how far its faults went. */
  readonly search?: SearchFigures;
  /** For a protocol under `tolerated`: its longest outage and the size of its cluster. */
  readonly extent?: Extent;
  readonly verdict: "valid" | "invalid" | "unknown";
  readonly violation?: Violation;
  /** Why "unknown", in a sentence. */
  readonly unknown?: string;
  /** The same as a code of `seedquake explain`. */
  readonly unknownCode?: Code;
  /** For a stall that was not confirmed, and so is "unknown": the key of the group of failures that it looks like. */
  readonly resembles?: string;
  /** It looked like a known stall after a short wait, and turned out differently after the full one. */
  readonly refutesShortWait?: true;
  /** If the set-up did not work: what the clients have received and the servers have printed. */
  readonly setUpEvidence?: readonly string[];
  /** If the dry run served nothing either: its `Recording.brokenSetUp`. */
  readonly brokenSetUp?: readonly string[];
  /** That more durable state was destroyed than the protocol bears, in a sentence without a stop. */
  readonly exceeded?: string;
  /** Only beside a violation: the servers whose durable state a fault has wiped, set back or damaged. */
  readonly destroyed?: readonly string[];
  /** The strategy generated options, gave orders or removed servers, although the scenario does not ask for that, or it made an outage very long. */
  readonly hasExtras?: true;
  /** The strategy has added a long outage, or faults after rare events, so there are more than the scenario asks for. */
  readonly hasAddedFaults?: true;
  /** With `old`: a server got the new version before its database was migrated. */
  readonly precedesMigration?: true;
  /** Only in a run that failed: see `Recording`. */
  readonly cutsFirstStart?: true;
  /** See `Recording`. */
  readonly skipsWorkload?: true;
  readonly events: number;
  readonly messages: number;
  readonly post: MessageFates;
  /** Only for programs that speak Maelstrom's protocol. */
  readonly traffic?: Traffic;
  /** Only in a scenario whose members change. */
  readonly membership?: ChangeCounts;
  /** Only for Go programs. */
  readonly delaySites?: DelaySitesData;
  /** For a reactive run that has failed: the ordinary plan that repeats it. */
  readonly playedPlan?: Plan;
  /** For a run of the standard disruptions that has failed: when each was played. */
  readonly periods?: Findings["periods"];
  /** Only for Linux servers. */
  readonly activity?: ServerActivity;
  /** Warnings and unplanned exits; absent if there are none. */
  readonly remarks?: readonly Remark[];
  /** Absent for a workload with a script, whose search reports what it has exercised. */
  readonly operationKinds?: KindCounts;
  readonly serverRequests?: ServerRequests;
  /** Only if the app can ask its servers for their roles. */
  readonly roles?: RoleLog;
  /** Only if the workload can count lost writes, and the run has read its data at the end. */
  readonly writes?: WriteCounts;
  /** Only beside a violation that a row of the standard disruptions shows too. */
  readonly disruption?: FailedDisruption;
  /** Only with executables. */
  readonly inputs?: RunInputs;
  readonly virtualUs: number;
  /** See `Recording`. */
  readonly postponedUs?: number;
  /** Of the plan (final requests not counted); `asked` were planned, the others add up to those that were invoked. */
  readonly operations: { readonly asked: number; readonly ok: number; readonly fail: number; readonly info: number };
  /** Virtual time from the first final request until every client got its responses; absent if one did not. That request may come long after the heal. */
  readonly settledUs?: number;
  /** By the planned fault's id: how often it really had an effect. A planned fault without one is listed with 0. */
  readonly effects: Readonly<Record<string, number>>;
  readonly goals: readonly string[];
  /** What checkers want the user to know, such as what was left untested; absent when there is nothing. */
  readonly notes?: readonly string[];
  /** With the workload `api`: what its search tested. */
  readonly coverage?: Coverage;
  /** The operations that this search could not make succeed. */
  readonly unreached?: readonly Unreached[];
  /** Invariants whose monitors observed nothing; absent when there is none. */
  readonly silent?: readonly SilentCheck[];
  /** In a scenario with `old`: the names of the mixtures of versions that ran. */
  readonly mixtures?: readonly string[];
  /** Names of the facts that were stated; only beside `silent`. */
  readonly facts?: readonly string[];
  readonly figures: Figures;
  /** Only for a run of a campaign that failed and took long: its time in ms, and its plan, with which it can be reported after an interrupt. */
  readonly slow?: { readonly tookMs: number; readonly plan: Plan };
  /** With `observe`: how each alert fared. */
  readonly alerts?: Scores;
}

/** The standard disruption that a violation is due to. */
export interface FailedDisruption {
  readonly row: Disruption;
  /** "loss": it has lost a write that the violation names. "outage": the system has not recovered from it. */
  readonly damage: "loss" | "outage";
  /** Its period in this run, in µs. */
  readonly fromUs: number;
  readonly toUs: number;
  /** The ids of its faults. */
  readonly faults: readonly string[];
  /** Set if this run was shrunk. The row then has the figures of the run as it was found. */
  readonly isShrunk?: true;
}

/** A run with everything kept. Its digest equals that of the bare run. */
export interface TracedRun extends Run {
  /** The kind of world that made it; default "protocol". */
  readonly world?: WorldKind;
  /** Default "protocol". */
  readonly story?: KindName;
  /** The ids of the faults that have no name from the user, such as "kill-1.3". */
  readonly unnamedFaults?: readonly string[];
  /** The servers that are executables or containers, if the run repeats. A replay can stop them for a debugger or a shell. */
  readonly inspectableNodes?: readonly string[];
  readonly plan: Plan;
  readonly history: readonly RecordedOperation[];
  readonly trace: readonly TraceRecord[];
  /** What nodes said through ctx.count, ctx.gauge and ctx.observe. */
  readonly samples: readonly Sample[];
  /** What the nodes of a protocol have read from their disks after a restart. */
  readonly diskReads?: readonly DiskRead[];
  /** What nodes showed of themselves through `inspect()`. */
  readonly states: readonly NodeState[];
  /** See `Recording`. */
  readonly goroutines?: readonly NodeGoroutines[];
  readonly maintenance?: readonly RecordedOperation[];
  readonly serverStates?: readonly StateChange[];
  /** The ids of the operations that `writes` counts as lost. Absent if there are none. */
  readonly lostWrites?: readonly string[];
  /** The findings that have evidence, in the order of the checkers. */
  readonly judgements?: readonly Judgement[];
  /** With `observe`: the series, alerts and spans of the monitor. */
  readonly observed?: Observed;
  /** For a report: the same run without the mutant or the planted bug, if it has one and failed. */
  readonly correct?: TracedRun;
  /** For the report of a failure with `old`: the versions that fail in the same way by themselves. */
  readonly failsAlone?: readonly ("old" | "new")[];
  /** Set if the failure seems to need the strict disk model: how often its plan was run under ext4, and never failed in this way. */
  readonly passesOnExt4?: number;
  /** For the report of Linux servers: what the passing runs of the campaign logged. */
  readonly usualLogs?: UsualLogs;
  /** For the report of Linux servers: the hashes of the patterns that its plan logs without faults. */
  readonly patternsWithoutFaults?: readonly number[];
  /** For the report of a failure that was shrunk: `writes` of the run as it was found. */
  readonly writesAsFound?: WriteCounts;
  /** Its plan never failed in this way after a warm start. */
  readonly needsFirstStart?: true;
  /** Set if its plan passes when no container gets another address. */
  readonly needsNewAddress?: true;
  /** For the report of an app that failed. */
  readonly nearest?: NearestRun;
}

/** A run that passes, and differs from a failing one in one thing: it lacks a fault, its operations do not overlap, or it has other delays. */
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
