/** Timers for seedquake's own code that runs in a client's simulated process. */

import type { AppProcess } from "../nodejs/app-process.ts";

export const sleep = (proc: AppProcess, ms: number): Promise<void> => new Promise((done) => proc.after(ms, done));

/** Rejects after `ms`, and only then aborts the signal that `work` gets. */
export async function withTimeout<T>(proc: AppProcess, ms: number, work: (signal: AbortSignal) => T): Promise<Awaited<T>> {
  const controller = new AbortController();
  const late = new Promise<never>((_, fail) => controller.signal.addEventListener("abort", () => fail(controller.signal.reason)));
  const timer = proc.after(ms, () => controller.abort(new DOMException(`no answer within ${ms} ms`, "TimeoutError")));
  try {
    return await Promise.race([late, work(controller.signal)]);
  } finally {
    timer.cancel();
  }
}
