/** What the master, the workers and the global file system send each other. */

import type { NodeId, Request } from "../../harness/protocol.ts";
import type { Counts, CountWords } from "../../harness/workloads/word-count.ts";

/** The id of the client's request. */
export type JobId = string;

/** "2.7": the seventh execution that the master of epoch 2 started. No other execution has this name. */
export type Attempt = string;

/** Counts the words of one document, in a region for each reduce task. */
export interface MapTask {
  readonly kind: "map";
  readonly job: JobId;
  readonly number: number;
  readonly document: string;
  readonly regions: number;
}

/** The output of a map task lies on the worker that executed it, until that worker starts again. */
export interface Input {
  readonly worker: NodeId;
  readonly boot: number;
  readonly attempt: Attempt;
}

/** Adds the counts of one region of all map tasks. */
export interface ReduceTask {
  readonly kind: "reduce";
  readonly job: JobId;
  readonly number: number;
  readonly inputs: readonly Input[];
}

export type Task = MapTask | ReduceTask;

// Master and workers

/** Sent again with other inputs when a map task had to be executed again. */
export interface Assign {
  readonly type: "assign";
  readonly epoch: number;
  readonly attempt: Attempt;
  readonly task: Task;
}

interface Ping {
  readonly type: "ping";
  readonly epoch: number;
  readonly number: number;
}

/** Sent for each ping, and when a task is done. */
export interface Pong {
  readonly type: "pong";
  /** Counts the starts of the worker. What it had executed before is lost. */
  readonly boot: number;
  /** Of the latest ping. */
  readonly number: number;
  readonly running: Attempt | null;
  readonly done: readonly Attempt[];
}

// Workers among each other

export interface ReadRegion {
  readonly type: "read-region";
  readonly attempt: Attempt;
  readonly region: number;
}

export interface Region {
  readonly type: "region";
  readonly attempt: Attempt;
  readonly region: number;
  readonly counts: Counts;
}

// The global file system

export interface WriteFile {
  readonly type: "write-file";
  readonly file: string;
  readonly part: string;
  readonly counts: Counts;
}

interface Written {
  readonly type: "written";
  readonly file: string;
  readonly part: string;
}

/** Gives a file its final name. The first file that gets a name keeps it. */
export interface Rename {
  readonly type: "rename";
  readonly file: string;
  readonly to: string;
}

interface Renamed {
  readonly type: "renamed";
  readonly to: string;
}

interface ReadFile {
  readonly type: "read-file";
  readonly file: string;
}

export interface FileRead {
  readonly type: "file-read";
  readonly file: string;
  readonly counts: Counts;
}

/** Asks to be the master, or to remain it; epoch 0: it is not. */
export interface BecomeMaster {
  readonly type: "become-master";
  readonly epoch: number;
}

export interface Elected {
  readonly type: "elected";
  readonly epoch: number;
  readonly checkpoint: readonly SavedJob[];
}

interface Checkpoint {
  readonly type: "checkpoint";
  readonly epoch: number;
  readonly jobs: readonly SavedJob[];
}

/** What a new master needs to go on. */
export interface SavedJob {
  readonly request: Request<CountWords>;
  /** For each map task where its output lies, if it is done. */
  readonly maps: readonly (Input | null)[];
  /** For each reduce task whether its output file exists. */
  readonly reduces: readonly boolean[];
}

type ToMaster = Pong | Elected | FileRead;
type ToWorker = Assign | Ping | ReadRegion | Region | Written | Renamed;
type ToStorage = WriteFile | Rename | ReadFile | BecomeMaster | Checkpoint;
export type Message = ToMaster | ToWorker | ToStorage;

/** The output file of a reduce task. */
export function outputFile(job: JobId, reduce: number): string {
  return `${job}/output-${reduce}`;
}
