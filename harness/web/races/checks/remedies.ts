/** Chooses the remedy that fits a finding and the store in which it happened. */

import type { RequestStep } from "../../../check/checkers/instruments.ts";
import type { Difference } from "../compare/generated-values.ts";
import type { Pattern } from "./patterns.ts";

type Remedies = Readonly<Partial<Record<Pattern, string>>>;

const forAnyStore: Remedies = {
  "job started too early": "enqueue the job after the commit, or store it in the same transaction as its data",
  "repeated side effect": "claim the work with a conditional write before the call, or send an idempotency key",
  "stale cache": "invalidate after the commit, and fill the cache only if nothing has changed since the read",
};

const forSql: Remedies = {
  "lost update":
    "compute the new value in the UPDATE itself, or lock the row when it is read (SELECT ... FOR UPDATE), or check a version",
  "check then update": "put the condition into the UPDATE and check how many rows it changed, or lock the row when it is read",
  "check then insert": "add a unique constraint or a foreign key and handle its error, or lock the parent row before the check",
  "write skew": "lock a row that both requests depend on, or use a serializable transaction with retries",
  "partial write": "make the writes in one transaction",
};

/** SQLite has no row locks. */
const forSqlite: Remedies = {
  ...forSql,
  "lost update": "compute the new value in the UPDATE itself, or check a version",
  "check then update": "put the condition into the UPDATE and check how many rows it changed",
  "check then insert": "add a unique constraint or a foreign key and handle its error, or put the condition into the INSERT",
  "write skew": "put the condition into the statement that writes, or check and write in one transaction (BEGIN IMMEDIATE)",
};

const forMongodb: Remedies = {
  "lost update": "change the document with an operator such as $inc or $push, or put a version into the filter of the update",
  "check then update": "put the condition into the filter of the write, and check whether it matched a document",
  "check then insert":
    "add a unique index and handle its error (E11000), or first claim a parent document with a conditional update",
  "write skew": "keep what the rule depends on in one document, and change that with a conditional update",
  "partial write": "keep the data in one document, or make the writes safe to retry",
};

const forRedis = "use one atomic command, a Lua script, or WATCH with MULTI";

/** Its commands are recorded as in `tags.find {filter: ...}`. */
const isMongodb = ({ text }: RequestStep): boolean => /^\S+ \{/.test(text);

/** `steps`: those of the requests that caused the finding. */
export function remedyOf(pattern: Pattern, steps: readonly RequestStep[]): string | undefined {
  if (pattern in forAnyStore) return forAnyStore[pattern];
  const writes = steps.filter((step) => step.kind !== "call" && step.writes.length > 0);
  const inTables = writes.filter(({ kind, verb }) => kind === "sql" && verb !== "COMMIT");
  if (inTables.length === 0) return writes.length > 0 ? forRedis : undefined;
  if (inTables.some(isMongodb)) return forMongodb[pattern];
  const remedy = (inTables.every(({ from, to }) => from === to) ? forSqlite : forSql)[pattern];
  return pattern === "check then update" && inTables.every(({ verb }) => verb === "DELETE")
    ? remedy?.replace("UPDATE", "DELETE")
    : remedy;
}

/** For a request that was interrupted or failed. `steps`: its own. `all`: those of the whole execution. */
export function remedyAfterFault(
  operation: string,
  steps: readonly RequestStep[],
  all: readonly RequestStep[],
): string | undefined {
  if (all.some(isRefusedAsReadOnly))
    return "the app wrote to a server that had become read-only; close a connection after that error, so that the next one reaches the new primary";
  // Only a request that has had an effect has something to compensate for.
  if (!steps.some(({ commits, kind }) => commits || kind === "call")) return undefined;
  return `if the app compensates for interrupted requests, as a saga does, write exempt: [${JSON.stringify(operation)}]`;
}

/**
 * For a fault after which only one Redis counter differs. A gap is harmless if the counter generates ids, but not if it counts seats, and
 * the commands are the same. `all`: the steps of the whole execution.
 */
export function remedyForGap(differences: readonly Difference[], all: readonly RequestStep[]): string | undefined {
  const [counter, ...others] = new Set(differences.map(({ source }) => source));
  if (counter === undefined || others.length > 0) return undefined;
  const uses = all.filter(({ reads, writes }) => reads.includes(counter) || writes.includes(counter));
  if (uses.length === 0 || uses.some(({ verb }) => verb !== "INCR")) return undefined;
  return `if ${counter} only generates ids, a gap is harmless: write ignore: [${JSON.stringify(counter)}]`;
}

const isRefusedAsReadOnly = ({ error = "" }: RequestStep): boolean => /\bread-only transaction|\bREADONLY\b/.test(error);
