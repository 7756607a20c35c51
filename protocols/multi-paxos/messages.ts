/** The messages of "Paxos Made Moderately Complex", and the pvalues in them. */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { Command, Slot, State } from "./state.ts";

export type { Command, Op, Slot } from "./state.ts";

/** Of two leaders the one with the higher ballot counts. */
export interface Ballot {
  readonly round: number;
  readonly leader: NodeId;
}

/** A command proposed for a slot with a ballot. */
export interface PValue {
  readonly slot: Slot;
  readonly ballot: Ballot;
  readonly command: Command;
}

export interface Decided {
  readonly slot: Slot;
  readonly command: Command;
}

/** Phase 1(a), once for all slots: asks for a promise, and for the pvalues accepted from slot `from` on. */
export interface P1a {
  readonly type: "P1a";
  readonly ballot: Ballot;
  readonly from: Slot;
}

export interface P1b {
  readonly type: "P1b";
  readonly ballot: Ballot;
  readonly accepted: readonly PValue[];
  /**
   * Set if some of the requested slots have been garbage-collected: the state after them. `accepted` then starts after that
   * state.
   */
  readonly state: State | null;
}

/** Phase 2(a): asks the receiver to accept a pvalue. */
export interface P2a extends PValue {
  readonly type: "P2a";
}

export interface P2b {
  readonly type: "P2b";
  readonly ballot: Ballot;
  readonly slot: Slot;
}

/** The receiver's ballot is too low; this is the one that the sender has promised. */
interface Preempted {
  readonly type: "preempted";
  readonly ballot: Ballot;
}

/** Reports a decided command. */
interface Decision extends Decided {
  readonly type: "decision";
}

export interface Heartbeat {
  readonly type: "heartbeat";
  readonly ballot: Ballot;
  /** All slots up to this one are decided. */
  readonly decided: Slot;
  /** The send time in the leader's elapsed time. Only the leader interprets it. */
  readonly sent: Ms;
}

/** Acknowledges a heartbeat and promises nothing to another server for a while. */
export interface HeartbeatAck {
  readonly type: "heartbeat-ack";
  readonly ballot: Ballot;
  readonly sent: Ms;
}

/** Asks for the decisions from this slot on. */
export interface CatchUp {
  readonly type: "catch-up";
  readonly from: Slot;
}

export interface CaughtUp {
  readonly type: "caught-up";
  /** Set if the first missing decision has been garbage-collected. */
  readonly state: State | null;
  readonly decisions: readonly Decided[];
}

export type Message = P1a | P1b | P2a | P2b | Preempted | Decision | Heartbeat | HeartbeatAck | CatchUp | CaughtUp;

/** Lower than every ballot. */
export const noBallot: Ballot = { round: 0, leader: "" };

/** Negative if `a` is lower. */
export function compare(a: Ballot, b: Ballot): number {
  if (a.round !== b.round) return a.round - b.round;
  return a.leader === b.leader ? 0 : a.leader < b.leader ? -1 : 1;
}

/** "7.n2" */
export function nameOf({ round, leader }: Ballot): string {
  return `${round}.${leader}`;
}

/** More than half, so any two majorities overlap. */
export function majority(servers: number): number {
  return Math.floor(servers / 2) + 1;
}
