/** What a script can see and control inside a running system: the steps of each request, and the contents of its databases. */

import type { NodeId } from "../../protocol.ts";
import type { BackgroundControl } from "./background.ts";
import type { CodeEvent } from "./code-events.ts";

/** What seedquake can do with a running app, apart from sending and holding requests and restoring databases. */
export interface Capabilities {
  /** Time is virtual, so waiting costs nothing and clocks can be set ahead. */
  readonly controlTime: boolean;
  /** The same requests and the same schedule always give the same execution. */
  readonly repeatExactly: boolean;
  /** It sees the timers, files and outgoing calls of each request. Otherwise it sees only what reaches a database. */
  readonly seeInside: boolean;
}

export const inSimulation: Capabilities = { controlTime: true, repeatExactly: true, seeInside: true };
export const onRealProcesses: Capabilities = { controlTime: false, repeatExactly: false, seeInside: false };

/** An SQL statement, a Redis command or an outgoing call that a request made. Statements that touch no data, such as BEGIN, are not steps. */
export interface RequestStep {
  readonly kind: "sql" | "command" | "call";
  /** "UPDATE", "HSET" or "POST". */
  readonly verb: string;
  /** For display, and to recognize a step that is repeated. It is truncated, so what a step does is read from the other fields. */
  readonly text: string;
  /** The node that made it, and the one that executed it. They are the same for SQLite. */
  readonly from: NodeId;
  readonly to: NodeId;
  /** Names of tables, as in a snapshot. A COMMIT writes what its transaction wrote. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Whether it made a change permanent. */
  readonly commits: boolean;
  /** It only adds rows, or items of a Redis list or stream. "if-absent": it skips a row that exists already. An upsert does not append. */
  readonly appends?: "always" | "if-absent";
  /** The columns that an UPDATE sets. */
  readonly assigns?: readonly string[];
  /** It is a TRUNCATE, or a DELETE without a condition. */
  readonly emptiesTable?: true;
  /** Under `race`, for SQL: the values by which it selects its rows. */
  readonly conditions?: readonly Condition[];
  /** It is an UPDATE whose condition no row met. */
  readonly matchesNoRow?: true;
  /** It touches only what a queue library keeps for itself. */
  readonly isQueue?: true;
  /** What an outgoing call sent: its row in a snapshot, and the idempotency key in its headers. */
  readonly call?: { readonly row: string; readonly idempotencyKey: string | undefined };
  /** The code and message of the database's error, if it failed. */
  readonly error?: string;
  /** Steps with the same number were made without a pause, so no other request of the process can come between them. */
  readonly turn: number;
}

/** A column, perhaps with its table as in "orders.id", and a value that it must have. The column is empty for a value that is inserted. */
export type Condition = readonly [column: string, value: string];

/** What one request did. */
export interface Activity {
  readonly steps: readonly RequestStep[];
  /** How many of them it had made when it responded. Known where background work is tested. */
  readonly stepsBeforeResponse?: number;
  /** How often it waited for a timer or for the thread pool. */
  readonly waits: number;
  /** The files that it read or wrote, apart from those of a database. */
  readonly files: { readonly reads: readonly string[]; readonly writes: readonly string[] };
  /** The SQL connections that it used, by the sender and the database, as in "api db". */
  readonly connections?: Readonly<Record<string, readonly number[]>>;
  /** It used one of them while it had a transaction open on another. */
  readonly nestsConnections?: boolean;
  /** The first statement that it sent in that way. */
  readonly nestedStatement?: string;
  /** On real processes: the databases to which another request sent a statement between two of its own, or during one. */
  readonly overlappedIn?: readonly NodeId[];
  /** On real processes: the app or its database gave up on a statement or a transaction of this request while it was held. */
  readonly hasTimedOut?: boolean;
}

/**
 * A point at which a request is held while the others run: `after` its nth step has been executed, `before` its nth step is sent, or at
 * its nth `wait`. All count from 1. With `fault`, the request is not held: its process is killed, its connection is broken,
 * or ("timeout") the response to its outgoing call never arrives.
 */
