/** Writes one module for each source. Built-in clients, benchmarks and some tests load these. */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { emit } from "./compiler.ts";
import { type Hashes, settings } from "./fingerprint.ts";

/** This file has the hashes of the sources as they were last compiled. */
const recordFile = "dist/.modules.json";

const outputOf = (source: string): string => `dist/${source.replace(/\.ts$/, ".js")}`;

/** Returns the sources that tsconfig.json includes. */
function selectSources(hashes: Hashes): string[] {
  const { exclude } = JSON.parse(readFileSync("tsconfig.json", "utf8")) as { exclude: string[] };
  const folders = exclude.map((glob) => glob.replace("/**", "").replaceAll("*", "[^/]+"));
  const excluded = new RegExp(`^(?:${folders.join("|")})/`);
  return Object.keys(hashes).filter((path) => path.endsWith(".ts") && !excluded.test(path));
}

/** Compiles the sources that have changed, and removes the output of deleted ones. */
export function writeModules(hashes: Hashes): void {
  const before: Hashes = existsSync(recordFile) ? JSON.parse(readFileSync(recordFile, "utf8")) : {};
  const hasChanged = (path: string): boolean => before[path] !== hashes[path];
  // A build that breaks off leaves output that no record describes.
  rmSync(recordFile, { force: true });
  if (settings.some(hasChanged)) {
    for (const folder of ["dist/harness", "dist/protocols"]) rmSync(folder, { recursive: true, force: true });
  }
  for (const path of Object.keys(before)) if (!(path in hashes)) rmSync(outputOf(path), { force: true });

  const stale = selectSources(hashes).filter((path) => hasChanged(path) || !existsSync(outputOf(path)));
  // With `isolatedModules`, a module's output does not depend on its imports.
  if (stale.length > 0) emit(stale, { declaration: false, noResolve: true, types: [] });
  writeFileSync(recordFile, JSON.stringify(hashes));
}
