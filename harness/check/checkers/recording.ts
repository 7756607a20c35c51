/** The recording of one run: what a world returns, and all that checkers see. Plain data. */

import type { Observation } from "../../observations/observation.ts";
import type { NodeId } from "../../protocol.ts";
import type { Stop } from "../../sim/model/budgets.ts";
import type { ClockError } from "../../sim/model/clock-errors.ts";
import type { DiskRead } from "../../sim/model/disk-reads.ts";
import type { ChangeCounts } from "../../sim/model/membership.ts";
import type { NodeState, Sample, TraceRecord } from "../../sim/model/trace.ts";
import type { MutationSeen } from "../../sim/mutation/mutator.ts";
import type { SilentCheck } from "../../sim/trace/monitors.ts";
import type { EditsRecording } from "../edits/recording.ts";
import type { ServerRecording } from "../servers/recording.ts";
import type { Op, RecordedOperation } from "./operations.ts";

export type { Op, RecordedOperation };

/** How many messages, requests and responses were sent, and what became of them. A held or doubled one is sent once. */
export interface MessageFates {
  readonly sent: number;
  readonly delivered: number;
  /** By the ordinary network or by a fault. */
  readonly lost: number;
  /** By a partition, a broken connection, or because the receiver was down. */
  readonly cut: number;
}

/** How the clients fared after the heal. */
export interface Settled {
  /**
   * Given if only the server that `waitingClients` names has failed: the id of its last of the final requests, for how long it was retried, and how many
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
  readonly observations?: readonly Observation[];
  /** From the first final request until the last client got a response; absent when not all did. */
  readonly tookUs?: number;
  /** When the waiting clients were told to send. Default: at the heal. */
  readonly fromUs?: number;
  /** Clients without a response, each with the operation that it waits for. */
  readonly waitingClients: readonly {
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

/**
 * The kinds of system: a protocol's handlers, programs that speak Maelstrom's protocol, Node.js apps and real processes, and simulated
 * Linux servers, which include Go programs and containers.
 */
export type KindName = "protocol" | "program" | "app" | "servers";

/** Times are microseconds from the start of the run. A world leaves out what it cannot observe. */
export interface Recording extends ServerRecording {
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
  /** See `RunActivity`. */
  readonly excessWork?: number;
  readonly messages?: MessageFates;
  /** Only in a scenario whose members change. */
  readonly membership?: ChangeCounts;
  /** For each operation of the history, the server that handled it, where that is known. */
  readonly servers?: readonly (NodeId | undefined)[];
  /** The ids of the planned faults that requested membership changes, of which none was accepted. */
  readonly unacceptedFaults?: readonly string[];
  /** Warnings and unplanned exits; absent if there are none. */
  readonly observations?: readonly Observation[];
  /** When all faults ended. */
  readonly healAtUs: number;
  readonly endUs: number;
  /** Absent if the run did not come to the heal. */
  readonly settled?: Settled | undefined;
  /** When a client crashed, or its process was ended; absent if none did. */
  readonly clientCrashes?: readonly { readonly node: NodeId; readonly atUs: number }[];
  /** How wrong faults have made the clocks; absent if none has changed one. */
  readonly clockErrors?: readonly ClockError[];
  /** What ended the run early: an invariant, a violation of the contract, or a budget. */
  readonly stop?: Stop | undefined;
  /** The known violations after which the run has gone on, in order. */
  readonly knownStops?: readonly Stop[];
  /** Only beside those: when a crash first lost a write after which its node had sent a message. */
  readonly exposedLossUs?: number | undefined;
  /** Says how faults have destroyed more durable state than the system tolerates. It has no final period. */
  readonly exceeded?: string | undefined;
  /** The servers whose durable state a fault has wiped, set back or damaged. */
  readonly destroyed?: readonly NodeId[];
  /** Only with `old`: when nodes changed their version, and for a simulated app what waited for its migrations. */
  readonly versionChanges?: readonly { readonly node: NodeId; readonly to: "old" | "new"; readonly atUs: number }[];
  /** The names of the mixtures of versions that those changes led to. */
  readonly mixtures?: readonly string[];
  /** Only under the workload `edits`. */
  readonly edits?: EditsRecording;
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
