/** Reads the clauses that verdicts depend on from the whole text of an SQL statement, before that text is truncated for display. */

import type { SqlClauses } from "../../sim/model/trace.ts";
import { type Dialect, scan } from "./sql-scanner.ts";

/** Most statements contain none of these words, and need not be scanned. */
const keywords = /\b(?:conflict|delete|ignore|replace|share|update)\b/i;
/** In tokens: "FOR NO KEY UPDATE". */
const longestPhrase = 4;

/** Returns undefined if the statement has none of the clauses. Keywords in strings, comments and quoted names do not count. */
export function clausesOf(sql: string, dialect: Dialect): SqlClauses | undefined {
  if (!keywords.test(sql)) return undefined;
  let onConflict: SqlClauses["onConflict"];
  let locksRows = false;
  const assigns: string[] = [];
  const recent: string[] = [];
  let depth = 0;
  let isUpdate: boolean | undefined;
  let isDelete: boolean | undefined;
  /** The tokens from the first one that restricts a DELETE, as far as they are needed to recognize "WHERE 1=1". */
  const restriction: string[] = [];
  let isInSetList = false;
  let lastName = "";
  /** The column whose new value begins with the next token. */
  let target: string | undefined;
  scan(sql, dialect, (kind, start, end) => {
    const token = kind === "word" || kind === "symbol" ? sql.slice(start, end).toUpperCase() : "?";
    if (kind === "word") isUpdate ??= token === "UPDATE";
    if (kind === "word") isDelete ??= token === "DELETE";
    if (restriction.length > 0 ? restriction.length < 5 && token !== ";" : ["WHERE", "LIMIT", "JOIN"].includes(token))
      restriction.push(kind === "number" ? sql.slice(start, end) : token);
    if (recent.push(token) > longestPhrase) recent.shift();
    const phrase = kind === "word" ? recent.join(" ") : "";
    if (/(?:\bDO UPDATE|\bDUPLICATE KEY UPDATE|\bINSERT OR REPLACE)$/.test(phrase)) onConflict = "update";
    if (/(?:\bDO NOTHING|\bINSERT (?:OR )?IGNORE)$/.test(phrase)) onConflict ??= "skip";
    if (/(?:\bFOR (?:NO )?(?:KEY )?(?:UPDATE|SHARE)|\bIN SHARE MODE)$/.test(phrase)) locksRows = true;

    // A CASE expression may keep the old value.
    if (target !== undefined && token !== "CASE") assigns.push(target);
    target = undefined;
    if (token === "(") depth++;
    else if (token === ")") depth--;
    else if (depth > 0 || isUpdate !== true) return;
    else if (token === "SET") isInSetList = true;
    else if (["WHERE", "RETURNING", "ORDER", "LIMIT", ";"].includes(token)) isInSetList = false;
    else if (token === "FROM" && recent.at(-2) !== "DISTINCT") isInSetList = false;
    else if (token === "=" && isInSetList && ["SET", ",", "."].includes(recent.at(-3) ?? "")) target = lastName;
    else if (kind === "word") lastName = sql.slice(start, end);
    else if (kind === "name") lastName = sql.slice(start + 1, end - 1);
  });
  const clauses = {
    ...(onConflict && { onConflict }),
    ...(locksRows ? { locksRows } : {}),
    // Prisma writes "WHERE 1=1" where there is no condition.
    ...(isDelete === true && ["", "WHERE 1 = 1"].includes(restriction.join(" ")) && { deletesAll: true }),
    ...(assigns.length > 0 && { assigns }),
  };
  return Object.keys(clauses).length === 0 ? undefined : clauses;
}
