/** Compares paths of the real machine. */

import { realpathSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";

export const isWithin = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith("/") ? folder : `${folder}/`);

/** The path and the folders above it, without the root. */
export const ancestorsOf = (path: string): string[] => (path === dirname(path) ? [] : [path, ...ancestorsOf(dirname(path))]);

/** Undefined if nothing is there. */
export function realPathOf(path: string): string | undefined {
  try {
    return realpathSync.native(path);
  } catch {
    return undefined;
  }
}

/** Whether this folder holds far more than one project or toolchain, as the home folder does. */
export function isTooWide(folder: string): boolean {
  const wide = [
    join(homedir(), ".local/share"),
    tmpdir(),
    "/tmp",
    "/var/tmp",
    "/var/lib",
    "/var/run",
    "/run",
    "/home",
    "/dev",
    "/proc",
  ];
  return wide.some((one) => isWithin(one, folder) || isWithin(realPathOf(one) ?? one, folder));
}

/** The folders to which this process writes reports. They are no part of the project. */
export const reportFolders = new Set<string>();
