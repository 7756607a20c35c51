/** Finds files of SQL, and divides them into statements as psql does. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/** What undoes a migration: "2_users.down.sql", "down.sql", and Flyway's "U2__users.sql". */
const undoes = /(?:^|[._-])down\.sql$|^U[\d._]+__/i;
/** So that "10_x" follows "9_x". */
const sortKey = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, "0"));

/** A file, or the migrations in a folder and below it in the order of their names. Prisma and drizzle give each a folder or a file. */
export function migrationsAt(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .filter((name) => name !== "node_modules" && !undoes.test(name))
    .sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
    .map((name) => join(path, name))
    .flatMap((one) => (/\.sql$/i.test(one) || statSync(one).isDirectory() ? migrationsAt(one) : []));
}

export interface SqlStatement {
  readonly text: string;
  /** The line on which its text begins, from 1. */
  readonly line: number;
  /** What follows COPY ... FROM stdin in a dump. */
  readonly rows?: string;
}

/** Where dbmate, goose and node-pg-migrate begin the part that undoes a migration. */
const downPart = /^--\s*(?:migrate:down|\+goose down|\+migrate down|down migration)\b/im;
const token =
  /--.*|\/\*[\s\S]*?\*\/|^\\(?:un)?restrict .*|[eE]'(?:[^'\\]|\\[\s\S])*'|'[^']*'|"[^"]*"|(\$(?:[^\W\d]\w*)?\$)[\s\S]*?\1|[\w$]+|\S/gm;

/** Statements are sent one by one, because some cannot run in a transaction, such as CREATE INDEX CONCURRENTLY. */
export function statementsOf(file: string): SqlStatement[] {
  const [sql = ""] = file
    .replace(/^\uFEFF/, "")
    .replaceAll("\r\n", "\n")
    .split(downPart);
  const found: SqlStatement[] = [];
  const tokens = new RegExp(token);
  let [start, depth, line, counted, before] = [-1, 0, 1, 0, ""];
  const add = (end: number): void => {
    if (start < 0) return;
    line += sql.slice(counted, start).split("\n").length - 1;
    const text = sql.slice(start, end);
    [counted, start] = [start, -1];
    const rows = /^copy\b.*\bfrom\s+stdin\b/is.test(text) ? /.*\n((?:.*\n)*?)\\\.$/my : undefined;
    if (rows !== undefined) rows.lastIndex = end;
    const data = rows?.exec(sql)?.[1];
    if (data !== undefined) tokens.lastIndex = rows!.lastIndex;
    found.push({ text, line, ...(data === undefined ? {} : { rows: data }) });
  };
  for (let match = tokens.exec(sql); match !== null; match = tokens.exec(sql)) {
    const word = match[0].toLowerCase();
    if (/^(?:--|\/\*|\\.)/.test(word)) continue;
    if (word === ";" && depth === 0) add(match.index);
    else if (start < 0) start = match.index;
    if (word === "(" || word === "case" || (word === "atomic" && before === "begin")) depth++;
    else if (word === ")" || word === "end") depth = Math.max(0, depth - 1);
    before = word;
  }
  add(sql.length);
  return found;
}
