/** PostgreSQL, and servers with its protocol such as CockroachDB and YugabyteDB, through pg. */

import type * as Pg from "pg";
import { NotDone } from "../../common/define.ts";
import { pgDialect } from "../../common/sql-lists.ts";
import type { BuiltInClient, Service, Suggestion, Target } from "../client.ts";
import { isOlder, lacking } from "../needs.ts";
import { flag, imageName, isTool, portIn, variable } from "../services.ts";
import { describeReads, isolationOf, type SqlServer, sqlFunctions, sqlOptions } from "../sql.ts";
import { atPort } from "../status.ts";
import { databaseWorkloads, defaultWorkload } from "../stores.ts";
import { type Drivers, open, optional, run } from "./connections.ts";
import { maintenance } from "./maintenance.ts";
import { needs } from "./needs.ts";
import { greeting, postgresStatus } from "./status.ts";

const defaultPort = 5432;

/** "default" leaves the server's setting as it is. */
const synchronousCommit = ({ options }: Target): string => options["synchronous_commit"] ?? "on";

async function begin(client: Pg.Client, target: Target): Promise<boolean> {
  try {
    for (const statement of pgDialect.begin(isolationOf(target) ?? "serializable")) await client.query(statement);
  } catch (error) {
    // A hot standby refuses SERIALIZABLE with feature_not_supported.
    const isRefused = (error as Pg.DatabaseError).code === "0A000";
    if (isRefused && (await optional(client, "rollback")) && (await isReadOnly(client))) return false;
    throw error;
  }
  if (await isReadOnly(client)) return false;
  const level = synchronousCommit(target);
  if (level !== "default") await client.query(`set local synchronous_commit = ${level}`);
  return true;
}

/** As libpq decides it for target_session_attrs. */
async function isReadOnly(client: Pg.Client): Promise<boolean> {
  const { rows } = await run(client, "show transaction_read_only");
  return rows[0]?.["transaction_read_only"] === "on";
}

async function commit(client: Pg.Client): Promise<void> {
  let warning: string | undefined;
  // If the wait for a synchronous standby is cancelled, the commit succeeds with a warning of class 57 (SyncRepWaitForLSN in syncrep.c).
  function onNotice({ code, message }: { code?: string | undefined; message?: string | undefined }): void {
    if (code?.startsWith("57")) warning = message;
  }
  client.on("notice", onNotice);
  try {
    await client.query("commit");
  } catch (cause) {
    // 40001 and 40P01 mean a rollback. Other codes do not: CockroachDB has 40003 for an ambiguous commit, and 57P01 can follow a local one.
    throw pgDialect.isConflict(Object(cause)) ? new NotDone("the transaction was rolled back", { cause }) : cause;
  } finally {
    client.off("notice", onNotice);
  }
  if (warning !== undefined) throw new Error(warning);
}

function serverOf(drivers: Drivers, target: Target): SqlServer<Pg.Client> {
  return {
    dialect: pgDialect,
    prefix: "seedquake_",
    preparation: [],
    onConflict: "on conflict (name) do update set",
    open: (host, signal) => open(drivers, target, host, signal),
    begin: (client) => begin(client, target),
    run,
    commit,
    async checkNeeds(client) {
      const version = (await optional(client, "show server_version"))?.rows[0]?.["server_version"];
      if (typeof version === "string" && isOlder(version, "9.5")) throw lacking(needs.server.version, `it has found ${version}`);
    },
    async replicas(client) {
      const sql = "select application_name, sync_state from pg_stat_replication where state is null or state = 'streaming'";
      return (await optional(client, sql))?.rows.map((row) => Object.values(row).join(" ")) ?? [];
    },
  };
}

