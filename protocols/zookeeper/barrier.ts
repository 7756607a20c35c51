/**
 * The barrier recipe of ZooKeeper's documentation: while the barrier's znode exists, clients that want to pass wait until it is deleted.
 */

import { call, create, getData, isError, type Recipe, untilAnswered } from "./recipe.ts";
import type { SessionId, Znode } from "./tree.ts";

export const barrierPath = "/barrier";

/**
 * Returns false if another client has closed the barrier already. The znode is ephemeral, so it cannot outlive the client that closed it.
 * If the connection breaks before the answer, its owner shows who has created it.
 */
export function* close(session: () => SessionId | null): Recipe<boolean> {
  for (;;) {
    try {
      yield* create(barrierPath, null, { ephemeral: true });
      return true;
    } catch (error) {
      if (!isError(error, "NodeExists", "ConnectionLoss")) throw error;
    }
    const closed = yield* untilAnswered(readBarrier);
    if (closed !== null) return closed.owner === session();
  }
}

export function* readBarrier(): Recipe<Znode | null> {
  yield* call({ f: "sync" });
  return yield* getData(barrierPath, true);
}

/** If the connection breaks before the answer, the znode may be gone, and another client may have closed the barrier again. */
export function* open(session: () => SessionId | null): Recipe<void> {
  do {
    try {
      yield* call({ f: "delete", path: barrierPath });
      return;
    } catch (error) {
      if (!isError(error, "NoNode", "ConnectionLoss")) throw error;
    }
  } while ((yield* untilAnswered(readBarrier))?.owner === session());
}

export function* pass(): Recipe<void> {
  for (;;) {
    if ((yield* untilAnswered(readBarrier)) === null) return;
    yield { wait: "event", path: barrierPath };
  }
}
