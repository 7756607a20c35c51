/**
 * Mutants of a Redis lock. Each changes one decision, except for the one taken from an article, which replaces the whole
 * algorithm.
 */

import type { Ms, Mutant, NodeId } from "../../harness/protocol.ts";
import type { Use } from "../../harness/workloads/lock.ts";
import {
  type CurrentOperation,
  ForgetsItsToken,
  mutantOf,
  type Owner,
  Resource,
  type Stored,
  type Write,
} from "../locking/index.ts";
import { RedisClient } from "./client.ts";
import type { FromRedis, ToRedis } from "./messages.ts";
import { single } from "./nodes.ts";
import { type Grant, Redis } from "./redis.ts";

/**
 * `SETNX` and `EXPIRE` in one transaction, which executes the second command whatever the result of the first; `DEL` to release,
 * whose second argument (the owner) is only the name of another key.
 */
class ArticleRedis extends Redis {
  protected override onTaken(from: NodeId, owner: Owner, leaseMs: Ms): void {
    if (this.held !== undefined) this.startLease({ ...this.held, leaseMs });
    super.onTaken(from, owner, leaseMs);
  }
  protected override mayDelete(): boolean {
    return true;
  }
}

/**
 * Retries at once, gives up after one lease, never checks the lease of a grant, and releases in a `finally` block even without a
 * grant. It does check its lease before it writes, and writes nothing late. The lock still admits two clients.
 */
class ArticleClient extends RedisClient {
  protected override timeLimitMs({ lease }: Use): Ms {
    return lease;
  }
  protected override waitMs(): Ms {
    return 0;
  }
  protected override isLongEnough(): boolean {
    return true;
  }
  protected override giveUp(current: CurrentOperation): void {
    this.sendReleaseFor(current.owner);
    super.giveUp(current);
  }
  protected override write(current: CurrentOperation): void {
    if (this.leftMs(current) > 0) super.write(current);
    else this.release(current, { kind: "fail", reason: "slept past its lease" });
  }
}

class DeletesWhoseverLock extends Redis {
  protected override mayDelete(): boolean {
    return true;
  }
}

class KeepsItInMemory extends Redis {
  protected override persist(): void {
    // appendonly no
  }
}

class SyncsLater extends Redis {
  protected override persist(grant: Grant): void {
    this.ctx.disk.write("lock", grant);
  }
}

class ExpiresByTheWallClock extends Redis {
  protected override clock(): Ms {
    return this.ctx.now();
  }
}

class TrustsItsLease extends RedisClient {
  protected override isLongEnough(): boolean {
    return true;
  }
}

class TokensApart extends Resource {
  private readonly tokens = new Map<NodeId, number>();

  protected override newest(client: NodeId): number {
    return this.tokens.get(client) ?? 0;
  }
  protected override accept(from: NodeId, write: Write, stored: Stored): void {
    this.tokens.set(from, stored.token);
    super.accept(from, write, stored);
  }
}

class ExtendsWhoseverLock extends Redis {
  protected override mayExtend(): boolean {
    return true;
  }
}

/** Lets a renewal run for every grant, also for those that arrive after it has given up. */
class ExtendsWhatItGaveUp extends RedisClient {
  private readonly leases = new Map<Owner, Ms>();

  protected override sendAcquire(current: CurrentOperation): void {
    this.leases.set(current.owner, current.leaseMs);
    super.sendAcquire(current);
  }
  /** Without a release. */
  protected override onSilence(current: CurrentOperation): void {
    this.wait(current);
  }
  protected override onLockMessage(from: NodeId, message: FromRedis): void {
    const { owner, type } = message;
    const isAwaited = this.current?.owner === owner && this.current.phase !== "waiting";
    if (type === "granted" && !isAwaited && this.leases.has(owner)) this.renew(owner);
    else if (type === "not-yours" && !isAwaited) this.ctx.cancelTimer(`renew ${owner}`);
    else super.onLockMessage(from, message);
  }
  override onTimer(name: string): void {
    if (name.startsWith("renew ")) this.renew(name.slice("renew ".length));
    else super.onTimer(name);
  }
  private renew(owner: Owner): void {
    const leaseMs = this.leases.get(owner)!;
    this.ctx.send(this.redis(), { type: "extend-if-mine", owner, leaseMs, nth: 0 });
    this.ctx.setTimer(`renew ${owner}`, leaseMs / 3);
  }
}

class WatchdogNeverRestarts extends RedisClient {
  private stopped = false;
  /** The owner whose latest extension has no answer yet. */
  private unanswered: Owner | undefined;

