/** Compares paths of the real machine. */

import { accessSync, constants, realpathSync, statSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join, sep } from "node:path";
import { orElse } from "../../text/or-else.ts";

const isBelow = (path: string, folder: string, separator: string): boolean =>
  path.startsWith(folder.endsWith(separator) ? folder : folder + separator);

export const isWithin = (path: string, folder: string): boolean =>
  path === folder || isBelow(path, folder, "/") || (sep !== "/" && isBelow(path, folder, sep));

/** The path and the folders above it, without the root. */
export const ancestorsOf = (path: string): string[] => (path === dirname(path) ? [] : [path, ...ancestorsOf(dirname(path))]);

/** Undefined if nothing is there. */
export function realPathOf(path: string): string | undefined {
  return orElse(() => realpathSync.native(path), undefined);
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

export function isExecutableFile(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
