/** How an open file is mapped into memory. */

import { S_IFREG } from "../../linux/abi/files.ts";
import { fail } from "../../linux/failure.ts";
import { DiskFile } from "../../linux/files/disk-file.ts";
import { type Contents, ReadOnlyFile } from "../../linux/files/read-only-file.ts";
import type { Kernel } from "../../linux/kernel.ts";
import { type OpenFile, typeOf } from "../../linux/open-file.ts";
import type { Stub } from "../stub/stub.ts";
import { PageCache } from "./page-cache.ts";
import type { Backing } from "./regions.ts";

/** The contents of a regular file. @throws Failure ENODEV */
export function contentsOfFile(file: OpenFile): Contents {
  if (file instanceof ReadOnlyFile && file.contents.realPath !== undefined) return file.contents;
  if (!(file instanceof DiskFile) || typeOf(file.status()) !== S_IFREG) return fail("ENODEV");
  const stored = file.files.storedOf(file.entry);
  if (stored !== undefined) return stored;
  return { size: file.handle.size, readAt: (offset, length) => file.files.readAt(file.entry, offset, length) };
}

/** The backing of a regular file, and the real file that a stub maps for it. @throws Failure ENODEV */
export function backingOfFile(
  kernel: Kernel,
  file: OpenFile,
  stub: Stub,
): { readonly backing: Backing; readonly realPath: string } {
  const contents = contentsOfFile(file);
  const name = file.path ?? "(deleted)";
  if (!(file instanceof DiskFile) || contents.realPath !== undefined)
    return { backing: { name, contents }, realPath: contents.realPath! };
  const backing = kernel.part(PageCache).open(file, name, stub);
  return { backing, realPath: backing.copy.realPath };
}
