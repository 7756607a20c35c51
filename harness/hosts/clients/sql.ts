/**
 * What the PostgreSQL and MySQL clients share. Each operation is an explicit transaction on the primary, so every error before its commit
 * is a definite failure, whatever the server calls it.
 */

import { type Asked, NotDone, type Operation, type OperationContext } from "../common/define.ts";
import {
  createListTables,
  isolationLevels,
  performSteps,
  type SqlConnection,
  type SqlDialect,
  type SqlIsolation,
} from "../common/sql-lists.ts";
import type { ClientFunctions, Target } from "./client.ts";
import { PermanentError } from "./errors.ts";
import { findPrimary, from, readyWhen, scoped, sleep } from "./primaries.ts";
import type { Address } from "./routes.ts";
import { perform, type Store } from "./stores.ts";

export type Row = Readonly<Record<string, unknown>>;

export interface Result {
  readonly rows: readonly Row[];
  /** How many rows an update has matched. */
  readonly count: number;
}

/** Returns the rows of a statement, or undefined if the server refuses it. Throws if the connection has failed. */
export type Query = (sql: string) => Promise<readonly Row[] | undefined>;

/** The connection is closed when the signal aborts. */
export type OpenQuery = (address: Address, signal: AbortSignal) => Promise<Query>;

/** Returns a column as text, or undefined if it is null or empty. */
export const textOf = (value: unknown): string | undefined => String(value ?? "") || undefined;

/** How one protocol differs. */
export interface SqlServer<Connection extends SqlConnection> {
  readonly dialect: SqlDialect;
  /** What the names of the tables begin with. */
  readonly prefix: string;
  /** Statements that come before the tables are created. */
  readonly preparation: readonly string[];
  /** The connection is closed when the signal aborts. */
  open(server: string, signal: AbortSignal): Promise<Connection>;
  /** `sql` has "?" for each value. */
  run(connection: Connection, sql: string, values?: readonly (string | number)[]): Promise<Result>;
  /** Begins a transaction. Returns false if the server is read-only. `hasSteps`: it is one of `list-append`. */
  begin(connection: Connection, hasSteps: boolean): Promise<boolean>;
  /** Whether a server that accepts writes is a replica all the same. It is asked only if there are several. */
  isReplica?(connection: Connection, server: string, signal: AbortSignal): Promise<boolean>;
  /** Is told of each server that was found to be read-only. */
  onReadOnly?(server: string): void;
  /** @throws NotDone if the transaction was certainly rolled back */
  commit(connection: Connection): Promise<void>;
  /** Is called on the primary while the cluster forms. @throws PermanentError */
  checkNeeds?(connection: Connection): Promise<void>;
  /** The clause that turns an insert of a known `name` into an update. */
  readonly onConflict: string;
  /** Describes each replica that the primary knows, as far as the user may see them. */
  replicas(connection: Connection): Promise<readonly string[]>;
}

export const sqlOptions = {
  isolation: isolationLevels.slice(1).map((level) => level.replace(" ", "-")),
  reads: ["confirmed", "plain"],
};

/** Undefined if the connection string names none. */
export const isolationOf = ({ options }: Target): SqlIsolation | undefined =>
  options["isolation"]?.replace("-", " ") as SqlIsolation | undefined;

/**
 * A deposed primary serves stale reads until it learns of its successor, and a proxy may send reads to a standby. Neither is a bug, so by
 * default a transaction that only reads inserts a row first. It then needs the same acknowledgements as a write.
 */
const confirmsReads = ({ options }: Target): boolean => options["reads"] !== "plain";

export const describeReads = (target: Target): string =>
  confirmsReads(target) ? "reads commit a write on the primary" : "reads go to the primary";

/** Patroni attaches a replica, and later makes it synchronous, in cycles of 10 s. */
const replicasSettleMs = 12_000;
const catchUpPolls = 10;
const catchUpPollMs = 100;

class SqlClient<Connection extends SqlConnection> {
  private readonly sql: SqlServer<Connection>;
  private readonly target: Target;
  /** All servers that this client has heard of. A last read lists only the one to be read. */
  private readonly servers = new Set<string>();
  private readonly serverOf = new WeakMap<Connection, string>();
  private replicas: { readonly text: string; readonly sinceMs: number } | undefined;

  constructor(sql: SqlServer<Connection>, target: Target) {
    this.sql = sql;
    this.target = target;
  }

