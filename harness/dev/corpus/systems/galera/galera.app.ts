/** Three MariaDB servers with Galera. Its scripts have absolute paths, so they are the ones that Debian has installed. */

import mysql, { type RowDataPacket } from "mysql2/promise";
import { defineApp } from "seedquake/app";

const logSize = "innodb-log-file-size=4M";

async function query(host: string, sql: string, signal: AbortSignal): Promise<RowDataPacket[]> {
  const connection = await mysql.createConnection({ host, user: "root", database: "test", connectTimeout: 1_000 });
  // The query is rejected with the same error.
  connection.on("error", () => undefined);
  signal.addEventListener("abort", () => connection.destroy());
  try {
    const [rows] = await connection.query<RowDataPacket[]>(sql);
    return rows;
  } finally {
    connection.destroy();
  }
}

export default defineApp({
  roles: {
    db: {
      executable: "sh",
      args: (node) => ["start.sh", node.folder, String(node.index)],
      files: ["./start.sh"],
      nodes: 3,
      ports: { sql: 3306, group: 4567 },
      setup: {
        executable: "mariadb-install-db",
        args: (node) => ["--no-defaults", `--datadir=${node.folder}/db`, `--${logSize}`],
      },
      config: (node) => ({
        "my.cnf": [
          "[mysqld]",
          `datadir=${node.folder}/db`,
          `socket=${node.folder}/socket`,
          `bind-address=${node.host}`,
          `port=${node.port("sql")}`,
          "skip-grant-tables",
          "skip-name-resolve",
          "binlog-format=ROW",
          "innodb-buffer-pool-size=16M",
          logSize,
          "wsrep-on=ON",
          "wsrep-provider=/usr/lib/galera/libgalera_smm.so",
          "wsrep-provider-options=gcache.size=2M",
          "wsrep-sync-wait=7",
          `wsrep-node-address=${node.host}:${node.port("group")}`,
          `wsrep-cluster-address=gcomm://${node.peers.map((peer) => node.address(peer, "group"))}`,
          "",
        ].join("\n"),
      }),
    },
  },
  doesNotTolerate: ["terminate"],
  async ready({ servers, signal }) {
    for (const server of servers) await query(server, "create table if not exists records (id int primary key)", signal);
  },
  async operate(op, { server, signal }) {
    if (op.f === "read") {
      const rows = await query(server, "select id from records", signal);
      return rows.map((row) => row["id"]);
    }
    await query(server, `insert into records values (${Number(op["value"])})`, signal);
    return undefined;
  },
});
