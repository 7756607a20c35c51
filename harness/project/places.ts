/** Checks that a path in a scenario file leads to an allowed location. */

import { readdirSync, statSync } from "node:fs";
import { basename, dirname, relative, resolve, sep } from "node:path";

/**
 * Absolute paths, in the order in which they are tried. A path is relative to the file. In a counterexample it is relative to the working
 * directory of the command that found it. So it is in a regression that was saved before 0.4.0, which lies two folders below that directory.
 */
export function placesOf(scenarioFile: string, written: string): string[] {
  const folder = resolve(dirname(scenarioFile));
  const savedFrom = basename(folder) === "regressions" ? [resolve(folder, "../..")] : [];
  return [...new Set([folder, process.cwd(), ...savedFrom].map((base) => resolve(base, pathOfName(written))))];
}

/** Whether a place is a file or a Go package. Any other folder is no match: `./` exists wherever a counterexample lies. */
export function hasCode(place: string): boolean {
  const stats = statSync(place, { throwIfNoEntry: false });
  return stats !== undefined && (!stats.isDirectory() || readdirSync(place).some((name) => name.endsWith(".go")));
}

/** From the working directory, whatever the scenario's folder: the same file has one name. */
export function canonical(path: string): string {
  const near = relative(process.cwd(), path).replaceAll("\\", "/");
  return near.startsWith("../") ? near : `./${near}`;
}

/** The path that a canonical name stands for. On Windows no relative path leads to another drive, so such a name begins like "./D:/". */
export const pathOfName = (name: string): string => (sep === "\\" ? name.replace(/^\.\/(?=[a-z]:\/)/i, "") : name);
