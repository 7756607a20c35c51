/**
 * Multi-Paxos. Leslie Lamport, "Paxos Made Simple" (2001), §3; Robbert van Renesse and Deniz Altinbuken, "Paxos Made Moderately Complex"
 * (ACM Computing Surveys 2015), whose terms are used here; Tushar Chandra, Robert Griesemer, Joshua Redstone, "Paxos Made Live" (PODC 2007)
 * for leases, checkpoints and catch-up.
 *
 * Servers agree on a sequence of commands, with one instance of Paxos per slot. Phase 1 does not depend on the proposed command, so a leader
 * runs it once, with one ballot for all slots. It learns which commands may have been chosen, proposes those again, and fills the gaps with
 * no-ops. From then on each command takes one round of phase 2, and slots are independent of each other. Replicas execute the decided
 * commands in the order of their slots, keep client sessions, and truncate the log at checkpoints.
 *
 * Each server is acceptor, replica and leader; each part has its own file. The leader talks to its own acceptor by messages, as to the
 * others. This file dispatches messages and runs the election: a leader without recent heartbeats is replaced. Reads are commands like any
 * other, or the leader answers them by itself under a lease: acceptors promise nothing to another server for a while after a heartbeat, and
 * the leader's lease is shorter than that by the possible clock drift.
 *
 * Not implemented from "Moderately Complex": changing the configuration by a command in the log.
 */

import type { Context, Ms, Node, NodeId, Options, Request } from "../../harness/protocol.ts";
import { never } from "../../harness/protocol.ts";
import { Acceptor } from "./acceptor.ts";
import { Leader } from "./leader.ts";
import { type Ballot, compare, type Heartbeat, type Message, nameOf, noBallot, type Op } from "./messages.ts";
import { Replica } from "./replica.ts";
import { read } from "./state.ts";

/** The class for each part of a server. Mutants replace one of them. */
export interface Parts {
  readonly acceptor: typeof Acceptor;
  readonly replica: typeof Replica;
  readonly leader: typeof Leader;
}

const correctParts: Parts = { acceptor: Acceptor, replica: Replica, leader: Leader };

export class Server implements Node<Message, Op> {
  protected readonly ctx: Context<Message>;
  private readonly heartbeat: Ms;
  protected readonly electionTimeout: { readonly min: Ms; readonly max: Ms };
  private readonly leases: boolean;
  private readonly drift: number;
  protected readonly acceptor: Acceptor;
  protected readonly replica: Replica;
  protected readonly leader: Leader;
  /** The server that was last known to lead, and its ballot. */
  private followed: NodeId | undefined;
  private followedBallot: Ballot = noBallot;
  private lastContactAt: Ms = 0;
  private timeout: Ms = 0;
  /**
   * A slot decided before the last heartbeat that this server does not know. If it is still missing at the next one, the decision
   * was lost.
   */
  private missing = 0;
  /**
   * Requests that arrived while no leader was known: the latest of each client, because clients wait only for their latest
   * request.
   */
  private readonly waitingForLeader = new Map<NodeId, Request<Op>>();

  constructor(ctx: Context<Message>, options: Options, parts: Partial<Parts> = {}) {
    const all = { ...correctParts, ...parts };
    this.ctx = ctx;
    this.heartbeat = options["heartbeat"] as Ms;
    this.electionTimeout = options["election-timeout"] as { min: Ms; max: Ms };
    this.leases = options["reads"] === "lease";
    this.drift = options["drift"] as number;
    this.acceptor = new all.acceptor(ctx, this.electionTimeout.min);
    this.replica = new all.replica(ctx, this.acceptor, options["checkpoint"] as number);
    this.leader = new all.leader(ctx, this.acceptor, this.replica);
  }

  onStart(): void {
    this.replica.recover(this.acceptor.recover());
    this.resetElectionTimer();
  }

  // ---- Clients --------------------------------------------------------------------------------------------------

  onRequest(request: Request<Op>): void {
    if (!this.leader.active) {
      if (this.followed !== undefined) this.redirect(request, this.followed);
      else if (request.serial >= (this.waitingForLeader.get(request.client)?.serial ?? 0))
        this.waitingForLeader.set(request.client, request);
      return;
    }
    if (request.op.f === "read" && this.leases && this.mayReadLocally()) {
      this.ctx.sometimes("read under a lease");
      this.ctx.reply(request, read(this.replica.state, request.op));
      return;
    }
    const standing = this.replica.classifyRequest(request);
    if (standing === "answered") {
      this.ctx.sometimes("retried request answered from the session");
      this.replica.answer(request);
    } else if (standing === "new" && this.replica.remember(request)) this.leader.propose(request);
  }

