/** The messages between the job manager, the task managers, and the broker that has the job's input and output. */

import type { NodeId } from "../../harness/protocol.ts";

export interface Event {
  readonly key: string;
  readonly value: number;
}

export type Row = readonly [key: string, value: number, sum: number];

/** Divides a stream into what belongs to a checkpoint and what comes after it. */
interface Barrier {
  readonly checkpoint: number;
}

export type Element = Event | Barrier;

/** A transaction that the sink has pre-committed. It may be committed when this checkpoint is complete. */
export interface Pending {
  readonly txn: string;
  readonly checkpoint: number;
}

/** What one subtask adds to a checkpoint: of its source, its operator and its sink. */
export interface Snapshot {
  readonly offset: number;
  readonly sums: Readonly<Record<string, number>>;
  readonly pending: readonly Pending[];
}

export interface Checkpoint {
  readonly id: number;
  /** By subtask; empty before the first checkpoint. */
  readonly snapshots: readonly Snapshot[];
}

/** One process of a task manager. After a restart it is another, as its tasks are gone. */
export interface Slot {
  readonly node: NodeId;
  readonly boot: number;
}

/** All that the job manager wants, repeated as its heartbeat. It deploys an attempt, triggers a checkpoint and announces a complete one. */
export interface Job {
  readonly type: "Job";
  readonly attempt: number;
  /** By subtask. */
  readonly slots: readonly Slot[];
  /** From which this attempt starts. */
  readonly restore: Checkpoint;
  readonly triggered: number;
  readonly completed: number;
}

/** Messages of one subtask in one attempt. */
interface OfTask {
  readonly attempt: number;
  readonly subtask: number;
}

export type ToJobManager =
  | { readonly type: "Heartbeat"; readonly boot: number }
  | (OfTask & { readonly type: "AcknowledgeCheckpoint"; readonly checkpoint: number; readonly snapshot: Snapshot });

export type ToBroker =
  | (OfTask & { readonly type: "Fetch"; readonly offset: number })
  | (OfTask & { readonly type: "PreCommit"; readonly txn: string; readonly rows: readonly Row[] })
  /** In the order of their checkpoints. */
  | (OfTask & { readonly type: "Commit"; readonly txns: readonly string[] });

/** `subtask` is the receiver. */
export type ToTask = OfTask &
  (
    | { readonly type: "Fetched"; readonly offset: number; readonly events: readonly Event[] }
    | { readonly type: "Buffer"; readonly from: number; readonly first: number; readonly elements: readonly Element[] }
    | { readonly type: "Received"; readonly from: number; readonly count: number }
    | { readonly type: "PreCommitted"; readonly txn: string }
    | { readonly type: "Committed"; readonly txns: readonly string[] }
  );

export type Message = Job | ToJobManager | ToBroker | ToTask;
