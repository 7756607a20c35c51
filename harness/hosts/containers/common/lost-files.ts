/** Says which of a container's own files a replacement lacks. */

import type { Files } from "../../machine/disk/files.ts";
import type { Entry } from "../../machine/disk/image.ts";
import type { ProcessHost } from "../../machine/process.ts";

interface Written {
  readonly path: string;
  readonly size: number;
}

function writtenBelow(files: Files, directory: Entry, prefix: string, isKept: (path: string) => boolean): Written[] {
  if (files.isUntouched(directory)) return [];
  return Object.entries(files.names(directory)).flatMap(([name, entry]) => {
    const path = `${prefix}/${name}`;
    if (isKept(path) || entry.kind === "link") return [];
    if (entry.kind === "directory") return writtenBelow(files, entry, path, isKept);
    return entry.ms === undefined || files.size(entry) === 0 ? [] : { path, size: files.size(entry) };
  });
}

/** Returns whether programs have created a file with data in this folder, apart from the paths below it that `isExempt`. */
export function hasWrittenFiles(files: Files, folder: string, isExempt: (path: string) => boolean): boolean {
  return writtenBelow(files, files.must(folder), folder, isExempt).length > 0;
}

/**
 * "3 files, such as /data/log", for the files with data that programs have created in this folder of the machine's disk. Undefined if
 * there are none. The paths count from that folder, after `prefix`.
 */
export function describeWrittenFiles(
  host: ProcessHost,
  folder: string,
  { prefix = "", isKept = () => false }: { readonly prefix?: string; readonly isKept?: (path: string) => boolean } = {},
): string | undefined {
  // No fault fails these reads, and they count as no effect of one.
  const files = host.files.viewOn(host.ctx.drive().direct!, false);
  const written = writtenBelow(files, files.must(folder), prefix, isKept).sort((a, b) => b.size - a.size);
  if (written.length === 0) return undefined;
  return written.length === 1 ? written[0]!.path : `${written.length} files, such as ${written[0]!.path}`;
}
