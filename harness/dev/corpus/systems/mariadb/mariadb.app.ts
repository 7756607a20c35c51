/** One MariaDB server, with transactions at REPEATABLE READ. OPTIONS has further options for the server. */

import mysql from "mysql2/promise";
import { defineApp, sqlListAppend } from "seedquake/app";

const server = "./release/usr/sbin/mariadbd";
const options = [
  "--no-defaults",
  "--datadir=/data/db",
  "--skip-grant-tables",
  "--innodb-log-file-size=4M",
  "--innodb-buffer-pool-size=16M",
  "--innodb-stats-persistent=0",
];
const script = 'mkdir /data/db && echo "create database test;" | "$@" --bootstrap';

export default defineApp({
  roles: {
    db: {
      executable: server,
      readable: ["./release"],
      ports: { sql: 3306 },
      env: { LD_LIBRARY_PATH: "./release/usr/lib/x86_64-linux-gnu:./release/lib/x86_64-linux-gnu" },
      setup: { executable: "sh", args: ["-c", script, "sh", server, ...options] },
      args: (node) => [...options, "--socket=/tmp/mysql.sock", "--skip-name-resolve", ...(node.env["OPTIONS"]?.split(" ") ?? [])],
    },
  },
  ...sqlListAppend(() => mysql.createConnection({ host: "db", user: "root", database: "test" }), "repeatable read"),
});
