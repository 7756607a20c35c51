/** One PostgreSQL server, with transactions at SERIALIZABLE. */

import pg from "pg";
import { defineApp, sqlListAppend } from "seedquake/app";

const settings = ["hba_file=/data/hba.conf", "shared_buffers=8MB", "deadlock_timeout=10ms", "log_min_messages=log"];

async function connect(): Promise<pg.Client> {
  const client = new pg.Client({ host: "db", user: "app", database: "postgres" });
  await client.connect();
  return client;
}

export default defineApp({
  roles: {
    db: {
      executable: "./release/bin/postgres",
      ports: { sql: 5432 },
      config: () => ({ "hba.conf": "host all all all trust\n" }),
      setup: {
        executable: "./release/bin/initdb",
        args: ["-D", "/data/pg", "-U", "app", "-A", "trust", "--no-locale", "--wal-segsize=1"],
      },
      args: ["-D", "/data/pg", "-h", "*", "-k", "", ...settings.flatMap((setting) => ["-c", setting])],
    },
  },
  ...sqlListAppend(connect, "serializable"),
});
