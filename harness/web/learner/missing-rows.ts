/** Recognizes a write that fails for lack of reference data, such as a default role, which no change of the request can supply. */

import type { Exchange } from "./client.ts";
import { messagesOf } from "./messages.ts";

/** The errors of MySQL and PostgreSQL for a foreign key, with the table that it refers to. */
const foreignKey = /add or update a child row.* REFERENCES `([^`]+)`|is not present in table \\?"([^"\\]+)/;
const nullAccess = /Cannot (?:read|destructure) propert.* (?:null|undefined)/;

/** The table in which the handler needed a row and found none, unless one of `all` has written to it. */
export function tableWithoutRow(failed: Exchange, all: readonly Exchange[]): string | undefined {
  const text = [...failed.errors, ...messagesOf(failed)].join("\n");
  const last = failed.statements.findLast(({ reads = [] }) => reads.length > 0);
  const hasUsedNothing = last?.rowCount === 0 && last.reads!.length === 1 && nullAccess.test(text);
  const table = foreignKey.exec(text)?.slice(1).find(Boolean) ?? (hasUsedNothing ? last.reads![0] : undefined);
  const isWritten = all.some(({ statements }) => statements.some(({ writes }) => writes?.includes(table ?? "")));
  return isWritten ? undefined : table;
}
