/** The rows of Cassandra, and the messages that carry them. */

import type { Ms, NodeId } from "../../harness/protocol.ts";

/** null marks a deletion: a tombstone. A list is a set of elements. */
export type Value = number | readonly number[] | null;

export type VectorClock = Readonly<Record<NodeId, number>>;

/** One version of a key. */
export interface Cell {
  readonly value: Value;
  /** The coordinator's wall clock at the write, and its name to break ties. */
  readonly timestamp: readonly [Ms, NodeId];
  /** With vector clocks: the number of this write among those of its coordinator to the key, and the writes that it had read. */
  readonly dot?: readonly [NodeId, number];
  readonly context?: VectorClock;
}

/** The versions of a key that no other replaces, the newest timestamp first. More than one are siblings. */
export type Row = readonly Cell[];

/**
 * A write, a read repair, a hint or what a repair streams. `asOfMs` is a time at which the row was still current at its source. A mutation
 * is dropped when that is a grace period ago, as a tombstone that would cover it may be gone.
 */
export interface Mutation {
  readonly type: "Mutation";
  /** Absent if no answer is wanted. */
  readonly id?: string;
  readonly key: string;
  readonly row: Row;
  readonly asOfMs: Ms;
  readonly isHint?: true;
}

export interface MutationResponse {
  readonly type: "MutationResponse";
  readonly id: string;
}

interface Read {
  readonly type: "Read";
  readonly id: string;
  readonly key: string;
}

export interface ReadResponse {
  readonly type: "ReadResponse";
  readonly id: string;
  readonly row: Row;
}

/** The sender's Merkle tree over the keys that it shares with the receiver. */
export interface Validation {
  readonly type: "Validation";
  readonly tree: readonly number[];
}

export type Message = Mutation | MutationResponse | Read | ReadResponse | Validation;
