/** Selects and orders the SQL files of a folder as the migration tool that owns the folder does. The tool is recognised by its files. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { MigrationError, type SqlScript } from "./sql-script.ts";

/** A file of SQL. It is applied unless it has a reason to be skipped. */
export interface MigrationFile {
  readonly path: string;
  readonly skipped?: string;
}

const undo = "undo migration";
const undoFolder = /^(?:downs?|undo|reverts?|rollbacks?)$/i;

/** A file, or every `.sql` file in and below a folder, in the order of application. @throws MigrationError */
export function migrationFiles(path: string): MigrationFile[] {
  if (!statSync(path).isDirectory()) return [{ path }];
  const entries = entriesOf(path);
  return (
    fromManifest(path) ??
    flywayFiles(path, entries) ??
    entries.flatMap((one): MigrationFile[] => {
      if (!statSync(one).isDirectory()) return [isUndo(one, entries) ? { path: one, skipped: undo } : { path: one }];
      return undoFolder.test(basename(one)) ? sqlBelow(one).map((file) => ({ path: file, skipped: undo })) : migrationFiles(one);
    })
  );
}

/** The SQL files and folders in a folder, by version and then by name. */
function entriesOf(folder: string): string[] {
  const dotted = (name: string): string => /^v?(\d+(?:\.\d+)*)/i.exec(name)?.[1] ?? "";
  const padded = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, "0"));
  // The space sorts before a dot, so that 1_a precedes 1.1_b.
  const sortKey = (name: string): string => padded(dotted(name) === "" ? name : name.replace(dotted(name), "$& "));
  return readdirSync(folder)
    .filter((name) => name !== "node_modules" && !name.startsWith("."))
    .sort((a, b) => compare(sortKey(a), sortKey(b)))
    .map((name) => join(folder, name))
    .filter((path) => /\.sql$/i.test(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true);
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

function sqlBelow(path: string): string[] {
  return statSync(path).isDirectory() ? entriesOf(path).flatMap(sqlBelow) : [path];
}

/**
 * `1.down.sql`, `down.sql` and postgrator's `1.undo.users.sql` are always undo migrations. Elsewhere in a name, "down" may be an ordinary
 * word, as in `2_lock_down.sql`, so the migration that it reverts must exist.
 */
function isUndo(path: string, siblings: readonly string[]): boolean {
  const stemOf = (file: string): string => basename(file).toLowerCase().slice(0, -".sql".length);
  const stem = stemOf(path);
  if (/(?:^|\.)(?:down|undo|rollback|revert)$|^[\d.]+\.undo\./.test(stem)) return true;
  const word = /(?:^|[._-]+)(?:down|undo|rollback|revert)(?=$|[._-])/g;
  const others = siblings.filter((one) => one !== path).map(stemOf);
  const versionOf = (name: string): string | undefined => /^v?\d+(?:[._-]\d+)*/.exec(name)?.[0];
  return [...stem.matchAll(word)].some(({ 0: found, index }) => {
    const [before, after] = [stem.slice(0, index), stem.slice(index + found.length)];
    const forward = [found.replace(/[a-z]+/, "up"), found.replace(/[a-z]+/, "do"), ""];
    if (forward.some((one) => others.includes((before + one + after).replace(/^[._-]+/, "")))) return true;
    const isForward = (one: string): boolean => versionOf(one) === versionOf(stem) && /[._-](?:up|do)$/.test(one);
    return after === "" && versionOf(stem) !== undefined && others.some(isForward);
  });
}

/** drizzle and Sqitch list their migrations in a file, and Prisma reads one file of each folder. */
function fromManifest(folder: string): MigrationFile[] | undefined {
  const only = (manifest: string, names: readonly string[], skipped: string): MigrationFile[] => {
    const paths = names.map((name) => join(folder, `${name}.sql`));
    const missing = paths.find((path) => !existsSync(path));
    if (missing !== undefined) throw new MigrationError(`${manifest}: it lists ${missing}, and there is no such file`);
    const others = sqlBelow(folder).filter((path) => !paths.includes(path));
    return [...paths.map((path) => ({ path })), ...others.map((path) => ({ path, skipped }))];
  };
  const [journal, plan] = [join(folder, "meta", "_journal.json"), join(folder, "sqitch.plan")];
  if (existsSync(journal)) return only(journal, tagsOf(journal), "not in drizzle's journal");
  if (existsSync(plan)) {
    const lines = [...readFileSync(plan, "utf8").matchAll(/^[ \t]*\+?([^\s%#]\S*)/gm)].map(([, name]) => name!);
    // A change that is reworked later keeps its earlier script under the name of the last tag before the rework.
    const scripts = lines.flatMap((name, i) => {
      const rework = lines.indexOf(name, i + 1);
      const tag = rework < 0 ? "" : (lines.slice(i, rework).findLast((one) => one.startsWith("@")) ?? "");
      return name.startsWith("@") ? [] : [`deploy/${name}${tag}`];
    });
    return only(plan, scripts, "not deployed by sqitch.plan");
  }
  const isPrisma = existsSync(join(folder, "migration.sql")) && existsSync(join(folder, "..", "migration_lock.toml"));
  return isPrisma ? only(folder, ["migration"], "Prisma applies only migration.sql") : undefined;
}

function tagsOf(journal: string): string[] {
  try {
    return (JSON.parse(readFileSync(journal, "utf8")) as { entries: { tag: string }[] }).entries.map(({ tag }) => tag);
  } catch (error) {
    throw new MigrationError(`${journal}: expected drizzle's journal with a list of "entries": ${(error as Error).message}`);
  }
}

const flywayName = /^(?:([VUB])(\d+(?:[._]\d+)*)(?:__.*)?|R__.*)\.sql$/;
const flywayCallback = /^((?:before|after)[A-Z][A-Za-z]*)(?:__.*)?\.sql$/;

/** Flyway takes the values of placeholders from its command line and environment. Left in a string, one would be stored as it is. */
export function refusePlaceholders(path: string, { statements }: SqlScript): void {
  if (!flywayName.test(basename(path)) && !flywayCallback.test(basename(path))) return;
  const config = existsSync(`${path}.conf`) ? readFileSync(`${path}.conf`, "utf8") : "";
  if (/^\s*placeholderReplacement\s*=\s*false\s*$/m.test(config)) return;
  for (const { text, file, line } of statements) {
    const found = /\$\{[\w.:-]+\}/.exec(text);
    if (found === null) continue;
    throw new MigrationError(
      `${file}:${line + text.slice(0, found.index).split("\n").length - 1}: Flyway's placeholder ${found[0]} is not supported; list a copy of the migrations that has the values, or the output of pg_dump. If it is plain text, write placeholderReplacement=false in ${basename(path)}.conf`,
    );
  }
}

/** Flyway orders by version across subfolders, starts from the latest baseline, and then applies repeatable migrations by description. */
function flywayFiles(folder: string, entries: readonly string[]): MigrationFile[] | undefined {
  const isVersioned = (path: string): boolean => /^[VB]\d[\d._]*__/.test(basename(path));
  const isKnown = (path: string): boolean => flywayName.test(basename(path)) || flywayCallback.test(basename(path));
  const all = sqlBelow(folder);
  // If all of Flyway's files are in one subfolder, that is its location, and files beside it belong to something else.
  const holders = entries.filter((entry) => sqlBelow(entry).some(isKnown));
  const isLocation = entries.some(isVersioned) || holders.length > 1 || all.every(isKnown);
  if (!all.some(isVersioned) || !isLocation) return undefined;
  const versionOf = (path: string): string =>
    flywayName
      .exec(basename(path))![2]!
      .split(/[._]/)
      .map((part) => part.padStart(20, "0"))
      .join(".")
      .replace(/(?:\.0+)+$/, "");
  const withPrefix = (prefix: string): string[] =>
    all.filter((path) => flywayName.exec(basename(path))?.[1] === prefix).sort((a, b) => compare(versionOf(a), versionOf(b)));
  const descriptionOf = (path: string): string => basename(path, ".sql").replaceAll("_", " ");
  const byDescription = (paths: string[]): string[] => paths.sort((a, b) => compare(descriptionOf(a), descriptionOf(b)));
  const callbacks = (event: string): string[] =>
    byDescription(all.filter((path) => flywayCallback.exec(basename(path))?.[1] === event));
  const baseline = withPrefix("B").slice(-1);
  const versioned = withPrefix("V").filter((path) => baseline.every((base) => versionOf(path) > versionOf(base)));
  const repeatable = byDescription(all.filter((path) => basename(path).startsWith("R__")));
  const applied = [
    ...callbacks("beforeMigrate"),
    ...[...baseline, ...versioned, ...repeatable].flatMap((path) => [
      ...callbacks("beforeEachMigrate"),
      path,
      ...callbacks("afterEachMigrate"),
    ]),
    ...callbacks("afterMigrateApplied"),
    ...callbacks("afterMigrate"),
  ];
  const reasonFor = (path: string): string => {
    const prefix = flywayName.exec(basename(path))?.[1];
    return prefix === "U" ? undo : prefix === undefined ? "not applied by `flyway migrate`" : "replaced by a baseline migration";
  };
  const others = all.filter((path) => !applied.includes(path));
  return [...applied.map((path) => ({ path })), ...others.map((path) => ({ path, skipped: reasonFor(path) }))];
}
