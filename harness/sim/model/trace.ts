/** The trace of a run: one typed record for each thing that happened, with its cause. Kept only on request. */

import type { Labels, NodeId } from "../../protocol.ts";
import type { ProcessEnd } from "../../text/exits.ts";
import type { FaultItem } from "../../text/fault-words.ts";
import type { CallStack, NameChange, PathLoss } from "../servers/activity.ts";
import type { Delay } from "../servers/delays.ts";
import type { StepPass } from "../servers/disk-steps.ts";
import type { Content } from "./contents.ts";
import type { PageEvent } from "./pages.ts";

/**
 * The fields of every record. `n` counts the records of a run from 1. `cause` is the `n` of the record that led to this record,
 * or 0.
 */
interface RecordBase {
  readonly n: number;
  readonly atUs: number;
  /** Where it happened; "" if it concerns the whole cluster. */
  readonly node: NodeId;
  readonly cause: number;
  /**
   * The line of source behind an effect ("protocols/raft/raft.ts:214"): for a timer the line that set it, for a crash between two effects
   * the line of the next effect.
   */
  readonly site?: string;
  /** Only for Linux servers: where the program was, at a change of a file or at a crash. */
  readonly stack?: CallStack;
  /** Only for Node.js: the input, such as a delivery, to which this work belongs, if the process has waited since. */
  readonly follows?: number;
  /** Only for the events of a protocol that uses promises. */
  readonly task?: TaskNotes;
}

/** What an event has to do with code that waits. Like `site`, it is left out when two runs are compared. */
export interface TaskNotes {
  /** The line at which the event's own handler first waits. */
  readonly waitsAt?: string;
  /** The earlier events whose handlers continue in this event, each with the line of its `await`. */
  readonly continues?: readonly { readonly n: number; readonly site?: string }[];
  /** The lines at which the event's handler still waits at the end of the run, the innermost first. */
  readonly unfinished?: { readonly sites: readonly string[]; readonly sinceUs: number };
  /** The message is the response to a call. "unexpected": no call waits for it any more. */
  readonly response?: "expected" | "unexpected";
}

/** A protocol's message, a client's request, or the response to a request. */
export type Channel = "message" | "request" | "answer";

/** What a TCP segment between hosted apps is for. A "probe" carries no data, and keeps a connection alive. */
type SegmentKind = "connect" | "accept" | "data" | "probe" | "end" | "ack" | "reset";

/** What the records of one message share. `tcp` is set only between hosted apps, where each message is a segment. */
export interface Carried {
  readonly channel: Channel;
  readonly message: unknown;
  readonly tcp?: SegmentKind;
  /** For a segment between the roles of an app: the messages that it completes. */
  readonly contents?: readonly Content[];
  /** For a program: what reports show in place of `message`, if the glue has decoded it or its name is in an unusual field. */
  readonly shown?: unknown;
}

/** A fault breaks an app's connections with `peer`. `heard`: whether the peer learns of it at once. */
export interface ConnectionBreak {
  readonly peer: NodeId;
  readonly heard: boolean;
}