  protected override sendExtend(current: CurrentOperation): void {
    if (this.unanswered === current.owner) this.stopped = true;
    this.unanswered = current.owner;
    if (!this.stopped) super.sendExtend(current);
  }
  protected override handleExtended(current: CurrentOperation, nth: number): void {
    this.unanswered = undefined;
    super.handleExtended(current, nth);
  }
  protected override handleLost(current: CurrentOperation): void {
    if (current.phase === "holding") this.stopped = true;
    super.handleLost(current);
  }
}

/** Redisson's lock: its owner may enter it again, and must release it as often. */
class ReentrantRedis extends Redis {
  private reentries = 0;

  protected override grant(grant: Grant): void {
    this.reentries = 0;
    super.grant(grant);
  }
  protected override onTaken(from: NodeId, owner: Owner, leaseMs: Ms): void {
    if (this.held?.owner === owner) {
      this.reentries += 1;
      this.sendGranted(this.held);
    } else super.onTaken(from, owner, leaseMs);
  }
  override onMessage(from: NodeId, message: ToRedis): void {
    if (message.type === "delete-if-mine" && this.held?.owner === message.owner && this.reentries > 0) {
      this.reentries -= 1;
      const answer = { type: "released", owner: message.owner, stillHeld: true } as const;
      this.ctx.send(from, answer);
    } else super.onMessage(from, message);
  }
}

/** Repeats an unanswered request once. Its watchdog runs on if a release leaves the lock held. */
class RepeatsItsRequest extends RedisClient {
  private readonly repeated = new Map<Owner, Ms>();

  protected override onSilence(current: CurrentOperation): void {
    if (this.repeated.has(current.owner)) super.onSilence(current);
    else {
      this.repeated.set(current.owner, current.leaseMs);
      this.sendAcquire(current);
      this.ctx.setTimer("next", this.tryMs);
    }
  }
  protected override onLockMessage(from: NodeId, message: FromRedis): void {
    const { owner, type } = message;
    if (this.repeated.has(owner)) {
      // Only the first answer to the request is read.
      if (type === "granted" && (this.current?.owner !== owner || this.current.phase !== "asking")) return;
      if (type === "not-yours") this.ctx.cancelTimer(`renew ${owner}`);
      if ("stillHeld" in message) this.renew(owner);
    }
    super.onLockMessage(from, message);
  }
  override onTimer(name: string): void {
    if (name.startsWith("renew ")) this.renew(name.slice("renew ".length));
    else super.onTimer(name);
  }
  private renew(owner: Owner): void {
    const leaseMs = this.repeated.get(owner)!;
    this.ctx.send(this.redis(), { type: "extend-if-mine", owner, leaseMs, nth: 0 });
    this.ctx.setTimer(`renew ${owner}`, leaseMs / 3);
  }
}

/** As in Redisson, a release fails after three retries. */
class WatchdogOutlivesFailedRelease extends RedisClient {
  /** The leases of the owners whose watchdog was started and not stopped. */
  private readonly watched = new Map<Owner, Ms>();
  private silences = 0;

  protected override write(current: CurrentOperation): void {
    if (current.request.op.extend === true) this.watched.set(current.owner, current.leaseMs);
    this.silences = 0;
    super.write(current);
  }
  protected override onLockMessage(from: NodeId, message: FromRedis): void {
    if (message.type === "released" || message.type === "not-yours") this.watched.delete(message.owner);
    super.onLockMessage(from, message);
  }
  override onTimer(name: string): void {
    const { current } = this;
    const isUnanswered = name === "next" && current?.phase === "releasing" && this.watched.has(current.owner);
    if (isUnanswered) this.silences += 1;
    if (name.startsWith("renew ")) this.renew(name.slice("renew ".length));
    else if (isUnanswered && (this.silences > 3 || this.leftMs(current) <= 0)) {
      const periodMs = current.leaseMs / 3;
      this.ctx.setTimer(`renew ${current.owner}`, periodMs - ((this.ctx.elapsed() - current.sinceMs) % periodMs));
      this.handleReleased(current);
    } else super.onTimer(name);
  }
  private renew(owner: Owner): void {
    const leaseMs = this.watched.get(owner);
    if (leaseMs === undefined) return;
    this.ctx.send(this.redis(), { type: "extend-if-mine", owner, leaseMs, nth: 0 });
    this.ctx.setTimer(`renew ${owner}`, leaseMs / 3);
  }
}

