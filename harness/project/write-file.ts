/** Writes the user's files: whole or not at all, through links, with their old mode, and without touching any other file. */

import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, isAbsolute, join, sep } from "node:path";
import { lockSync } from "proper-lockfile";
import { sync as writeAtomically } from "write-file-atomic";
import { CodedError } from "../codes.ts";

/** A file cannot be written. The message is a whole sentence for the user. */
export class WriteError extends CodedError {}

/** A lock is held for milliseconds. One that is older than this was left by a process that was killed. */
const staleLockMs = 10_000;
const lockTimeoutMs = 3 * staleLockMs;
const lockPollMs = 20;

const reasons: Readonly<Record<string, string>> = {
  EACCES: "permission is denied",
  EPERM: "the operation is not permitted",
  EROFS: "the file system is read-only",
  ENOSPC: "no space is left on the device",
  EDQUOT: "the disk quota is exceeded",
  ENOENT: "its folder does not exist",
  ENOTDIR: "a part of the path is a file, where a folder was expected",
  EEXIST: "it is a file, where a folder was expected",
  EISDIR: "it is a folder, where a file was expected",
  ENAMETOOLONG: "the path is too long",
  ELOOP: "its links form a loop",
  ELOCKED: "another process has kept it locked",
};

/** Why the file system has refused a write, as a clause. The result is undefined for any other error. */
export function writeFailureOf(error: unknown): string | undefined {
  if (!(error instanceof Error) || !("code" in error)) return undefined;
  const code = String(error.code);
  return reasons[code] ?? ("syscall" in error ? `the system reported ${code}` : undefined);
}

function cannotWrite(path: string, why: string): WriteError {
  return new WriteError(`${path}: this file cannot be written: ${why}; correct that, and run the command again`, "cannot-write");
}

function explained<Result>(path: string, action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    const why = writeFailureOf(error);
    throw why === undefined ? error : cannotWrite(path, why);
  }
}

/** The path without links. The file need not exist, and neither need the target of a link. */
function realPathOf(path: string): string {
  // This throws if the links form a loop.
  if (statSync(path, { throwIfNoEntry: false }) !== undefined) return realpathSync.native(path);
  const folder = realpathSync.native(dirname(path));
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return join(folder, basename(path));
  const target = readlinkSync(path);
  // `join` would cancel a ".." against a part that is a link.
  return realPathOf(isAbsolute(target) ? target : `${folder}${sep}${target}`);
}

/**
 * Creates or replaces a file. A reader sees either the old contents or the new ones. A link stays, and its target is written.
 * @throws WriteError if the file is read-only for this user or cannot be written. The file is then unchanged.
 */
export function writeUserFile(path: string, contents: string | Uint8Array): void {
  explained(path, () => {
    const old = statSync(path, { throwIfNoEntry: false });
    // A device or a pipe, such as /dev/stdout, must not be replaced by a file.
    if (old?.isFile() === false) return writeFileSync(path, contents);
    // A rename would ignore that the file is read-only.
    if (old !== undefined) accessSync(path, constants.W_OK);
    // The library's own write does not notice when a full disk takes only a part of the contents.
    writeAtomically(realPathOf(path), "", { tmpfileCreated: (temporary) => writeFileSync(temporary, contents) });
  });
}

/**
 * Reads, changes and writes a file under a lock, so that two commands at once both take effect. `change` gets the present text, which is
 * undefined if there is no file, and returns the new text. It must be quick. If it throws, the file is unchanged.
 * @throws WriteError
 */
export function updateFile(path: string, change: (text: string | undefined) => string): void {
  const release = explained(path, () => lock(realPathOf(path)));
  try {
    const before = explained(path, () => (existsSync(path) ? readFileSync(path, "utf8") : undefined));
    const after = change(before);
    if (after !== before) writeUserFile(path, after);
  } finally {
    release();
  }
}

/** Waits for the lock, and returns the function that releases it. */
function lock(realPath: string): () => void {
  // The library's default name, with ".lock" appended, may be a file of the user's.
  const lockfilePath = join(dirname(realPath), `.${basename(realPath)}.seedquake-lock`);
  for (let waitedMs = 0; ; waitedMs += lockPollMs) {
    try {
      return lockSync(realPath, { realpath: false, lockfilePath, stale: staleLockMs });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ELOCKED" || waitedMs >= lockTimeoutMs) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, lockPollMs);
    }
  }
}
