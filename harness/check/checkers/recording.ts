/** The recording of one run: what a world returns, and all that checkers see. Plain data. */

import type { NodeId } from "../../protocol.ts";
import type { Stop } from "../../sim/model/budgets.ts";
import type { ClockError } from "../../sim/model/clock-errors.ts";
import type { DiskRead } from "../../sim/model/disk-reads.ts";
import type { ChangeCounts } from "../../sim/model/membership.ts";
import type { Remark } from "../../sim/model/remarks.ts";
import type { NodeState, Sample, TraceRecord } from "../../sim/model/trace.ts";
import type { MutationSeen } from "../../sim/mutation/mutator.ts";
import type { Costs, ServerActivity } from "../../sim/servers/activity.ts";
import type { CommandResults } from "../../sim/servers/commands.ts";
import type { DelayCoverage } from "../../sim/servers/delays.ts";
import type { StepCoverage } from "../../sim/servers/disk-steps.ts";
import type { Deadlock, NodeGoroutines } from "../../sim/servers/goroutines.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { RoleLog } from "../../sim/servers/roles.ts";
import type { StateChange } from "../../sim/servers/server-states.ts";
import type { SilentCheck } from "../../sim/trace/monitors.ts";
import type { Operation } from "../history.ts";
import type { Observations } from "./instruments.ts";

/** Every operation says what it is in `f`; the rest is the workload's own, plain JSON. */
export interface Op {
  readonly f: string;
  readonly [field: string]: unknown;
}

/** A recorded operation: what the checkers judge, with what reports want to know beside it. */
export interface RecordedOperation extends Operation<Op, unknown> {
  /** Its id in the plan, or "probe-c1-0". */
  readonly id: string;
  readonly client: NodeId;
  readonly invokedAtUs: number;
  /** Infinity when it never returned; then `infoAtUs` is when the client gave up, if it did. */
  readonly returnedAtUs: number;
  readonly infoAtUs?: number;
  /** The position of that moment among the invocations and returns. */
  readonly infoAt?: number;
  /** Why a `fail` or an `info`. */
  readonly reason?: string;
  /** The client gave up because no response came in time. */
  readonly timedOut?: true;
  /** The one of several servers that an app's client was given, and asked. */
  readonly sentTo?: NodeId | undefined;
}

/** For each server of the clients' role, the number of operations that reached it: those of the plan, and the final reads and requests. */
export type ServerRequests = Readonly<Record<NodeId, { readonly workload: number; readonly final: number }>>;

/** How many messages, requests and responses were sent, and what became of them. A held or doubled one is sent once. */
export interface MessageFates {
  readonly sent: number;
  readonly delivered: number;
  /** By the ordinary network or by a fault. */
  readonly lost: number;
  /** By a partition, a broken connection, or because the receiver was down. */
  readonly cut: number;
}

/** The figures that Maelstrom reports for a run. */
export interface Traffic {
  /** Messages among nodes and services, and the number of operations by which to divide them. */
  readonly serverMessages: number;
  readonly operations: number;
  /** For each element of a set, how long reads still lacked it after it was known, in microseconds. */
  readonly stableLatenciesUs: readonly number[];
}

/** How the clients fared after the heal. */
export interface Settled {
  /**
   * Given if only the server that `unanswered` names has failed: the id of its last of the final requests, for how long it was retried, and how many
   * of the servers succeed without faults.
   */
  readonly failedRequest?: {
    readonly id: string;
    readonly forUs: number;
    readonly healthy?: { readonly count: number; readonly size: number };
  };
  /** Given if requests to a service keep failing: the id of the last such, and how many of the last ones failed. */
  readonly failing?: {
    readonly id: string;
    readonly failed: number;
    readonly of: number;
    /** Whether the same requests also fail without faults. */
    readonly needsNoFault: boolean;
  };
  /** On servers that failed their final requests, and may be correct. */
  readonly remarks?: readonly Remark[];
  /** From the first final request until the last client got a response; absent when not all did. */
  readonly tookUs?: number;
  /** When the waiting clients were told to send. Default: at the heal. */
  readonly fromUs?: number;
  /** Clients without a response, each with the operation that it waits for. */
  readonly unanswered: readonly {
    readonly client: NodeId;
    readonly asking: string;
    /** The server that it asks, where that is known. */
    readonly server?: NodeId | undefined;
    /** When it sent its first operation after the heal; undefined when it still waited for an older one. */
    readonly sinceUs: number | undefined;
  }[];
}

