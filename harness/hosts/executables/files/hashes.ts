/** Hashes of the files that programs read. */

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { join } from "node:path";
import { cached, ourCacheFolder } from "../../common/cache.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";

const pieceBytes = 2 ** 22;
/** For a smaller file, hashing is cheaper than the cache. */
const minCachedBytes = 2 ** 20;

/** File times are coarse, so a file that has just changed may change again and keep them. */
const settleMs = 2_000;

const known = new WeakMap<Contents, string>();

function compute(contents: Contents): string {
  const hash = createHash("sha256");
  for (let at = 0; at < contents.size; at += pieceBytes) hash.update(contents.readAt(at, pieceBytes));
  return hash.digest("hex").slice(0, 16);
}

function lookUp(contents: Contents): string {
  const { realPath, size } = contents;
  if (realPath === undefined || size <= minCachedBytes) return compute(contents);
  const { mtimeMs, ctimeMs, ino } = statSync(realPath);
  if (ctimeMs > Date.now() - settleMs) return compute(contents);
  return cached(join(ourCacheFolder(), "executables"), ["hash", realPath, size, mtimeMs, ctimeMs, ino], () => compute(contents));
}

/** 16 hexadecimal digits. */
export function hashOfContents(contents: Contents): string {
  if (!known.has(contents)) known.set(contents, lookUp(contents));
  return known.get(contents)!;
}
