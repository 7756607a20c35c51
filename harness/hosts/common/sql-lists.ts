/** The statements of the workload `list-append`, for `sqlListAppend` and the built-in SQL clients. */

/**
 * A connected `Client` of pg, or a connection of mysql2/promise. A pool is not accepted, because a transaction needs one
 * connection.
 */
export interface SqlConnection {
  query(sql: string, values?: (string | number)[]): Promise<unknown>;
  on(event: "error", listener: () => void): unknown;
  end(): Promise<unknown>;
}

export const isolationLevels = ["read uncommitted", "read committed", "repeatable read", "serializable"] as const;

/** An isolation level, by its name in SQL. */
export type SqlIsolation = (typeof isolationLevels)[number];

/** As in Jepsen's tests. With a single table, conflicts on the pages of its index would abort most concurrent transactions. */
const listTables = ["lists0", "lists1", "lists2"];

const tableOfList = (key: string): string => listTables[key.charCodeAt(key.length - 1) % listTables.length]!;

type ListRows = readonly { readonly items: string }[];

export interface SqlDialect {
  begin(isolation: SqlIsolation): readonly string[];
  append(table: string): string;
  read(table: string): string;
  rowsOf(result: unknown): ListRows;
  /** Whether the server has refused a statement because of a concurrent transaction. */
  isConflict(error: { readonly code?: string; readonly errno?: number }): boolean;
  /** Does not wait for a statement in progress. */
  close(connection: SqlConnection): void;
}

export const pgDialect: SqlDialect = {
  begin: (isolation) => [`begin isolation level ${isolation}`],
  append: (table) =>
    `insert into ${table} as t values ($1, $2) on conflict (name) do update set items = t.items || ',' || excluded.items`,
  read: (table) => `select items from ${table} where name = $1`,
  rowsOf: (result) => (result as { readonly rows: ListRows }).rows,
  // A serialization failure, and a deadlock.
  isConflict: ({ code }) => code === "40001" || code === "40P01",
  close: (connection) => void connection.end().catch(() => {}),
};

export const mysqlDialect: SqlDialect = {
  begin: (isolation) => [`set transaction isolation level ${isolation}`, "begin"],
  append: (table) => `insert into ${table} values (?, ?) on duplicate key update items = concat(items, ',', values(items))`,
  read: (table) => `select items from ${table} where name = ?`,
  rowsOf: (result) => (result as readonly [ListRows])[0],
  // A deadlock, and a row that has changed since the snapshot.
  isConflict: ({ errno }) => errno === 1213 || errno === 1020,
  close: (connection) => (connection as SqlConnection & { destroy(): void }).destroy(),
};

/** `prefix`: what the names of the tables begin with. */
export async function createListTables(connection: SqlConnection, prefix = ""): Promise<void> {
  for (const table of listTables)
    await connection.query(`create table if not exists ${prefix}${table} (name varchar(64) primary key, items text not null)`);
}

/** Performs the steps of an operation in an open transaction. Returns them with the lists that were read. */
export async function performSteps(
  connection: SqlConnection,
  dialect: SqlDialect,
  planned: unknown,
  prefix = "",
): Promise<unknown[]> {
  const steps: unknown[] = [];
  for (const [f, key, value] of planned as readonly (readonly [string, string, unknown])[]) {
    if (f === "append") {
      await connection.query(dialect.append(prefix + tableOfList(key)), [key, JSON.stringify(value)]);
      steps.push([f, key, value]);
    } else if (f === "r") {
      const [row] = dialect.rowsOf(await connection.query(dialect.read(prefix + tableOfList(key)), [key]));
      steps.push([f, key, JSON.parse(`[${row?.items ?? ""}]`)]);
    } else
      throw new TypeError(`expected the step "r" or "append", found "${f}"; use sqlListAppend with the workload list-append`);
  }
  return steps;
}
