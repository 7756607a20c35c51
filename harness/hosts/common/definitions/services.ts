/** The options of the servers that seedquake provides, such as `postgres()`. */

import type { AppRole } from "./roles.ts";

/**
 * A program in any language that prepares a real database, such as `alembic upgrade head`. It gets the `cwd` and `env` of the first role with
 * `command`, and DATABASE_URL unless that role sets it. It runs once, and every run starts from a copy of the result.
 */
export interface SetupCommand {
  /** The program and its arguments. A path is relative to the file that defines the app. */
  readonly command: readonly (string | number)[];
  readonly cwd?: string;
  /** Further environment variables. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** A server that seedquake provides, such as `postgres()` or `smtp()`. It has one node. */
export interface ServiceRole {
  readonly service: string;
  readonly options: object;
}

/** The options of a PostgreSQL server. Paths are relative to the file that defines the app. */
export interface PostgresOptions extends Pick<AppRole, "hosts" | "persistent"> {
  /** Files of SQL, folders of migrations, and Prisma schemas, applied once and in order. Every run starts from the result. */
  readonly sql?: readonly string[];
  /** A program that runs once after `sql`, such as the migrations of knex. It finds the server in DATABASE_URL and PGHOST. With `command`, the app runs on real processes. */
  readonly setup?: string | Omit<AppRole, "nodes" | "hosts" | "envFile"> | SetupCommand;
  /**
   * Extensions that the app creates or uses while it runs, such as "pgcrypto". Extensions are found automatically if `sql` or
   * `setup` uses them, or if a CREATE EXTENSION in the app's own files names them.
   */
  readonly extensions?: readonly string[];
  /** Settings as in postgresql.conf: `{ synchronous_commit: "off" }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** 1 adds a replica, which the fault `fail-over` promotes. It is asynchronous unless `synchronous_standby_names` is set. Default: 0. */
  readonly replicas?: number;
}

/** The options of a Redis server. */
export interface RedisOptions extends Pick<AppRole, "hosts" | "persistent"> {
  /** Turns the append-only file on, and says when it is synced, as in redis.conf. Without it, a restart loses all data. */
  readonly appendfsync?: "always" | "everysec" | "no";
  /** 1 adds an asynchronous replica, which WAIT waits for and the fault `fail-over` promotes. Default: 0. */
  readonly replicas?: number;
}

/** The options of a stub for outside HTTP services. */
export interface HttpStubOptions extends Pick<AppRole, "hosts" | "persistent"> {
  /**
   * JSON bodies by method and path: `{ "POST /v1/charges": { id: "ch_1" } }`. A path also covers the paths below it. Default:
   * `{}` for every request.
   */
  readonly responses?: Readonly<Record<string, unknown>>;
  /**
   * The requests that have an effect, by the name of the effect: `{ charged: "POST /charges" }`. The whole path must match, and a
   * star stands for one segment. So does `:order`, which makes it a field. Each request is recorded as a fact with the fields of its
   * query and its JSON or form body, unless it repeats an idempotency key. This works only in the simulation.
   */
  readonly effects?: Readonly<Record<string, string>>;
  /** The header that has the idempotency key of an effect. Default: "Idempotency-Key". */
  readonly idempotencyHeader?: string;
}

/** The options of a MySQL server. Paths are relative to the file that defines the app. */
export interface MysqlOptions extends Pick<PostgresOptions, "hosts" | "persistent" | "setup"> {
  /** The database that is created, and in which `sql` is applied. Default: "app". */
  readonly database?: string;
  /** Files of SQL and folders of migrations, applied in order at the start of each run. */
  readonly sql?: readonly string[];
  /** Settings as in my.cnf: `{ "transaction-isolation": "READ-COMMITTED" }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
}

/** The options of a MongoDB server. */
export type MongodbOptions = Pick<PostgresOptions, "hosts" | "persistent" | "setup">;
