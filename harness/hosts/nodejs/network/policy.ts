/** The timeouts and habits in which the network clients of platforms differ. The clients themselves are shared. */

import { defaultTimeouts, type Timeouts } from "../../machine/network/timeouts.ts";

/** Times are in ms. Where one is absent, the platform waits for as long as the kernel does. */
export interface NetworkPolicy {
  /** TCP keep-alive probes a connection after this much silence. */
  readonly keepAliveMs: number;
  /** How long the kernel waits for a silent peer, with the socket options of the platform. */
  readonly timeouts: Timeouts;
  readonly connectMs?: number;
  readonly webSocket: {
    readonly handshakeMs: number;
    /** How long `close()` waits for the server. */
    readonly closeMs?: number;
    /** How long it waits for the server to close the connection, once both have sent their close frames. */
    readonly lingerMs?: number;
    /** Whether an open socket fires `error` before `close` if its connection ends without a close frame. */
    readonly reportsLostConnection: boolean;
    /** Whether it offers permessage-deflate. */
    readonly compresses: boolean;
  };
}

/** The defaults of undici, which implements `fetch` and `WebSocket` in Node.js. */
export const nodePolicy = {
  keepAliveMs: 60_000,
  timeouts: defaultTimeouts,
  connectMs: 10_000,
  /** How long `fetch` waits for the head of a response, and for each part of its body. */
  responseMs: 300_000,
  /** How long `fetch` keeps an unused connection. It is less than the 5 s after which many servers close one. */
  idleMs: 4_000,
  /** If the server states its own timeout in a Keep-Alive header, `fetch` takes that less the margin, up to a limit. */
  statedIdle: { marginMs: 2_000, maxMs: 600_000 },
  webSocket: { handshakeMs: 300_000, reportsLostConnection: true, compresses: true },
} as const satisfies NetworkPolicy & { readonly responseMs: number; readonly idleMs: number; readonly statedIdle: object };