/** What a database did for one of its clients: a statement of SQL, or a command of Redis. */
export interface Statement {
  readonly language: "sql" | "command";
  /** The statement's first word in capitals. Faults wait for a statement by this word: "COMMIT", "EVALSHA". */
  readonly verb: string;
  /** The statement with its parameters, cut to a length that a story can show. */
  readonly text: string;
  /** The node that sent the statement, and a number for the node's connection. */
  readonly from: NodeId;
  readonly connection: number;
  /** The id of the client operation that caused the statement. Known in runs of the workload `api`. */
  readonly operation?: string;
  /** The name of the background job that made the statement. `operation` is then the id of that run of the job. */
  readonly job?: string;
  /** Set if a queue library made the statement by itself: the tables or key prefixes that it used. */
  readonly queues?: readonly string[];
  /** A summary of the response, for display only: "UPDATE 1", "2 rows". Logic reads the fields below instead. */
  readonly result?: string;
  /**
   * The rows that the statement changed or returned, if the database counts them. For Redis, the values in the reply: 0 for nil
   * or an empty list.
   */
  readonly rowCount?: number;
  /** The statement has not finished: it waits for a lock, or for data as BLPOP does. Another record follows when it finishes. */
  readonly blocked?: true;
  /** A COMMIT that rolled back, because its transaction had already failed. */
  readonly rolledBack?: true;
  /** The code and message of its error. */
  readonly error?: string;
  /** If the statement is blocked by a lock: the node that holds the lock. */
  readonly waitsFor?: NodeId;
  /**
   * What that lock is on: a table (also if one of its rows is locked), a unique index (if a key is locked), or "advisory key 7".
   */
  readonly lockOn?: string;
  /** The tables or keys that the statement touched, as far as they are known. */
  readonly reads?: readonly string[];
  readonly writes?: readonly string[];
  /** The first commands with which a Redis script or transaction has written, each cut like `text`. */
  readonly innerWrites?: readonly string[];
  /** What the whole statement says, which the truncated `text` may no longer show. */
  readonly clauses?: SqlClauses;
}

/** The clauses of an SQL statement that verdicts depend on. */
export interface SqlClauses {
  /** What an INSERT does if the row exists already. Without this field, the INSERT fails. */
  readonly onConflict?: "update" | "skip";
  /** The statement locks the rows that it reads, as with FOR UPDATE. */
  readonly locksRows?: boolean;
  /** The columns that an UPDATE sets, other than by a CASE expression. */
  readonly assigns?: readonly string[];
  /** The statement is a DELETE without a condition. */
  readonly deletesAll?: boolean;
}

/** The name of a fact. If seedquake has generated the name, the other fields have the same information as data. */
export interface StatedFact {
  readonly name: string;
  /** For an app's HTTP response: the method and path. */
  readonly request?: string;
  /** The fact only says that the program has written, synced or renamed a file. */
  readonly isFileCall?: true;
  /** The node's process has ended by itself. */
  readonly exit?: ProcessEnd;
  /** A tab has recorded the fact by itself. */
  readonly page?: PageEvent;
}

/** The structured form of a log line that the machine has logged, as opposed to a line that a program has printed. */
export type MachineEvent =
  /** A program has opened a port. */
  | { readonly kind: "listen"; readonly protocol: "tcp" | "udp"; readonly port: number }
  /** A fault breaks connections. */
  | { readonly kind: "break"; readonly peer: NodeId }
  /** A test command begins, or ends with `exit`. */
  | { readonly kind: "command"; readonly name: string; readonly exit?: ProcessEnd }
  /** A thread has crashed. The following lines have its stack. */
  | { readonly kind: "thread-crash" }
  /** A handler of a protocol has not caught the timeout of a call or a quorum. */
  | { readonly kind: "uncaught" }
  /** Such a timeout has rejected a promise that the code awaits only later. */
  | { readonly kind: "awaited-later" }
  | PlatformEvent
  /** The node is not a server, but stands for the ClusterIP of this Service. */
  | { readonly kind: "service"; readonly name: string }
  /** The node has a new address from here on. */
  | { readonly kind: "address"; readonly address: string; readonly previous: string }
  | ContainerOutput;

/** The platform has done or noticed something. */
export interface PlatformEvent {
  readonly kind: "platform";
  readonly change: PlatformChange;
  /** In a pod: the container that the event concerns. */
  readonly container?: string | undefined;
  readonly isInit?: boolean;
  /** With "recreated": whether files that a program had written are gone. */
  readonly losesFiles?: boolean;
}

/** The line is not an event, but was printed by this container, which is one of several on its node. */
export interface ContainerOutput {
  readonly kind: "output";
  readonly container: string;
  readonly isInit: boolean;
}

/**
 * "pending": a pod waits for its controller. A container is "stopped" in an orderly way, "killed" by a fault, or "overdue" at the
 * end of its grace period. "hook": a hook has succeeded. A container is stopped after "probe-failed", whereas nothing acts on
 * "unhealthy". A start is "skipped" if it seems to repeat the earlier starts.
 */
