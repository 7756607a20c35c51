/**
 * A server of the token lock: any server can be elected coordinator, which lends the token to clients.
 *
 * The centralised algorithm from textbooks (Tanenbaum and van Steen, Distributed Systems, 6.3.2): a client asks the coordinator, which grants
 * the token or queues the request. Two additions make it tolerate failures:
 *
 * The token can be lost with its holder, so it is lent for the length of a lease (Gray and Cheriton 1989), after which the coordinator issues a
 * new one. This is safe as long as two clocks differ by less than the margin that the holder subtracts. A holder that is paused cannot notice
 * the end of its lease, so the resource rejects old tokens.
 *
 * The coordinator can fail, with its queue and its knowledge of the holder. It only grants tokens while no other server can have been elected
 * (see election.ts), and its successor waits for the longest lease, after which every earlier token has expired. None of this is stored on
 * disk. A token consists of the epoch and a counter, like a zxid in ZooKeeper, so tokens of a later coordinator are greater.
 */

import type { Context, Ms, Node, NodeId, Options } from "../../harness/protocol.ts";
import type { Return } from "../locking/index.ts";
import { driftShare, type Owner } from "../locking/index.ts";
import { type Candidacy, Election } from "./election.ts";
import type { AmongServers, Extend, FromClient, QueueFact, ToClient, Want } from "./messages.ts";

/** Decimal, so that 3000012 reads as the 12th token of epoch 3. */
const tokensAnEpoch = 1_000_000;

/** A client that waits for the token, and when it last asked. */
export interface Waiting {
  readonly owner: Owner;
  readonly client: NodeId;
  readonly leaseMs: Ms;
  nth: number;
  heardMs: Ms;
}

/** The client that has the token. */
export interface Holder {
  readonly owner: Owner;
  readonly client: NodeId;
  readonly token: number;
  readonly leaseMs: Ms;
  readonly nth: number;
  untilMs: Ms;
}

export class TokenServer implements Node<AmongServers | FromClient>, Candidacy {
  protected readonly ctx: Context<AmongServers | ToClient>;
  protected readonly election: Election;
  protected readonly longestLeaseMs: Ms;
  private readonly silentMs: Ms;
  protected queue: Waiting[] = [];
  protected holder: Holder | undefined;
  /** The number of tokens granted in this epoch. */
  private count = 0;
  /** Before this time, a token of an earlier coordinator may still be valid. */
  private readyMs: Ms = 0;

  constructor(ctx: Context<AmongServers | ToClient>, options: Options) {
    this.ctx = ctx;
    this.longestLeaseMs = Number(options["longest-lease"]);
    this.silentMs = Number(options["silent"]);
    this.election = this.elections(ctx, options);
  }

  protected elections(ctx: Context<AmongServers>, options: Options): Election {
    return new Election(ctx, options, this);
  }

  onStart(): void {
    this.election.start();
  }

  onMessage(from: NodeId, message: AmongServers | FromClient): void {
    switch (message.type) {
      case "want":
        this.onWant(from, message);
        break;
      case "return":
        this.onReturn(from, message);
        break;
      case "extend":
        this.onExtend(from, message);
        break;
      default:
        this.election.onMessage(from, message);
    }
  }

  onTimer(name: string): void {
    if (name === "election") this.election.onTimer();
    else this.serve();
  }

  // Callbacks of the election

  onElected(): void {
    this.queue = [];
    this.holder = undefined;
    this.count = 0;
    this.readyMs = this.ctx.elapsed() + this.initialWaitMs();
    this.ctx.setTimer("serve", this.initialWaitMs());
  }

  /** Longer than any token granted earlier can be valid. */
  protected initialWaitMs(): Ms {
    return this.longestLeaseMs * (1 + driftShare);
  }

  onRenewed(): void {
    this.serve();
  }

  onDeposed(): void {
    this.queue = [];
    this.ctx.cancelTimer("serve");
  }

  // Granting and returning the token

