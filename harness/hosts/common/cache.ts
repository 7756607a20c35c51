/** Says where the disk cache is, and keeps JSON values in it, such as compiler output. */

import { createRequire } from "node:module";
import { join } from "node:path";
import { CacheEntry } from "./disk-cache/entry.ts";
import { plugAndPlayProject } from "./plug-and-play.ts";

let ourModules: string | undefined;

/** The folder of all caches: the one that `SEEDQUAKE_CACHE` names, or one in this `node_modules` if the variable is unset or empty. */
export function cacheFolder(nodeModules: string): string {
  const writable = plugAndPlayProject === undefined ? nodeModules : join(plugAndPlayProject, "node_modules");
  return process.env["SEEDQUAKE_CACHE"] || join(writable, ".cache/seedquake");
}

/** The file that holds all of seedquake's code once it is built. What is cached depends on it. */
export const ourBuild = new URL("../../../bundle/seedquake.js", import.meta.url);

/** The folder of the caches that belong to no package of the user's. */
export function ourCacheFolder(): string {
  ourModules ??= join(createRequire(import.meta.url).resolve("esbuild/package.json"), "../..");
  return cacheFolder(ourModules);
}

/** What `make` returns, or has returned for the same inputs before. `inputs` must hold all that the result depends on, and both must be plain JSON. */
export function cached<Value>(folder: string, inputs: unknown, make: () => Value): Value {
  const known = readEntry(folder, inputs);
  if (known !== undefined) return known as Value;
  const value = make();
  writeEntry(folder, inputs, value);
  return value;
}

/** Returns undefined if there is no such entry, or it is damaged. */
export function readEntry(folder: string, inputs: unknown): unknown {
  return new CacheEntry(folder, JSON.stringify(inputs)).read((bytes) => JSON.parse(bytes.toString()));
}

export function writeEntry(folder: string, inputs: unknown, value: unknown): void {
  if (value === undefined) return;
  new CacheEntry(folder, JSON.stringify(inputs)).write(Buffer.from(JSON.stringify(value)));
}
