/** A cache on the real disk for what compilers make of a file. Any number of processes may share it, and it may be deleted at any time. */

import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";

/** Every edit of a file leaves an entry behind. A folder with more than this many is emptied. */
const mostEntries = 30_000;

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex");
const hashLength = 64;

/** The folders whose size this thread has checked. */
const counted = new Set<string>();

/** The folder of all caches: the one that `SEEDQUAKE_CACHE` names, or one in this `node_modules` if the variable is unset or empty. */
export function cacheFolder(nodeModules: string): string {
  return process.env["SEEDQUAKE_CACHE"] || join(nodeModules, ".cache/seedquake");
}

/**
 * What `make` returns, or has returned for the same inputs before. `inputs` must hold all that the result depends on, and both must be
 * plain JSON. An entry begins with the hash of its name and its value, so one that is damaged or misplaced is made again.
 */
export function cached<Value>(folder: string, inputs: unknown, make: () => Value): Value {
  const name = hashOf(JSON.stringify(inputs));
  const file = join(folder, name);
  try {
    const entry = readFileSync(file, "utf8");
    const json = entry.slice(hashLength);
    if (entry.startsWith(hashOf(name + json))) return JSON.parse(json) as Value;
  } catch {
    // There is no such entry yet.
  }
  const value = make();
  const json = JSON.stringify(value);
  try {
    makeRoom(folder);
    // Readers see an entry whole or not at all.
    const draft = `${file}.${process.pid}-${threadId}`;
    writeFileSync(draft, hashOf(name + json) + json);
    renameSync(draft, file);
  } catch {
    // Where nothing can be written, the work is done each time.
  }
  return value;
}

function makeRoom(folder: string): void {
  mkdirSync(folder, { recursive: true });
  if (counted.has(folder)) return;
  counted.add(folder);
  const entries = readdirSync(folder).filter((name) => /^[0-9a-f]{64}/.test(name));
  if (entries.length > mostEntries) for (const name of entries) rmSync(join(folder, name), { force: true });
}
