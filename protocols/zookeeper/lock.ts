/**
 * The lock recipe of ZooKeeper's documentation. Each client creates an ephemeral sequential znode. The one with the lowest number has the
 * lock; every other client watches the one before its own, so that a release wakes one client only.
 *
 * The session of a client that is paused for too long expires, its znode disappears, and the next client has the lock, while the first one
 * still believes that it holds it. Only the resource can refuse what it then writes: by the zxid of the lock's znode, which grows from
 * holder to holder.
 */

import { call, create, getChildren, getData, isError, type Recipe, untilAnswered } from "./recipe.ts";
import type { Path } from "./tree.ts";
import type { Zxid } from "./zxid.ts";

export const directory = "/lock";

export interface Held {
  readonly path: Path;
  /** The fencing token. */
  readonly token: Zxid;
}

export class Lock {
  /** `owner`: part of the znode's name, by which the client finds it again if the connection broke before the answer. */
  *acquire(owner: string): Recipe<Held> {
    const path = yield* this.createOwn(`${directory}/${owner}-`);
    for (;;) {
      const before = yield* this.findBefore(path);
      if (before === undefined) break;
      yield* this.waitFor(before);
      if (!this.mustLookAgain()) break;
    }
    return { path, token: yield* this.tokenOf(path) };
  }

  /** The znode may be gone before the watch is set. */
  protected *waitFor(before: Path): Recipe<void> {
    const exists = yield* untilAnswered(() => getData(before, true));
    if (exists !== null) yield { wait: "event", path: before };
  }

  /** The znode exists as long as the session does. */
  protected *tokenOf(path: Path): Recipe<Zxid> {
    const own = yield* untilAnswered(() => getData(path));
    return own!.czxid;
  }

  /** If the session has expired, the znode is gone as well. */
  *release({ path }: Held): Recipe<void> {
    try {
      yield* untilAnswered(() => call({ f: "delete", path }));
    } catch (error) {
      if (!isError(error, "NoNode", "SessionExpired")) throw error;
    }
  }

  protected *findBefore(path: Path): Recipe<Path | undefined> {
    const waiting = [...(yield* this.listWaiting())].sort((a, b) => numberOf(a) - numberOf(b));
    return waiting[waiting.indexOf(path) - 1];
  }

  protected listWaiting(): Recipe<readonly Path[]> {
    return untilAnswered(() => getChildren(directory));
  }

  /** The client before this one may have given up, and another one may hold the lock still. */
  protected mustLookAgain(): boolean {
    return true;
  }

  private *createOwn(prefix: string): Recipe<Path> {
    for (;;) {
      try {
        return yield* create(prefix, null, { ephemeral: true, sequential: true });
      } catch (error) {
        if (isError(error, "NoNode")) yield* createDirectory();
        else if (!isError(error, "ConnectionLoss")) throw error;
      }
      const path = yield* this.findOwn(prefix);
      if (path !== undefined) return path;
    }
  }

  /** After a ConnectionLoss the znode may exist. A second one would wait for the first for ever. */
  protected *findOwn(prefix: string): Recipe<Path | undefined> {
    yield* untilAnswered(() => call({ f: "sync" }));
    const waiting = yield* untilAnswered(() => getChildren(directory));
    return waiting.find((path) => path.startsWith(prefix));
  }
}

function numberOf(path: Path): number {
  return Number(path.slice(path.lastIndexOf("-") + 1));
}

function* createDirectory(): Recipe<void> {
  try {
    yield* untilAnswered(() => create(directory, null));
  } catch (error) {
    if (!isError(error, "NodeExists")) throw error;
  }
}