  /** A standby leads to the primary. */
  async connect(server: string, { servers, signal }: Pick<Asked, "servers" | "signal">): Promise<Connection> {
    for (const one of servers) this.servers.add(one);
    const open = (one: string, until: AbortSignal): Promise<Connection | undefined> => this.openIfPrimary(one, until);
    const end = new AbortController();
    const own = await open(server, AbortSignal.any([signal, end.signal]));
    if (own !== undefined) return own;
    end.abort();
    const others = [...this.servers].filter((one) => one !== server);
    if (others.length === 0) throw new Error(`${server} is read-only; name the primary too in \`connect\``);
    return findPrimary(others, signal, open);
  }

  async operate(op: Operation, { connection, server, signal, run }: OperationContext<unknown, Connection>): Promise<unknown> {
    const workload = run!.workload;
    if (op["replica"] === server && this.serverOf.get(connection) !== server)
      return scoped(signal, async (until) => {
        const standby = await this.catchUp(server, await this.commitMark(connection), until);
        return perform(this.storeOn(standby), op, workload);
      });
    const steps = op.f === "txn" ? (op["value"] as readonly (readonly unknown[])[]) : undefined;
    const onlyReads = steps?.every(([f]) => f === "r") ?? op.f === "read";
    let result: unknown;
    try {
      await this.begin(connection, steps !== undefined);
      // A compare-and-set that finds another value writes nothing either.
      if (confirmsReads(this.target) && (onlyReads || op.f === "cas")) await this.insertMark(connection);
      if (steps === undefined) result = await perform(this.storeOn(connection), op, workload);
      else result = await performSteps(connection, this.sql.dialect, steps, this.sql.prefix);
    } catch (cause) {
      if (steps === undefined || !this.sql.dialect.isConflict(Object(cause)))
        throw new NotDone("the transaction was not committed", { cause });
      await connection.query("rollback");
      return false;
    }
    try {
      await this.sql.commit(connection);
    } catch (error) {
      if (steps !== undefined && error instanceof NotDone) return false;
      throw error;
    }
    return result;
  }

  /** The cluster has formed when a write has reached every server. */
  async form({ servers, nodes, signal }: Omit<Asked, "session">): Promise<void> {
    const primary = await this.connect(servers[0]!, { servers, signal }).catch(from(servers[0]!));
    const server = this.serverOf.get(primary)!;
    await this.sql.checkNeeds?.(primary);
    await this.awaitReplicas(primary, nodes().length - servers.length, servers.length - 1);
    await this.createTables(primary).catch(from(server));
    await this.checkRollback(primary);
    const mark = await this.commitMark(primary).catch(from(server));
    const advice = " within a second; if it is delayed on purpose, leave it out of `connect`";
    for (const other of servers) if (other !== server) await this.catchUp(other, mark, signal, advice).catch(from(other));
    for (const other of servers) if (other !== server) await this.checkWriter(other, servers, signal);
  }

  /** Clients write to every server that looks like a primary, so a write on each must reach all others. */
  private async checkWriter(server: string, servers: readonly string[], signal: AbortSignal): Promise<void> {
    await scoped(signal, async (until) => {
      const writer = await this.openIfPrimary(server, until).catch(from(server));
      if (writer === undefined) return;
      const mark = await this.commitMark(writer).catch(from(server));
      const advice = ` from ${server}, which also accepts writes and follows no other; make it read-only, or leave it out of \`connect\``;
      for (const other of servers) if (other !== server) await this.catchUp(other, mark, until, advice);
    });
  }

  /** A primary that has lost the tables gets new ones, so that the next read shows the loss. */
  async rejoin(server: string, signal: AbortSignal): Promise<void> {
    const primary = await this.openIfPrimary(server, signal);
    if (primary !== undefined) await this.createTables(primary);
  }

  private async openIfPrimary(server: string, signal: AbortSignal): Promise<Connection | undefined> {
    const connection = await this.sql.open(server, signal);
    this.serverOf.set(connection, server);
    // In a transaction, so that a proxy asks the server that will get the writes.
    if (!(await this.sql.begin(connection, false))) return void this.sql.onReadOnly?.(server);
    await connection.query("rollback");
    return this.servers.size > 1 && (await this.sql.isReplica?.(connection, server, signal)) ? undefined : connection;
  }

  private async begin(connection: Connection, hasSteps = false): Promise<void> {
    if (!(await this.sql.begin(connection, hasSteps))) throw new Error(`${this.serverOf.get(connection)} is read-only`);
  }

