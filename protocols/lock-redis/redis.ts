/**
 * The Redis server of the lock: a key that is set if absent, deleted by its owner, and expires after its lease unless its owner extends it.
 *
 * It answers after its append-only file is synced (`appendfsync always`). A Redis that keeps its data in memory only, or syncs once a second,
 * forgets the lock in a crash and grants it again while the first client is working. After a restart the server does not know how long it was
 * down, because its clock restarts too, so an existing lock gets its full lease again: a lease that is too long is safe, one that is too short
 * is not. The number of grants is stored with the key and serves as fencing token.
 */

import { type Context, type Ms, type Node, type NodeId, never, type Options } from "../../harness/protocol.ts";
import type { Owner } from "../locking/index.ts";
import type { Acquire, Extend, FromRedis, GrantedFact, Release, ReleasedFact, ToRedis } from "./messages.ts";

/** The latest grant, as on disk. */
export interface Grant {
  readonly owner: Owner;
  readonly client: NodeId;
  readonly token: number;
  readonly leaseMs: Ms;
  /** The owner that asked to delete the key; absent while the key exists or if it has expired. */
  readonly releasedBy?: Owner;
}

export class Redis implements Node<ToRedis> {
  protected readonly ctx: Context<FromRedis>;
  private readonly fencing: boolean;
  /** The number of grants so far. */
  protected count = 0;
  /** The key's value, until it expires. */
  protected held: Grant | undefined;
  /** When the key expires, by `clock()`. */
  protected untilMs = 0;

  constructor(ctx: Context<FromRedis>, options: Options) {
    this.ctx = ctx;
    this.fencing = options["fencing"] === true;
  }

  /** States again what is on disk, because a crash can occur between the sync and the fact. */
  onStart(): void {
    const grant = this.recall();
    if (grant === undefined) return;
    this.count = grant.token;
    if (grant.releasedBy === undefined) {
      this.ctx.sometimes("lock found at a restart");
      this.hold(grant);
    } else this.stateReleased(grant, grant.releasedBy);
  }

  onMessage(from: NodeId, message: ToRedis): void {
    switch (message.type) {
      case "set-nx":
        this.onSet(from, message);
        break;
      case "delete-if-mine":
        this.onDelete(from, message);
        break;
      case "extend-if-mine":
        this.onExtend(from, message);
        break;
      default:
        never(message);
    }
  }

  private onSet(from: NodeId, { owner, leaseMs }: Acquire): void {
    if (this.isFree()) this.grant({ owner, client: from, token: this.nextToken(), leaseMs });
    else this.onTaken(from, owner, leaseMs);
  }

  protected onTaken(from: NodeId, owner: Owner, _leaseMs: Ms): void {
    this.ctx.send(from, { type: "taken", owner });
  }

  protected nextToken(): number {
    return this.count + 1;
  }

  protected isFree(): boolean {
    if (this.held === undefined) return true;
    if (this.clock() < this.untilMs) return false;
    this.ctx.sometimes("lease ran out");
    return true;
  }

  /** On disk before the answer is sent. */
  protected grant(grant: Grant): void {
    this.count = grant.token;
    this.persist(grant);
    this.hold(grant);
    this.sendGranted(grant);
  }

  protected sendGranted({ client, owner, token }: Grant): void {
    this.answer(client, { type: "granted", owner, ...(this.fencing && { token }) });
  }

  /** Answers a client after a change. */
  protected answer(client: NodeId, message: FromRedis): void {
    this.ctx.send(client, message);
  }

  protected hold(grant: Grant): void {
    this.held = grant;
    this.startLease(grant);
  }

  /** The lease is measured from now. */
  protected startLease(grant: Grant): void {
    this.untilMs = this.clock() + grant.leaseMs;
    this.stateGranted(grant);
  }

  protected stateGranted({ owner, client, token, leaseMs }: Grant): void {
    const fact: GrantedFact = { owner, client, token, leaseMs, atMs: this.ctx.elapsed() };
    this.ctx.fact("granted", fact);
  }

  private onDelete(from: NodeId, { owner }: Release): void {
    if (this.held !== undefined && this.mayDelete(owner, this.held)) this.free(this.held, owner);
    this.ctx.send(from, { type: "released", owner });
  }

  protected mayDelete(owner: Owner, held: Grant): boolean {
    return held.owner === owner;
  }

  private free(held: Grant, by: Owner): void {
    this.held = undefined;
    this.persist({ ...held, releasedBy: by });
    this.stateReleased(held, by);
  }

  protected stateReleased({ owner }: Grant, by: Owner): void {
    const fact: ReleasedFact = { owner, by };
    this.ctx.fact("released", fact);
  }

  protected onExtend(from: NodeId, { owner, leaseMs, nth }: Extend): void {
    const { held } = this;
    if (held === undefined || this.clock() >= this.untilMs || !this.mayExtend(owner, held)) {
      this.ctx.send(from, { type: "not-yours", owner });
      return;
    }
    const longer = { ...held, leaseMs };
    this.persist(longer);
    this.hold(longer);
    this.answer(from, { type: "extended", owner, nth });
  }

  protected mayExtend(owner: Owner, held: Grant): boolean {
    return held.owner === owner;
  }

  /** The clock on which leases are measured. It never jumps. */
  protected clock(): Ms {
    return this.ctx.elapsed();
  }

  protected persist(grant: Grant): void {
    this.ctx.disk.write("lock", grant);
    this.ctx.disk.sync();
  }

  protected recall(): Grant | undefined {
    return this.ctx.disk.read<Grant>("lock");
  }

  inspect(): unknown {
    return { grants: this.count, holder: this.held?.owner ?? null };
  }
}
