/** Finds the SQLite databases of the process. Native code writes to them, so no request is repeated while one may be in use. */

import fs from "node:fs";
import { areCallsBlocked, attemptRequest } from "../context.ts";
import { loadBuiltin, wrap } from "../hooks.ts";
import { reportUse } from "../link.ts";
import { recordRefusal, refusal } from "./calls.ts";
import { pathOf, saveDatabase } from "./journal.ts";
import { isSealed } from "./seal.ts";

/** From before any test has mocked them. */
const { fstatSync, readdirSync, readlinkSync, readSync } = fs;
const magic = Buffer.from("SQLite format 3\0");
/** What a driver has opened for the current test file. It may be in memory, or be opened again for each request. */
const opened = new Set<string>();
let hasUnknownDriver = false;
let isBuiltinWatched = false;

/** The arguments of node:sqlite, of sqlite3 and of better-sqlite3's native class, or a URI. */
const isReadOnly = ([path, options, , flag]: readonly unknown[]): boolean =>
  Object(options).readOnly === true ||
  (typeof options === "number" && (options & 1) === 1) ||
  flag === true ||
  /^file:.*[?&]mode=ro\b/.test(String(path));

/** Makes the class that opens a database report it. Returns whether that was possible. */
function watchClass(exports: Record<string, unknown>, className: string): boolean {
  const construct = (target: new () => object, args: unknown[], newTarget: new () => object): object => {
    const name = `the SQLite database ${String(args[0] || ":memory:")}`;
    reportUse("sqlite");
    if (areCallsBlocked()) {
      recordRefusal(attemptRequest(), name);
      throw refusal(name, "EACCES");
    }
    opened.add(name);
    const path = pathOf(args[0])?.replace(/^file:(?:\/\/)?([^?]*).*/s, "$1");
    if (isSealed && path && path !== ":memory:" && !isReadOnly(args)) saveDatabase(path);
    return Reflect.construct(target, args, newTarget);
  };
  const original = exports[className];
  return (
    typeof original === "function" && Reflect.set(exports, className, new Proxy(original as new () => object, { construct }))
  );
}

/** An import of a built-in module passes no hook, so it is loaded at once, without its warning that it is experimental. */
function watchBuiltin(): boolean {
  const unmute = wrap(process, "emitWarning", () => {});
  try {
    const sqlite = loadBuiltin<Record<string, unknown>>("node:sqlite");
    // The class has two names.
    return watchClass(sqlite, "DatabaseSync") && Reflect.set(sqlite, "Database", sqlite["DatabaseSync"]);
  } catch {
    // This Node.js was built or started without it.
    return false;
  } finally {
    unmute();
  }
}

export function guardSqlite(): void {
  isBuiltinWatched = isSealed && watchBuiltin();
  wrap<unknown, [{ readonly exports: Record<string, unknown> }, string]>(process, "dlopen", (_, [module, path], call) => {
    const result = call();
    if (/sqlite|libsql/i.test(path.replace(/.*node_modules/s, "")) && !watchClass(module.exports, "Database"))
      hasUnknownDriver = true;
    return result;
  });
}

/** Called when another test file begins. Files that are still open are found by their descriptors. */
export function forgetOpenedDatabases(): void {
  opened.clear();
}

/** Reads through the process's own descriptor. Opening and closing the file would release SQLite's locks. */
function sqliteFileAt(fd: number): string[] {
  try {
    const head = Buffer.alloc(magic.length);
    if (!fstatSync(fd).isFile() || readSync(fd, head, 0, head.length, 0) === 0 || !head.equals(magic)) return [];
  } catch {
    // It is closed by now, or open only for writing.
    return [];
  }
  return [process.platform === "linux" ? `the SQLite database ${readlinkSync(`/dev/fd/${fd}`)}` : "an SQLite database"];
}

export function sqliteStores(): string[] {
  let files: string[];
  try {
    files = readdirSync("/dev/fd").flatMap((fd) => sqliteFileAt(Number(fd)));
  } catch {
    return ["open files that could not be listed"];
  }
  const isBuiltinLoaded = (Reflect.get(process, "moduleLoadList") as string[]).includes("NativeModule sqlite");
  const others = hasUnknownDriver || (isBuiltinLoaded && !isBuiltinWatched) ? ["an SQLite database"] : [];
  const stores = files.length > 0 ? files : [...opened, ...others];
  if (stores.length > 0) reportUse("sqlite");
  return [...new Set(stores)];
}
