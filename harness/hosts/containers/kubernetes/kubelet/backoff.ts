/** The waits between the restarts of one container (`doBackOff` of the kubelet). */

const firstMs = 10_000;
const maxMs = 300_000;

export class Backoff {
  private nextMs = 0;

  /** Returns the wait that follows an exit, in ms. The first restart has none, and neither has one after ten minutes of running. */
  onExit(uptimeMs: number): number {
    const waitMs = uptimeMs > 2 * maxMs ? 0 : this.nextMs;
    this.nextMs = Math.min(maxMs, Math.max(firstMs, 2 * waitMs));
    return waitMs;
  }
}
