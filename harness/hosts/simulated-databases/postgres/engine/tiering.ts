/** Delays V8's optimizing compiler for PostgreSQL. With the default of Node 20, it spends seconds on functions that seldom run. */

import { setFlagsFromString } from "node:v8";

/** A function is optimized after it has executed about this many bytes. */
const budgets = { ofNode20: 1_800_000, ours: 1_000_000_000 };

/**
 * An instance takes its budget when it is created. The flag is then set back, because V8 rejects code caches that were made with other
 * flags. A flag cannot be read, so this applies only to the version whose default is known.
 */
export async function withLateTierUp<Result>(instantiate: () => Promise<Result>): Promise<Result> {
  if (!process.versions.v8.startsWith("11.3.")) return instantiate();
  setFlagsFromString(`--wasm-tiering-budget=${budgets.ours}`);
  try {
    return await instantiate();
  } finally {
    setFlagsFromString(`--wasm-tiering-budget=${budgets.ofNode20}`);
  }
}
