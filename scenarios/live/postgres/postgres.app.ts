/** A PostgreSQL primary with a streaming replica, as a register. Clients use pg. With READS=replica, they read from the replica. */

import type { Pool } from "pg";
import { type CommandNode, defineApp } from "seedquake/app";

function serverArgs(node: CommandNode, data: string): string[] {
  const settings = {
    listen_addresses: node.host,
    port: node.port(),
    unix_socket_directories: "",
    hba_file: `${node.folder}/hba.conf`,
    shared_buffers: "16MB",
    // Its shared memory is then in its folder, and does not outlast a kill.
    dynamic_shared_memory_type: "mmap",
    wal_keep_size: "32MB",
    wal_retrieve_retry_interval: "500ms",
  };
  return ["-D", data, ...Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`])];
}

/** A setup runs without other nodes, so the replica copies the primary when it first starts. A kill may interrupt that. */
const replicaScript = `host=$1 port=$2; shift 2
until [ -d "$HOME/replica" ]; do
  rm -rf "$HOME/copy"
  pg_basebackup -h "$host" -p "$port" -U app -D "$HOME/copy" -R -c fast && mv "$HOME/copy" "$HOME/replica" && sync "$HOME" || sleep 0.2
done
exec postgres "$@"`;

const explain = (cause: unknown) => Promise.reject(new Error("pg cannot be loaded; run: npm install pg", { cause }));

const pools = new Map<string, Pool>();

/** The library is imported here, so that the scenario can be listed without it. */
async function query(host: string, text: string, values: unknown[] = []) {
  const { Pool } = (await import("pg").catch(explain)).default;
  if (!pools.has(host)) {
    const options = { host, user: "app", database: "postgres", connectionTimeoutMillis: 2_000, query_timeout: 2_000 };
    pools.set(
      host,
      new Pool(options).on("error", () => {}),
    );
  }
  return pools.get(host)!.query(text, values);
}

export default defineApp({
  description: "PostgreSQL with a replica, as a register",
  roles: {
    db: {
      executable: (node) => (node.index === 0 ? "postgres" : "sh"),
      install: "sudo apt-get install postgresql",
      nodes: 2,
      ports: { sql: 5432 },
      setup: {
        executable: "initdb",
        args: (node) =>
          node.index === 0
            ? ["-D", `${node.folder}/primary`, "-U", "app", "-A", "trust", "--no-locale", "--wal-segsize=1"]
            : ["--version"],
      },
      config: () => ({ "hba.conf": "host all all all trust\nhost replication all all trust\n" }),
      args: (node) =>
        node.index === 0
          ? serverArgs(node, `${node.folder}/primary`)
          : [
              "-c",
              replicaScript,
              "sh",
              ...node.address(node.peers[0]!).split(":"),
              ...serverArgs(node, `${node.folder}/replica`),
            ],
    },
  },
  async ready() {
    await query("db1", "CREATE TABLE IF NOT EXISTS register AS SELECT NULL::int AS value");
    await query("db2", "SELECT value FROM register");
  },
  async operate(op) {
    if (op.f === "read")
      return (await query(process.env["READS"] === "replica" ? "db2" : "db1", "SELECT value FROM register")).rows[0].value;
    if (op.f === "write") return void (await query("db1", "UPDATE register SET value = $1", [op["value"]]));
    const { rowCount } = await query("db1", "UPDATE register SET value = $1 WHERE value IS NOT DISTINCT FROM $2", [
      op["to"],
      op["from"],
    ]);
    return rowCount === 1;
  },
});