  private async createTables(connection: Connection): Promise<void> {
    const { prefix, preparation, run } = this.sql;
    const exists = await run(connection, `select id from ${prefix}marks where id = ''`).then(Boolean, () => false);
    if (exists) return;
    for (const statement of preparation) await run(connection, statement);
    await createListTables(connection, prefix);
    await run(connection, `create table if not exists ${prefix}records (id bigint primary key)`);
    await run(connection, `create table if not exists ${prefix}values (name varchar(64) primary key, val bigint)`);
    await run(connection, `create table if not exists ${prefix}marks (id varchar(64) primary key)`);
  }

  /** Without transactions, an operation that fails before its commit may have taken effect. */
  private async checkRollback(connection: Connection): Promise<void> {
    await this.begin(connection);
    const mark = await this.insertMark(connection);
    await connection.query("rollback");
    if (await this.hasMark(connection, mark))
      throw new PermanentError(
        "a rollback did not undo an insert; the client needs transactions, so use a storage engine that has them",
      );
  }

  /** Other nodes than the servers may be replicas behind a proxy. How many will attach is not known, so their state must stay the same for a while. */
  private async awaitReplicas(primary: Connection, otherNodes: number, standbys: number): Promise<void> {
    if (otherNodes <= 0) return;
    const replicas = await this.sql.replicas(primary);
    if (replicas.length >= otherNodes + standbys) return;
    const text = [...replicas].sort().join(", ");
    if (this.replicas?.text !== text) this.replicas = { text, sinceMs: performance.now() };
    if (performance.now() - this.replicas.sinceMs >= replicasSettleMs) return;
    await sleep(1_000);
    throw new Error(`waiting to see whether other services become replicas; attached so far: ${text || "none"}`);
  }

  private async insertMark(connection: Connection): Promise<string> {
    const mark = crypto.randomUUID();
    await this.sql.run(connection, `insert into ${this.sql.prefix}marks values (?)`, [mark]);
    return mark;
  }

  private async commitMark(connection: Connection): Promise<string> {
    await this.begin(connection);
    const mark = await this.insertMark(connection);
    await this.sql.commit(connection);
    return mark;
  }

  private async hasMark(connection: Connection, mark: string): Promise<boolean> {
    const { rows } = await this.sql.run(connection, `select id from ${this.sql.prefix}marks where id = ?`, [mark]);
    return rows.length > 0;
  }

  /** Returns a connection to a server that has everything up to the mark, so that its lag is not a violation. */
  private async catchUp(server: string, mark: string, signal: AbortSignal, advice = ""): Promise<Connection> {
    const connection = await this.sql.open(server, signal);
    for (let poll = 0; poll < catchUpPolls; poll++) {
      if (await this.hasMark(connection, mark)) return connection;
      await sleep(catchUpPollMs);
    }
    throw new Error(`a write on the primary has not reached ${server}${advice}`);
  }

  private storeOn(connection: Connection): Store {
    const { prefix, onConflict } = this.sql;
    const run = (sql: string, ...values: (string | number)[]): Promise<Result> => this.sql.run(connection, sql, values);
    const table = `${prefix}values`;
    const upsert = `insert into ${table} values (?, ?) ${onConflict}`;
    return {
      insert: (record) => run(`insert into ${prefix}records values (?)`, record),
      list: async () => (await run(`select id from ${prefix}records order by id`)).rows.map(({ id }) => Number(id)),
      async get(key) {
        const value = (await run(`select val from ${table} where name = ?`, key)).rows[0]?.["val"] ?? null;
        return value === null ? null : Number(value);
      },
      set: (key, value) =>
        value === null
          ? run(`insert into ${table} values (?, null) ${onConflict} val = null`, key)
          : run(`${upsert} val = ?`, key, value, value),
      async compareAndSet(key, expected, to) {
        // This locks the row, also if it is new, so the update sees its latest value at any isolation level.
        await run(`insert into ${table} values (?, null) ${onConflict} val = ${table}.val`, key);
        const update = `update ${table} set val = ? where name = ? and val`;
        const { count } = await (expected === null ? run(`${update} is null`, to, key) : run(`${update} = ?`, to, key, expected));
        return count > 0;
      },
      increment: (key, amount) => run(`${upsert} val = ${table}.val + ?`, key, amount, amount),
    };
  }
}

export function sqlFunctions<Connection extends SqlConnection>(
  sql: SqlServer<Connection>,
  target: Target,
): Omit<ClientFunctions<Connection>, "status"> {
  const client = new SqlClient(sql, target);
  return {
    ready: readyWhen({ form: (asked) => client.form(asked), rejoin: (server, signal) => client.rejoin(server, signal) }),
    connect: (server, asked) => client.connect(server, asked),
    operate: (op, asked) => client.operate(op, asked),
  };
}
