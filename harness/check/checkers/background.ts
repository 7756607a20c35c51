/** What a script can see and control of an app's background work: queue jobs, timer callbacks, and work that follows a response. */

import type { NodeId } from "../../protocol.ts";

/** What starts a job: a library's callback or a message, a timer of the project, a cron library, or the response to a request. */
export type JobSource = "queue" | "timer" | "cron" | "response";

/** The field `job` of a planned operation that stands for one run of background work. The operation's `f` is the job's name. */
export interface PlannedJob {
  readonly source: JobSource;
  /** Where its timer fires. A job from a queue runs on whichever node takes it. */
  readonly node?: NodeId;
  /** It is the only job of its file, so it is still found when an edit has moved it to another line. */
  readonly anyLine?: true;
  /** The clocks are first set ahead: to the latest time in a column, or by this many seconds. */
  readonly advance?: { readonly table: string; readonly column: string } | { readonly seconds: number };
}

/** One run of background work. */
export interface JobRun {
  /** Its steps are recorded under this id. */
  readonly id: string;
  /** "JOB worker.js:11", "TIMER sweep.js:4" or "AFTER POST /orders". */
  readonly name: string;
  readonly node: NodeId;
  readonly source: JobSource;
  /** For a callback of `setInterval`: after how many ms the next one starts, whether or not this one has finished. */
  readonly intervalMs?: number | undefined;
}

/** A pending timer that belongs to no request or job. */
export interface IdleTimer {
  /**
   * "project": the project's own code has set it. The others are those of libraries. "poll": it queries a database. "cron": it is due at a
   * round time of day. "tick": it fires every second without any I/O, as in a cron library that compares the time with its patterns.
   * "interval": any other that repeats. It becomes one of the project once it has called the project's code.
   */
  readonly kind: "project" | "poll" | "cron" | "tick" | "interval";
  readonly name: string;
  readonly node: NodeId;
  readonly delayMs: number;
  /** On the wall clock, in ms since 1970. */
  readonly dueAtMs: number;
  /** Whether it has ever led to a step. */
  readonly makesSteps: boolean;
  /** Makes it due in `ms`, unless it has fired or was cleared. */
  reschedule(ms: number): void;
}

export interface BackgroundControl {
  /** "free": jobs run as they come. "serial": one at a time. "held": none starts, unless a request seems to wait for it. */
  setMode(mode: "free" | "serial" | "held"): void;
  /** What the next request does after its response becomes a job. */
  detachNextRequest(): void;
  /** Whether a job or a queue library is at work. */
  readonly isBusy: boolean;
  /** The jobs that have made a step since `reset`, and how many of their steps have committed. */
  readonly runs: readonly JobRun[];
  readonly commits: number;
  /** Whether a job that should have been held has changed something since `reset`. */
  readonly hasEscaped: boolean;
  reset(): void;
  timers(): IdleTimer[];
  /** The jobs that are held before their first step, the oldest first. */
  waiting(): JobRun[];
  /** Lets a waiting job run. */
  release(job: JobRun): void;
  /** The tables and key patterns in which queue libraries keep their jobs. */
  isQueue(table: string): boolean;
  /** The wall clock of the servers, in ms since 1970. */
  readonly clockMs: number;
  /** How far a script has set the clocks ahead for jobs since the start, in ms. */
  advancedMs: number;
  /** Called when it is the turn of a planned job in a schedule. It calls `adopt`, and returns the job's node; undefined if there is no job. */
  startJob: ((id: string, op: unknown) => NodeId | undefined) | undefined;
  /** Makes a waiting job, or the next callback of a timer, the operation `id` of the current schedule. */
  adopt(id: string, job: JobRun | IdleTimer): void;
  /** Whether that operation is neither finished nor blocked. */
  isRunning(id: string): boolean;
}
