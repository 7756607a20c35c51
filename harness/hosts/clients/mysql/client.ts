/** MySQL and MariaDB, also with Galera or group replication, and servers with their protocol such as TiDB and Vitess, through mysql2. */

import type * as Mysql from "mysql2/promise";
import { mysqlDialect } from "../../common/sql-lists.ts";
import type { BuiltInClient, Service, Suggestion, Target } from "../client.ts";
import { lacking } from "../needs.ts";
import { flag, imageName, isTool, portIn, variable } from "../services.ts";
import { describeReads, isolationOf, type OpenQuery, type SqlServer, sqlFunctions, sqlOptions } from "../sql.ts";
import { atPort } from "../status.ts";
import { databaseWorkloads, defaultWorkload } from "../stores.ts";
import { connect, type Drivers, optional, prefixOf, queryOn, run, setting } from "./connections.ts";
import { maintenance } from "./maintenance.ts";
import { needs } from "./needs.ts";
import { channelsOf } from "./roles.ts";
import { greeting, mysqlStatus } from "./status.ts";
import { readersOf, Writers } from "./writers.ts";

const defaultPort = 3306;
/** ER_SPECIFIC_ACCESS_DENIED_ERROR. */
const lacksPrivilege = 1227;
/** ER_UNKNOWN_SYSTEM_VARIABLE. */
const unknownVariable = 1193;

/** The connections to servers that accept writes beside others. Locks are local there, so SERIALIZABLE is accepted but not provided. */
const multiPrimary = new WeakSet<Mysql.Connection>();
/** The connections to members of a group that lack group_replication_consistency. A new primary serves while it applies its backlog. */
const mayLag = new WeakSet<Mysql.Connection>();
const awaitBacklog = `select wait_for_executed_gtid_set(received_transaction_set) from performance_schema.replication_connection_status
  where channel_name = 'group_replication_applier'`;

/** Opens a connection for operations. */
async function open(drivers: Drivers, target: Target, host: string, signal: AbortSignal): Promise<Mysql.Connection> {
  const { options } = target;
  const connection = await connect(drivers, target, host, signal);
  // The server may never learn that a client behind a partition has given up, and would keep its locks for hours.
  await optional(connection, "set session wait_timeout = 10");
  if ((await setting(connection, "wsrep_on")) === "ON") {
    multiPrimary.add(connection);
    await run(connection, `set session wsrep_sync_wait = ${options["wsrep_sync_wait"] ?? 7}`);
  } else if (await setting(connection, "group_replication_group_name")) {
    if ((await setting(connection, "group_replication_single_primary_mode")) === "OFF") multiPrimary.add(connection);
    await run(connection, "set session group_replication_consistency = 'BEFORE'").catch((error: Mysql.QueryError) => {
      if (error.errno !== unknownVariable) throw error;
      if (multiPrimary.has(connection)) throw lacking(needs.server.freshReads, error);
      mayLag.add(connection);
    });
  }
  return connection;
}

/** Only `list-append` needs SERIALIZABLE, which TiDB refuses, and under which a read blocks every insert. */
async function begin(connection: Mysql.Connection, target: Target, hasSteps: boolean): Promise<boolean> {
  const stated = isolationOf(target);
  if (hasSteps && stated === undefined && multiPrimary.has(connection))
    throw new Error("a cluster with several primaries is not serializable; add ?isolation=repeatable-read to `connect`");
  for (const statement of mysqlDialect.begin(stated ?? (hasSteps ? "serializable" : "repeatable read")))
    await run(connection, statement);
  // The server itself lets root write to a read-only replica.
  const { rows } = await run(connection, "select @@read_only as read_only");
  const isWritable = ["0", "OFF"].includes(String(rows[0]?.["read_only"]));
  if (isWritable && mayLag.delete(connection)) await optional(connection, awaitBacklog);
  return isWritable;
}

/** Whether it has an unnamed channel. @throws if the user may not see that */
async function hasChannel(connection: Mysql.Connection): Promise<boolean> {
  // MySQL 8.4 has only the first statement, and 5.7 only the second.
  for (const sql of ["show replica status", "show slave status"]) {
    try {
      return (await run(connection, sql)).rows.length > 0;
    } catch (cause) {
      const { errno, sqlState } = cause as Mysql.QueryError;
      if (errno === lacksPrivilege)
        throw new Error("this user cannot tell the primary from a replica; connect as root, or name only the primary", { cause });
      if (sqlState === undefined) throw cause;
    }
  }
  return false;
}

