/**
 * Temporary folders that last at most as long as their process. A worker thread that is terminated cannot remove its folders, so the main
 * thread does at its exit. A process that is killed cannot remove them either, so the next process does.
 */

import { createHash } from "node:crypto";
import { lstatSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { isMainThread } from "node:worker_threads";

/** The results of `makeProcessFolder` in this thread. */
const own: string[] = [];
let cleansUp = false;

function pidNamespace(): string {
  try {
    return readlinkSync("/proc/self/ns/pid");
  } catch {
    return "";
  }
}

/** The id of the owner follows it. Machines and containers may share a folder, and an id means something only where it was given. */
export function processFolderPrefix(): string {
  return `seedquake-own-${createHash("sha256").update(`${hostname()} ${pidNamespace()}`).digest("hex").slice(0, 8)}-`;
}

function hasEnded(pid: number): boolean {
  try {
    return !process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** Removes this user's folders in `parent` whose process has ended, or is ending. */
export function removeAbandonedFolders(parent: string, isAbandoned = hasEnded): void {
  const prefix = processFolderPrefix();
  try {
    for (const name of readdirSync(parent)) {
      const pid = name.startsWith(prefix) ? /^(\d+)-\w{6}$/.exec(name.slice(prefix.length))?.[1] : undefined;
      if (pid === undefined || !isAbandoned(Number(pid))) continue;
      const status = lstatSync(join(parent, name), { throwIfNoEntry: false });
      if (status?.isDirectory() === true && status.uid === (process.getuid?.() ?? status.uid))
        rmSync(join(parent, name), { recursive: true, force: true });
    }
  } catch {
    // Another process may be removing them too, and no command depends on it.
  }
}

/** The main thread must call this before it starts a worker that may make folders. */
export function cleanUpAtExit(): void {
  if (cleansUp) return;
  cleansUp = true;
  const parent = tmpdir();
  removeAbandonedFolders(parent);
  process.on("exit", () => {
    for (const path of own) rmSync(path, { recursive: true, force: true });
    if (isMainThread) removeAbandonedFolders(parent, (pid) => pid === process.pid);
  });
}

/** Makes a folder that its caller should remove, and returns its path. */
export function makeScratchFolder(): string {
  cleanUpAtExit();
  return mkdtempSync(join(tmpdir(), `${processFolderPrefix()}${process.pid}-`));
}

/** Makes a folder that is removed when this thread ends, and returns its path. */
export function makeProcessFolder(): string {
  own.push(makeScratchFolder());
  return own.at(-1)!;
}
