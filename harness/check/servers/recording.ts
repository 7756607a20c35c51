/** The fields of `Recording` that only programs, apps and Linux servers have. */

import type { NodeId } from "../../protocol.ts";
import type { Costs, ServerActivity } from "../../sim/servers/activity.ts";
import type { CommandResults } from "../../sim/servers/commands.ts";
import type { DelayCoverage } from "../../sim/servers/delays.ts";
import type { StepCoverage } from "../../sim/servers/disk-steps.ts";
import type { Deadlock, NodeGoroutines } from "../../sim/servers/goroutines.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { RoleLog } from "../../sim/servers/roles.ts";
import type { StateChange } from "../../sim/servers/server-states.ts";
import type { Readings } from "../checkers/instruments.ts";
import type { RecordedOperation } from "../checkers/operations.ts";
import type { JobWork } from "./jobs.ts";

/** For each server of the clients' role, the number of operations that reached it: those of the plan, and the final reads and requests. */
export type ServerRequests = Readonly<Record<NodeId, { readonly workload: number; readonly final: number }>>;

/** The figures that Maelstrom reports for a run. */
export interface Traffic {
  /** Messages among nodes and services, and the number of operations by which to divide them. */
  readonly serverMessages: number;
  readonly operations: number;
  /** For each element of a set, how long reads still lacked it after it was known, in microseconds. */
  readonly stableLatenciesUs: readonly number[];
}

/** A request that a running server has held for `waitedUs` after the run had settled, without responding. */
export interface HungRequest {
  readonly node: NodeId;
  readonly client: NodeId;
  /** The id of the operation that timed out. */
  readonly operation: string;
  /** "GET /orders/*". */
  readonly route: string;
  /** If so, the run has not waited for it. */
  readonly mayBeLongPoll: boolean;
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

/** Times are microseconds from the start of the run. */
export interface ServerRecording {
  /** If a value of a round trip is missing or a session has ended, this is what the same requests get without faults. */
  readonly withoutFaults?: {
    /** This sentence is given if values are missing there too. */
    readonly missingValues?: string;
    /** If a session expires there, all last until this time. */
    readonly sessionsLastUs?: number;
    /** See `ServerActivity`. They are absent if that run has ended early. */
    readonly logPatterns?: readonly number[] | undefined;
  };
  /** Only if a Linux server has written to its disk. */
  readonly steps?: StepCoverage;
  /** The background jobs that the plan has started. No client performs them, so they are not in the history. */
  readonly jobs?: readonly RecordedOperation[];
  /** Only under the workload `jobs`. */
  readonly jobWork?: JobWork;
  /** The maintenance operations and membership changes that clients have performed. They are not in the history either. */
  readonly maintenance?: readonly RecordedOperation[];
  /** Only for simulated apps. */
  readonly hungRequests?: readonly HungRequest[];
  readonly traffic?: Traffic;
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
  /** If requests to a service keep failing: when the last fault with an effect ended, which may be long before the heal. */
  readonly faultsEndUs?: number;
  /** When a program was started again, after a fault or by its machine. */
  readonly restarts?: readonly { readonly node: NodeId; readonly atUs: number }[];
  /** Says that the computer was too busy for a missed deadline to mean anything. It has no final period. */
  readonly overloaded?: string | undefined;
  /** A limit of the simulation that a hosted program has reached. A violation may be due to it, and so is not reported as one. */
  readonly hostLimit?: string;
  /** If Linux servers never got ready or served nothing, although no fault had an effect: that sentence, and lines of evidence. */
  readonly brokenSetUp?: readonly string[];
  /** Only for a workload that uses instruments, in a world that has them. */
  readonly readings?: Readings;
  readonly migrationWaits?: readonly MigrationWait[];
}
