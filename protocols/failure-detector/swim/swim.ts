/**
 * SWIM: in each period a member pings one other. If no answer comes in time, it asks some others to ping it too. If no answer reaches it
 * by the end of the period, it suspects that member, and piggybacks that on its messages. A suspected member that is alive
 * hears of it, and refutes it with a higher incarnation. One that does not do so in time is declared dead.
 *
 * Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol" (DSN 2002). The load on each
 * member does not depend on their number, unlike that of heartbeats to all.
 *
 * The paper lets the dead stay dead for good. As in practice, they are still pinged here, so that a restarted member returns, and the two
 * sides of a partition find each other again. A message to a member that is not considered alive always says so (as in Dadgar, Phillips,
 * Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection", 2018), since it is the one that can refute it.
 */

import { type Context, type Node, type NodeId, never, type Options, type Request } from "../../../harness/protocol.ts";
import type { Op, Result } from "../messages.ts";
import { Gossip } from "./gossip.ts";
import { type Message, overrides, type State, type Update } from "./messages.ts";

export class Swim implements Node<Message, Op> {
  protected readonly ctx: Context<Message, Result>;
  protected readonly members = new Map<NodeId, Update>();
  protected gossip = new Gossip(1);
  protected incarnation = 0;
  /** The ping of this period. Its target is gone once it has answered. */
  protected probe: { readonly number: number; target?: NodeId | undefined } = { number: 0 };
  protected readonly helpers: number;
  protected readonly suspicionMs: number;
  private readonly periodMs: number;
  private readonly answerMs: number;
  private queue: NodeId[] = [];

  constructor(ctx: Context<Message, Result>, options: Options) {
    this.ctx = ctx;
    this.periodMs = Number(options["period"]);
    this.answerMs = Number(options["answer"]);
    this.suspicionMs = Number(options["suspicion"]);
    this.helpers = Number(options["helpers"]);
  }

  onStart(): void {
    this.gossip = new Gossip(this.ctx.nodes().length);
    // Drawn, as an answer to a ping of an earlier incarnation must not count.
    this.probe = { number: this.ctx.random.integer(0, 1_000_000_000) };
    for (const member of this.ctx.peers) this.members.set(member, { member, state: "alive", incarnation: 0 });
    this.ctx.fact("joined", { periodMs: this.periodMs, suspicionMs: this.suspicionMs });
    this.refute();
    this.ctx.setTimer("period", this.ctx.random.integer(1, this.periodMs));
  }

  onTimer(name: string, member?: unknown): void {
    if (name === "period") this.beginPeriod();
    else if (name === "answer") this.askHelpers();
    else this.declareDead(member as NodeId);
  }

  private beginPeriod(): void {
    const silent = this.probe.target;
    if (silent !== undefined) this.suspect(silent);
    const target = this.nextTarget();
    this.probe = { number: this.probe.number + 1, target };
    if (target !== undefined) this.ping(target, this.ctx.id, this.probe.number);
    this.ctx.setTimer("answer", this.answerMs);
    this.ctx.setTimer("period", this.periodMs);
  }

  /** Each member once, then all again in another order, so that every crash is noticed within 2n - 1 periods (section 4.3). */
  protected nextTarget(): NodeId | undefined {
    if (this.queue.length === 0) this.queue = this.ctx.random.shuffle(this.ctx.peers);
    return this.queue.pop();
  }

  private ping(target: NodeId, asker: NodeId, probe: number): void {
    this.ctx.send(target, { type: "ping", asker, probe, updates: this.updatesFor(target) });
  }

  /** The target may be up, and only the way to it broken. */
  protected askHelpers(): void {
    const { number, target } = this.probe;
    if (target === undefined) return;
    const others = this.ctx.peers.filter((peer) => peer !== target && this.members.get(peer)!.state !== "dead");
    for (const helper of this.ctx.random.shuffle(others).slice(0, this.helpers))
      this.ctx.send(helper, { type: "ping-request", target, probe: number, updates: this.updatesFor(helper) });
  }

  onMessage(from: NodeId, message: Message): void {
    for (const update of message.updates) this.handleUpdate(update);
    switch (message.type) {
      case "ping":
        this.ctx.send(from, { ...message, type: "ack", updates: this.updatesFor(from) });
        return;
      case "ping-request":
        this.ping(message.target, from, message.probe);
        return;
      case "ack":
        if (message.asker !== this.ctx.id) this.ctx.send(message.asker, { ...message, updates: this.updatesFor(message.asker) });
        else if (this.isCurrent(message.probe)) this.endProbe(from);
        return;
      default:
        never(message);
    }
  }

  protected isCurrent(probe: number): boolean {
    return probe === this.probe.number;
  }

  private endProbe(from: NodeId): void {
    const { target } = this.probe;
    if (target === undefined) return;
    if (from !== target) this.ctx.sometimes("a member answered through another one");
    this.ctx.fact("answered", { member: target });
    this.probe.target = undefined;
  }

  protected handleUpdate(update: Update): void {
    if (update.member !== this.ctx.id) this.accept(update);
    else if (update.state !== "alive") this.handleAccusation(update);
  }

  protected handleAccusation({ incarnation }: Update): void {
    if (incarnation >= this.incarnation) {
      this.incarnation = incarnation + 1;
      this.ctx.sometimes("a live member refuted its suspicion");
    }
    this.refute();
  }

  /** Says "I am alive", of the present incarnation. */
  private refute(): void {
    const { id } = this.ctx;
    this.ctx.fact("alive", { incarnation: this.incarnation });
    this.gossip.add({ member: id, state: "alive", incarnation: this.incarnation });
  }

  private suspect(member: NodeId): void {
    this.accept({ ...this.members.get(member)!, state: "suspect" }, true);
  }

  private declareDead(member: NodeId): void {
    this.accept({ ...this.members.get(member)!, state: "dead" }, true);
  }

  /** `own`: the conclusion of this member, not hearsay. */
  protected accept(update: Update, own = false): void {
    const { member, state, incarnation } = update;
    const known = this.members.get(member)!;
    if (!this.isNewer(update, known)) return;
    this.members.set(member, { member, state, incarnation });
    this.gossip.add(this.members.get(member)!);
    this.ctx.fact("view", { member, state, incarnation, own, elapsedMs: this.ctx.elapsed() });
    if (known.state === "dead") this.ctx.sometimes("a member returned from the dead");
    if (state === "suspect") this.awaitRefutation(member);
    else this.ctx.cancelTimer(`suspicion ${member}`);
  }

  protected isNewer(update: Update, known: Update): boolean {
    return overrides(update, known);
  }

  protected awaitRefutation(member: NodeId): void {
    this.ctx.setTimer(`suspicion ${member}`, this.suspicionMs, member);
  }

  /** What the next message carries. A member that is not considered alive must hear of it. */
  protected updatesFor(receiver: NodeId): readonly Update[] {
    const known = this.members.get(receiver);
    return this.gossip.next(known?.state === "alive" ? undefined : known);
  }

  /** Suspects are still members. */
  onRequest(request: Request<Op>): void {
    this.ctx.reply(
      request,
      this.ctx.nodes().filter((node) => this.members.get(node)?.state !== "dead"),
    );
  }

  inspect(): unknown {
    const views = [...this.members.values()].map(({ member, state, incarnation }): [NodeId, `${State}, ${string}`] => [
      member,
      `${state}, incarnation ${incarnation}`,
    ]);
    return { incarnation: this.incarnation, pinging: this.probe.target, ...Object.fromEntries(views) };
  }
}
