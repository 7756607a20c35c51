/** All built-in clients: a new one is its folder and a line here. */

import type { BuiltInClient } from "./client.ts";
import { etcd } from "./etcd/client.ts";
import { http } from "./http/client.ts";
import { kafka } from "./kafka/client.ts";
import { mongodb } from "./mongodb/client.ts";
import { mysql } from "./mysql/client.ts";
import { nats } from "./nats/client.ts";
import { postgres } from "./postgres/client.ts";
import { redis } from "./redis/client.ts";
import { s3 } from "./s3/client.ts";

export const builtInClients: readonly BuiltInClient[] = [
  // In the order in which messages list their schemes.
  postgres,
  mysql,
  redis,
  mongodb,
  kafka,
  nats,
  etcd,
  s3,
  http,
];

export const storeClients = builtInClients.filter(({ isHttpService }) => isHttpService !== true);

export function clientOf(scheme: string): BuiltInClient | undefined {
  return builtInClients.find(({ schemes }) => Object.hasOwn(schemes, scheme));
}

export interface ResolvedScheme {
  readonly client: BuiltInClient;
  /** One of its `schemes`. */
  readonly scheme: string;
  /** The options that the written scheme implies. */
  readonly query: string;
}

/** Also accepts the clients' `aliases`. */
export function resolveScheme(written: string): ResolvedScheme | undefined {
  for (const client of builtInClients) {
    const alias = [written, written.replace(/\+\w+$/, "+*")].find((one) => Object.hasOwn(client.aliases, one));
    if (alias === undefined && !Object.hasOwn(client.schemes, written)) continue;
    const [scheme = written, query = ""] = alias === undefined ? [] : client.aliases[alias]!.split("?");
    return { client, scheme, query };
  }
  return undefined;
}
