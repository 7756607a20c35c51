/** All built-in clients: a new one is its files and a line here. */

import type { BuiltInClient } from "./client.ts";
import { etcd } from "./etcd.ts";
import { kafka } from "./kafka.ts";
import { mongodb } from "./mongodb.ts";
import { mysql } from "./mysql.ts";
import { nats } from "./nats.ts";
import { postgres } from "./postgres.ts";
import { redis } from "./redis.ts";
import { s3 } from "./s3.ts";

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
];

export function clientOf(scheme: string): BuiltInClient | undefined {
  return builtInClients.find(({ schemes }) => Object.hasOwn(schemes, scheme));
}
