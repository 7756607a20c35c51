/** The files that a program finds on its disk although its role does not list them. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import type { Source } from "./sources.ts";

/** A larger file is left out, and so is the rest of a project with more files. The role can list them. */
const mostBytes = 200_000;
const mostFiles = 3_000;

const isCode = /(?<!\.d|\.test|\.spec|-spec|\.app|\.workload)\.[cm]?[jt]sx?$/;
/** SQL with drizzle's list of it, templates, schemas and scripts for Redis: texts that belong to the code. */
const isWithCode =
  /\.(?:sql|ejs|pug|hbs|handlebars|mustache|njk|liquid|eta|edge|graphql|gql|proto|lua)$|[\\/]meta[\\/]_journal\.json$/;
const isAside = /^(?:\..*|node_modules|tests?|__tests__|e2e|docs?|examples?|coverage)$/i;

/** The files below a folder, the upper ones first. */
function* filesBelow(top: string, enters: (folder: string, name: string) => boolean): Generator<string> {
  const folders = [top];
  for (const folder of folders) {
    for (const name of readdirSync(folder).sort()) {
      const path = join(folder, name);
      const stats = statSync(path, { throwIfNoEntry: false });
      if (stats?.isFile() === true && (stats.size <= mostBytes || name.endsWith(".wasm"))) yield path;
      else if (stats?.isDirectory() === true && path.length < 1_000 && enters(path, name)) folders.push(path);
    }
  }
}

/**
 * The project's code, SQL and templates, so that a program finds its migrations, plugins, entities and routes by listing folders. Data and settings
 * are left out: they may hold secrets, or the state of earlier runs on the real machine.
 */
export function codeOfProject(root: string, [entry, from]: readonly [entry: string, from: string]): string[] {
  const enters = (folder: string, name: string): boolean =>
    entry.startsWith(folder + sep) || (!isAside.test(name) && folder !== from && !existsSync(join(folder, "package.json")));
  const found: string[] = [];
  let visited = 0;
  for (const file of existsSync(join(root, "package.json")) ? filesBelow(root, enters) : []) {
    if (isCode.test(file) || isWithCode.test(file)) found.push(file);
    if (found.length === mostFiles || ++visited === 10 * mostFiles) break;
  }
  return found;
}

const knowsItsPlace = /\b__dirname\b|\b__filename\b|\b__importMeta\b/;

/**
 * What packages may read at run time. Each has its package.json. One that knows its own place has its templates, tables and WebAssembly too,
 * and the code beside a file that lists a folder.
 */
export function filesOfPackages(sources: readonly Source[]): string[] {
  const found = new Set<string>();
  const searching = new Set<string>();
  const enters = (_folder: string, name: string): boolean => !isAside.test(name);
  for (const { file, code } of sources) {
    const [folder] = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/.exec(file) ?? [];
    if (folder === undefined) continue;
    found.add(join(folder, "package.json"));
    if (!knowsItsPlace.test(code)) continue;
    searching.add(folder);
    if (!/\breaddir(?:Sync)?\(.*\b__(?:dirname|importMeta)\b/.test(code)) continue;
    for (const one of filesBelow(dirname(file), enters)) if (isCode.test(one)) found.add(one);
  }
  for (const folder of [...searching].sort())
    for (const one of filesBelow(folder, enters)) if (!/\.(?:[cm]?[jt]sx?|map|md|markdown|node|flow)$/i.test(one)) found.add(one);
  return [...found].filter((one) => existsSync(one));
}
