/**
 * An app under test: your unchanged programs, and how clients use them.
 *
 *     // scenarios/counter.app.ts
 *     import { defineApp } from "seedquake/app";
 *
 *     export default defineApp({
 *       roles: { api: { entry: "../src/server.ts", env: { PORT: "3000" } } },
 *       async operate(op, { server, signal }) {
 *         const url = `http://${server}:3000/counter`;
 *         if (op.f === "read") return (await (await fetch(url, { signal })).json()).count;
 *         ...
 *       },
 *     });
 *
 * A scenario names the file: `app: ./counter.app.ts`.
 *
 * This module has the functions of `seedquake/app`, which simulated clients load too. The types are in definitions/.
 */

import type { ServerStatus } from "../../sim/servers/roles.ts";
import { type LargeValueOptions, padValues, type RunInfo } from "../../workloads/servers/large-values.ts";
import type { App, AppOptions } from "./definitions/app.ts";
import type { Asked, Operation } from "./definitions/contexts.ts";
import type { AppRole } from "./definitions/roles.ts";
import type {
  HttpStubOptions,
  MongodbOptions,
  MysqlOptions,
  PostgresOptions,
  RedisOptions,
  ServiceRole,
} from "./definitions/services.ts";
import {
  createListTables,
  isolationLevels,
  mysqlDialect,
  performSteps,
  pgDialect,
  type SqlConnection,
  type SqlDialect,
  type SqlIsolation,
} from "./sql-lists.ts";

export type * from "./definitions/app.ts";
export type * from "./definitions/contexts.ts";
export type * from "./definitions/pages.ts";
export type * from "./definitions/platforms.ts";
export type * from "./definitions/roles.ts";
export type * from "./definitions/services.ts";
export type { LargeValueOptions, RunInfo, ServerStatus, SqlConnection, SqlIsolation };

/** Throw it from `operate` when the app has refused the operation: it did not take place, and will not. */
export class NotDone extends Error {
  override readonly name = "NotDone";
}

/**
 * Provides the types of an app, and does not validate it. Returns its argument, with empty `roles` if only `compose` or
 * `kubernetes` is given.
 */
export function defineApp<Op = Operation, Session = unknown, Connection = unknown>(
  app: AppOptions<Op, Session, Connection>,
): App<Op, Session, Connection> {
  return ((app?.compose ?? app?.kubernetes) === undefined ? app : { roles: {}, ...app }) as App<Op, Session, Connection>;
}

/**
 * Wraps an `operate` function so that it gets strings such as "17-x8Kq0b" where the workload has the number 17. The function must
 * also return such strings where it reads a value. The strings consist of ASCII letters, digits and one hyphen, and the seed
 * chooses the length of each string. A value that comes back changed is the violation `intact-values`. If the workload does more
 * with its values than store them, as a counter does, runs have no verdict.
 * @throws TypeError if `operate` is not a function, or an option is unknown or out of range
 */
export function largeValues<Op = Operation, Context extends Pick<Asked, "run"> = Asked>(
  operate: (op: Op, asked: Context) => unknown,
  options: LargeValueOptions = {},
): (op: Op, asked: Context) => Promise<unknown> {
  return padValues(operate, options);
}

/** A role that is a real PostgreSQL on port 5432, for any user, password and database name. It needs the package @electric-sql/pglite. */
export function postgres(options: PostgresOptions = {}): ServiceRole {
  return { service: "postgres", options };
}

/** A role that is seedquake's own Redis server on port 6379, for any user and password. It responds as Redis 7.0 does. */
export function redis(options: RedisOptions = {}): ServiceRole {
  return { service: "redis", options };
}

/** A role that stands in for outside HTTP services. It responds with status 200, records its `effects` as facts, and lists all requests at `:8025/requests`. */
export function httpStub(options: HttpStubOptions = {}): ServiceRole {
  return { service: "httpStub", options };
}

