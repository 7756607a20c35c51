/** The messages of "Paxos Made Simple" between proposers, acceptors and learners. */

import type { NodeId } from "../../harness/protocol.ts";
import type { Propose } from "../../harness/workloads/propose.ts";

/** A client's operation. */
export type Op = Propose;

/** Names a decision. Each decree is a separate instance of Paxos. */
export type Decree = string;
export type Value = number;

/** A proposal number. No two proposals share one, because a proposer never uses a round twice. */
export interface Ballot {
  readonly round: number;
  /** Makes the numbers of two proposers different, and orders them. */
  readonly proposer: NodeId;
}

export interface Proposal {
  readonly ballot: Ballot;
  readonly value: Value;
}

/**
 * Phase 1(a): asks the acceptor to accept no lower-numbered proposal from now on, and to report the highest that it has accepted.
 */
export interface Prepare {
  readonly type: "prepare";
  readonly decree: Decree;
  readonly ballot: Ballot;
}

/** Phase 1(b). */
export interface PromiseMade {
  readonly type: "promise";
  readonly decree: Decree;
  readonly ballot: Ballot;
  /** The highest-numbered proposal that the acceptor has accepted, if any. */
  readonly accepted: Proposal | null;
}

/** Phase 2(a). */
export interface Accept extends Proposal {
  readonly type: "accept";
  readonly decree: Decree;
}

/** Phase 2(b), to every learner. */
export interface Accepted extends Proposal {
  readonly type: "accepted";
  readonly decree: Decree;
}

/**
 * The acceptor has promised a higher number. Not needed for safety, but lets the proposer abandon its proposal at once (§2.2).
 */
export interface Reject {
  readonly type: "reject";
  readonly decree: Decree;
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Sent by a learner to the proposers, whose clients are waiting, and to the other learners. */
export interface Learned extends Proposal {
  readonly type: "learned";
  readonly decree: Decree;
}

/** Presence message between proposers, to elect the distinguished one. */
interface Present {
  readonly type: "present";
}

export type Message = Prepare | PromiseMade | Accept | Accepted | Reject | Learned | Present;

/** Lower than every ballot: the state of an acceptor before its first promise. */
export const noBallot: Ballot = { round: 0, proposer: "" };

/** Negative if `a` is lower. */
export function compare(a: Ballot, b: Ballot): number {
  if (a.round !== b.round) return a.round - b.round;
  return a.proposer === b.proposer ? 0 : a.proposer < b.proposer ? -1 : 1;
}

/** "7.proposer2" */
export function nameOf({ round, proposer }: Ballot): string {
  return `${round}.${proposer}`;
}

/** More than half, so any two majorities overlap. */
export function majority(members: number): number {
  return Math.floor(members / 2) + 1;
}
