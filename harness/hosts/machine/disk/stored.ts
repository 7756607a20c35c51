/** The part of a disk that a container image provides. It may be large, so nothing reads or lists more of it than programs do. */

import { dirname } from "node:path/posix";
import { FileTimes } from "./times.ts";

export interface StoredFile {
  readonly size: number;
  /** When it was modified, since 1970. */
  readonly ms: number;
  /** A real file with these contents, which a process can map. */
  readonly realPath?: string | undefined;
  readAt(offset: number, length: number): Buffer;
}

/** Where one disk may differ from its stored files. It lasts for a run, across power cuts, and all users of the disk share it. */
export class Divergence {
  /** The files that were opened for writing, with the contents that they had then. */
  readonly copies = new Map<string, StoredFile>();
  readonly times = new FileTimes();
  /** The directories that were changed, and those above them. */
  private readonly directories = new Set<string>();
  private readonly versions = new Map<string, number>();
  private losses = 0;

  constructor(directories: Iterable<string>) {
    for (const id of directories) this.addDirectory(id);
  }

  addDirectory(id: string): void {
    for (let path = id; !this.directories.has(path); path = dirname(path)) this.directories.add(path);
  }

  hasDirectory(id: string): boolean {
    return this.directories.has(id);
  }

  /** A number that changes whenever the contents of the file may have. */
  versionOf(id: string): number {
    return this.losses + (this.versions.get(id) ?? 0);
  }

  onWrite(id: string): void {
    this.versions.set(id, (this.versions.get(id) ?? 0) + 1);
  }

  /** A kill or a power cut may have undone writes. */
  onLoss(): void {
    this.losses++;
  }
}
