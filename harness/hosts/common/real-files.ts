/**
 * Notices when a real file that runs depend on changes during a command. Each thread keeps what it has read, while its stubs map the
 * file itself, so a rebuild would mix two builds in one process or in one campaign.
 */

import { lstatSync, realpathSync, type Stats } from "node:fs";
import { relative } from "node:path";
import { CannotHostError } from "../../sim/contract/violation.ts";
import { orElse } from "../../text/or-else.ts";
import { isWithin } from "./paths.ts";
import { threadData } from "./thread-data.ts";

/** What changes with the contents of a file. Plain data. */
export type FileVersion = Pick<Stats, "ino" | "size" | "mtimeMs" | "ctimeMs" | "nlink">;

const loadedKey = "when the latest app was loaded";
const ownKey = "the folders that this command has written";

/** By path. Undefined for a file that was missing. */
const watched = new Map<string, FileVersion | undefined>();
let watchedSinceMs: number | undefined;
/** A file that had already changed when this thread first saw it. */
let changedEarlier: string | undefined;

/** Undefined if the path is missing or cannot be reached. */
export function statusOfReal(path: string): Stats | undefined {
  return orElse(() => lstatSync(path, { throwIfNoEntry: false }), undefined);
}

/** The modes of a checkout depend on the umask. Only a private file keeps its own, as servers require of a key. */
export function modeOfCopy(status: Stats): number {
  if (status.isDirectory()) return (status.mode & 0o077) === 0 ? 0o700 : 0o755;
  if ((status.mode & 0o077) === 0) return status.mode & 0o700;
  return (status.mode & 0o100) === 0 ? 0o644 : 0o755;
}

/** Call it on the main thread when an app has been loaded. Its files must not change from then on. */
export function markFilesLoaded(): void {
  // File times have fractions of a millisecond.
  threadData.set(loadedKey, Date.now() + 1);
}

/** Call it on the main thread for a folder of built programs. They are written after their app was loaded, and a program may read itself. */
export function markOwnFolder(folder: string): void {
  threadData.set(ownKey, [...ownFolders(), folder, realpathSync(folder)]);
}

function ownFolders(): readonly string[] {
  return (threadData.get(ownKey) as readonly string[] | undefined) ?? [];
}

/** Stops watching, until the next app is loaded. */
export function forgetLoadedFiles(): void {
  threadData.set(loadedKey, undefined);
}

/** The time of `markFilesLoaded`. What was read for an earlier one is out of date. */
export function filesLoadedMs(): number | undefined {
  const loadedMs = threadData.get(loadedKey) as number | undefined;
  if (loadedMs !== watchedSinceMs) {
    watched.clear();
    changedEarlier = undefined;
    watchedSinceMs = loadedMs;
  }
  return loadedMs;
}

/** The fields of a status that `watchFile` compares. */
export function versionOf({ ino, size, mtimeMs, ctimeMs, nlink }: FileVersion): FileVersion {
  return { ino, size, mtimeMs, ctimeMs, nlink };
}

/** A tool may restore the mtime, but not the ctime. That also changes with each hard link, which package managers make all the time. */
function isSameVersion(a: FileVersion | undefined, b: FileVersion | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.ino === b.ino && a.size === b.size && a.mtimeMs === b.mtimeMs && (a.ctimeMs === b.ctimeMs || a.nlink + b.nlink > 2);
}

/** Records that runs depend on this version of a file, or on its absence. */
export function watchFile(path: string, version: FileVersion | undefined): void {
  const loadedMs = filesLoadedMs();
  if (loadedMs === undefined || watched.has(path) || ownFolders().some((folder) => isWithin(path, folder))) return;
  watched.set(path, version && versionOf(version));
  const changedMs = version === undefined ? 0 : version.nlink > 1 ? version.mtimeMs : version.ctimeMs;
  // Another thread may have read the earlier version. A time in the future comes from another computer's clock.
  if (changedMs > loadedMs && changedMs <= Date.now() + 1) changedEarlier ??= path;
}

function hasChanged(path: string): boolean {
  if (!watched.has(path)) return false;
  const status = statusOfReal(path);
  return !isSameVersion(watched.get(path), status?.isFile() === true ? status : undefined);
}

function describeChange(path: string): string {
  const shown = isWithin(path, process.cwd()) ? relative(process.cwd(), path) : path;
  return `the file ${shown} has changed since the command began; run it again`;
}

/** @throws CannotHostError if a watched file has changed */
export function checkUnchanged(path: string): void {
  if (path === changedEarlier || hasChanged(path)) throw new CannotHostError(describeChange(path));
}

/**
 * A sentence about a watched file that has changed; undefined if none has. Programs look for many files that they can do without, so one
 * that has appeared counts only if the run `hasFailed`.
 */
export function findChange(hasFailed = false): string | undefined {
  filesLoadedMs();
  const path =
    changedEarlier ?? [...watched].find(([one, version]) => (hasFailed || version !== undefined) && hasChanged(one))?.[0];
  return path && describeChange(path);
}
