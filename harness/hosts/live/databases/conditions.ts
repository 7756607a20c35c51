/** Reads the values by which an SQL statement selects its rows, from its whole text and its parameters. */

import type { Condition } from "../../../check/checkers/instruments.ts";
import { type Dialect, identifierOf, scan } from "../../simulated-databases/sql-scanner.ts";

const maxConditions = 200;

/**
 * The comparisons for equality after the first WHERE, including those by IN and ANY. For an INSERT, all its values, without a column.
 * `parameters`: the values of $1, $2 and so on, or of MySQL's question marks; undefined for NULL.
 */
export function conditionsOf(sql: string, dialect: Dialect, parameters: readonly (string | undefined)[] = []): Condition[] {
  const conditions: Condition[] = [];
  let isInsert: boolean | undefined;
  let isInWhere = false;
  let placeholders = 0;
  let [previous, name] = ["", ""];
  /** The column with which the next values are compared. */
  let column: string | undefined;
  scan(sql, dialect, (kind, start, end) => {
    const word = identifierOf(sql, kind, start, end);
    const token = kind === "symbol" ? sql[start]! : kind === "word" ? word : "";
    if (kind === "word") isInsert ??= word === "insert";
    isInWhere ||= token === "where";
    const isPlaceholder = dialect === "mysql" && token === "?";
    if (kind === "string" || kind === "number" || isPlaceholder) {
      const literal = sql.slice(start, end);
      const position = isPlaceholder ? ++placeholders : previous === "$" ? Number(literal) : undefined;
      const value = position !== undefined ? parameters[position - 1] : literal.replace(/^E?'|'$/gi, "").replaceAll("''", "'");
      const target = isInsert === true ? "" : column;
      // PostgreSQL writes an array as {1,2}.
      const items = value !== undefined && /^\{[^:]*\}$/.test(value) ? (value.match(/[^{},"]+/g) ?? []) : [value];
      if (target !== undefined) for (const item of items) if (item !== undefined) conditions.push([target, item]);
    } else if (token === "in" || (token === "=" && !/[<>!]/.test(previous))) column = isInWhere ? name : undefined;
    // A name after "::" is a type.
    else if (word !== "" && previous !== ":" && token !== "any" && token !== "array")
      [name, column] = [previous === "." ? `${name}.${word}` : word, undefined];
    previous = token;
    return conditions.length < maxConditions;
  });
  return conditions;
}