class LeaseInTheWrongUnit extends RedisClient {
  protected override sendAcquire(current: CurrentOperation): void {
    super.sendAcquire(this.inSeconds(current));
  }
  protected override sendExtend(current: CurrentOperation): void {
    super.sendExtend(this.inSeconds(current));
  }
  /** As in Redisson, the watchdog takes its period from the lease that was sent. */
  protected override extendAfterMs(current: CurrentOperation): Ms {
    return Math.max(1, super.extendAfterMs(this.inSeconds(current)));
  }
  private inSeconds(current: CurrentOperation): CurrentOperation {
    return current.request.op.extend === true ? { ...current, leaseMs: Math.ceil(current.leaseMs / 1_000) } : current;
  }
}

const mutant = mutantOf(single);

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "setnx-expire-del",
      { redis: ArticleRedis, client: ArticleClient },
      "SETNX and EXPIRE run in one transaction, so a client that fails to get the lock extends the lease of its holder. DEL releases without checking the owner, so a client whose lease is over releases the lock of the next one (folklore: simplified Redis locks in introductory articles).",
    ),
  },
  mutant(
    "release-without-owner-check",
    { redis: DeletesWhoseverLock },
    "A release deletes the key regardless of its owner, so a client that was paused beyond its lease releases the lock of the next one (similar to zk-ruby #34).",
    "L02",
  ),
  mutant(
    "extension-without-owner-check",
    { redis: ExtendsWhoseverLock },
    "An extension renews the key regardless of its owner, so a client that was paused beyond its lease is told that it still has the lock, although it belongs to another one (EXPIRE instead of the script from the documentation).",
  ),
  mutant(
    "extends-what-it-gave-up",
    { client: ExtendsWhatItGaveUp },
    "A client abandons an attempt without releasing it. If the lock is granted after all, its watchdog extends the lease for ever, and no client gets the lock again (redisson issue 2714).",
  ),
  mutant(
    "lease-taken-whole",
    { client: TrustsItsLease },
    "The lease is not reduced by the time that it took to acquire it, so a late answer is accepted although the lock has expired (Redlock's validity time; in Jepsen's test of etcd 3.4.3 a waiter acquired with an expired lease).",
    "L04",
  ),
  mutant(
    "lock-only-in-memory",
    { redis: KeepsItInMemory },
    "A server without persistence restarts empty and grants the lock again during the first lease (the restart in the debate between Kleppmann and Sanfilippo, 2016).",
    "L06",
  ),
  mutant(
    "answers-before-it-syncs",
    { redis: SyncsLater },
    "Writes the grant but does not sync before it answers (appendfsync everysec), so a crash can forget it (the same debate).",
  ),
  {
    ...mutant(
      "expires-by-the-wall-clock",
      { redis: ExpiresByTheWallClock },
      "Measures leases on the wall clock, so a forward jump ends a lease early. Redis does this (gettimeofday, Kleppmann 2016).",
    ),
    needs: {
      scenario: "mutants/lock-redis-wall-clock.yaml",
      why: "a wall clock must jump, which happens in only some runs of the general scenario",
    },
  },
  mutant(
    "token-of-each-client",
    { resource: TokensApart },
    "The resource compares a token only with earlier ones of the same client, so no write is ever rejected.",
  ),
  mutant(
    "token-forgotten",
    { resource: ForgetsItsToken },
    "The resource keeps the newest token in memory only, so after a restart it accepts writes of old holders.",
  ),
  mutant(
    "watchdog-never-restarts",
    { client: WatchdogNeverRestarts },
    "After an extension was refused or not answered, the stopped watchdog stays registered, so the client extends no later lease and works on while another one has the lock (redisson issues 2515, 3714).",
  ),
  mutant(
    "retry-enters-twice",
    { redis: ReentrantRedis, client: RepeatsItsRequest },
    "A request that is repeated after a time-out enters the reentrant lock twice, so one release does not free it and the watchdog extends it for ever (redisson issues 1966, 4822).",
  ),
  mutant(
    "watchdog-outlives-failed-release",
    { client: WatchdogOutlivesFailedRelease },
    "Only a successful release stops the watchdog, so after one that fails, the client extends for ever a lock that it has left (redisson issue 1602).",
  ),
  mutant(
    "lease-in-the-wrong-unit",
    { client: LeaseInTheWrongUnit },
    "The lease of a lock with a watchdog is given in seconds and read as milliseconds, so a short delay of an extension frees a lock that its holder relies on (redisson commit 54e8cc552).",
  ),
];
