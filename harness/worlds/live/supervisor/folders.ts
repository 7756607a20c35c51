/** Fills the folder of a node under Node with a copy of its program, so that whatever it writes beside its code stays in the run. */

import { copyFileSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { AppFiles, Entry } from "../orders.ts";

/** Returns the file to start. The copy of the project is `folder`/app. */
export function copyProgram({ main, files, empty = [], translated }: Entry, { root, kept }: AppFiles, folder: string): string {
  const home = join(folder, "app");
  const copy = (from: string, to: string): void => {
    mkdirSync(dirname(to), { recursive: true });
    copyFileSync(from, to);
  };
  const link = (from: string, into: string): void => {
    const [packages, place] = [join(from, "node_modules"), join(into, "node_modules")];
    if (existsSync(packages) && !existsSync(place)) symlinkSync(packages, place);
  };
  for (const path of empty) {
    mkdirSync(join(home, path.endsWith("/") ? path : dirname(path)), { recursive: true });
    if (!path.endsWith("/")) writeFileSync(join(home, path), "");
  }
  for (const file of files) {
    copy(join(root, file), join(home, file));
    for (let near = dirname(file); near !== "."; near = dirname(near)) link(join(root, near), join(home, near));
  }
  link(root, home);
  // A workspace keeps packages above its projects.
  for (let above = root; above !== dirname(above); above = dirname(above)) link(dirname(above), folder);
  if (translated !== undefined) copy(join(kept, translated), join(home, main));
  return resolve(home, main);
}
