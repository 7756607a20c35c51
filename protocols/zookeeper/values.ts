/**
 * Programs that read and change the data of a znode. Changes are conditional on its version, so that one that was repeated happens once.
 */

import { call, create, getData, isError, type Recipe, untilAnswered } from "./recipe.ts";
import type { Path, Znode } from "./tree.ts";

/** Linearizable: `sync` brings the client's server up to date. */
export function* readLatest(path: Path): Recipe<Znode | null> {
  yield* untilConnected(() => call({ f: "sync" }));
  return yield* untilConnected(() => getData(path));
}

/** Fast, and possibly out of date. */
export function* readLocal(path: Path): Recipe<number | null> {
  const znode = yield* untilConnected(() => getData(path, true));
  return znode?.data ?? null;
}

/** Returns the data that was replaced; "unknown" if the connection broke and others have changed the znode since. */
export function* swap(path: Path, data: number, write = replace): Recipe<{ readonly replaced: number | null } | "unknown"> {
  let known = yield* untilConnected(() => getData(path));
  for (;;) {
    try {
      yield* write(path, data, known);
      return { replaced: known?.data ?? null };
    } catch (error) {
      const isUncertain = isError(error, "ConnectionLoss", "SessionExpired");
      const now = yield* readLatest(path);
      if (isUncertain && now?.data === data) return { replaced: known?.data ?? null };
      if (isUncertain && now?.mzxid !== known?.mzxid) return "unknown";
      known = now;
    }
  }
}

/** Fails unless the znode is still as it is known. */
export function* replace(path: Path, data: number, known: Znode | null): Recipe<void> {
  if (known === null) yield* create(path, data);
  else yield* call({ f: "setData", path, data, version: known.version });
}

/** Does not need the session: a new one serves as well. */
function* untilConnected<Result>(attempt: () => Recipe<Result>): Recipe<Result> {
  for (;;) {
    try {
      return yield* untilAnswered(attempt);
    } catch (error) {
      if (!isError(error, "SessionExpired")) throw error;
    }
  }
}
