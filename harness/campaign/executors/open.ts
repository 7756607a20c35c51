/** Chooses the executor of a command or a test file. No other file names the pool. */

import type { Executor } from "./executor.ts";
import { Pool, type PoolOptions } from "./pool.ts";

export type ExecutorOptions = PoolOptions;

export function openExecutor(options: ExecutorOptions): Executor {
  return new Pool(options);
}

/** Lends `work` an executor, and closes it afterwards. */
export async function withExecutor<T>(options: ExecutorOptions, work: (executor: Executor) => Promise<T>): Promise<T> {
  const executor = openExecutor(options);
  try {
    return await work(executor);
  } finally {
    await executor.close();
  }
}
