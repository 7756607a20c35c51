/**
 * Measures how long an app's start-up SQL has been idle. Many servers listen first, and create or fill their tables afterwards.
 */

import type { Statement } from "../../sim/model/trace.ts";
import type { Host } from "../nodejs/app-process.ts";
import { observe } from "../nodejs/diagnostics/observations.ts";
import { afterRun } from "../nodejs/leftovers.ts";

let listener: ((statement: Statement) => void) | undefined;

/** States an SQL statement that a database on `host` has run. */
export function reportSql(host: Host, statement: Statement): void {
  host.statement(statement);
  listener?.(statement);
  const { error } = statement;
  if (error !== undefined) observe(() => ({ kind: "sql-error", text: error }));
}

/** Returns a function that says whether a statement is new. One that differs from an earlier one only in times and ids is polling. */
export function newStatementFilter(): (statement: Pick<Statement, "text">) => boolean {
  const seen = new Set<string>();
  return ({ text }) => {
    const shape = text.replace(/\d{4}-\d\d-\d\d[T ][\d:.]+|[\da-f]{8}-[\da-f-]{27}|\d{4,}/gi, "0");
    return !seen.has(shape) && Boolean(seen.add(shape));
  };
}

/** Calls `onStatement` for each new SQL statement of this run, until the returned function is called. */
export function watchSql(onStatement: () => void): () => void {
  const isNew = newStatementFilter();
  const stop = (): void => {
    listener = undefined;
  };
  listener = (statement) => {
    if (isNew(statement)) onStatement();
  };
  afterRun(stop);
  return stop;
}
