/** Splits a file of SQL into statements as psql does, runs its meta-commands, and skips the sections that undo a migration. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { reportPaths } from "../../common/inputs.ts";

/** A migration cannot be read. The message begins with the file. */
export class MigrationError extends Error {}

export interface SqlStatement {
  readonly text: string;
  /** The file that contains it, relative to the working directory, and the line on which it begins, from 1. */
  readonly file: string;
  readonly line: number;
  /** The data of COPY ... FROM stdin. */
  readonly rows?: string;
}

export interface SqlScript {
  readonly statements: SqlStatement[];
  /** The absolute paths of the files that it includes. */
  readonly included: string[];
  hasDownSection: boolean;
  /** Whether pg_dump wrote it. */
  isDump: boolean;
}

/** The comments with which dbmate, goose, sql-migrate, node-pg-migrate, tern, MyBatis and others begin a section. */
const upMarker = /^[ \t]*--[- \t]*(?:(?:migrate:|\+goose +|\+migrate +|!)ups?\b.*|up(?: +migration\b.*| *[:(].*|[- \t]*))$/gim;
export const downMarker =
  /^--[-\s]*(?:(?:migrate:|\+goose +|\+migrate +|!)downs?\b.*|down(?: +migrations?\b.*|[-:\s]*)|create above \/ drop below[-\s]*|\/\/ *@undo\s*)$/i;
/** After an up marker, a down marker may carry a description. */
const describedDownMarker = /^--[-\s]*down(?: +(?:script|section|sql)\b| *[:(]| +- )/i;

const token =
  /--.*|\/\*|\\.*|[eE]'(?:[^'\\]|\\[\s\S]|'')*'|'[^']*'|"[^"]*"|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?\1|::|:(?:\w+|'\w+'|"\w+")|[\p{L}\w][\p{L}\w$]*|\S/gu;

/** Meta-commands that affect only what psql prints. */
const displayCommands =
  /^(?:(?:un)?restrict|q?echo|warn|pset|timing|encoding|conninfo|o|out|[atxHCfTlz]|l\+|list|d[a-zA-Z]{0,3}\+?)$/;
const maxIncludeDepth = 20;

export const quoteLiteral = (text: string): string => `'${text.replaceAll("'", "''")}'`;

function readText(path: string): string {
  reportPaths([path]);
  const bytes = readFileSync(path);
  return bytes
    .toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8")
    .replace(/^\uFEFF/, "")
    .replaceAll("\r\n", "\n");
}

/** @throws MigrationError for a meta-command that is not supported, or a file that is missing or is not SQL */
export function readSqlScript(path: string, sql = readText(path)): SqlScript {
  const script: SqlScript = { statements: [], included: [], hasDownSection: false, isDump: false };
  new ScriptReader(path, sql, script, new Map(), 0).read();
  return script;
}

class ScriptReader {
  private readonly path: string;
  private readonly sql: string;
  private readonly script: SqlScript;
  private readonly variables: Map<string, string>;
  private readonly includeDepth: number;
  private readonly tokens = new RegExp(token);
  /** The current statement: its first line, its text so far, and the offset from which the rest is still to be copied. */
  private current: { readonly line: number; text: string; from: number } | undefined;
  private counted = { offset: 0, line: 1 };

  constructor(path: string, sql: string, script: SqlScript, variables: Map<string, string>, includeDepth: number) {
    this.path = path;
    this.sql = sql;
    this.script = script;
    this.variables = variables;
    this.includeDepth = includeDepth;
  }

  read(): void {
    const { sql, tokens } = this;
    if (sql.startsWith("PGDMP")) this.refuse(0, "expected SQL, found an archive of pg_dump; convert it with `pg_restore --file`");
    if (/^-- PostgreSQL database (?:cluster )?dump$/m.test(sql.slice(0, 500))) this.script.isDump = true;
    const firstUpMarker = sql.search(upMarker);
    let [depth, previous] = [0, ""];
    for (let match = tokens.exec(sql); match !== null; match = tokens.exec(sql)) {
      const { 0: text, index } = match;
      const word = text.toLowerCase();
      if (word.startsWith("--")) {
        const isDown = downMarker.test(text) || (firstUpMarker >= 0 && describedDownMarker.test(text));
        if (isDown && depth === 0 && sql.slice(sql.lastIndexOf("\n", index) + 1, index).trim() === "")
          this.skipDownSection(index);
      } else if (word === "/*") this.skipComment(index);
      else if (word.startsWith("\\")) this.runMetaCommand(text, index);
      else if (word === ";" && depth === 0) this.endStatement(index);
      else {
        this.current ??= { line: this.lineAt(index), text: "", from: index };
        if (word.startsWith(":")) this.replace(index, this.interpolate(text));
        // CASE and END are also valid as column labels and after a dot.
        const isKeyword = previous !== "." && previous !== "as";
        if (word === "(" || (word === "case" && isKeyword) || (word === "atomic" && previous === "begin")) depth++;
        else if (word === ")" || (word === "end" && isKeyword)) depth = Math.max(0, depth - 1);
        previous = word;
      }
    }
    this.endStatement(sql.length);
  }

  private lineAt(offset: number): number {
    const line = this.counted.line + this.sql.slice(this.counted.offset, offset).split("\n").length - 1;
    this.counted = { offset, line };
    return line;
  }

  private refuse(offset: number, problem: string): never {
    throw new MigrationError(`${relative(process.cwd(), this.path)}:${this.lineAt(offset)}: ${problem}`);
  }

  /** Replaces the token that was just read, which begins at `offset`. */
  private replace(offset: number, text: string): void {
    const { current } = this;
    if (current === undefined) return;
    current.text += this.sql.slice(current.from, offset) + text;
    current.from = this.tokens.lastIndex;
  }

