/** Turns the `sql` option of `postgres()` into statements for a new server with one database. The simulated and the live world share it. */

import { existsSync } from "node:fs";
import { basename, relative, resolve } from "node:path";
import { countOf } from "../../../text/count.ts";
import { reportPaths } from "../../common/inputs.ts";
import { implicitRoleSuffix } from "./engine/roles.ts";
import { type MigrationFile, migrationFiles, refusePlaceholders } from "./migration-files.ts";
import { MigrationError, quoteLiteral, readSqlScript, type SqlScript, type SqlStatement } from "./sql-script.ts";

export interface Migrations {
  /** The statements of each file. Each file gets its own session, and each statement is sent separately. */
  readonly scripts: readonly (readonly SqlStatement[])[];
  /** For the report: which files were applied, and what was skipped. */
  readonly notes: readonly string[];
}

/**
 * `sql`: files and folders relative to `from`. `app` and `role` are for messages. `generated`: SQL to use instead of
 * what is at an absolute path. @throws MigrationError
 */
export function readMigrations(
  sql: readonly string[],
  { app, role, from }: { readonly app: string; readonly role: string; readonly from: string },
  generated: ReadonlyMap<string, string> = new Map(),
): Migrations {
  const scripts: SqlStatement[][] = [];
  const notes: string[] = [];
  for (const given of sql) {
    const path = resolve(from, given);
    reportPaths([path]);
    const where = `${app}: "${given}" is listed under \`sql\` of the role ${role}`;
    if (!existsSync(path))
      throw new MigrationError(`${where}, but there is no such file or folder; write its path relative to this file`);
    if (path.endsWith(".prisma") && !generated.has(path))
      throw new MigrationError(`${where}, and a Prisma schema is applied only in the simulation; list its migrations instead`);
    const files: MigrationFile[] = generated.has(path) ? [{ path }] : migrationFiles(path);
    const read = new Map(
      files.flatMap((file) => (file.skipped === undefined ? [[file.path, readSqlScript(file.path, generated.get(path))]] : [])),
    );
    const included = new Set([...read.values()].flatMap((script) => script.included));
    const nameOf = (file: MigrationFile): string => relative(path, file.path).replaceAll("\\", "/") || basename(path);
    const applied: string[] = [];
    const skipped = new Map<string, string[]>();
    const skip = (what: string, reason: string): void => void skipped.set(reason, [...(skipped.get(reason) ?? []), what]);
    for (const file of files) {
      if (file.skipped !== undefined || included.has(file.path)) {
        skip(nameOf(file), included.has(file.path) ? "applied only where another file includes it" : file.skipped!);
        continue;
      }
      const script = read.get(file.path)!;
      refusePlaceholders(file.path, script);
      applied.push(nameOf(file));
      if (script.hasDownSection) skip(`the down section of ${nameOf(file)}`, "undo migration");
      for (const { text, line } of script.statements)
        if (createsDatabase.test(text)) skip(`${nameOf(file)}:${line}`, "there is only one database");
      scripts.push(adapt(script));
    }
    const exceptions = [...skipped].map(([reason, names]) => `; skipped ${abbreviate(names)} (${reason})`).join("");
    if (applied.length === 0)
      throw new MigrationError(
        `${where}, but holds no .sql file${exceptions && ` to apply${exceptions}`}; for migrations in JavaScript, name a program under \`setup\``,
      );
    if (files[0]!.path !== path || exceptions !== "")
      notes.push(`${role}: applied ${countOf(applied.length, "file")} from ${given}: ${abbreviate(applied)}${exceptions}`);
  }
  return { scripts, notes };
}

const maxListed = 8;

function abbreviate(names: readonly string[]): string {
  if (names.length <= maxListed) return names.join(", ");
  return [...names.slice(0, maxListed - 2), `${names.length - maxListed + 1} more`, names.at(-1)].join(", ");
}

const createsDatabase = /^(?:create|drop)\s+database\b/i;
const namesDatabase = /^(alter\s+database\s+|(?:grant|revoke|comment)\s[^'"]*?\bon\s+database\s+)(?:"[^"]*"|[^\s,]+)/i;
const namesOwner =
  /^(?:alter\b[^']*\bowner\s+to|create\s+schema\b[^']*\bauthorization|set\s+(?:session\s+authorization|role)|alter\s+default\s+privileges\s+for)\b/i;
const namesRole = /^(?:grant|revoke|(?:create|alter)\s+policy|alter\s+(?:role|user|default\s+privileges))\b/i;
/** What a dump may contain that fails on a new or older server, where psql reports the error and continues. */
const optionalInDump = /^(?:set\s|drop\s|alter\s+table\s[^']*\sdrop\s|create\s+(?:schema\s+public|role\s+postgres)\s*$)/i;
const needsTransaction =
  /^(?:lock|savepoint|declare|set\s+(?:local|constraints))\b|^create\s+temp[^']*\bon\s+commit\s+(?:drop|delete)\b/i;

/** Most tools run a file in a transaction. Some statements cannot run in one, so a file gets one only if it depends on it. */
function adapt({ statements, isDump }: SqlScript): SqlStatement[] {
  const all = statements
    .filter(({ text }) => !createsDatabase.test(text))
    .map((statement) => ({ ...statement, text: adaptText(statement.text.replace(namesDatabase, "$1postgres"), isDump) }));
  const has = (pattern: RegExp): boolean => statements.some(({ text }) => pattern.test(text));
  if (!has(needsTransaction) || has(/^(?:begin|start\s+transaction)\b|^(?:create|drop|reindex)\b[^(']*\bconcurrently\b/i))
    return all;
  const { file, line } = all.at(-1)!;
  return [{ text: "BEGIN", file, line: 1 }, ...all, { text: "COMMIT", file, line }];
}

function adaptText(text: string, isDump: boolean): string {
  if (namesOwner.test(text) || namesRole.test(text)) return creatingMissingRoles(text, namesOwner.test(text));
  if (!isDump || !optionalInDump.test(text)) return text;
  const missing = "undefined_object OR undefined_table OR undefined_function OR invalid_schema_name";
  const block = `BEGIN EXECUTE ${quoteLiteral(text)}; EXCEPTION WHEN ${missing} OR duplicate_schema OR duplicate_object THEN NULL; END`;
  return `DO ${quoteLiteral(block)}`;
}

/** Roles belong to the server, so dumps and migrations use them without creating them. This retries after creating each missing one. */
function creatingMissingRoles(text: string, isOwner: boolean): string {
  const block = `DECLARE missing text; BEGIN LOOP
    BEGIN EXECUTE ${quoteLiteral(text)}; RETURN;
    EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN
      missing := substring(SQLERRM FROM '^role "(.*)" does not exist$');
      IF missing IS NULL THEN RAISE; END IF;
    END;
    EXECUTE format('CREATE ROLE %I${isOwner ? " SUPERUSER" : ""}; CREATE ROLE %I', missing, missing || '${implicitRoleSuffix}');
  END LOOP; END`;
  return `DO ${quoteLiteral(block)}`;
}
