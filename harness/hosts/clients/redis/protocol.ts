/** What the parts of the Redis client share: its keys, connections through ioredis, and the parsing of INFO. */

import type { ConnectionOptions } from "node:tls";
import type { Cluster, Redis, RedisOptions } from "ioredis";
import type { Target } from "../client.ts";
import { type Address, type Greeting, greet } from "../greetings.ts";
import { tlsOptionsFor } from "../tls.ts";

export type Driver = typeof import("ioredis");
export type Connection = Redis | Cluster;
export type Command = readonly [name: string, ...args: (string | number)[]];
/** The response to INFO or CLUSTER INFO. */
export type Info = Readonly<Record<string, string | undefined>>;

export const defaultPort = 6379;

export const greeting: Greeting = {
  request: "*1\r\n$4\r\nPING\r\n",
  matches: (response) => /^(?:\+PONG|-[A-Z]+ )/.test(response),
};

export type Credentials = Pick<RedisOptions, "username" | "password">;

export const credentialsOf = (username: string | undefined, password: string | undefined): Credentials => ({
  ...(username !== undefined && { username }),
  ...(password !== undefined && { password }),
});

/** Undefined if the Sentinels have no password of their own. */
export function sentinelCredentialsOf({ options: { sentinelUsername, sentinelPassword } }: Target): Credentials | undefined {
  return sentinelPassword === undefined ? undefined : credentialsOf(sentinelUsername, sentinelPassword);
}

export async function tlsOf(target: Target, address: Address, signal: AbortSignal): Promise<Pick<RedisOptions, "tls">> {
  const tls = await tlsOptionsFor(target, greeting, address, signal);
  return tls === undefined ? {} : { tls };
}

/** Finds out whether a server takes this word as a user that needs no password, or as the password. Undefined if as neither. */
export async function credentialsOfWord(
  word: string,
  address: Address,
  signal: AbortSignal,
  tls: ConnectionOptions | undefined,
): Promise<Credentials | undefined> {
  const bytes = Buffer.from(word).toString("latin1");
  const auth = `$4\r\nAUTH\r\n$${bytes.length}\r\n${bytes}\r\n`;
  const matches = (response: string): boolean => response.startsWith("+");
  const accepts = (request: string): Promise<boolean> => greet({ request, matches }, address, signal, tls);
  if (await accepts(`*3\r\n${auth}$0\r\n\r\n`)) return { username: word };
  return (await accepts(`*2\r\n${auth}`)) ? { password: word } : undefined;
}

export const withoutRetries = {
  lazyConnect: true,
  retryStrategy: () => null,
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  // It would wait for a server that is loading, which then responds with LOADING.
  enableReadyCheck: false,
  disableClientInfo: true,
  // Servers before Redis 6, and many proxies, have no other.
  protocol: 2,
} as const;

/** A set is spread over these keys in a cluster. Their slots are evenly spaced, so each of up to six primaries has one. */
export const setKeys = [12, 22, 0, 10, 72, 2].map((number) => `seedquake:set${number}`);

export function parseInfo(response: unknown): Info {
  const lines = String(response).split(/\r?\n/);
  return Object.fromEntries(lines.map((line) => line.split(/:(.*)/, 2)));
}

/** The lines of a primary about its replicas: "ip=10.0.0.2,port=6379,state=online,...". */
export function replicasIn(info: Info): string[] {
  return Object.entries(info).flatMap(([name, line]) => (/^slave\d+$/.test(name) ? line! : []));
}

/** The number of a primary's replicas that have its data. Kvrocks lists only those, and gives them no state. */
export function countOnline(info: Info): number {
  return replicasIn(info).filter((line) => line.includes("state=online") || !line.includes("state=")).length;
}

/** ioredis rejects with "Connection is closed", and reports the reason only as an event. */
export async function open<T extends Connection>(connection: T, signal: AbortSignal): Promise<T> {
  let reason: unknown;
  connection.on("error", (error: Error & { readonly lastNodeError?: Error }) => {
    reason ??= error.lastNodeError ?? error;
  });
  signal.throwIfAborted();
  const close = (): void => connection.disconnect();
  signal.addEventListener("abort", close);
  connection.once("end", () => signal.removeEventListener("abort", close));
  try {
    await connection.connect();
    return connection;
  } catch (error) {
    connection.disconnect();
    throw reason ?? error;
  }
}

/** Sends the commands on one connection: in a cluster, that to the owner of the first one's key. Returns a response or an error for each. */
export async function pipeline(connection: Connection, commands: readonly Command[]): Promise<unknown[]> {
  const batch = connection.pipeline();
  for (const [name, ...args] of commands) batch.call(name, ...args);
  return (await batch.exec())!.map(([error, response]) => error ?? response);
}

export const isError = (response: unknown): response is Error => response instanceof Error;

export const isForbidden = (response: unknown): boolean => isError(response) && response.message.startsWith("NOPERM");

export const isUnknownCommand = (response: unknown): boolean =>
  isError(response) && /^ERR unknown command/i.test(response.message);