/** A role that accepts all mail on the ports 25, 465, 587, 1025 and 2525, for any user and password, and lists it at `:8025/messages`. */
export function smtp(options: Pick<AppRole, "hosts" | "persistent"> = {}): ServiceRole {
  return { service: "smtp", options };
}

/** A role that is the installed MariaDB on port 3306, for any user and password. It exists only on real processes (`--live`). */
export function mysql(options: MysqlOptions = {}): ServiceRole {
  return { service: "mysql", options };
}

/**
 * A role that is the installed MongoDB on port 27017, for any database name and without a user. It is a standalone server, so it has no
 * transactions. It exists only on real processes (`--live`).
 */
export function mongodb(options: MongodbOptions = {}): ServiceRole {
  return { service: "mongodb", options };
}

function dialectOf(connection: SqlConnection): SqlDialect {
  const has = (field: string): boolean => field in Object(connection);
  if (has("escapeLiteral")) return pgDialect;
  if (has("beginTransaction") && !has("promise")) return mysqlDialect;
  throw new TypeError(
    "expected the first argument of sqlListAppend to return a connected Client of pg or a connection of mysql2/promise, and not a pool",
  );
}

/**
 * Returns the `ready` and `operate` of an app that runs the workload `list-append` on PostgreSQL, MySQL or MariaDB. `ready`
 * creates the tables lists0 to lists2. `connect` opens a connection, and is called again after a connection has failed or timed
 * out. A serialization failure or a deadlock aborts a transaction. Any other error is `NotDone` before the commit, and an unknown
 * outcome during it.
 * @throws TypeError if `isolation` is not an isolation level
 */
export function sqlListAppend(
  connect: (asked: Omit<Asked, "session">) => Promise<SqlConnection>,
  isolation: SqlIsolation,
): Required<Pick<App, "ready">> & { operate(op: Operation, asked: Asked): unknown } {
  if (!isolationLevels.includes(isolation))
    throw new TypeError(
      `expected one of ${isolationLevels.join(", ")} as the isolation level, found ${JSON.stringify(isolation)}`,
    );
  /** None of these connections is inside a transaction. */
  const idle = new Set<SqlConnection>();

  async function open(asked: Omit<Asked, "session">): Promise<SqlConnection> {
    const connection = await connect(asked);
    dialectOf(connection);
    connection.on("error", () => idle.delete(connection));
    return connection;
  }

  /** Closes the connection after an error or a timeout, which rolls back what has not been committed. */
  async function withConnection<T>(asked: Omit<Asked, "session">, use: (connection: SqlConnection) => Promise<T>): Promise<T> {
    const connection = [...idle][0] ?? (await open(asked));
    idle.delete(connection);
    const close = (): void => dialectOf(connection).close(connection);
    asked.signal.addEventListener("abort", close);
    try {
      asked.signal.throwIfAborted();
      const result = await use(connection);
      if (!asked.signal.aborted) idle.add(connection);
      return result;
    } catch (error) {
      close();
      throw error;
    } finally {
      asked.signal.removeEventListener("abort", close);
    }
  }

  async function operate(op: Operation, asked: Asked): Promise<unknown> {
    let isCommitting = false;
    async function transact(connection: SqlConnection): Promise<unknown> {
      try {
        const dialect = dialectOf(connection);
        for (const statement of dialect.begin(isolation)) await connection.query(statement);
        const steps = await performSteps(connection, dialect, op["value"]);
        isCommitting = true;
        await connection.query("commit");
        return steps;
      } catch (error) {
        if (!dialectOf(connection).isConflict(Object(error))) throw error;
        isCommitting = false;
        await connection.query("rollback");
        return false;
      }
    }
    try {
      return await withConnection(asked, transact);
    } catch (error) {
      throw isCommitting ? error : new NotDone("the transaction was not committed", { cause: error });
    }
  }

  return { ready: (asked) => withConnection(asked, (connection) => createListTables(connection)), operate };
}
