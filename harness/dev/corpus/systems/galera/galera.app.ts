/** Three MariaDB servers with Galera. Its scripts have absolute paths, so they are the ones that Debian has installed. */

import { defineApp } from "seedquake/app";

const logSize = "innodb-log-file-size=4M";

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
  connect: "mysql://root@db/test",
});
