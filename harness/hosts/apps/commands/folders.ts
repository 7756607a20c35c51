/** The field `commands` of a role: a real folder of test commands, which its nodes may read. */

import { readdirSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { findExecutable } from "../../executables/files/locate.ts";

const known = new Map<string, readonly string[]>();

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** The programs in the folder and in its subfolders, whose interpreters must be visible too. Paths count from the folder `from`. */
export function programsIn(folder: string, from: string): readonly string[] {
  const key = JSON.stringify([folder, from]);
  const entriesOf = (path: string): string[] =>
    isFolder(resolve(from, path))
      ? readdirSync(resolve(from, path))
          .sort()
          .map((name) => `${path}/${name}`)
      : [path];
  if (!known.has(key))
    known.set(
      key,
      entriesOf(folder)
        .flatMap(entriesOf)
        .filter((path) => findExecutable(path, from) !== undefined),
    );
  return known.get(key)!;
}
