/** The messages of Raft (Figures 2 and 13; the sender stands for leaderId and candidateId) and the log entry. */

import type { NodeId, Request } from "../../harness/protocol.ts";
import { type Configuration, formatMembers } from "./configuration.ts";

/** A log entry. It carries its index, so that gaps show when a log is recovered from disk. */
export interface Entry {
  /** Starts at 1. */
  readonly index: number;
  /** The term of the leader that created it. */
  readonly term: number;
  /**
   * The command, with the client and serial that its session needs. Null in the no-op that opens a term and in a change of
   * members.
   */
  readonly request: Request | null;
  /** Only in a change of members (§6): the configuration from this entry on. */
  readonly configuration?: Configuration;
}

/** The state up to an entry; replaces the log up to there (§7). */
export interface Snapshot {
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** The configuration in force at that entry. */
  readonly configuration: Configuration;
  readonly data: SavedState;
}

/** The state machine's state and the client sessions, as plain data. */
export interface SavedState {
  readonly state: unknown;
  readonly sessions: readonly SavedSession[];
}

interface SavedSession {
  readonly client: NodeId;
  readonly serial: number;
  readonly result: unknown;
}

export interface RequestVote {
  readonly type: "RequestVote";
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /**
   * The leader itself asked this candidate to stand (thesis §3.10), so servers that still follow the leader do not ignore the
   * request.
   */
  readonly transfer?: true;
}

export interface RequestVoteResponse {
  readonly type: "RequestVoteResponse";
  readonly term: number;
  readonly granted: boolean;
}

/** Asks whether the receiver would vote for the sender (thesis §9.6). */
export interface PreVote {
  readonly type: "PreVote";
  /** The term in which the sender would stand. Neither side enters it because of this message. */
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface PreVoteResponse {
  readonly type: "PreVoteResponse";
  readonly term: number;
  /** The `term` of the request. */
  readonly asked: number;
  readonly granted: boolean;
}

export interface AppendEntries {
  readonly type: "AppendEntries";
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  /** Null in a heartbeat. */
  readonly entries: readonly Entry[] | null;
  readonly leaderCommit: number;
  /**
   * The read round in progress when this was sent, or 0. A response to it confirms every read that arrived before the round
   * began.
   */
  readonly round: number;
}

/** Also the response to InstallSnapshot: the receiver's log matches up to the last entry in the snapshot. */
export interface AppendEntriesResponse {
  readonly type: "AppendEntriesResponse";
  readonly term: number;
  readonly success: boolean;
  /** On success, the last index known to match the leader's log; on rejection, the rejected prevLogIndex. */
  readonly index: number;
  /** On rejection, the last index at which the logs may match; on success, the same as `index`. */
  readonly hint: number;
  /** The request's round; 0 if the request came from a leader of an older term, which this response must not confirm. */
  readonly round: number;
}

/** Carries the whole snapshot in one message, so Figure 13's offset and done are not needed. */
export interface InstallSnapshot {
  readonly type: "InstallSnapshot";
  readonly term: number;
  readonly snapshot: Snapshot;
  readonly round: number;
}

/** The leader asks the receiver to stand for election at once (thesis §3.10). */
export interface TimeoutNow {
  readonly type: "TimeoutNow";
  readonly term: number;
}

export type Message =
  | RequestVote
  | RequestVoteResponse
  | PreVote
  | PreVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | InstallSnapshot
  | TimeoutNow;

/** An entry as it appears in facts. */
export function summaryOf({ index, term, request, configuration }: Entry): {
  readonly index: number;
  readonly term: number;
  readonly request: string | null;
} {
  return {
    index,
    term,
    request: configuration === undefined ? (request?.id ?? null) : `members ${formatMembers(configuration)}`,
  };
}