function suggest(service: Service): Suggestion | undefined {
  if (isTool(service)) return undefined;
  const image = imageName(service);
  const scheme = "postgres";
  // These two promise that plain reads are fresh.
  const options = { reads: "plain" };
  if (image === "cockroach") {
    const port = portIn(flag(service, "--sql-addr") ?? flag(service, "--listen-addr")) ?? 26_257;
    return { scheme, port, user: "root", path: "defaultdb", options };
  }
  if (image === "yugabyte") {
    if (service.command.some((word) => word.includes("yb-master") && !word.includes(":"))) return undefined;
    const [user, path] = [variable(service, "YSQL_USER") ?? "yugabyte", variable(service, "YSQL_DB") ?? "yugabyte"];
    return { scheme, port: 5433, user, password: variable(service, "YSQL_PASSWORD") ?? "yugabyte", path, options };
  }
  const patroniPassword = variable(service, "PATRONI_SUPERUSER_PASSWORD", "PGPASSWORD_SUPERUSER");
  if (patroniPassword !== undefined || /patroni|spilo/.test(image)) {
    // Patroni's own compose file runs etcd and HAProxy from the same image and variables.
    if (service.command.some((word) => /^(?:etcd|haproxy|zookeeper)\b/.test(word))) return undefined;
    const user = variable(service, "PATRONI_SUPERUSER_USERNAME", "PGUSER_SUPERUSER") ?? "postgres";
    const port = portIn(variable(service, "PATRONI_POSTGRESQL_LISTEN", "PGPORT")) ?? defaultPort;
    return { scheme, port, user, password: patroniPassword ?? (image.includes("spilo") ? "zalando" : "postgres") };
  }
  if (image === "pgpool") {
    const user = variable(service, "PGPOOL_POSTGRES_USERNAME") ?? "postgres";
    const port = portIn(variable(service, "PGPOOL_PORT_NUMBER")) ?? defaultPort;
    return { scheme, port, user, password: variable(service, "PGPOOL_POSTGRES_PASSWORD") };
  }
  if (!/postgres(?!t)|postgis|timescale|pgvector|citus|paradedb/.test(image)) return undefined;
  const user = variable(service, "POSTGRES_USER", "POSTGRESQL_USERNAME", "POSTGRES_USERNAME", "POSTGRESQL_USER") ?? "postgres";
  const port = flag(service, "-p") ?? flag(service, "port") ?? variable(service, "PGPORT", "POSTGRESQL_PORT_NUMBER");
  // With `hostssl`, pg_hba.conf demands TLS of some users.
  const rules = Object.values(service.files ?? {}).join("\n");
  const needsTls = /^\s*hostssl\s/m.test(rules) || variable(service, "POSTGRESQL_TLS_CA_FILE") !== undefined;
  return {
    scheme,
    ...(needsTls && { options: { sslmode: "prefer" } }),
    port: portIn(port) ?? defaultPort,
    user,
    password: variable(service, "POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD"),
    path: variable(service, "POSTGRES_DB", "POSTGRESQL_DATABASE", "POSTGRES_DATABASE"),
  };
}

export const postgres: BuiltInClient<Drivers, Pg.Client> = {
  name: "PostgreSQL",
  schemes: { postgres: defaultPort, postgresql: defaultPort },
  aliases: { "postgresql+*": "postgres", "postgres+*": "postgres", cockroachdb: "postgres", "cockroachdb+*": "postgres" },
  modules: ["pg"],
  options: {
    ...sqlOptions,
    synchronous_commit: ["on", "remote_apply", "remote_write", "local", "off", "default"],
    target_session_attrs: ["any", "read-write", "primary"],
    targetServerType: ["any", "primary", "master"],
  },
  ignoredOptions:
    `application_name fallback_application_name connect_timeout socketTimeout loginTimeout client_encoding TimeZone keepalives
    keepalives_idle keepalives_interval keepalives_count tcpKeepAlive channel_binding gssencmode load_balance_hosts pool_timeout pool_max_conns
    connection_limit pgbouncer prepareThreshold reWriteBatchedInserts schema currentSchema`.split(/\s+/),
  needs,
  greeting,
  workloads: databaseWorkloads,
  defaults: () => defaultWorkload,
  // No level promises the order of real time, and REPEATABLE READ is snapshot isolation.
  checks: ({ options: { isolation = "serializable" } }) => ({
    "list-append": isolation === "repeatable-read" ? "snapshot-isolation" : isolation,
  }),
  guarantee: (target) => ({
    summary: `${isolationOf(target) ?? "serializable"} transactions; ${describeReads(target)}`,
    settings: [`synchronous_commit = ${synchronousCommit(target)}`],
  }),
  suggest,
  maintenance,
  create: (drivers, target) => ({
    ...sqlFunctions(serverOf(drivers, target), target),
    status: postgresStatus(target, synchronousCommit(target), async ({ host, port }, signal) => {
      const client = await open(drivers, atPort(target, port), host, signal);
      return async (sql) => (await optional(client, sql))?.rows;
    }),
  }),
};
