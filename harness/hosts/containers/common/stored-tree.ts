/** A container's tree as the first state of a simulated disk. A file is read when a program first reads it. */

import { readFileSync, statSync } from "node:fs";
import { join } from "node:path/posix";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { SetupSource } from "../../apps/executables/setup-cache.ts";
import { isWithin } from "../../common/paths.ts";
import { checkUnchanged, watchFile } from "../../common/real-files.ts";
import { isElf } from "../../executables/elf/elf.ts";
import { hashOfContents } from "../../executables/files/hashes.ts";
import type { ListedImage } from "../../images/archive.ts";
import type { FileTree, TreeNode } from "../../images/file-tree.ts";
import { realFileOf } from "../../images/store.ts";
import type { Entry, StoredFiles } from "../../machine/disk/image.ts";
import type { StoredFile } from "../../machine/disk/stored.ts";
import { contentsOf } from "../../syscalls/files/read-only-file.ts";
import { readRange, type Visits } from "../../syscalls/tree/real-volume.ts";
import type { Mount } from "./spec.ts";

/** A larger file is read from the real disk each time. */
const maxKeptBytes = 2 ** 20;

/** What is known about an executable is kept with this object, so containers of one image share it. */
const realFiles = new Map<string, StoredFile>();

/** Those of them that are the user's, by their real paths. */
const userFiles = new Map<string, StoredFile>();

/** The mounted files that the runs of this thread have opened. */
export function openedUserFiles(): [path: string, file: StoredFile][] {
  return [...userFiles];
}

function checkIntact(path: string, { size, source }: TreeNode): void {
  if (source !== undefined) {
    watchFile(path, source.version);
    checkUnchanged(path);
  } else if (statSync(path, { throwIfNoEntry: false })?.size !== size)
    throw new CannotHostError(`an unpacked image is damaged; delete the folder ${join(path, "..")}`);
}

function realFile(path: string, node: TreeNode): StoredFile {
  const { size = 0, ms, source } = node;
  let bytes: Buffer | undefined;
  let isChecked = false;
  return {
    size,
    ms,
    get realPath() {
      // The user may edit a small file while a process has it mapped, so a copy is mapped.
      return source === undefined || size > maxKeptBytes || isElf(this) ? path : undefined;
    },
    readAt(offset, length) {
      if (!isChecked) checkIntact(path, node);
      isChecked = source === undefined || size <= maxKeptBytes;
      if (size > maxKeptBytes) return readRange(path, offset, Math.max(0, Math.min(length, size - offset)));
      bytes ??= readFileSync(path);
      return bytes.subarray(offset, offset + length);
    },
  };
}

export class StoredTree implements StoredFiles, SetupSource {
  readonly at = "/";
  private readonly image: ListedImage;
  private readonly tree: FileTree;
  private readonly directories = new Map<string, Record<string, Entry>>();
  private readonly files = new Map<string, StoredFile>();
  private readonly mounts: readonly Mount[];

  constructor(image: ListedImage, tree: FileTree, mounts: readonly Mount[]) {
    this.mounts = mounts.toSorted((a, b) => b.target.length - a.target.length);
    this.image = image;
    this.tree = tree;
  }

  isInVolume(id: string): boolean {
    // The files of `config` belong to a version, wherever they are.
    if (this.tree.get(id)?.text !== undefined) return false;
    return this.mounts.find(({ target }) => isWithin(id, target))?.isVolume === true;
  }

  has(id: string): boolean {
    return this.tree.get(id) !== undefined;
  }

  names(id: string): Record<string, Entry> | undefined {
    const known = this.directories.get(id);
    if (known !== undefined) return known;
    const children = this.tree.children(id);
    if (children === undefined) return undefined;
    const entries = [...children].map(([name, { kind, mode, uid, gid, to }]) => {
      const entry: Entry = { id: join(id, name), kind, mode, uid, gid, ...(to !== undefined && { to }) };
      return [name, entry] as const;
    });
    return this.directories.set(id, Object.fromEntries(entries)).get(id);
  }

  file(id: string): StoredFile | undefined {
    const known = this.files.get(id);
    if (known !== undefined) return known;
    const node = this.tree.get(id);
    return node?.kind === "file" ? this.files.set(id, this.open(node)).get(id) : undefined;
  }

  /** Undefined unless it is a file of the user's. The hash of a secret would let someone test guesses. */
  hashOfMounted(id: string): string | undefined {
    return this.mounts.length > 0 && this.tree.get(id)?.source?.isSecret === false ? hashOfContents(this.file(id)!) : undefined;
  }

  /** The digest of the image stands for its own files, so only the user's are listed. */
  visits(): Visits {
    return { lookedUp: [], listed: [], read: [...this.files.keys()].filter((id) => this.tree.get(id)!.source !== undefined) };
  }

  revisit({ read }: Visits): unknown {
    return read.map((id) => hashOfContents(this.file(id)!));
  }

  private open(node: TreeNode): StoredFile {
    const path = realFileOf(this.image, node);
    if (path === undefined) return { ...contentsOf(Buffer.from(node.text ?? "", node.encoding)), ms: node.ms };
    const key = `${JSON.stringify(node.source?.version)} ${node.size} ${path}`;
    if (!realFiles.has(key)) realFiles.set(key, realFile(path, node));
    if (node.source !== undefined) userFiles.set(path, realFiles.get(key)!);
    return realFiles.get(key)!;
  }
}
