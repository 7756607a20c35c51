/** The network policy of Chromium on a Linux desktop. */

import { timeoutsOf } from "../../machine/network/timeouts.ts";
import type { NetworkPolicy } from "../../nodejs/network/policy.ts";

export const userAgent = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36";

/** It is both the silence before the first probe and the interval between probes. */
const keepAliveMs = 45_000;

export const chromiumPolicy = {
  keepAliveMs,
  timeouts: timeoutsOf({ userTimeoutMs: 0, connectRetries: 0, idleMs: keepAliveMs, probeIntervalMs: keepAliveMs, probes: 0 }),
  /** How long an unused connection may still get a request. A server's Keep-Alive header is ignored. */
  idleMs: 300_000,
  /** For each origin over HTTP/1.1, in all tabs of a profile together. */
  maxConnections: 6,
  // Chromium does offer compression, which changes nothing for a page but costs time.
  webSocket: { handshakeMs: 240_000, closeMs: 60_000, lingerMs: 2_000, reportsLostConnection: false, compresses: false },
} as const satisfies NetworkPolicy & { readonly idleMs: number; readonly maxConnections: number };