  private redirect(request: Request<Op>, to: NodeId): void {
    this.ctx.sometimes("request redirected");
    this.ctx.redirect(request, to);
  }

  /** No other server can have become leader yet, and this one has executed everything decided before. */
  protected mayReadLocally(): boolean {
    const since = this.leader.lastMajorityContact();
    return since !== undefined && this.ctx.elapsed() - since < this.lease() && this.leader.hasCaughtUpWithPredecessors();
  }

  /** The time for which acceptors refuse other leaders, reduced by the possible clock drift. */
  protected lease(): Ms {
    return (this.electionTimeout.min * (100 - this.drift)) / 100;
  }

  // ---- Who leads ------------------------------------------------------------------------------------------------

  private resetElectionTimer(): void {
    this.lastContactAt = this.ctx.elapsed();
    this.timeout = this.electionTimeout.min + this.ctx.random.real() * (this.electionTimeout.max - this.electionTimeout.min);
    this.ctx.setTimer("election", this.timeout);
  }

  /** A heartbeat only updates lastContactAt; the timer checks it when it fires. */
  private onElectionTimer(): void {
    if (this.leader.active) return;
    const left = this.timeout - (this.ctx.elapsed() - this.lastContactAt);
    if (left > 0) {
      this.ctx.setTimer("election", Math.max(left, 1));
      return;
    }
    this.followed = undefined;
    this.leader.startScout();
    this.resetElectionTimer();
  }

  private lead(): void {
    this.followed = this.ctx.id;
    this.ctx.cancelTimer("election");
    this.onHeartbeatTimer();
    for (const request of this.waitingForLeader.values()) this.onRequest(request);
    this.waitingForLeader.clear();
  }

  private onPreempted(ballot: Ballot): void {
    if (this.leader.onPreempted(ballot)) this.stopLeading();
  }

  private stopLeading(): void {
    this.ctx.sometimes("leader stepped down");
    this.followed = undefined;
    this.replica.forgetClients();
    this.ctx.cancelTimer("heartbeat");
    this.resetElectionTimer();
  }

  private onHeartbeatTimer(): void {
    if (!this.leader.active) return;
    if (this.leader.hasMajorityWithin(this.electionTimeout.max)) {
      this.leader.heartbeat();
      this.ctx.setTimer("heartbeat", this.heartbeat);
    } else {
      this.leader.stop();
      this.stopLeading();
    }
  }

  private onHeartbeat(from: NodeId, { ballot, decided, sent }: Heartbeat): void {
    const { promised } = this.acceptor;
    const highest = compare(promised, this.followedBallot) < 0 ? this.followedBallot : promised;
    if (compare(ballot, highest) < 0) {
      this.ctx.send(from, { type: "preempted", ballot: highest });
      return;
    }
    this.onPreempted(ballot);
    this.follow(from, ballot);
    this.ctx.send(from, { type: "heartbeat-ack", ballot, sent });
    if (this.missing >= this.replica.next) this.replica.catchUpWith(from);
    this.missing = decided;
  }

  private follow(leader: NodeId, ballot: Ballot): void {
    this.lastContactAt = this.ctx.elapsed();
    this.acceptor.noteHeartbeat(leader);
    this.followedBallot = ballot;
    if (this.followed === leader) return;
    this.followed = leader;
    for (const request of this.waitingForLeader.values()) this.redirect(request, leader);
    this.waitingForLeader.clear();
  }

  // ---- Dispatch -------------------------------------------------------------------------------------------------

  onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case "P1a":
        this.leader.noteBallot(message.ballot);
        this.acceptor.onP1a(from, message, this.replica.state);
        break;
      case "P1b":
        if (this.leader.onP1b(from, message)) this.lead();
        break;
      case "P2a":
        this.acceptor.onP2a(from, message);
        break;
      case "P2b":
        this.leader.onP2b(from, message);
        break;
      case "preempted":
        this.onPreempted(message.ballot);
        break;
      case "decision":
        this.replica.learn(message);
        break;
      case "heartbeat":
        this.onHeartbeat(from, message);
        break;
      case "heartbeat-ack":
        this.leader.onHeartbeatAck(from, message);
        break;
      case "catch-up":
        this.replica.onCatchUp(from, message);
        break;
      case "caught-up":
        this.replica.onCaughtUp(message);
        break;
      default:
        never(message);
    }
  }

  onTimer(name: string): void {
    if (name === "heartbeat") this.onHeartbeatTimer();
    else this.onElectionTimer();
  }

  inspect(): unknown {
    const { acceptor, replica, leader, followed } = this;
    return {
      leads: leader.active,
      follows: followed ?? null,
      promised: nameOf(acceptor.promised),
      executed: replica.state.slot,
      checkpoint: acceptor.checkpoint,
    };
  }
}
