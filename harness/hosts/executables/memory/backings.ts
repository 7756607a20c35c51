/** How an open file is mapped into memory. */

import { S_IFREG } from "../../syscalls/abi/files.ts";
import { fail } from "../../syscalls/failure.ts";
import { DiskFile } from "../../syscalls/files/disk-file.ts";
import { type Contents, ReadOnlyFile } from "../../syscalls/files/read-only-file.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { type OpenFile, typeOf } from "../../syscalls/open-file.ts";
import type { Group } from "../stub/group.ts";
import { MemoryFile } from "./memory-file.ts";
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

/** The backing of a regular file. @throws Failure ENODEV */
export function backingOfFile(kernel: Kernel, file: OpenFile, group: Group): Backing {
  const contents = contentsOfFile(file);
  const name = file.path ?? "(deleted)";
  if (!(file instanceof DiskFile) || contents.realPath !== undefined) return { name, contents };
  return kernel.part(PageCache).open(file, name, group);
}

/** Each takes one of the simulator's real descriptors. */
const maxAnonymous = 4_096;

/** A machine's shared memory without a file. */
class AnonymousFiles {
  readonly open = new Set<MemoryFile>();
}

/** The backing of shared memory without a file. @throws Failure ENOMEM */
export function anonymousBacking(kernel: Kernel, group: Group, length: number): Backing {
  const { open } = kernel.part(AnonymousFiles);
  if (open.size >= maxAnonymous) kernel.unsupported(`more than ${maxAnonymous} shared anonymous mappings`, "ENOMEM");
  const copy = new MemoryFile(group, length);
  open.add(copy);
  const onUnmapped = (): void => {
    open.delete(copy);
    copy.close();
  };
  return { name: "/dev/zero (deleted)", copy, onUnmapped };
}
