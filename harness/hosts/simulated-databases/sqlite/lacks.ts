/** Recognises errors caused by features that native SQLite has and the WebAssembly build lacks. They are not the app's fault. */

import { blanks } from "./statements.ts";

/** What is missing, if that is why a statement failed with this message of SQLite's. */
export function lackOf(driver: string, sql: string, message: string): string | undefined {
  const [, module] = /^no such module: (fts3|fts4|geopoly)$/i.exec(message) ?? [];
  if (module !== undefined) return `the module ${module}`;
  const [, call] = /^no such function: (soundex|(?:libsql_)?vector\w*)$/i.exec(message) ?? [];
  if (call !== undefined && (call.toLowerCase() === "soundex" ? driver !== "sqlite3" : driver === "libsql"))
    return `the function ${call}`;
  const statement = sql.replace(blanks, "");
  if (driver === "better-sqlite3" && /^near "(?:limit|order)"/i.test(message) && /^(?:update|delete)\b/i.test(statement))
    return "UPDATE or DELETE with a LIMIT";
  if (driver === "libsql" && /^near "alter"/i.test(message) && /^alter\b/i.test(statement)) return "ALTER COLUMN";
  return undefined;
}
