/** Looks at the files of a machine from outside its programs. */

import { AT_FDCWD, S_IFDIR } from "../../syscalls/abi/files.ts";
import { errorNameOf } from "../../syscalls/failure.ts";
import type { Task } from "../../syscalls/task.ts";
import { type Resolved, Tree } from "../../syscalls/tree/tree.ts";

export interface FolderEntry {
  readonly name: string;
  /** That of its target, for a symbolic link. */
  readonly kind: "folder" | "executable" | "other";
}

/** Follows symbolic links. Undefined if the path leads nowhere. */
export function findPath(task: Task, path: string): Resolved | undefined {
  try {
    const found = task.kernel.part(Tree).resolve(task, AT_FDCWD, path, true);
    return found.node === undefined ? undefined : found;
  } catch (error) {
    if (errorNameOf(error) === undefined) throw error;
    return undefined;
  }
}

/** Sorted by name. `folder` is absolute. */
export function listFolder(task: Task, folder: string): FolderEntry[] {
  const found = findPath(task, folder);
  if (found?.node?.type !== S_IFDIR) return [];
  const listed = task.kernel.part(Tree).list(task, found.path);
  const names = listed.map(({ name }) => name).filter((name) => name !== "." && name !== "..");
  return names.sort().map((name) => {
    const node = findPath(task, `${folder}/${name}`)?.node;
    if (node?.type === S_IFDIR) return { name, kind: "folder" };
    return { name, kind: ((node?.status().mode ?? 0) & 0o111) === 0 ? "other" : "executable" };
  });
}
