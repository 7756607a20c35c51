/** A statement of SQLite as stories show it. */

import type { Statement } from "../../../../sim/model/trace.ts";

const longest = 200;
/** What SQLite skips before a statement. */
export const blanks = /^(?:[\s;]+|--[^\n]*|\/\*[\s\S]*?(?:\*\/|$))*/;

const cut = (text: string): string => (text.length > longest ? `${text.slice(0, longest - 1)}…` : text);

export function describeRun(
  sql: string,
  { result, error }: { readonly result?: string | undefined; readonly error?: string },
  tables?: { readonly reads: ReadonlySet<string>; readonly writes: ReadonlySet<string> },
): Omit<Statement, "from" | "connection"> {
  const text = cut(
    sql
      .replace(blanks, "")
      .slice(0, 10 * longest)
      .replace(/\s+/g, " ")
      .replace(/[ ;]+$/, ""),
  );
  const own = (names: Iterable<string> = []): string[] => [...names].filter((name) => !name.startsWith("sqlite_"));
  const [reads, writes] = [own(tables?.reads), own(tables?.writes)];
  return {
    language: "sql",
    verb: /^[a-z]*/i.exec(text)![0].toUpperCase(),
    text,
    ...(result !== undefined && { result }),
    ...(error !== undefined && { error: cut(error) }),
    ...(reads.length > 0 && { reads }),
    ...(writes.length > 0 && { writes }),
  };
}
