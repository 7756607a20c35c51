/** Finds the database that the SQL files of a MySQL project choose for their tables. */

import type { Codebase } from "../survey/codebase.ts";
import { findMigrations } from "../survey/migrations.ts";

/** The name in the last `USE` before the first table. Undefined if the files leave the choice to the client. */
export function findSchemaDatabase(base: Codebase): string | undefined {
  const listed = findMigrations(base)?.sql ?? [];
  const files = listed.flatMap((one) =>
    base.files.filter((path) => path.endsWith(".sql") && `${path}/`.startsWith(`${one}/`)).sort(),
  );
  const text = files
    .map(base.text)
    .join("\n")
    .replace(/\/\*[\s\S]*?(?:\*\/|$)|(?:--|#).*/g, " ");
  const [head] = text.split(/\bCREATE\s+TABLE\b/i, 1);
  return [...head!.matchAll(/(?:^|;)[ \t]*USE\b\s*`?([\w$-]+)/gim)].at(-1)?.[1];
}
