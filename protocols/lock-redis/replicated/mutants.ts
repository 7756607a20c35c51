/** Mutants of a Redis lock with fail-over. Each changes one decision. */

import type { Context, Ms, Mutant, Options } from "../../../harness/protocol.ts";
import { type CurrentOperation, mutantOf, type Terms } from "../../locking/index.ts";
import { replicated } from "../nodes.ts";
import type { Grant } from "../redis.ts";
import { ReplicatedClient } from "./client.ts";
import type { Replicate } from "./messages.ts";
import { ReplicatedRedis } from "./redis.ts";
import { Sentinel } from "./sentinel.ts";

class AnswersBeforeItReplicates extends ReplicatedRedis {
  protected override answer(...[to, message]: Parameters<ReplicatedRedis["answer"]>): void {
    this.ctx.send(to, message);
  }
}

class SyncsLater extends ReplicatedRedis {
  protected override write(grant: Grant): void {
    this.ctx.disk.write("lock", grant);
  }
}

class ObeysTheDeposed extends ReplicatedRedis {
  protected override obeys(): boolean {
    return true;
  }
}

class CountsWithoutEpochs extends ReplicatedRedis {
  protected override nextToken(): number {
    return this.count + 1;
  }
}

class DeletesWhoseverLock extends ReplicatedRedis {
  protected override mayDelete(): boolean {
    return true;
  }
}

class ExtendsWhoseverLock extends ReplicatedRedis {
  protected override mayExtend(): boolean {
    return true;
  }
}

class ForgetsTheEpoch extends Sentinel {
  protected override persist(): void {}
}

class CountsFromTheAnswer extends ReplicatedClient {
  protected override handleGranted(current: CurrentOperation, terms: Terms): void {
    current.asked = [this.ctx.elapsed()];
    super.handleGranted(current, terms);
  }
}

/** `PEXPIREAT`: the expiry time on the primary's wall clock is replicated with the key. */
class CopiesTheMoment extends ReplicatedRedis {
  private untilByWallMs = 0;

  protected override startLease(grant: Grant): void {
    super.startLease(grant);
    this.untilByWallMs = this.ctx.now() + grant.leaseMs;
  }
  protected override copyOf(grant: Grant): Grant {
    return { ...grant, untilByWallMs: this.untilByWallMs } as Grant;
  }
  protected override holdCopy(message: Replicate): void {
    super.holdCopy(message);
    const { untilByWallMs } = message.grant as Grant & { readonly untilByWallMs: number };
    this.untilMs = this.clock() + untilByWallMs - this.ctx.now();
  }
}

class WaitResultUnchecked extends ReplicatedRedis {
  /** As in Redisson, a third of the time for which a client waits for an answer. */
  private readonly waitMs: Ms;

  constructor(ctx: Context, options: Options) {
    super(ctx, options);
    this.waitMs = Number(options["try"]) / 3;
  }
  protected override answer(...[to, message]: Parameters<ReplicatedRedis["answer"]>): void {
    super.answer(to, message);
    const last = this.heldBack.at(-1);
    if (last !== undefined) this.ctx.setTimer(`wait ${last.offset}`, this.waitMs);
  }
  override onTimer(name: string): void {
    if (!name.startsWith("wait ")) super.onTimer(name);
    const due = this.heldBack.find(({ offset }) => name === `wait ${offset}`);
    if (due === undefined) return;
    this.heldBack = this.heldBack.filter((each) => each !== due);
    this.ctx.send(due.to, due.message);
  }
}

const mutant = mutantOf(replicated);

export const mutants: readonly Mutant[] = [
  mutant(
    "answers-before-it-replicates",
    { redis: AnswersBeforeItReplicates },
    "The primary answers before a replica has the grant, so after a fail-over in between, another client gets the lock. This is Redis without WAIT (Redis documentation, Why failover-based implementations are not enough).",
    "L05",
  ),
  mutant(
    "acknowledges-from-memory",
    { redis: SyncsLater },
    "A replica acknowledges data that is not on its disk yet (WAIT without appendfsync always), so after a restart it is promoted without the lock. For this reason, the documentation says that WAIT does not make Redis strongly consistent.",
  ),
  mutant(
    "obeys-the-deposed",
    { redis: ObeysTheDeposed },
    "A server stores and acknowledges copies of any epoch, so a deposed primary that was cut off continues to grant the lock and overwrites grants of its successor.",
  ),
  mutant(
    "release-without-owner-check",
    { redis: DeletesWhoseverLock },
    "A release deletes the key regardless of its owner, so a client that was paused beyond its lease releases the lock of the next one (similar to zk-ruby #34).",
    "L02",
  ),
  mutant(
    "extension-without-owner-check",
    { redis: ExtendsWhoseverLock },
    "An extension renews the key regardless of its owner, so a client that was paused beyond its lease is told that it still has the lock, although it belongs to another one.",
  ),
  mutant(
    "lease-counted-from-the-answer",
    { client: CountsFromTheAnswer },
    "The client counts its lease from the arrival of the answer instead of from its request. An answer that waited for replicas is late, so the client holds the lock after another one has got it (Redlock's validity time).",
    "L04",
  ),
  mutant(
    "epoch-in-memory",
    { sentinel: ForgetsTheEpoch },
    "The sentinel does not store the epoch of the current primary, so after a restart it reuses an old one: its messages are ignored, or two servers are primary in the same epoch.",
  ),
  {
    ...mutant(
      "tokens-without-epochs",
      { redis: CountsWithoutEpochs },
      "A token is only the number of grants, which a fail-over can forget, so the next client gets the same token as one that is still working (Kleppmann, 2016, recommends consensus for tokens).",
    ),
    needs: {
      scenario: "lock-redis-replicated-fail-over.yaml",
      why: "in the general scenario the primary waits for its replica, so no grant is forgotten",
    },
  },
  {
    ...mutant(
      "copies-the-moment",
      { redis: CopiesTheMoment },
      "The key is replicated with its expiry time on the primary's wall clock, so it expires early at a replica whose clock is ahead. Redis replicates every expiry this way (PEXPIREAT).",
    ),
    needs: {
      scenario: "mutants/lock-redis-replicated-clocks.yaml",
      why: "a wall clock must jump, which happens in only some runs of the general scenario",
    },
  },
  mutant(
    "wait-result-unchecked",
    { redis: WaitResultUnchecked },
    "A WAIT that times out counts as a success, so a primary that is cut off from its replicas still grants a lock that its successor grants again (redisson issue 3994).",
  ),
];
