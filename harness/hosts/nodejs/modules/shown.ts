/** Finds the files that are put on a program's simulated disk although its role does not list them. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { reportPaths } from "../../common/inputs.ts";
import type { Outline } from "./outline.ts";

/** A larger file is left out, and so is the rest of a project with more files. The role can list them. */
const maxBytes = 200_000;
const maxFiles = 3_000;

const isCode = /(?<!\.d|\.test|\.spec|-spec|\.app|\.workload)\.[cm]?[jt]sx?$/;
/** SQL with drizzle's list of it, templates, schemas and scripts for Redis: texts that belong to the code. */
const isWithCode =
  /\.(?:sql|ejs|pug|hbs|handlebars|mustache|njk|liquid|eta|edge|graphql|gql|proto|lua)$|[\\/]meta[\\/]_journal\.json$/;
const isAside = /^(?:\..*|node_modules|tests?|__tests__|e2e|docs?|examples?|coverage)$/i;
/** Deeper in a project, the other names may be those of features, as in routes/docs. */
const isAlwaysAside = /^(?:\..*|node_modules|__tests__)$/;

const isSmall = (file: string): boolean =>
  file.endsWith(".wasm") || (statSync(file, { throwIfNoEntry: false })?.size ?? 0) <= maxBytes;

/** The files below a folder, the upper ones first. */
function* filesBelow(top: string, enters: (folder: string, name: string) => boolean): Generator<string> {
  const folders = [top];
  for (const folder of folders) {
    for (const entry of readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const { name } = entry;
      const path = join(folder, name);
      const kind = entry.isSymbolicLink() ? statSync(path, { throwIfNoEntry: false }) : entry;
      if (kind?.isFile() === true) yield path;
      else if (kind?.isDirectory() === true && path.length < 1_000 && enters(path, name)) folders.push(path);
    }
  }
}

/**
 * The project's code, SQL and templates, so that a program finds its migrations, plugins, entities and routes by listing folders. Data and settings
 * are left out: they may hold secrets, or the state of earlier runs on the real machine.
 */
export function codeOfProject(root: string, [entry, from]: readonly [entry: string, from: string]): string[] {
  const enters = (folder: string, name: string): boolean =>
    entry.startsWith(folder + sep) ||
    (!(folder === join(root, name) ? isAside : isAlwaysAside).test(name) &&
      folder !== from &&
      !existsSync(join(folder, "package.json")));
  const found: string[] = [];
  let visited = 0;
  for (const file of existsSync(join(root, "package.json")) ? filesBelow(root, enters) : []) {
    if ((isCode.test(file) || isWithCode.test(file)) && isSmall(file)) found.push(file);
    if (found.length === maxFiles || ++visited === 10 * maxFiles) break;
  }
  reportPaths(found);
  reportPaths([root], { pattern: `${isCode.source}|${isWithCode.source}|\\.json$`, mayBeUntracked: true });
  return found;
}

const isNoData = /\.(?:[cm]?[jt]sx?|map|md|markdown|node|flow)$/i;

/** The folder of the installed package that has this file. */
export const packageFolderOf = (file: string): string | undefined =>
  /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/.exec(file)?.[0];

/**
 * The data files of a package, of any size. A linked package, as in a workspace, is a working folder like the project. So it shows only
 * WebAssembly and the texts that belong to code.
 */
export function dataOfPackage(folder: string): string[] {
  const isInstalled = packageFolderOf(join(folder, "package.json")) === folder;
  const found: string[] = [];
  let visited = 0;
  for (const file of filesBelow(folder, (_folder, name) => !(isInstalled ? isAlwaysAside : isAside).test(name))) {
    if (isInstalled ? !isNoData.test(file) : isWithCode.test(file) || file.endsWith(".wasm")) found.push(file);
    if (++visited === 10 * maxFiles) break;
  }
  return found;
}

/**
 * What packages may read at run time. Each has its package.json. One that knows its own place has its templates, tables and WebAssembly too,
 * and the code beside a file that lists a folder.
 */
export function filesOfPackages(outlines: readonly Outline[]): string[] {
  const found = new Set<string>();
  const searching = new Set<string>();
  const enters = (_folder: string, name: string): boolean => !isAside.test(name);
  for (const { file, traits } of outlines) {
    const folder = packageFolderOf(file);
    if (folder === undefined) continue;
    found.add(join(folder, "package.json"));
    if (!traits.includes("knows its place")) continue;
    searching.add(folder);
    if (!traits.includes("lists its folder")) continue;
    for (const one of filesBelow(dirname(file), enters)) if (isCode.test(one) && isSmall(one)) found.add(one);
  }
  for (const folder of [...searching].sort())
    for (const one of filesBelow(folder, enters)) if (!isNoData.test(one) && isSmall(one)) found.add(one);
  return [...found].filter((one) => !one.endsWith("package.json") || existsSync(one));
}