  private onWant(from: NodeId, { owner, nth, leaseMs }: Want): void {
    if (!this.isCoordinator(from, owner)) return;
    if (this.holder?.owner === owner) {
      this.sendGranted(this.holder);
      return;
    }
    const waiting = this.queue.find((one) => one.owner === owner);
    const heardMs = this.ctx.elapsed();
    if (waiting === undefined) {
      this.enqueue({ owner, client: from, leaseMs: Math.min(leaseMs, this.longestLeaseMs), nth, heardMs });
      this.state("queued", owner);
    } else {
      waiting.nth = Math.max(nth, waiting.nth);
      waiting.heardMs = heardMs;
    }
    this.serve();
    if (this.queue.some((one) => one.owner === owner)) this.ctx.send(from, { type: "queued", owner });
  }

  protected enqueue(waiting: Waiting): void {
    this.queue.push(waiting);
  }

  /** If this server cannot be sure to be the coordinator, it refers the client to the one that it knows. */
  private isCoordinator(from: NodeId, owner: Owner): boolean {
    if (this.mayServe()) return true;
    const { coordinator } = this.election;
    const known = coordinator !== undefined && coordinator !== this.ctx.id;
    this.ctx.send(from, { type: "elsewhere", owner, ...(known && { coordinator }) });
    return false;
  }

  protected mayServe(): boolean {
    return this.election.isInTerm();
  }

  /** Grants the token, if available, to the next waiting client that still asks. */
  private serve(): void {
    const now = this.ctx.elapsed();
    if (!this.mayServe() || now < this.readyMs) return;
    if (this.holder !== undefined) {
      if (now < this.holder.untilMs) return;
      this.ctx.sometimes("token lost with its holder");
      this.holder = undefined;
    }
    const next = this.nextInQueue();
    if (next === undefined) return;
    this.count += 1;
    const { owner, client, leaseMs, nth } = next;
    this.holder = { owner, client, leaseMs, nth, token: this.token(this.count), untilMs: now + leaseMs };
    this.expire(this.holder);
    this.state("served", owner);
    this.sendGranted(this.holder);
  }

  private nextInQueue(): Waiting | undefined {
    for (;;) {
      const next = this.queue.shift();
      if (next === undefined || this.isWaiting(next)) return next;
      this.ctx.sometimes("gone from the queue");
      this.state("withdrawn", next.owner);
    }
  }

  /** A waiting client keeps asking. */
  protected isWaiting({ heardMs }: Waiting): boolean {
    return this.ctx.elapsed() - heardMs < this.silentMs;
  }

  protected token(count: number): number {
    return this.election.epoch * tokensAnEpoch + count;
  }

  protected expire({ untilMs }: Holder): void {
    this.ctx.setTimer("serve", untilMs - this.ctx.elapsed());
  }

  private sendGranted({ owner, client, token, nth, leaseMs }: Holder): void {
    this.ctx.send(client, { type: "granted", owner, token, nth, leaseMs });
  }

  private onReturn(from: NodeId, { owner }: Return): void {
    if (!this.isCoordinator(from, owner)) return;
    if (this.holder !== undefined && this.mayReturn(owner, this.holder)) this.holder = undefined;
    if (this.queue.some((one) => one.owner === owner)) {
      this.queue = this.queue.filter((one) => one.owner !== owner);
      this.state("withdrawn", owner);
    }
    this.ctx.send(from, { type: "returned", owner });
    this.serve();
  }

  protected mayReturn(owner: Owner, holder: Holder): boolean {
    return holder.owner === owner;
  }

  private onExtend(from: NodeId, { owner, nth }: Extend): void {
    if (!this.isCoordinator(from, owner)) return;
    const { holder } = this;
    if (holder === undefined || holder.owner !== owner || this.ctx.elapsed() >= holder.untilMs) {
      this.ctx.send(from, { type: "not-yours", owner });
      return;
    }
    holder.untilMs = this.ctx.elapsed() + holder.leaseMs;
    this.expire(holder);
    this.ctx.send(from, { type: "extended", owner, nth });
  }

  private state(name: "queued" | "served" | "withdrawn", owner: Owner): void {
    const fact: QueueFact = { epoch: this.election.epoch, owner };
    this.ctx.fact(name, fact);
  }

  inspect(): unknown {
    const queue = this.queue.map(({ owner }) => owner);
    return { ...this.election.inspect(), holder: this.holder?.owner ?? null, queue };
  }
}
