/** Mutants of the clients' recipes for locks, barriers and values. */

import type { ClientContext, Mutant, Options } from "../../../harness/protocol.ts";
import { barrierPath, readBarrier } from "../barrier.ts";
import { Client, type Outcome } from "../client.ts";
import type { FromClient, FromServer } from "../client-messages.ts";
import { Handle } from "../handle.ts";
import { directory, type Held, Lock } from "../lock.ts";
import { call, create, getChildren, getData, isError, type Recipe, untilAnswered } from "../recipe.ts";
import type { Path } from "../tree.ts";
import { replace, swap } from "../values.ts";
import { withParts } from "./define.ts";

class CreatesTwice extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *findOwn(): Recipe<undefined> {}
  })();
}

class TrustsTheEvent extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override mustLookAgain(): boolean {
      return false;
    }
  })();
}

class SortsByName extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *findBefore(path: Path): Recipe<Path | undefined> {
      const waiting = [...(yield* untilAnswered(() => getChildren(directory)))].sort();
      return waiting[waiting.indexOf(path) - 1];
    }
  })();
}

class LooksWithoutSync extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *findOwn(prefix: string): Recipe<Path | undefined> {
      const waiting = yield* untilAnswered(() => getChildren(directory));
      return waiting.find((path) => path.startsWith(prefix));
    }
  })();
}

class ReleasesOnce extends Client {
  protected override readonly lock = new (class extends Lock {
    override *release({ path }: Held): Recipe<void> {
      try {
        yield* call({ f: "delete", path });
      } catch (error) {
        if (!isError(error, "NoNode", "SessionExpired", "ConnectionLoss")) throw error;
      }
    }
  })();
}

class WaitsForTheDeleted extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *waitFor(before: Path): Recipe<void> {
      yield* untilAnswered(() => getData(before, true));
      yield { wait: "event", path: before };
    }
  })();
}

class DisownsItsBarrier extends Client {
  protected override *tryToClose(): Recipe<boolean> {
    try {
      yield* untilAnswered(() => create(barrierPath, null, { ephemeral: true }));
      return true;
    } catch (error) {
      if (!isError(error, "NodeExists")) throw error;
      return false;
    }
  }
}

class OpensAnyBarrier extends Client {
  protected override *reopen(): Recipe<void> {
    try {
      yield* untilAnswered(() => call({ f: "delete", path: barrierPath }));
    } catch (error) {
      if (!isError(error, "NoNode")) throw error;
    }
  }
}

class PassesOnReconnect extends Client {
  private hasReconnected = false;

  protected override newHandle(ctx: ClientContext<FromClient>, options: Options): Handle {
    const wake = (): void => {
      this.hasReconnected = true;
      this.handleWatchEvent(barrierPath);
      this.hasReconnected = false;
    };
    return new (class extends Handle {
      override onMessage(message: FromServer): void {
        const { connection } = this;
        super.onMessage(message);
        if (connection === undefined && this.connection !== undefined) wake();
      }
    })(ctx, options, this);
  }
  protected override *pass(): Recipe<void> {
    while (!this.hasReconnected && (yield* untilAnswered(readBarrier)) !== null) yield { wait: "event", path: barrierPath };
  }
}

class RetriesASwapBlindly extends Client {
  protected override swap(path: Path, data: number): ReturnType<typeof swap> {
    return swap(path, data, (...write) => untilAnswered(() => replace(...write)));
  }
}

/** Retries once, as in Curator's test of this bug. */
class LeavesItsZnode extends Client {
  protected override readonly lock = new (class extends Lock {
    protected override *listWaiting(): Recipe<readonly Path[]> {
      try {
        return yield* getChildren(directory);
      } catch (error) {
        if (!isError(error, "ConnectionLoss")) throw error;
        return yield* getChildren(directory);
      }
    }
  })();

  protected override *useLock(...use: Parameters<Client["useLock"]>): Recipe<Outcome> {
    try {
      return yield* super.useLock(...use);
    } catch (error) {
      if (!isError(error, "ConnectionLoss")) throw error;
      return { kind: "fail", reason: "the connection broke before the lock was acquired" };
    }
  }
}

export const recipeMutants: readonly Mutant[] = [
  withParts(
    "lock-creates-twice",
    { client: CreatesTwice },
    "After a ConnectionLoss the lock recipe creates another znode without looking for its first one, and then waits for itself (the reason for Curator's protected mode).",
  ),
  {
    ...withParts(
      "lock-trusts-the-event",
      { client: TrustsTheEvent },
      "The lock recipe takes the lock as soon as the znode before its own is gone, although that client may only have given up waiting.",
    ),
    needs: {
      scenario: "mutants/zookeeper-waiter-gives-up.yaml",
      why: "a waiting client must lose its session while another one still holds the lock, so the lock must be held for a long time",
    },
  },
  withParts(
    "lock-sorts-by-name",
    { client: SortsByName },
    "The lock recipe sorts the znodes by their whole names instead of their numbers, so a client with a smaller name takes a lock that is held (ZOOKEEPER-2931).",
  ),
  withParts(
    "lock-looks-without-sync",
    { client: LooksWithoutSync },
    "After a ConnectionLoss the lock recipe looks for its znode without a sync. It misses one that its server has not applied yet, creates another, and waits for itself (CURATOR-264).",
  ),
  withParts(
    "lock-released-once",
    { client: ReleasesOnce },
    "A release that ends in a ConnectionLoss is not repeated, so the znode blocks the lock for as long as the session lives (reported in CURATOR-678).",
  ),
  withParts(
    "lock-waits-for-the-deleted",
    { client: WaitsForTheDeleted },
    "The lock recipe waits for the znode before its own even if that was deleted before the watch was set, so no event ever comes (Helix pull request 44).",
  ),
  withParts(
    "barrier-disowns-its-znode",
    { client: DisownsItsBarrier },
    "After a ConnectionLoss the barrier recipe creates its znode again and takes NodeExists for a failure, so its own znode keeps the barrier closed for as long as the session lives (CURATOR-330, for the double barrier).",
  ),
  withParts(
    "barrier-opened-twice",
    { client: OpensAnyBarrier },
    "After a ConnectionLoss the barrier recipe deletes the znode again, although another client may have closed the barrier since.",
  ),
  withParts(
    "barrier-passed-on-reconnect",
    { client: PassesOnReconnect },
    "A client that waits at the barrier takes the event of a new connection for that of its watch, and passes without looking again (Curator issue 1290, for the double barrier).",
  ),
  withParts(
    "swap-retried-blindly",
    { client: RetriesASwapBlindly },
    "A conditional write is repeated after a ConnectionLoss and fails on its own first try, so the client takes it for undone and makes the change a second time (CURATOR-584).",
  ),
  withParts(
    "failed-acquire-leaves-its-znode",
    { client: LeavesItsZnode },
    "An acquire that runs out of retries while it lists the waiting clients fails without deleting its znode, which blocks the lock for as long as the session lives (Curator commit 8dc0283e, for the semaphore).",
  ),
];