export type PlatformChange =
  | "recreated"
  | "retired"
  | "pending"
  | "started"
  | "completed"
  | "stopped"
  | "killed"
  | "overdue"
  | "renamed"
  | "back-off"
  | "skipped"
  | "hook"
  | "hook-failed"
  | "unhealthy"
  | "probe-failed"
  | "ready"
  | "unready";

export type TraceRecord = RecordBase &
  /** `version`, here and in a restart: only in a scenario with `old`. */
  (
    | { readonly kind: "start"; readonly version?: "old" | "new" }
    /**
     * `fate`: what happened on the network. A doubled message arrives twice, and a held message arrives when it is released.
     * `by`: the faults that had an effect on the message.
     */
    | (Carried & {
        readonly kind: "send";
        readonly to: NodeId;
        readonly fate: "sent" | "doubled" | "lost" | "cut" | "held";
        readonly by?: readonly string[];
        /** Streams: there was no connection, or its other end had already closed. */
        readonly why?: "unconnected" | "half-open";
        /** The message that the handler sent, if a fault changed it. */
        readonly meant?: unknown;
        /** A fault sends an old message again. */
        readonly again?: true;
      })
    /** `cause` is the record of the send. */
    | (Carried & { readonly kind: "deliver"; readonly from: NodeId })
    /**
     * The message was lost at its receiver: the node was down, the link was cut or the connection closed meanwhile, or the queue of the
     * link was full.
     */
    | (Carried & { readonly kind: "drop"; readonly from: NodeId; readonly why: "down" | "cut" | "broken" | "full" })
    /** A connection to the peer was opened. `connection` counts the connections between these two servers. */
    | { readonly kind: "connect"; readonly peer: NodeId; readonly connection: number }
    /** This end learned that its connection is closed: the peer crashed, nothing arrived for too long, or a fault (`by`) closed it. */
    | {
        readonly kind: "disconnect";
        readonly peer: NodeId;
        readonly connection: number;
        readonly why: "crash" | "time-out" | "fault";
        readonly by?: readonly string[];
      }
    /** The node received an order from the operator. `by`: the fault that gave it. */
    | { readonly kind: "order"; readonly order: string; readonly by: string; readonly breaks?: ConnectionBreak }
    /** `scheduledBy`: for an app, the record of the handler that scheduled the task which now runs. */
    | {
        readonly kind: "timer";
        readonly name: string;
        readonly data?: unknown;
        readonly scheduledBy?: number;
        /**
         * The timer settles a promise. Its name is "sleep", "flushed", "timeout" or the name of a standard timer. The data of a
         * timeout is the call's `to` and `type`.
         */
        readonly settles?: true;
      }
    /** `change`: for a directory of a machine, what the program did. `caller`: the nearest line in another file than `site`. */
    | {
        readonly kind: "write";
        readonly record: string;
        readonly value: unknown;
        readonly change?: NameChange;
        readonly caller?: string;
      }
    /** `path`: for a file of a machine, its present path, if that differs from `log`. */
    | {
        readonly kind: "append";
        readonly log: string;
        readonly index: number;
        readonly value: unknown;
        readonly path?: string;
        readonly caller?: string;
      }
    | { readonly kind: "truncate"; readonly log: string; readonly length: number }
    /**
     * `of` is the record or log, if the sync covered only that record or log. For Linux servers, `covers` has the numbers of the
     * trace records whose writes the sync made durable, and `isPretended` means that a fault made the sync lie. For a flush,
     * `later` is the number of latest writes that it did not cover.
     */
    | {
        readonly kind: "sync";
        readonly of?: string;
        readonly covers?: readonly number[];
        readonly isPretended?: true;
        readonly later?: number;
      }
    | ({ readonly kind: "fact"; readonly data: unknown } & StatedFact)
    | ({ readonly kind: "statement" } & Statement)
    | { readonly kind: "goal"; readonly name: string }
    /** `more`: the lines that directly follow this line, if a Linux server floods its log with lines of the same patterns. */
    | {
        readonly kind: "log";
        readonly message: string;
        readonly data?: unknown;
        readonly more?: readonly string[];
        readonly event?: MachineEvent;
      }
    /**
     * `cut`: the place, if the crash fell between two effects. `lost`: writes that did not survive. `torn`: appends that were torn. `by`:
     * the fault. `why`: the disk error that the process died of.
     */
    | {
        readonly kind: "crash";
        /** Only for apps: whether the whole machine stopped, or its process alone. */
        readonly how?: "power-cut" | "kill" | "terminate";
        readonly lost: number;
        readonly torn: number;
        /** The records, logs or files whose writes were lost or torn. */
        readonly damaged?: readonly string[];
        /** Present for Linux servers, and only for them: what became of each path that changed. */
        readonly losses?: readonly PathLoss[];
        readonly cut?: { readonly handler: string; readonly after: number; readonly of: number };
        /** If the fault counts effects: the `ActionPlace` that gives the same run, where there is one. */
        readonly point?: { readonly handler: string; readonly actions: number; readonly facts?: number };
        readonly by: string;
        readonly why?: string;
      }
    | { readonly kind: "restart"; readonly version?: "old" | "new" }
    | { readonly kind: "wipe" }
    /**
     * What else a fault did to the disk, or what the fault was not allowed to do: "has the record "ballot" damaged". `isRefusal`:
     * a call has failed, and nothing is damaged.
     */
    | {
        readonly kind: "disk";
        readonly says: string;
        readonly by: string;
        readonly isRefusal?: true;
        /** The fault was not allowed to do anything. */
        readonly isSpared?: true;
        readonly failedSyncOf?: string;
      }
    /** A fault delays one goroutine of the node. */
    | ({ readonly kind: "delay" } & Delay)
    | { readonly kind: "pause" }
    | { readonly kind: "resume" }
    /**
     * A fault changed the clocks. `offsetUs`: how far the wall clock is from true time. `ppm`: how much faster both clocks run,
     * in parts per million. `frozen`: which clocks stand still.
     */
    | { readonly kind: "clock"; readonly offsetUs: number; readonly ppm: number; readonly frozen?: string; readonly by?: string }
    /** `fault`: its word in scenarios, such as "partition". `what`: its description, for people. */
    | {
        readonly kind: "fault";
        readonly id: string;
        readonly fault?: string;
        readonly phase: "begin" | "end";
        /** The step on disk at which the fault began. */
        readonly step?: StepPass;
        /** Where a planned fault begins: its parameters, from which `what` is derived. */
        readonly item?: FaultItem;
        readonly what: string;
      }
    | { readonly kind: "heal" }
    /** A client's operation begins; `return`: it ends. `op` is its id in the plan ("o17", "probe-c1-0"). */
    | { readonly kind: "invoke"; readonly op: string; readonly process: number; readonly input: unknown }
    | {
        readonly kind: "return";
        readonly op: string;
        readonly process: number;
        readonly outcome: "ok" | "fail" | "info";
        readonly output?: unknown;
      }
    /** `overdue`: a monitor was still waiting for something at the end of the run. */
    | { readonly kind: "violation"; readonly check: string; readonly sentence: string; readonly overdue?: true }
  );

/** The only field of a node's state while its `inspect()` throws. Its value is the error's message. */
export type InspectFailed = "inspect() failed";

/** The fields of a node's `inspect()` that changed with a handler. */
export interface NodeState {
  /** The last record of the trace at that time: the record that the handler was called for. */
  readonly n: number;
  readonly node: NodeId;
  /** The first state of a new incarnation: `changed` has all of its fields. */
  readonly first: boolean;
  /** As plain data: see shown.ts. */
  readonly changed: Readonly<Record<string, unknown>>;
  /** Fields that no longer exist. */
  readonly gone?: readonly string[];
}

/** One value of a metric, as a node recorded it. */
export interface Sample {
  readonly atUs: number;
  readonly node: NodeId;
  readonly kind: "count" | "gauge" | "observe";
  readonly name: string;
  readonly value: number;
  readonly labels?: Labels;
}
