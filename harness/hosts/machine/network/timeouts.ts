/** How long Linux waits for a silent peer before a connection fails with ETIMEDOUT. See tcp(7). */

/** In ms since the first segment that was not acknowledged, by the kind of that segment. */
export interface Timeouts {
  readonly connectMs: number;
  readonly dataMs: number;
  readonly keepAliveMs: number;
}

/** TCP_USER_TIMEOUT, TCP_SYNCNT, TCP_KEEPIDLE, TCP_KEEPINTVL and TCP_KEEPCNT. 0 selects the default. */
export interface TimeoutOptions {
  readonly userTimeoutMs: number;
  readonly connectRetries: number;
  readonly idleMs: number;
  readonly probeIntervalMs: number;
  readonly probes: number;
}

/** The pause between two retransmissions doubles up to this. */
export const maxRetryMs = 120_000;
/** What the default of tcp_retries2 amounts to. */
const defaultDataMs = 924_600;

/** The timeouts of a socket with these options. */
export function timeoutsOf({ userTimeoutMs, connectRetries, idleMs, probeIntervalMs, probes }: TimeoutOptions): Timeouts {
  let connectMs = 0;
  for (let retry = 0; retry <= (connectRetries || 6); retry++) connectMs += Math.min(maxRetryMs, 1_000 * 2 ** retry);
  const intervalMs = probeIntervalMs || 75_000;
  if (userTimeoutMs === 0) return { connectMs, dataMs: defaultDataMs, keepAliveMs: intervalMs * (probes || 9) };
  // The user's timeout includes the idle time, and is checked only when a further probe is due.
  const intervals = Math.max(1, Math.ceil((userTimeoutMs - idleMs) / intervalMs));
  return { connectMs: Math.min(connectMs, userTimeoutMs), dataMs: userTimeoutMs, keepAliveMs: intervalMs * intervals };
}

/** Those of Node.js, whose keep-alive sends ten probes, one each second. */
export const defaultTimeouts: Timeouts = timeoutsOf({
  userTimeoutMs: 0,
  connectRetries: 0,
  idleMs: 0,
  probeIntervalMs: 1_000,
  probes: 10,
});
