/**
 * A server of the chain. Robbert van Renesse and Fred Schneider, "Chain Replication for Supporting High Throughput and Availability", 2004.
 *
 * Updates enter at the head and pass down the chain, so each server's history is a prefix of its predecessor's (the Update Propagation
 * Invariant). An update is committed when the tail has it. The tail answers, and acknowledgements pass back up. The paper assumes that
 * failures are detected without error. Here a server that was removed may still run, so messages carry an epoch, and reads need a lease.
 */

import { type Context, type Ms, type Node, type NodeId, never, type Options } from "../../harness/protocol.ts";
import { keyValue, leaseLength, Sessions } from "../raft/index.ts";
import { WriteAheadLog } from "../storage/index.ts";
import type { Ack, ChainMessage, Configuration, Lease, Update, Updates, Version } from "./messages.ts";
import { driftBound, tickMs } from "./settings.ts";

export class Server implements Node<Lease | ChainMessage> {
  protected readonly ctx: Context;
  private readonly options: Options;

  // On disk.
  private readonly log: WriteAheadLog<Update>;
  /** The paper's Hist. Its part after `committed` is the paper's Sent. */
  protected history: Update[] = [];
  protected configuration: Configuration = { epoch: 0, chain: [], isExtending: false };

  // In memory.
  protected committed = 0;
  /** The state after the committed updates. */
  protected readonly sessions = new Sessions(keyValue);
  /** How many updates the successor has; unknown until it has answered in this epoch. */
  protected received: number | undefined;
  private caughtUpIn = 0;
  private boot = 0;
  private leaseEndsMs: Ms = -Infinity;

  constructor(ctx: Context, options: Options) {
    this.ctx = ctx;
    this.options = options;
    this.log = new WriteAheadLog(ctx.disk, "history");
  }

  onStart(): void {
    this.boot = this.ctx.random.integer(1, 2 ** 30);
    this.history = [...this.log.recover()];
    this.configuration = this.ctx.disk.read<Configuration>("configuration") ?? this.configuration;
    if (this.isTail) this.commit(this.history.length);
    this.onTimer();
  }

  onTimer(): void {
    const { ctx, boot, caughtUpIn } = this;
    ctx.broadcast({ type: "Heartbeat", sent: { boot, atMs: ctx.elapsed() }, caughtUpIn }, ctx.nodes("master"));
    const { length } = this.history;
    if (this.received !== length || this.committed < length || this.configuration.isExtending) this.forward();
    ctx.setTimer("tick", tickMs);
  }

  onRequest(request: Update): void {
    if (this.sessions.isRead(request.op)) this.onQuery(request);
    else this.onUpdate(request);
  }

  onMessage(from: NodeId, message: Lease | ChainMessage): void {
    if (message.type !== "Lease" && !this.isCurrent(message)) return;
    switch (message.type) {
      case "Lease":
        this.onLease(message);
        break;
      case "Updates":
        this.onUpdates(message);
        break;
      case "Ack":
        this.onAck(message);
        break;
      case "VersionQuery":
        if (this.mayRead()) this.ctx.send(from, { ...message, type: "Version", committed: this.committed });
        break;
      case "Version":
        this.onVersion(message);
        break;
      default:
        never(message);
    }
  }

  protected isCurrent({ epoch }: ChainMessage): boolean {
    return epoch === this.configuration.epoch;
  }

  // ---- Updates (§3) ---------------------------------------------------------------------------------------------

  protected onUpdate(request: Update): void {
    const [head] = this.configuration.chain;
    const standing = this.sessions.standing(request);
    if (head !== this.ctx.id) this.ctx.redirect(request, head);
    else if (standing === "answered") this.ctx.reply(request, this.sessions.result(request.client));
    else if (standing === "new" && !this.sent.some(({ id }) => id === request.id)) this.extend([request]);
  }

  private onUpdates({ epoch, first, updates }: Updates): void {
    if (first <= this.history.length) {
      this.extend(updates.slice(this.history.length - first));
      // The predecessor has all that was committed before this epoch, and has now sent it.
      this.caughtUpIn = epoch;
    }
    this.acknowledge();
  }

  private extend(updates: readonly Update[]): void {
    if (updates.length === 0) return;
    for (const update of updates) this.log.append(update);
    this.history.push(...updates);
    this.flush();
    if (!this.isTail) this.forward();
    else this.commit(this.history.length, !this.isCatchingUp);
  }

  protected flush(): void {
    this.ctx.disk.sync();
  }

