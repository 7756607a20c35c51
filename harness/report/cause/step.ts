/** One step of a story: what happened, and what it changed. */

/** A line of the source, and what happened there. */
export interface Mark {
  /** "protocols/raft/replication.ts:133" */
  readonly site: string;
  readonly says: string;
}

export interface CauseStep {
  /** The record of the trace. */
  readonly n: number;
  readonly atUs: number;
  /** That time in words, where milliseconds would be too fine. */
  readonly time?: string;
  readonly who: string;
  readonly text: string;
  /** What it changed in its node: "votedFor n2 -> null". */
  readonly changes: readonly string[];
  /** Further sentences, each on a line of its own. */
  readonly details?: readonly string[];
  /** "protocols/raft/replication.ts:133" */
  readonly site?: string;
  /** For a crash: the effect that it prevented, and the writes that it lost. For a response or a stale write: its line. */
  readonly marks?: readonly Mark[];
  /** In a race: 0 or 1, the operation that it belongs to. */
  readonly side?: number;
  readonly weight: "violation" | "fault" | "operation" | "fact" | "message";
}
