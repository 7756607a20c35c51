/** The store of a PostgreSQL database, for a caller that runs queries asynchronously. */

import type { Queries } from "../../../simulated-databases/postgres/store-catalog.ts";
import { type State, StoreQueries } from "../../../simulated-databases/postgres/store-queries.ts";
import type { ServerStore } from "../server-store.ts";
import type { Results } from "./client.ts";

/** Results arrive as JSON, which has no undefined. */
export const withoutNulls = (results: Results | undefined): (string | undefined)[][][] | undefined =>
  results?.map((rows) => rows.map((row) => row.map((value) => value ?? undefined)));

/**
 * `query` needs a superuser's session of its own, outside any transaction, because the store prepares a statement there. `restore` also takes
 * a state that another store has read from a copy of the database. `read` throws the server's error if it cannot be read. With `isBorrowed`,
 * `query` runs inside a transaction of someone else, and only `read` may be called.
 */
export function postgresStore(query: (sql: string) => Promise<Results>, { isBorrowed = false } = {}): ServerStore<State> {
  const store = new StoreQueries(!isBorrowed, isBorrowed);
  let last: Promise<unknown> = Promise.resolve();
  let failure: unknown;
  const ask = (sql: string): Promise<Results | undefined> =>
    query(sql).catch((error: unknown) => {
      failure = error;
      return undefined;
    });
  /** One call at a time, as they share what the store knows. */
  const run = <Value>(queries: Queries<Value>): Promise<Value> => {
    const result = last.then(async () => {
      failure = undefined;
      let step = queries.next();
      while (!step.done) step = queries.next(withoutNulls(await ask(step.value)));
      return step.value;
    });
    last = result.catch(() => {});
    return result;
  };
  return {
    read: async () => (await run(store.read())) ?? Promise.reject(failure ?? new Error("the schema changed while it was read")),
    restore: (state) => run(store.restore(state)),
    shiftSequences: (factor) => run(store.shiftSequences(factor)),
  };
}
