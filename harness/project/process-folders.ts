/** Temporary folders that last as long as their process. A process that is killed cannot remove its own, so the next one does. */

import { createHash } from "node:crypto";
import { lstatSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";

const own: string[] = [];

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

/** Removes this user's folders in `parent` whose process has ended. */
export function removeAbandonedFolders(parent: string): void {
  const prefix = processFolderPrefix();
  try {
    for (const name of readdirSync(parent)) {
      const pid = name.startsWith(prefix) ? /^(\d+)-\w{6}$/.exec(name.slice(prefix.length))?.[1] : undefined;
      if (pid === undefined || !hasEnded(Number(pid))) continue;
      const status = lstatSync(join(parent, name), { throwIfNoEntry: false });
      if (status?.isDirectory() === true && status.uid === (process.getuid?.() ?? status.uid))
        rmSync(join(parent, name), { recursive: true, force: true });
    }
  } catch {
    // Another process may be removing them too, and no command depends on it.
  }
}

/** Makes a folder that is removed when this process ends, and returns its path. */
export function makeProcessFolder(): string {
  if (own.length === 0) {
    removeAbandonedFolders(tmpdir());
    process.on("exit", () => own.forEach((path) => void rmSync(path, { recursive: true, force: true })));
  }
  const folder = mkdtempSync(join(tmpdir(), `${processFolderPrefix()}${process.pid}-`));
  own.push(folder);
  return folder;
}
