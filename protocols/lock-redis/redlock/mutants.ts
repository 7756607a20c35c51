/** Mutants of Redlock. Each changes one decision. */

import type { Ms, Mutant, NodeId } from "../../../harness/protocol.ts";
import { type CurrentOperation, mutantOf, type Terms } from "../../locking/index.ts";
import type { Extend } from "../messages.ts";
import { redlock } from "../nodes.ts";
import type { Grant } from "../redis.ts";
import { RedlockClient } from "./client.ts";
import { RedlockRedis } from "./redis.ts";

class KeepsItInMemory extends RedlockRedis {
  protected override persist(): void {}
}

class SyncsLater extends RedlockRedis {
  protected override persist(grant: Grant): void {
    this.ctx.disk.write("lock", grant);
  }
}

class ExtensionTakesAFreeLock extends RedlockRedis {
  protected override onExtend(from: NodeId, request: Extend): void {
    if (!this.isFree()) {
      super.onExtend(from, request);
      return;
    }
    const { owner, leaseMs, nth } = request;
    this.count = this.nextToken();
    const grant: Grant = { owner, client: from, token: this.count, leaseMs };
    this.persist(grant);
    this.hold(grant);
    this.answer(from, { type: "extended", owner, nth });
  }
}

class ExpiresByTheWallClock extends RedlockRedis {
  protected override clock(): Ms {
    return this.ctx.now();
  }
}

class DeletesWhoseverLock extends RedlockRedis {
  protected override mayDelete(): boolean {
    return true;
  }
}

class CountsFromTheAnswer extends RedlockClient {
  protected override handleGranted(current: CurrentOperation, terms: Terms): void {
    current.asked = [this.ctx.elapsed()];
    super.handleGranted(current, terms);
  }
}

class HalfIsEnough extends RedlockClient {
  protected override isEnough(count: number): boolean {
    return count >= Math.floor(this.servers().length / 2);
  }
}

class TakesAnyExtension extends RedlockClient {
  protected override isEnoughToExtend(): boolean {
    return true;
  }
}

class TokenAlone extends RedlockClient {
  protected override takeToken(current: CurrentOperation, token: number): void {
    this.handleGranted(current, { token });
  }
}

class LateAnswersCount extends RedlockClient {
  protected override isOf(owner: string, message: string): boolean {
    const operation = (name: string): string => name.slice(0, name.lastIndexOf("."));
    return operation(owner) === operation(message);
  }
}

class OneFailureTooFew extends RedlockClient {
  protected override isEnough(count: number): boolean {
    const isCollectingGrants = this.current?.phase === "asking" && this.token === undefined;
    return super.isEnough(isCollectingGrants && count < this.servers().length ? count - 1 : count);
  }
}

const mutant = mutantOf(redlock);

export const mutants: readonly Mutant[] = [
  mutant(
    "restarts-empty",
    { redis: KeepsItInMemory },
    "A server without persistence restarts empty during the lease and grants the lock again. Together with the servers that had not granted it the first time, this makes a second majority (Kleppmann 2016; Sanfilippo proposes delayed restarts).",
    "L06",
  ),
  mutant(
    "syncs-later",
    { redis: SyncsLater },
    "A server answers before its append-only file is synced (appendfsync everysec, the default), so a crash can forget grants of the last second.",
  ),
  {
    ...mutant(
      "expires-by-the-wall-clock",
      { redis: ExpiresByTheWallClock },
      "Servers measure leases on their wall clocks, so a jump of one of them makes a second majority (Redis uses gettimeofday: Kleppmann 2016).",
    ),
    needs: {
      scenario: "redlock-clock-jump.yaml",
      why: "a wall clock must jump, which happens in only some runs of the general scenario",
    },
  },
  mutant(
    "release-without-owner-check",
    { redis: DeletesWhoseverLock },
    "A release deletes the key regardless of its owner. Redlock releases on all servers whenever it has no majority, so every losing client releases the winner's lock.",
    "L02",
  ),
  mutant(
    "lease-counted-from-the-answer",
    { client: CountsFromTheAnswer },
    "The validity is not reduced by the time that it took to get a majority, so a client holds the lock after the first servers have granted it to another one.",
    "L04",
  ),
  mutant(
    "half-is-enough",
    { client: HalfIsEnough },
    "A client considers itself the holder with grants from floor(n/2) servers, so two clients can have the lock (as in raft-java #21).",
  ),
  mutant(
    "one-extension-is-enough",
    { client: TakesAnyExtension },
    "The client considers its lease extended as soon as one server has extended it, so it expires on the others.",
  ),
  mutant(
    "late-answers-count",
    { client: LateAnswersCount },
    "All attempts of an operation share one name for their answers, so a grant of an attempt that was released counts for the next one.",
  ),
  mutant(
    "token-from-the-answers",
    { client: TokenAlone },
    "The client uses the greatest token known to the servers plus one, without taking it at a majority, so two clients get the same token (the counter that Kleppmann warns of).",
  ),
  mutant(
    "extension-takes-a-free-lock",
    { redis: ExtensionTakesAFreeLock },
    "An extension sets the key again if it is absent, so a client goes on as if it had held the lock all the time, although another one had it in between (redlock-rb issue 36).",
  ),
  mutant(
    "one-failure-too-few",
    { client: OneFailureTooFew },
    "An attempt ends when the failed servers reach the tolerated number instead of exceeding it, so nobody gets the lock while only a bare majority is up (redisson commit 5091f3d30).",
  ),
];
