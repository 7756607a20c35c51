/** Tells whether folders have the same contents as at another time. */

import { createHash, type Hash } from "node:crypto";
import type { Files } from "./files.ts";
import type { Entry } from "./image.ts";

function addEntry(hash: Hash, files: Files, path: string, entry: Entry): void {
  const { kind, mode, uid, gid, to } = entry;
  const isOfImage = kind === "directory" ? files.isUntouched(entry) : kind === "file" && files.storedOf(entry) !== undefined;
  hash.update(JSON.stringify([path, kind, mode, uid, gid, to, isOfImage && entry.id]));
  if (isOfImage || kind === "link") return;
  if (kind === "directory") {
    const names = files.names(entry);
    for (const name of Object.keys(names).sort()) addEntry(hash, files, `${path}/${name}`, names[name]!);
    return;
  }
  const size = files.size(entry);
  const ranges = files.dataRanges(entry, [0, size]);
  hash.update(JSON.stringify([size, ranges]));
  for (const [from, to] of ranges) hash.update(files.readAt(entry, from, to - from));
}

/** Returns a hash of the names, modes, owners and bytes in these folders. It ignores times, and whether a file was replaced by a copy. */
export function hashOfFolders(folders: readonly (readonly [files: Files, path: string])[]): string {
  const hash = createHash("sha256");
  for (const [files, path] of folders) addEntry(hash, files, path, files.must(path));
  return hash.digest("hex");
}