function serverOf(drivers: Drivers, target: Target, openQuery: OpenQuery): SqlServer<Mysql.Connection> {
  const writers = new Writers(openQuery);
  return {
    dialect: mysqlDialect,
    prefix: prefixOf(target),
    preparation: target.path === undefined ? ["create database if not exists seedquake"] : [],
    onConflict: "on duplicate key update",
    open: (host, signal) => open(drivers, target, host, signal),
    begin: (connection, hasSteps) => begin(connection, target, hasSteps),
    run,
    async isReplica(connection, server, signal) {
      if (multiPrimary.has(connection)) return false;
      const query = queryOn(connection);
      const channels = await channelsOf(query);
      return channels === undefined ? hasChannel(connection) : writers.isReplica(server, query, channels, signal);
    },
    onReadOnly: (server) => writers.wereReadOnly.add(server),
    // No error of a commit is definite. Galera can report a deadlock for one whose connection to the group has failed (certify_commit in wsrep-lib).
    commit: async (connection) => void (await run(connection, "commit")),
    async replicas(connection) {
      const members = (await optional(connection, "show status like 'wsrep_cluster_size'"))?.rows[0]?.["Value"];
      if (Number(members) > 1) return Array.from({ length: Number(members) - 1 }, () => "Galera member");
      return readersOf(queryOn(connection));
    },
  };
}

function suggest(service: Service): Suggestion | undefined {
  if (isTool(service)) return undefined;
  const image = imageName(service);
  const scheme = "mysql";
  // TiDB promises that plain reads are fresh.
  if (image === "tidb") return { scheme, port: portIn(flag(service, "-P")) ?? 4000, user: "root", options: { reads: "plain" } };
  if (image === "mysql-router")
    return { scheme, port: 6446, user: variable(service, "MYSQL_USER") ?? "root", password: variable(service, "MYSQL_PASSWORD") };
  if (service.command.some((word) => /(?:^|[\s/])vtgate(?:\s|$)/.test(word))) {
    const port = portIn(flag(service, "--mysql_server_port") ?? flag(service, "--mysql-server-port"));
    return port === undefined ? undefined : { scheme, port, user: "root", path: variable(service, "KEYSPACE") };
  }
  const isNamed = /mysql|mariadb|percona(?!.*(?:mongo|postgres))|galera|^dolt(?!gres)/.test(image);
  // The name of a built image may say nothing.
  const isConfigured = Object.keys(service.files ?? {}).some((path) => path.startsWith("/etc/mysql/"));
  if (!isNamed && !isConfigured) return undefined;
  const setting = (name: string): string | undefined => variable(service, `MARIADB_${name}`, `MYSQL_${name}`, `DOLT_${name}`);
  const port = portIn(flag(service, "--port") ?? setting("TCP_PORT") ?? setting("PORT_NUMBER")) ?? defaultPort;
  const path = setting("DATABASE");
  const rootPassword = setting("ROOT_PASSWORD") ?? setting("MASTER_ROOT_PASSWORD");
  const configuration = [...service.command, ...Object.values(service.files ?? {})].join("\n");
  const needsTls = /^[^#\n]*require[-_]secure[-_]transport(?!\s*=\s*(?:off|0|false))/im.test(configuration);
  const common = { scheme, port, path, ...(needsTls && { options: { tls: "true" } }) };
  // Only root can see which server is a replica.
  if (rootPassword === undefined && setting("USER") !== undefined)
    return { ...common, user: setting("USER"), password: setting("PASSWORD") };
  return { ...common, user: setting("ROOT_USER") ?? "root", password: rootPassword };
}

export const mysql: BuiltInClient<Drivers, Mysql.Connection> = {
  name: "MySQL",
  schemes: { mysql: defaultPort, mariadb: defaultPort },
  aliases: { mysql2: "mysql", "mysql+*": "mysql", "mariadb+*": "mysql" },
  modules: ["mysql2/promise"],
  options: { ...sqlOptions, wsrep_sync_wait: ["0", "1", "3", "7", "15"] },
  ignoredOptions: `allowPublicKeyRetrieval serverTimezone timezone loc parseTime charset characterEncoding useUnicode collation
    connectTimeout socketTimeout timeout readTimeout writeTimeout autoReconnect connectionLimit pool_timeout rewriteBatchedStatements`.split(
    /\s+/,
  ),
  needs,
  greeting,
  workloads: databaseWorkloads,
  defaults: () => defaultWorkload,
  // InnoDB's REPEATABLE READ updates the latest version of a row, and not that of its snapshot.
  checks: ({ options: { isolation = "serializable" } }) => ({
    "list-append": isolation === "serializable" ? isolation : "read-committed",
  }),
  guarantee: (target) => ({
    summary: `${isolationOf(target) ?? "repeatable read (serializable for list-append)"} transactions; ${describeReads(target)}`,
    settings: [
      `wsrep_sync_wait = ${target.options["wsrep_sync_wait"] ?? 7} with Galera`,
      "group_replication_consistency = BEFORE with group replication",
    ],
  }),
  suggest,
  maintenance,
  create(drivers, target) {
    const openQuery: OpenQuery = async ({ host, port }, signal) =>
      queryOn(await connect(drivers, atPort(target, port), host, signal));
    const server = serverOf(drivers, target, openQuery);
    return { ...sqlFunctions(server, target), status: mysqlStatus(target, server.prefix, openQuery) };
  },
};
