/** Timestamps, copies and messages of the ABD register. */

import type { NodeId } from "../../harness/protocol.ts";
import type { RegisterOp } from "../../harness/workloads/read-write-cas.ts";

/** A client's operation; `key` is absent for a single register. */
export type Op = RegisterOp;

/** The content of a register; null before the first write. */
type Value = number | null;

/** The result of a read; null for a write. */
export type Result = Value;

/** Timestamps are totally ordered and unique to a write: the writer's name breaks ties between equal counters. */
export interface Timestamp {
  readonly counter: number;
  readonly writer: NodeId;
}

/** A replica's copy of one register. */
export interface Copy {
  readonly timestamp: Timestamp;
  readonly value: Value;
}

/** Older than every write. */
export const NOTHING: Copy = { timestamp: { counter: 0, writer: "" }, value: null };

/** The disk record of a register. A single register has the key "". */
export function recordOf(key: string): string {
  return key === "" ? "copy" : `copy ${key}`;
}

export function isNewer(a: Timestamp, b: Timestamp): boolean {
  return a.counter > b.counter || (a.counter === b.counter && a.writer > b.writer);
}

export function isSame(a: Timestamp, b: Timestamp): boolean {
  return a.counter === b.counter && a.writer === b.writer;
}

/** Identifies one phase of one operation, so that an acknowledgement is counted only in its own phase. */
export interface Phase {
  /** How often the coordinator has started. It numbers its operations from 1 after each start. */
  readonly incarnation: number;
  readonly operation: number;
  readonly name: "query" | "store";
}

/** Asks for the replica's copy. */
export interface Query {
  readonly type: "query";
  readonly phase: Phase;
  readonly key: string;
}

/** Asks the replica to store this copy unless it has a newer one. */
export interface Store {
  readonly type: "store";
  readonly phase: Phase;
  readonly key: string;
  readonly copy: Copy;
}

/** The answer to both: the phase is done at this replica, and `copy` is what it holds now. */
export interface Ack {
  readonly type: "ack";
  readonly phase: Phase;
  readonly copy: Copy;
}

export type Message = Query | Store | Ack;
