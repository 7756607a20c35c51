/**
 * Redlock. Salvatore Sanfilippo, "Distributed Locks with Redis", 2014 (https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/);
 * for its criticism see Martin Kleppmann, "How to do distributed locking", 2016, and the reply, Sanfilippo, "Is Redlock safe?", 2016.
 *
 * A lock on independent servers. The client asks all of them for the same key with the same value. It has the lock if a majority grants it in
 * time, for the remaining lease, counted from before its request and less the possible clock drift. Without a majority it releases the lock on
 * all servers, also on those that seem not to have granted it, waits for a random time and tries again. It extends the lock in the same way.
 *
 * This is safe as long as every server remembers its grants until the lease is over by every clock. It does not protect the resource from a
 * client that is paused between checking its lease and writing.
 */

import { type Ms, type NodeId, never } from "../../../harness/protocol.ts";
import { type CurrentOperation, LockClient, type Owner } from "../../locking/index.ts";
import type { FromRedis, ToRedis } from "../messages.ts";
import type { AskedFact, TakeToken, TokenTaken, TokenTooOld } from "./messages.ts";

/** The tolerance for the expiry of a key, in addition to the share of the lease. */
const driftMs = 2;

type Answer = "granted" | "taken" | "released" | "token-taken" | "token-too-old" | "extended" | "not-yours";

/** The servers that have given each answer to the current owner; for extensions, by the index of the request. */
class Answers {
  private readonly from = new Map<string, Set<NodeId>>();

  /** Returns how many servers have given this answer so far. */
  add(answer: Answer, from: NodeId, nth = 0): number {
    const key = `${answer} ${nth}`;
    const those = this.from.get(key) ?? new Set<NodeId>();
    this.from.set(key, those.add(from));
    return those.size;
  }

  count(answer: Answer): number {
    return this.from.get(`${answer} 0`)?.size ?? 0;
  }
}

export class RedlockClient extends LockClient<ToRedis | TakeToken, FromRedis | TokenTaken | TokenTooOld> {
  private answers = new Answers();
  /** The greatest token known to the servers that have granted the lock. */
  private newest = 0;
  /** The token that the client is taking; undefined before that, or without fencing. */
  protected token: number | undefined;

  protected override sendAcquire({ owner, leaseMs }: CurrentOperation): void {
    this.answers = new Answers();
    this.newest = 0;
    this.token = undefined;
    const fact: AskedFact = { owner };
    this.ctx.fact("asked", fact);
    this.ctx.broadcast({ type: "set-nx", owner, leaseMs }, this.servers());
  }

  protected override onLockMessage(from: NodeId, message: FromRedis | TokenTaken | TokenTooOld): void {
    const { current } = this;
    if (current === undefined || !this.isOf(current.owner, message.owner)) {
      if (message.type === "granted") this.giveBackTo(message.owner, [from]);
      return;
    }
    const count = this.answers.add(message.type, from, "nth" in message ? message.nth : 0);
    switch (message.type) {
      case "granted":
        if (current.phase === "asking") this.onGranted(current, count, message.token);
        else if (current.phase === "waiting" || current.phase === "releasing") this.giveBackTo(message.owner, [from]);
        break;
      case "taken":
        if (current.phase === "asking" && this.isTooMany(count)) this.giveUpThisTry(current);
        break;
      case "token-taken":
        if (current.phase === "asking" && this.isEnough(count)) this.handleGranted(current, { token: this.token });
        break;
      case "token-too-old":
        if (current.phase === "asking") this.giveUpThisTry(current);
        break;
      case "extended":
        if (this.isEnoughToExtend(count)) this.handleExtended(current, message.nth);
        break;
      case "not-yours":
        if (this.isTooMany(count)) this.handleLost(current);
        break;
      case "released":
        if (this.isEnough(count)) this.handleReleased(current);
        break;
      default:
        never(message);
    }
  }

  protected isOf(owner: Owner, answered: Owner): boolean {
    return owner === answered;
  }

  private onGranted(current: CurrentOperation, count: number, newest: number | undefined): void {
    if (newest !== undefined) this.newest = Math.max(this.newest, newest);
    if (!this.isEnough(count) || this.token !== undefined) return;
    if (this.answers.count("taken") > 0) this.ctx.sometimes("majority against a rival");
    if (newest === undefined) this.handleGranted(current, {});
    else this.takeToken(current, this.newest + 1);
  }

  protected takeToken({ owner }: CurrentOperation, token: number): void {
    this.token = token;
    this.ctx.broadcast({ type: "take-token", owner, token }, this.servers());
  }

  protected isEnough(count: number): boolean {
    return count > this.servers().length / 2;
  }

  protected isEnoughToExtend(count: number): boolean {
    return this.isEnough(count);
  }

  /** Whether the remaining servers are no majority. */
  private isTooMany(count: number): boolean {
    return !this.isEnough(this.servers().length - count);
  }

  /** Releases the lock also where it seems not to be granted, unless every server has refused. */
  private giveUpThisTry(current: CurrentOperation): void {
    if (this.answers.count("taken") === this.servers().length) this.wait(current);
    else {
      this.ctx.sometimes("no majority");
      this.release(current, { kind: "again" });
    }
  }

  protected override leftMs(current: CurrentOperation): Ms {
    return super.leftMs(current) - driftMs;
  }

  protected override sendExtend(current: CurrentOperation): void {
    const { owner, leaseMs } = current;
    this.ctx.broadcast({ type: "extend-if-mine", owner, leaseMs, nth: this.numberRequest(current) }, this.servers());
  }

  protected override sendReleaseFor(owner: Owner): void {
    this.giveBackTo(owner, this.servers());
  }

  private giveBackTo(owner: Owner, to: readonly NodeId[]): void {
    this.ctx.broadcast({ type: "delete-if-mine", owner }, to);
  }

  protected servers(): readonly NodeId[] {
    return this.ctx.nodes("redis");
  }

  inspect(): unknown {
    const { current } = this;
    return current === undefined ? null : { owner: current.owner, phase: current.phase, granted: this.answers.count("granted") };
  }
}
