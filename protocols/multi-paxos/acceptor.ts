/**
 * The acceptor of a server: promises one ballot for all slots, accepts pvalues, and stores both on disk.
 *
 * The disk holds the promise, a log of accepted pvalues, and a checkpoint, which is the state after a prefix of the slots. Slots up to a
 * checkpoint are decided and executed, so their pvalues are garbage-collected. The checkpoint's record also contains the pvalues of later
 * slots, so the log can be emptied once that record is synced. A crash may occur between any two of these steps.
 */

import type { Context, Ms, NodeId } from "../../harness/protocol.ts";
import { type Ballot, compare, type Message, noBallot, type P1a, type P2a, type PValue, type Slot } from "./messages.ts";
import { initial, type State } from "./state.ts";

const PROMISED = "promised";
const ACCEPTED = "accepted";
const CHECKPOINT = "checkpoint";

interface Checkpoint {
  readonly state: State;
  /** The pvalues accepted for later slots. */
  readonly accepted: readonly PValue[];
}

export class Acceptor {
  protected readonly ctx: Context<Message>;
  /** How long after a leader's heartbeat this acceptor promises nothing to another server. */
  private readonly refuseOthersFor: Ms;
  promised: Ballot = noBallot;
  /** For each slot after the checkpoint, the accepted pvalue with the highest ballot. */
  protected accepted = new Map<Slot, PValue>();
  /** Everything up to this slot has been garbage-collected. */
  protected collected: Slot = 0;
  /** The leader whose heartbeat arrived last, and when. */
  private followedLeader: NodeId | undefined;
  private lastContactAt: Ms = 0;

  constructor(ctx: Context<Message>, refuseOthersFor: Ms) {
    this.ctx = ctx;
    this.refuseOthersFor = refuseOthersFor;
  }

  /** Reads the disk and returns the checkpoint's state. */
  recover(): State {
    const { disk } = this.ctx;
    const { state, accepted } = disk.read<Checkpoint>(CHECKPOINT) ?? { state: initial, accepted: [] };
    this.promised = disk.read<Ballot>(PROMISED) ?? noBallot;
    this.collected = state.slot;
    // The log may still contain pvalues that the checkpoint covers. A torn entry was never synced, so it was never acknowledged.
    for (const pvalue of [...accepted, ...disk.log<PValue>(ACCEPTED).entries()]) if (!("torn" in pvalue)) this.restore(pvalue);
    this.lastContactAt = this.initialContactAt();
    this.ctx.fact("recovered", { promised: this.promised, state, accepted: this.pvaluesFrom(1).map(summaryOf) });
    return state;
  }

  private restore(pvalue: PValue): void {
    const { slot, ballot } = pvalue;
    const before = this.accepted.get(slot);
    if (slot > this.collected && (before === undefined || compare(before.ballot, ballot) < 0)) this.accepted.set(slot, pvalue);
  }

  /** This server may have acknowledged a heartbeat just before it crashed, so after a restart it waits as if it had. */
  protected initialContactAt(): Ms {
    return this.ctx.elapsed();
  }

  // ---- Phase 1 --------------------------------------------------------------------------------------------------

  /** `state` is this server's replica state, which includes at least the checkpoint. */
  onP1a(from: NodeId, { ballot, from: first }: P1a, state: State): void {
    if (compare(ballot, this.promised) < 0) this.ctx.send(from, { type: "preempted", ballot: this.promised });
    else if (this.isLeaderAlive() && from !== this.followedLeader) this.ctx.sometimes("scout turned away by the loyal");
    else {
      this.promise(ballot);
      const complete = first > this.collected;
      const accepted = this.pvaluesFrom(complete ? first : state.slot + 1);
      this.ctx.send(from, { type: "P1b", ballot, accepted, state: complete ? null : state });
    }
  }

  /** While a leader is alive, no other server gets a promise. The leader's lease relies on this, and it is not disturbed. */
  protected isLeaderAlive(): boolean {
    return this.ctx.elapsed() - this.lastContactAt < this.refuseOthersFor;
  }

  noteHeartbeat(leader: NodeId): void {
    this.followedLeader = leader;
    this.lastContactAt = this.ctx.elapsed();
  }

  /** On disk before the promise is sent. */
  promise(ballot: Ballot): void {
    if (compare(ballot, this.promised) <= 0) return;
    this.promised = ballot;
    this.persistPromise(ballot);
    this.ctx.fact("promised", { ballot });
  }

  protected persistPromise(ballot: Ballot): void {
    this.ctx.disk.write(PROMISED, ballot);
    this.ctx.disk.sync();
  }

  private pvaluesFrom(first: Slot): PValue[] {
    return [...this.accepted.values()].filter(({ slot }) => slot >= first).sort((a, b) => a.slot - b.slot);
  }

  // ---- Phase 2 --------------------------------------------------------------------------------------------------

  onP2a(from: NodeId, { ballot, slot, command }: P2a): void {
    if (!this.mayAccept(ballot)) {
      this.ctx.send(from, { type: "preempted", ballot: this.promised });
      return;
    }
    const before = this.accepted.get(slot)?.ballot ?? noBallot;
    // Garbage-collected slots are decided and duplicates were accepted before, so both can be acknowledged again.
    if (slot > this.collected && compare(before, ballot) < 0) this.accept({ slot, ballot, command });
    this.ctx.send(from, { type: "P2b", ballot, slot });
  }

  protected mayAccept(ballot: Ballot): boolean {
    return compare(ballot, this.promised) >= 0;
  }

  private accept(pvalue: PValue): void {
    this.raise(pvalue.ballot);
    this.accepted.set(pvalue.slot, pvalue);
    this.ctx.disk.log<PValue>(ACCEPTED).append(pvalue);
    this.flush();
    this.ctx.fact("accepted", summaryOf(pvalue));
  }

  /**
   * Accepting a pvalue also promises its ballot, which must be stored separately, because the pvalue will be garbage-collected.
   */
  protected raise(ballot: Ballot): void {
    this.promise(ballot);
  }

  protected flush(): void {
    this.ctx.disk.sync();
  }

  // ---- Garbage collection ---------------------------------------------------------------------------------------

  /** Everything up to `state.slot` is decided and part of the state. */
  collect(state: State): void {
    this.collected = state.slot;
    this.accepted = new Map(this.pvaluesToKeep(state.slot).map((pvalue) => [pvalue.slot, pvalue]));
    const checkpoint: Checkpoint = { state: this.stateToStore(state), accepted: this.pvaluesFrom(1) };
    this.ctx.disk.write(CHECKPOINT, checkpoint);
    this.ctx.disk.sync();
    this.ctx.disk.log<PValue>(ACCEPTED).truncate(0);
    this.ctx.fact("checkpoint", { state });
  }

  protected pvaluesToKeep(collected: Slot): PValue[] {
    return this.pvaluesFrom(collected + 1);
  }

  protected stateToStore(state: State): State {
    return state;
  }

  get checkpoint(): Slot {
    return this.collected;
  }
}

/** A pvalue as it appears in facts. */
function summaryOf({ slot, ballot, command }: PValue): { slot: Slot; ballot: Ballot; request: string | null } {
  return { slot, ballot, request: command?.id ?? null };
}
