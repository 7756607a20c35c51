/** The databases whose statements can be held and whose contents can be restored, by the name of their service. */

import { PostgresStore } from "../../simulated-databases/postgres/store.ts";
import type { LiveDatabase } from "./database.ts";
import { liveMongodb } from "./mongodb/database.ts";
import { liveMysql } from "./mysql/database.ts";
import type { Results } from "./postgres/client.ts";
import { PostgresInspector } from "./postgres/inspector.ts";
import { withoutNulls } from "./postgres/store.ts";
import { RedisInspector } from "./redis/inspector.ts";
import type { Commands, Value } from "./redis/replies.ts";
import { LiveRedisStore } from "./redis/store.ts";

const postgres: LiveDatabase<string, Results> = {
  inspect: (port, database) => new PostgresInspector(port, database),
  store: (ask) =>
    new PostgresStore((sql) => withoutNulls(ask(sql)), {
      polls: true,
    }),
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