export type Preemption =
  { readonly after: number; readonly fault?: StepFault } | { readonly before: number } | { readonly wait: number };

export type StepFault = "kill" | "disconnect" | "timeout";

/** An SQL table, the Redis keys of one pattern, or the outgoing calls to one endpoint. */
export interface Table {
  readonly kind: RequestStep["kind"];
  /** Each row is a JSON object. Their order has no meaning. */
  readonly rows: readonly string[];
  /** The column of the primary key, if it has only one. */
  readonly key?: string | undefined;
  /** For outgoing calls: the idempotency keys of the calls that have a key in a header. */
  readonly idempotencyKeys?: readonly string[];
}

/** The state of all databases, and the outgoing calls that have succeeded so far. */
export interface Snapshot {
  /** The wall clock of the servers, in ms since 1970. */
  readonly clockMs: number;
  readonly tables: Readonly<Record<string, Table>>;
  /** Tables whose rows are not in the snapshot, each with the reason. */
  readonly omitted: Readonly<Record<string, string>>;
  /** A database could not be read, so its tables are missing. */
  readonly isPartial?: true;
  /** Whether the system has a database. */
  readonly hasDatabase: boolean;
  /** The capabilities of the instruments that took it. */
  readonly can: Capabilities;
  readonly background?: BackgroundJobs;
  /** The tables that background work updates and requests only append to, as with an outbox. */
  readonly outboxes?: readonly string[];
  /** Where background work is tested: the host names of the servers, of which any may take a job. */
  readonly hostNames?: readonly string[];
}

/** What an app on real processes repeats while it is idle. Such statements are never held, and are no steps. */
export interface BackgroundJobs {
  readonly statements: readonly string[];
  /** The tables that they have changed. */
  readonly writes: readonly string[];
  /** The tables of the statements that run on the connections of requests, where the same statement of a request would be taken for the job's. */
  readonly ambiguous: readonly string[];
}

/** How requests are executed from now on. Repeating requests under a variation shows which values are generated. */
export interface Variation {
  /** Each step and each wait takes this much longer, in ms. */
  readonly delayMs?: number;
  /** `Math.random` mostly returns values at this end of its range. */
  readonly random?: "low" | "high" | undefined;
}

export interface Instruments {
  readonly can: Capabilities;
  /** Only in the simulation, and only if the scenario tests background work. */
  readonly background?: BackgroundControl | undefined;
  /** What one start of the system costs, counted in tries of a small app. */
  readonly startCost: number;
  /** On real processes: how long the programs have computed or slept, in ms. Unlike real time, it does not grow with the machine's load. */
  readonly workMs?: number;
  /** How often the programs have called `Math.random`. */
  readonly randomCalls: number;
  /** The snapshot is also added to the recording. */
  snapshot(): Snapshot;
  /** Sets the databases back to a snapshot of this run. False if that is not possible; their state is then undefined. */
  restore(snapshot: Snapshot): boolean;
  /** Leaves a gap of a different size in each sequence, until the next `restore`. `factor` is 1 or more. */
  shiftSequences(factor: number): void;
  vary(variation: Variation): void;
  /** By the id of the operation in the history. */
  activityOf(id: string): Activity;
  /** What the project's code has done since the last call, in a run with `measuresCode`. */
  takeCodeEvents?(): readonly CodeEvent[] | undefined;
}

/** What the instruments saw during a run. */
export interface Readings {
  readonly snapshots: readonly Snapshot[];
  /** By the id of the operation in the history. */
  readonly activities: ReadonlyMap<string, Activity>;
  /** Where background work is tested. `names`: the names of the jobs that have run. */
  readonly jobs?: { readonly names: readonly string[] } & Pick<BackgroundControl, "hasEscaped" | "advancedMs">;
  /** When a fault at a step first happened. */
  readonly firstInterruptionUs?: number | undefined;
}
