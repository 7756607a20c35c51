/** Detects a test command that never exits. A test that fails often skips its clean-up, and an open pool then keeps its process alive. */

import type { SuiteLog } from "./suite-log.ts";

/** Long enough to compile the next test file. */
export const maxIdleMs = 120_000;

export class Watchdog {
  private last = { progress: -1, atMs: 0 };

  /** `attempts`: how many have been made so far. A test that is running has its runner's timeout. */
  hasHung(log: Pick<SuiteLog, "failed" | "isTestRunning" | "testCount">, attempts: number, nowMs: number): boolean {
    const progress = log.testCount + attempts;
    if (progress !== this.last.progress || log.isTestRunning || log.failed.size === 0) this.last = { progress, atMs: nowMs };
    return nowMs - this.last.atMs > maxIdleMs;
  }
}
