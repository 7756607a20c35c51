/**
 * Keeps a folder of the cache near its size limit, by removing the least recently used entries.
 *
 * cacache has no size limit, and removes entries only asynchronously.
 */

import { lstatSync, readdirSync, statSync, unlinkSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { hasSignature, isOwnName } from "./format.ts";
import { ifPossible } from "./if-possible.ts";

/** A smaller entry counts as this large, which also limits the number of files. */
const minEntryBytes = 16 * 1024;
/** A folder is listed about this often while its limit is written once. */
const listingsPerLimit = 32;
/** The time of an entry's last use is only this precise, so that most reads write nothing. */
const precisionMs = 3_600_000;

export function markUsed(file: string): void {
  // While a user's module loads, Date stands still.
  const startMs = performance.timeOrigin;
  if (statSync(file).mtimeMs > startMs - precisionMs) return;
  utimesSync(file, startMs / 1_000, startMs / 1_000);
}

/**
 * Listing a large folder costs more than a small entry saves. So a write is followed by eviction
 * with a probability that grows with its size. `draw` is uniform between 0 and 1.
 */
export function isEvictionDue(writtenBytes: number, maxBytes: number, draw: number): boolean {
  return Math.max(writtenBytes, minEntryBytes) * listingsPerLimit >= draw * maxBytes;
}

/**
 * The folder may be a user's own, so a file is removed only if both its name and its first bytes
 * are those of an entry. The file `kept` always stays.
 */
export function evict(folder: string, maxBytes: number, kept: string): void {
  const entries = [];
  for (const name of readdirSync(folder).filter(isOwnName)) {
    const file = join(folder, name);
    const status = lstatSync(file, { throwIfNoEntry: false });
    if (status?.isFile()) entries.push({ file, size: status.size, usedMs: status.mtimeMs });
  }
  entries.sort((a, b) => b.usedMs - a.usedMs);
  let totalBytes = 0;
  for (const { file, size } of entries) {
    totalBytes += Math.max(size, minEntryBytes);
    if (totalBytes <= maxBytes || file === kept) continue;
    ifPossible(() => {
      if (hasSignature(file)) unlinkSync(file);
    });
  }
}
