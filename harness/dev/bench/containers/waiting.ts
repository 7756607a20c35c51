/** Waits in real time. */

import { setTimeout as sleep } from "node:timers/promises";

/** Returns the time of the clock that Docker uses too, in µs. */
export const nowUs = (): number => 1_000 * Date.now();

/** Polls until `isDone` resolves to true, and returns false after `maxMs`. A rejection counts as false. */
export async function until(isDone: () => Promise<boolean>, pollMs = 200, maxMs = 90_000): Promise<boolean> {
  for (const endMs = Date.now() + maxMs; Date.now() < endMs; await sleep(pollMs)) {
    if (await isDone().catch(() => false)) return true;
  }
  return false;
}

/** Aborts the signal when `work` has ended. @throws Error if that takes longer than `timeoutMs` */
export async function within<Result>(timeoutMs: number, work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  const lifetime = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`no response came within ${timeoutMs} ms`)), timeoutMs);
      work(lifetime.signal).then(resolve, reject);
    });
  } finally {
    clearTimeout(timer);
    lifetime.abort("ended");
  }
}
