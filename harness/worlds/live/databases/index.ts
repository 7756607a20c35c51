/** The databases whose statements can be held and whose contents can be restored, by the name of their service. */

import type { LiveDatabase } from "./database.ts";
import { liveMongodb } from "./mongodb/database.ts";
import { liveMysql } from "./mysql/database.ts";
import type { Results } from "./postgres/client.ts";
import { PostgresInspector } from "./postgres/inspector.ts";
import { LivePostgresStore } from "./postgres/store.ts";
import { type Commands, RedisInspector } from "./redis/inspector.ts";
import type { Value } from "./redis/replies.ts";
import { LiveRedisStore } from "./redis/store.ts";

const postgres: LiveDatabase<string, Results> = {
  inspect: (port) => new PostgresInspector(port),
  store: (ask) => new LivePostgresStore(ask),
};

const redis: LiveDatabase<Commands, Value[]> = {
  inspect: (port) => new RedisInspector(port),
  store: (ask) => new LiveRedisStore(ask),
};

export const liveDatabases: Readonly<Record<string, LiveDatabase>> = {
  postgres,
  redis,
  mysql: liveMysql,
  mongodb: liveMongodb,
};
