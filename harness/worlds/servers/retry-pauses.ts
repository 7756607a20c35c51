/** The pauses between the retries of a final request or a last read of Linux servers. */

/** A client may have to try each server, or each broken connection of a pool. */
const immediateRetries = 20;
/** Of the time since the first failure, or of the time that is left. No figure depends on when a last read succeeds. */
const shares = { "final request": 1 / 16, "last read": 1 / 4 } as const;

/** The failures of a client since its last success. */
export interface Failures {
  count: number;
  /** The time of the first, in µs. */
  readonly sinceUs: number;
}

/**
 * Returns the pause before a retry, in µs. Thousands of refused requests would be most of the cost
 * of a run. The pauses shrink again towards the deadline, so that a late recovery is seen in time.
 */
export function retryPauseUs(
  kind: keyof typeof shares,
  { count, sinceUs }: Failures,
  { invokedAtUs, nowUs, deadlineUs }: Record<"invokedAtUs" | "nowUs" | "deadlineUs", number>,
): number {
  if (count <= immediateRetries) return 0;
  const intervalUs = Math.floor(shares[kind] * Math.min(nowUs - sinceUs, deadlineUs - nowUs));
  return Math.max(0, invokedAtUs + intervalUs - nowUs);
}