  /** `:name`, `:'name'` or `:"name"`. As in psql, an undefined variable is left as it is. */
  private interpolate(reference: string): string {
    const value = this.variables.get(reference.replace(/\W/g, ""));
    if (value === undefined) return reference;
    return reference[1] === "'" ? quoteLiteral(value) : reference[1] === '"' ? `"${value.replaceAll('"', '""')}"` : value;
  }

  private endStatement(offset: number, rewrite = (text: string): string => text): void {
    const { current } = this;
    if (current === undefined) return;
    this.current = undefined;
    this.add(rewrite(current.text + this.sql.slice(current.from, offset)), current.line, offset);
  }

  private add(text: string, line: number, offset: number, given?: string): void {
    const rows = given ?? (/^copy\b.*\bfrom\s+stdin\b/is.test(text) ? this.readRows(offset) : undefined);
    this.script.statements.push({ text, file: relative(process.cwd(), this.path), line, ...(rows !== undefined && { rows }) });
  }

  /** The lines after the one at `offset`, up to `\.` or the end of the file. */
  private readRows(offset: number): string {
    const { sql } = this;
    const start = sql.indexOf("\n", offset) + 1 || sql.length;
    const terminator = /^\\\.$/gm;
    terminator.lastIndex = start;
    const end = terminator.exec(sql)?.index ?? sql.length;
    this.tokens.lastIndex = Math.min(sql.length, end + 2);
    return sql.slice(start, end);
  }

  /** Block comments nest in PostgreSQL. */
  private skipComment(offset: number): void {
    const delimiters = /\/\*|\*\//g;
    delimiters.lastIndex = offset + 2;
    for (let depth = 1; depth > 0;) {
      const [found] = delimiters.exec(this.sql) ?? this.refuse(offset, "this comment is never closed; add */");
      depth += found === "/*" ? 1 : -1;
    }
    this.tokens.lastIndex = delimiters.lastIndex;
  }

  /** The section ends at the next up marker, as some tools allow either order. */
  private skipDownSection(offset: number): void {
    this.endStatement(offset);
    this.script.hasDownSection = true;
    const next = new RegExp(upMarker);
    next.lastIndex = this.tokens.lastIndex;
    this.tokens.lastIndex = next.exec(this.sql)?.index ?? this.sql.length;
  }

  private runMetaCommand(text: string, offset: number): void {
    const [, name = "", rest = ""] = /^\\([a-zA-Z_]+\+?|.?)\s*(.*?)[\s;]*$/.exec(text)!;
    const args = (rest.match(/'(?:[^']|'')*'|\S+/g) ?? []).map((one) =>
      one.startsWith("'") ? one.slice(1, -1).replaceAll("''", "'") : one.startsWith(":") ? this.interpolate(one) : one,
    );
    const copy = name === "copy" ? /^(.*?\bfrom\s+)(?!program\b)('[^']*'|[^\s(]+)(.*)$/i.exec(rest) : null;
    if (name !== "copy" && rest.replace(/'(?:[^'\\]|\\.)*'/g, "").includes("\\"))
      this.refuse(
        offset,
        `expected one meta-command of psql on this line, found \`${text.slice(0, 60)}\`; put each on its own line`,
      );
    else if (name === "g") this.endStatement(offset);
    else if (name === "gexec") this.endStatement(offset, executeResults);
    else if (name === "c" || name === "connect") this.add("RESET ALL", this.lineAt(offset), offset);
    else if (name === "q" || name === "quit") {
      this.endStatement(offset);
      this.tokens.lastIndex = this.sql.length;
    } else if (name === "set" && !rest.includes("`")) this.variables.set(args[0] ?? "", args.slice(1).join(""));
    else if (name === "unset") this.variables.delete(args[0] ?? "");
    else if (/^(?:ir?|include(?:_relative)?)$/.test(name)) this.include(args[0] ?? "", offset);
    else if (copy !== null) {
      const source = copy[2]!.replaceAll("'", "");
      const rows = /^stdin$/i.test(source) ? undefined : readText(this.findFile(source, offset)).replace(/(?<=[^\n])$/, "\n");
      this.add(`COPY ${copy[1]}stdin${copy[3]}`, this.lineAt(offset), offset, rows);
    } else if (!displayCommands.test(name))
      this.refuse(offset, `psql's meta-command \`${text.slice(0, 60)}\` is not supported; remove it, or write it in SQL`);
    this.replace(offset, "");
  }

  private include(name: string, offset: number): void {
    if (this.includeDepth >= maxIncludeDepth)
      this.refuse(offset, `expected includes nested at most ${maxIncludeDepth} deep; check whether ${name} includes itself`);
    const path = this.findFile(name, offset);
    this.script.included.push(path);
    new ScriptReader(path, readText(path), this.script, this.variables, this.includeDepth + 1).read();
  }

  /** psql's working directory is not known, so a name is looked up beside the script and then in each folder above it, up to the project's. */
  private findFile(name: string, offset: number): string {
    for (let folder = dirname(resolve(this.path)); ; folder = dirname(folder)) {
      const path = resolve(folder, name);
      if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) return path;
      if (existsSync(resolve(folder, "package.json")) || folder === dirname(folder))
        this.refuse(offset, `there is no file "${name}"; write its path relative to this file`);
    }
  }
}

/** `\gexec` runs each value of a query's result as a statement. There is only one database, so none is created. */
function executeResults(query: string): string {
  const values = `SELECT value FROM (${query}\n) AS result, json_each_text(to_json(result)) WHERE value !~* '^\\s*(create|drop)\\s+database'`;
  return `DO ${quoteLiteral(`DECLARE command text; BEGIN FOR command IN ${values} LOOP EXECUTE command; END LOOP; END`)}`;
}
