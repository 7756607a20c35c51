/** Describes an SQLite statement for reports. */

import type { Statement } from "../../../sim/model/trace.ts";
import { cut } from "../cut.ts";
import { clausesOf } from "../sql-clauses.ts";

const longest = 200;
/** What SQLite skips before a statement. */
export const blanks = /^(?:[\s;]+|--[^\n]*|\/\*[\s\S]*?(?:\*\/|$))*/;

export function describeRun(
  sql: string,
  { error, ...outcome }: Pick<Statement, "result" | "rowCount" | "error">,
  tables?: { readonly reads: ReadonlySet<string>; readonly writes: ReadonlySet<string> },
): Omit<Statement, "from" | "connection"> {
  const text = cut(
    sql
      .replace(blanks, "")
      .slice(0, 10 * longest)
      .replace(/\s+/g, " ")
      .replace(/[ ;]+$/, ""),
    longest,
    "…",
  );
  const word = /^[a-z]*/i.exec(text)![0].toUpperCase();
  const own = (names: Iterable<string> = []): string[] => [...names].filter((name) => !name.startsWith("sqlite_"));
  const [reads, writes] = [own(tables?.reads), own(tables?.writes)];
  // SQLite quotes strings as PostgreSQL does, and also accepts backticks around names.
  const clauses = clausesOf(sql.replaceAll("`", '"'), "postgres");
  return {
    language: "sql",
    verb: word,
    text,
    ...(clauses && { clauses }),
    ...outcome,
    ...(error !== undefined && { error: cut(error, longest, "…") }),
    ...(reads.length > 0 && { reads }),
    ...(writes.length > 0 && { writes }),
  };
}
