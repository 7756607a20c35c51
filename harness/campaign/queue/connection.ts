/** Connections to the queue's server, which reconnect automatically. BullMQ and its client are optional, and loaded only here. */

import { createRequire } from "node:module";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type * as BullMQ from "bullmq";
import type { Redis, RedisOptions } from "ioredis";
import { type Address, QueueError } from "./address.ts";
import { tickMs } from "./messages.ts";

/** The versions that the tests run. An app may use others, so package.json asks for none. */
export const testedPackages = { bullmq: "6.9.14", ioredis: "6.2.0" } as const;

export interface Libraries {
  readonly bullmq: typeof BullMQ;
  readonly Redis: typeof Redis;
}

/** @throws QueueError */
export function loadLibraries(): Libraries {
  const nodeRequire = createRequire(import.meta.url);
  try {
    return { bullmq: nodeRequire("bullmq") as typeof BullMQ, Redis: (nodeRequire("ioredis") as Libraries).Redis };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    const packages = Object.entries(testedPackages).map(([name, version]) => `${name}@${version}`);
    throw new QueueError(`--queue needs BullMQ and its Redis client; install them: npm install -D ${packages.join(" ")}`);
  }
}

/** A connection that brings no response for this long has been cut on the way, and is made again. */
const silenceMs = 30_000;

/** Errors that waiting does not fix, with what to do. */
const lasting: readonly (readonly [RegExp, string])[] = [
  [/^(?:WRONGPASS|NOAUTH|ERR AUTH)/, "put the correct user and password in the URL, or set SEEDQUAKE_QUEUE_PASSWORD"],
  [
    /certificate|altnames/i,
    "use the host name in the certificate, and set NODE_EXTRA_CA_CERTS for a private certificate authority",
  ],
  [/wrong version number|packet length too long/, "this server has no TLS, so write redis://"],
  [/DB index is out of range/, "use a different database number"],
];

export class Connection {
  readonly redis: Redis;
  /** Why the server cannot be reached just now. */
  trouble: string | undefined;
  /** Set when the server has refused this client for good before it ever let it in. */
  refusal: QueueError | undefined;
  wasReady = false;
  private readonly others: Redis[] = [];

  /** Commands wait while the server is away. `say` gets a line when it goes and when it is back. */
  constructor({ Redis }: Libraries, address: Address, say: (line: string) => void) {
    const { shown, host, port, db, username, password, isSecure } = address;
    const options = {
      ...{ host, port, db, username, password },
      ...(isSecure && { tls: isIP(host) === 0 ? { servername: host } : {} }),
      maxRetriesPerRequest: null,
      retryStrategy: (tries: number) => Math.min(tries * 100, tickMs),
      socketTimeout: silenceMs,
    } satisfies RedisOptions;
    this.redis = new Redis(options);
    // Only the message is shown. The error itself has the failed command, which may hold the password.
    this.redis.on("error", ({ message, code }: NodeJS.ErrnoException) => {
      const why = (message || String(code)).trim();
      const [, advice] = lasting.find(([pattern]) => pattern.test(why)) ?? [];
      if (advice !== undefined && !this.wasReady)
        this.refusal ??= new QueueError(`${shown}: ${why.replace(/\.$/, "")}; ${advice}`);
      else if (this.trouble === undefined) {
        // Where only one side speaks TLS, the server often just stays silent or hangs up.
        const mayBeTls = !this.wasReady && /ETIMEDOUT|ECONNRESET|EPIPE|before secure TLS/.test(why);
        const hint = mayBeTls ? `. If it has ${isSecure ? "no TLS, write redis://" : "TLS, write rediss://"}` : "";
        say(`${shown} cannot be reached (${why}); waiting for it${hint}`);
      }
      this.trouble = why;
    });
    this.redis.on("ready", () => {
      if (this.trouble !== undefined && this.refusal === undefined) say(`${shown} is reachable again`);
      this.trouble = undefined;
      this.wasReady = true;
    });
  }

  /** One more connection, for a command that blocks. */
  duplicate(): Redis {
    const other = this.redis.duplicate().on("error", ignore);
    this.others.push(other);
    return other;
  }

  /** Gives the last commands a moment, as they would wait for ever for a server that is gone. */
  async close(last: Promise<unknown> = Promise.resolve()): Promise<void> {
    await briefly(last);
    for (const redis of [this.redis, ...this.others]) redis.disconnect();
  }
}

export function ignore(): void {}

/** Waits for work that needs the server, but not for long, and whatever comes of it. */
export async function briefly(work: Promise<unknown>): Promise<void> {
  await Promise.race([work.catch(ignore), sleep(2 * tickMs, undefined, { ref: false })]);
}
