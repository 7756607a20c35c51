/** Saves the state of a path before the process changes it, so that the supervisor can restore it. If that fails, so does the change. */

import fs from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { threadId } from "node:worker_threads";
import { currentRequest } from "../context.ts";
import { monotonicMs } from "../hooks.ts";
import { settings } from "../link.ts";
import { refusal } from "./calls.ts";
import { addToJournal, recordBlocked, savedPaths, sharedPath } from "./seal.ts";

/** From before any test has mocked them. */
const { copyFileSync, lstatSync, readdirSync, readlinkSync } = fs;
const realpath = fs.realpathSync.native;

const unrecorded = new RegExp(settings.seal?.unrecorded ?? "");
/** How much of a path has been saved. Its length is enough for a file that is only appended to. */
type Extent = "length" | "content";
/** The paths that have been saved. Attempts have their own, since each is undone by itself. */
const saved = { byAttempt: new Map<string, Extent>(), otherwise: new Map<string, Extent>() };
let copies = 0;

export const forgetAttemptPaths = (): void => saved.byAttempt.clear();

/** Undefined for a descriptor. A URL or a Buffer may come from a sandbox with classes of its own. */
export function pathOf(given: unknown): string | undefined {
  if (typeof given === "string") return given;
  if (ArrayBuffer.isView(given)) return Buffer.from(given.buffer, given.byteOffset, given.byteLength).toString();
  const { protocol, href } = Object(given) as Partial<URL>;
  return protocol === "file:" ? fileURLToPath(href!) : undefined;
}

function orUndefined<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (/^(?:ENOENT|ENOTDIR|ELOOP|ENAMETOOLONG|EINVAL)$/.test((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

/** The absolute path without links in its folders, and with `follows`, also at its end. It need not exist. */
function resolved(path: string, follows: boolean, depth = 0): string {
  const folder = orUndefined(() => realpath(dirname(path))) ?? resolved(dirname(path), true, depth);
  const own = join(folder, basename(path));
  const target = follows && depth < 40 && !unrecorded.test(own) ? orUndefined(() => readlinkSync(own)) : undefined;
  return target === undefined ? own : resolved(isAbsolute(target) ? target : `${folder}/${target}`, true, depth + 1);
}

const statOf = (path: string): fs.BigIntStats | undefined =>
  orUndefined(() => lstatSync(path, { bigint: true, throwIfNoEntry: false }));

function save(path: string, onlyLength = false): void {
  const isOfAttempt = currentRequest()?.isAttempt === true;
  const known = isOfAttempt ? saved.byAttempt : saved.otherwise;
  const isSaved = onlyLength ? known.has(path) : known.get(path) === "content";
  if (isSaved || unrecorded.test(path)) return;
  const stat = statOf(path);
  const common = { path, isOfAttempt };
  if (stat === undefined) {
    if (statOf(dirname(path)) === undefined) save(dirname(path));
    addToJournal({ ...common, kind: "absent" });
  } else {
    const [mode, mtimeMs] = [Number(stat.mode) & 0o7777, Number(stat.mtimeNs) / 1e6];
    if (stat.isSymbolicLink()) addToJournal({ ...common, kind: "link", target: readlinkSync(path) });
    else if (stat.isDirectory()) addToJournal({ ...common, kind: "folder", mode });
    else if (!stat.isFile()) return;
    else if (onlyLength) addToJournal({ ...common, kind: "length", size: Number(stat.size), mtimeMs, inode: String(stat.ino) });
    else {
      const copy = `copy-${process.pid}-${threadId}-${monotonicMs()}-${++copies}`;
      copyFileSync(path, sharedPath(copy), fs.constants.COPYFILE_FICLONE);
      addToJournal({ ...common, kind: "file", copy, mode, mtimeMs, inode: String(stat.ino) });
    }
  }
  known.set(path, onlyLength && stat?.isFile() ? "length" : "content");
}

/**
 * Before a change to the file to which `path` leads.
 * @throws for a named pipe, whose data cannot be taken back, and for a file with further names, which are unknown
 */
export function saveContent(path: string, onlyLength = false): void {
  const real = resolved(path, true);
  const stat = unrecorded.test(real) ? undefined : statOf(real);
  if (stat !== undefined && (stat.isFIFO() || (stat.isFile() && stat.nlink > 1n))) {
    recordBlocked(`the ${stat.isFIFO() ? "pipe" : "hard link"} ${real}`);
    throw refusal(real, "EACCES");
  }
  save(real, onlyLength);
}

/** Whether something has this name, if only a link that leads nowhere. */
export const exists = (path: string): boolean => statOf(path) !== undefined;

/** Before `path` itself is created or removed. */
export const saveName = (path: string): void => save(resolved(path, false));

/** Before a change to `path` and everything below it, or with `to`, before all that is moved or copied there. */
export function saveTree(path: string, to = path, saveOne = saveName): void {
  saveOne(to);
  if (statOf(path)?.isDirectory() === true && !unrecorded.test(resolved(to, false)))
    for (const name of readdirSync(path)) saveTree(`${path}/${name}`, `${to}/${name}`, saveOne);
}

/** After a folder has been created under a name that was not known before. */
export function saveAsAbsent(path: string): void {
  const real = resolved(path, false);
  if (!unrecorded.test(real)) addToJournal({ kind: "absent", path: real, isOfAttempt: currentRequest()?.isAttempt === true });
}

/** Before a change through a descriptor, which may be one that was opened for appending. */
export function saveAppendedFiles(): void {
  for (const [path, extent] of [...saved.otherwise, ...saved.byAttempt]) if (extent === "length") save(path);
}

/**
 * Before native code opens an SQLite database for writing.
 * @throws unless the run has created it, because another process may use it, and it could then not be restored
 */
export function saveDatabase(path: string): void {
  const real = resolved(path, true);
  if (unrecorded.test(real)) return;
  if ((statOf(real)?.size ?? 0n) > 0n && !savedPaths().some((one) => one.path === real && one.kind === "absent")) {
    recordBlocked(`the SQLite database ${real}`);
    throw refusal(real, "EACCES");
  }
  for (const ending of ["", "-wal", "-shm", "-journal"]) save(real + ending);
  // Only the first entry of a path is restored. This one shows later calls that an empty or removed database has been created again.
  saveAsAbsent(real);
}
