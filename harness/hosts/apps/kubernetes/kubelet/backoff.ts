/** The waits between the restarts of one container (`doBackOff` of the kubelet). */

const firstMs = 10_000;
const maxMs = 300_000;

export class Backoff {
  private nextMs = 0;
  private lastExitMs: number | undefined;

  /** Returns the wait that follows an exit at this time, in ms. The first restart has none, and neither has one after ten quiet minutes. */
  onExit(nowMs: number): number {
    if (this.lastExitMs !== undefined && nowMs - this.lastExitMs > 2 * maxMs) this.nextMs = 0;
    const waitMs = this.nextMs;
    this.lastExitMs = nowMs;
    this.nextMs = Math.min(maxMs, Math.max(firstMs, 2 * waitMs));
    return waitMs;
  }
}