  /** A new successor first says what it has, and then gets the rest. That mends the failure of a middle server (§3.2). */
  protected forward(): void {
    const successor = this.neighbour(1);
    if (successor === undefined) return;
    const first = this.received ?? this.history.length;
    this.ctx.send(successor, { type: "Updates", epoch: this.configuration.epoch, first, updates: this.history.slice(first) });
  }

  private acknowledge(): void {
    const { committed, configuration, history } = this;
    const predecessor = this.neighbour(-1);
    if (predecessor !== undefined)
      this.ctx.send(predecessor, { type: "Ack", epoch: configuration.epoch, received: history.length, committed });
  }

  protected onAck({ received, committed }: Ack): void {
    const isFirst = this.received === undefined;
    this.received = Math.max(received, this.received ?? 0);
    if (isFirst && received < this.history.length) {
      this.ctx.sometimes("new successor lacked updates");
      this.forward();
    }
    if (committed <= this.committed) return;
    this.commit(committed);
    this.acknowledge();
  }

  private commit(length: number, answers = false): void {
    for (const update of this.history.slice(this.committed, length)) {
      // A new head does not know what it lacks, so a retry may be in the history twice.
      if (this.sessions.standing(update) === "new") this.sessions.apply(update);
      this.ctx.fact("committed", { index: ++this.committed, request: update.id });
      if (answers && this.sessions.standing(update) === "answered") this.ctx.reply(update, this.sessions.result(update.client));
    }
  }

  // ---- Queries, and CRAQ (Terrace and Freedman, 2009, §2.3) -----------------------------------------------------

  private onQuery(read: Update): void {
    const { chain, epoch } = this.configuration;
    const tail = chain.at(-1);
    if (!this.isTail && this.options["reads"] === "tail") this.ctx.redirect(read, tail);
    else if (!this.mayRead()) this.ctx.redirect(read);
    else if (!this.isDirty(read.op.key)) this.answer(read);
    else this.ctx.send(tail!, { type: "VersionQuery", epoch, read });
  }

  protected isDirty(key: string | undefined): boolean {
    return this.sent.some(({ op }) => op.key === key);
  }

  /** An acknowledgement may have overtaken the tail's answer. The newer version is then committed too, and as good. */
  private onVersion({ read, committed }: Version): void {
    this.ctx.sometimes("dirty read asked the tail");
    this.commit(committed);
    this.answer(read);
  }

  protected answer(read: Update): void {
    this.ctx.reply(read, this.sessions.read(read.op));
  }

  /** While the lease lasts, no update is committed without this server. */
  private mayRead(): boolean {
    return this.configuration.chain.includes(this.ctx.id) && this.holdsLease() && !this.isCatchingUp;
  }

  protected holdsLease(): boolean {
    return this.ctx.elapsed() < this.leaseEndsMs;
  }

  protected get isCatchingUp(): boolean {
    return this.isTail && this.configuration.isExtending && this.caughtUpIn !== this.configuration.epoch;
  }

  // ---- Changes of the chain (§3.2) ------------------------------------------------------------------------------

  private onLease({ configuration, since }: Lease): void {
    if (configuration.epoch > this.configuration.epoch) this.reconfigure(configuration);
    if (since.boot !== this.boot || configuration.epoch !== this.configuration.epoch) return;
    if (configuration.chain.includes(this.ctx.id))
      this.leaseEndsMs = Math.max(this.leaseEndsMs, since.atMs + leaseLength(this.options["lease"] as Ms, driftBound));
  }

  protected reconfigure(configuration: Configuration): void {
    this.configuration = configuration;
    this.received = undefined;
    if (this.isTail && configuration.isExtending) this.dropUncommitted();
    this.ctx.disk.write("configuration", configuration);
    this.ctx.disk.sync();
    // A server that becomes the tail commits all that it has: every server before it has that too.
    if (this.isTail) this.commit(this.history.length, true);
    else this.forward();
  }

  /** A former head may have updates that nobody else got, and whose places were given to others since. */
  protected dropUncommitted(): void {
    if (this.sent.length === 0) return;
    this.ctx.sometimes("returning server dropped updates");
    this.history.length = this.committed;
    this.log.truncate(this.committed);
  }

  protected get sent(): readonly Update[] {
    return this.history.slice(this.committed);
  }

  private get isTail(): boolean {
    return this.configuration.chain.at(-1) === this.ctx.id;
  }

  private neighbour(step: 1 | -1): NodeId | undefined {
    const { chain } = this.configuration;
    return chain.includes(this.ctx.id) ? chain[chain.indexOf(this.ctx.id) + step] : undefined;
  }

  inspect(): unknown {
    return { ...this.configuration, updates: this.history.length, committed: this.committed };
  }
}