/** What the monitor of `observe` did, in order. A scrape has a page or an error. The body of spans has a character for each byte. */
export type MonitorEntry = { readonly atMs: number } & (
  | { readonly kind: "start" }
  | {
      readonly kind: "scrape";
      readonly job: number;
      readonly node: NodeId;
      readonly tookMs: number;
      readonly page?: string;
      readonly error?: string;
    }
  | { readonly kind: "evaluate"; readonly group: number }
  | { readonly kind: "spans"; readonly node: NodeId; readonly isJson: boolean; readonly body: string }
);

/** When a planned fault lasted. A crash lasts until its node is back. */
export interface FaultPeriod {
  readonly id: string;
  /** Its word, and its description. */
  readonly fault: string;
  readonly what: string;
  readonly hadEffect: boolean;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Times are milliseconds from the start of the run, as in Prometheus. */
export interface Monitored {
  readonly log: readonly MonitorEntry[];
  readonly faults: readonly FaultPeriod[];
  /** Until when clients worked. */
  readonly untilMs: number;
}

/**
 * "protocol": nodes are handlers that exchange messages. "app": they are programs on machines. "program": they exchange messages on their
 * standard input and output.
 */
export type WorldKind = "protocol" | "app" | "program";

/** A request that a running server has held for `waitedUs` after the run had settled, without responding. */
export interface HungRequest {
  readonly node: NodeId;
  readonly client: NodeId;
  /** The id of the operation that timed out. */
  readonly operation: string;
  /** "GET /orders". */
  readonly request: string;
  readonly receivedAtUs: number;
  readonly waitedUs: number;
}

/** A statement has waited for a migration. `lock`: "lock on items, of the statement ALTER TABLE ...". */
export interface MigrationWait {
  readonly lock: string;
  readonly waitedUs: number;
}

/** How the processes of a program that checks itself have ended. */
export interface EndedProgram {
  /** The nodes on which it still runs. */
  readonly unfinished: readonly NodeId[];
  /** Its first exit with an error that no fault asked for. `what`: "exits with code 1". */
  readonly failure?: { readonly node: NodeId; readonly what: string; readonly atUs: number } | undefined;
  /** Whether a fault had an effect before its end. */
  readonly metFault: boolean;
}

/**
 * The kinds of system: a protocol's handlers, programs that speak Maelstrom's protocol, Node.js apps and real processes, and simulated
 * Linux servers, which include Go programs and containers.
 */
export type KindName = "protocol" | "program" | "app" | "servers";

/** Times are microseconds from the start of the run. A world leaves out what it cannot observe. */
export interface Recording {
  /** Only if a Linux server has written to its disk. */
  readonly steps?: StepCoverage;
  /** The background jobs that the plan has started. No client performs them, so they are not in the history. */
  readonly jobs?: readonly RecordedOperation[];
  /** The maintenance operations and membership changes that clients have performed. They are not in the history either. */
  readonly maintenance?: readonly RecordedOperation[];
  /** Only for simulated apps. */
  readonly hungRequests?: readonly HungRequest[];
  /** The kind of world that made it. Set by `record`, so a world may omit it. */
  readonly world?: WorldKind;
  readonly history: readonly RecordedOperation[];
  /** A world whose runs repeat may leave the trace, the samples and the states empty unless it is asked for them. */
  readonly trace: readonly TraceRecord[];
  readonly samples?: readonly Sample[];
  readonly diskReads?: readonly DiskRead[];
  readonly states?: readonly NodeState[];
  /** By the planned fault's id: how often it had an effect, and when it first did. */
  readonly effects: ReadonlyMap<string, number>;
  readonly firstEffectsUs?: ReadonlyMap<string, number>;
  /** 16 hex digits over everything that happened, in order. */
  readonly digest: string;
  readonly events: number;
  readonly messages?: MessageFates;
  readonly traffic?: Traffic;
  /** Only in a scenario whose members change. */
  readonly membership?: ChangeCounts;
  /** For each operation of the history, the server that handled it, where that is known. */
  readonly servers?: readonly (NodeId | undefined)[];
  /** The ids of the planned faults that requested membership changes, of which none was accepted. */
  readonly unacceptedFaults?: readonly string[];
  /** Only with executables. */
  readonly inputs?: RunInputs;
  /** When the system was ready for clients, if the run waited for that. No operation or fault began earlier. */
  readonly readyAtUs?: number;
  /** The `workUs` of Linux servers until then, unless an executable has done what keeps its process from being reused. */
  readonly reusableBootUs?: number;
  /** The system was ready so late that everything in the plan happened this much later. */
  readonly postponedUs?: number;
  /** A power cut has lost data while a write from before the system was ready was still unsynced. */
  readonly cutsFirstStart?: true;
  /** Only if a server is a Go program. */
  readonly delayCoverage?: DelayCoverage | undefined;
  /** Only for Linux servers. */
  readonly activity?: ServerActivity;
  /** Warnings and unplanned exits; absent if there are none. */
  readonly remarks?: readonly Remark[];
  readonly serverRequests?: ServerRequests;
  /** Only in a traced run of Go programs: the goroutines that wait at its end. */
  readonly goroutines?: readonly NodeGoroutines[];
  /** Only in a run that has settled, of servers whose threads can be listed. */
  readonly deadlock?: Deadlock;
  /** Only if the app can ask its servers for their roles. */
  readonly roles?: RoleLog;
  /** Only for Linux servers. */
  readonly serverStates?: readonly StateChange[];
  /** How often a reactive run has seen another server take over. */
  readonly failovers?: number;
  /** In a run of Linux servers that describes them: the work of its parts. */
  readonly costs?: Costs;
  /** When all awaited servers listened, if the run waited for the app. */
  readonly listeningAtUs?: number;
  /** Only if the purpose of the run is to describe the system. */
  readonly healthy?: Healthy | undefined;
  /** For a server that hangs at the end: the function in which it waits. */
  readonly waitsIn?: string;
  /** Only if the first role is a program that ends. */
  readonly program?: EndedProgram;
  /** Only under the workload `commands`. */
  readonly commands?: CommandResults;
  /** The run has ended before its workload, as planned. It says nothing about responses, availability or alerts. */
  readonly skipsWorkload?: true;
  /** When all faults ended. */
  readonly healAtUs: number;
  /** If requests to a service keep failing: when the last fault with an effect ended, which may be long before the heal. */
  readonly faultsEndUs?: number;
  readonly endUs: number;
  /** Absent if the run did not come to the heal. */
  readonly settled?: Settled | undefined;
  /** When a program was started again, after a fault or by its machine. */
  readonly restarts?: readonly { readonly node: NodeId; readonly atUs: number }[];
  /** When a client crashed, or its process was ended; absent if none did. */
  readonly clientCrashes?: readonly { readonly node: NodeId; readonly atUs: number }[];
  /** How wrong faults have made the clocks; absent if none has changed one. */
  readonly clockErrors?: readonly ClockError[];
  /** What ended the run early: an invariant, a violation of the contract, or a budget. */
  readonly stop?: Stop | undefined;
  /** That more durable state was destroyed than the system tolerates, in a sentence without a stop. */
  readonly exceeded?: string | undefined;
  /** The servers whose durable state a fault has wiped, set back or damaged. */
  readonly destroyed?: readonly NodeId[];
  /** That the machine was too busy for a missed deadline to mean anything, in a sentence without a stop. */
  readonly overloaded?: string | undefined;
  /** A limit of the simulation that a hosted program has reached. A violation may be due to it, and so is not reported as one. */
  readonly hostLimit?: string;
  /** If Linux servers never got ready or served nothing, although no fault had an effect: that sentence, and lines of evidence. */
  readonly brokenSetUp?: readonly string[];
  /** Only for a workload that uses instruments, in a world that has them. */
  readonly observations?: Observations;
  /** Only with `old`: when nodes changed their version, and for a simulated app what waited for its migrations. */
  readonly versionChanges?: readonly { readonly node: NodeId; readonly to: "old" | "new"; readonly atUs: number }[];
  /** The names of the mixtures of versions that those changes led to. */
  readonly mixtures?: readonly string[];
  readonly migrationWaits?: readonly MigrationWait[];
  /** Only with `observe`. */
  readonly monitored?: Monitored | undefined;
  readonly goals?: ReadonlySet<string>;
  /** The names of the facts that were stated. */
  readonly facts?: ReadonlySet<string>;
  /** Invariants whose monitors observed nothing. */
  readonly silent?: readonly SilentCheck[];
  /** Whether the run reached the bug that was planted in it. */
  readonly mutationSeen?: MutationSeen | undefined;
}
