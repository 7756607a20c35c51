/** Chooses the files beside a program that are put on its simulated disk. */

import { accessSync, constants, readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { isEnvFile } from "../common/env-files.ts";

const maxFiles = 1_000;
const maxBytes = 128 * 2 ** 20;

/**
 * The files in the program's folder, and those in the subfolders that `code` names. Other subfolders are left out because they may
 * be large or change with every campaign, as the reports do. Hidden files and env files may hold secrets.
 */
export function filesBeside(program: string, code: string): string[] {
  const top = dirname(program);
  const folders = [top];
  const files: string[] = [];
  let bytes = 0;
  // The limit on folders also ends a cycle of symbolic links.
  for (let i = 0; i < Math.min(folders.length, maxFiles); i++) {
    for (const name of readdirSync(folders[i]!).sort()) {
      const path = join(folders[i]!, name);
      if (name.startsWith(".") || name === "node_modules" || isEnvFile(path)) continue;
      const found = readableStats(path);
      if (found?.isDirectory() === true && (i > 0 || isNamedIn(code, name))) folders.push(path);
      if (found?.isFile() !== true || bytes + found.size > maxBytes || files.length === maxFiles) continue;
      bytes += found.size;
      files.push(path);
    }
  }
  return files;
}

/**
 * The files and subfolders of a Go package that its sources name, as paths from its folder. A node's data lies in the same place, so any
 * other file could confuse a program that lists it.
 */
export function filesOfPackage(directory: string): string[] {
  const sources = readdirSync(directory).filter((name) => name.endsWith(".go") && !name.endsWith("_test.go"));
  // Without comments and imports, which name the folders of other packages.
  const code = sources
    .map((name) => readFileSync(join(directory, name), "utf8").replace(/^\s*\/\/.*$|^import\s*\([^)]*\)|^import .*$/gm, ""))
    .join("\n");
  return filesBeside(join(directory, "main.go"), code)
    .map((path) => relative(directory, path).replaceAll(sep, "/"))
    .filter((path) => !path.endsWith(".go") && (path.includes("/") || isNamedIn(code, path)));
}

/** Whether the name is a string in the code, or a component of a path there. */
function isNamedIn(code: string, name: string): boolean {
  return new RegExp(`["'\`/]${RegExp.escape(name)}["'\`/\\\\]`).test(code);
}

function readableStats(path: string): Stats | undefined {
  try {
    accessSync(path, constants.R_OK);
    return statSync(path);
  } catch {
    return undefined;
  }
}
