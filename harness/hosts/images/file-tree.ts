/** The names of a container's files, in memory. Links are resolved within the tree, so no name can lead out of it. */

import { basename, dirname, join } from "node:path/posix";
import type { FileVersion } from "../common/real-files.ts";
import { ImageError, quoted } from "./error.ts";

export interface TreeNode {
  readonly kind: "file" | "directory" | "link";
  /** A FIFO is an empty file with its type in the mode. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** When it was modified, since 1970. */
  readonly ms: number;
  readonly size?: number;
  /** The target of a link. */
  readonly to?: string;
  /** A file that is not empty has one of these: its place in the store, a file of the user's, or its contents. */
  readonly stored?: readonly [layer: number, file: number];
  readonly source?: { readonly path: string; readonly version: FileVersion; readonly isSecret: boolean };
  readonly text?: string;
  /** Set if `text` stands for other bytes than its own. */
  readonly encoding?: "base64";
  /** Overrides `stored` with the real path of a file from another image. */
  readonly borrowed?: string | undefined;
}

type Children = Map<string, TreeNode>;

/** The time of files that are in no image. A checkout's own times would make a run depend on the computer. */
const fixedMs = 1_600_000_000_000;
const maxLinks = 40;

export const plainDirectory: TreeNode = { kind: "directory", mode: 0o755, uid: 0, gid: 0, ms: fixedMs };

export function textFile(text: string): TreeNode {
  return { ...plainDirectory, kind: "file", mode: 0o644, size: Buffer.byteLength(text), text };
}

/** Paths are absolute. Only `resolve`, `put` and `ensureDirectory` follow links. */
export class FileTree {
  /** By path. A directory stays JSON until it is used, since a run uses few of an image's. */
  private readonly directories: Map<string, Children | string>;

  constructor(directories: Iterable<readonly [string, Children | string]> = [["/", "[]"]]) {
    this.directories = new Map(directories);
  }

  /** What the constructor takes. */
  encode(): [string, string][] {
    return [...this.directories].map(([path, own]) => [path, typeof own === "string" ? own : JSON.stringify([...own])]);
  }

  copy(): FileTree {
    return new FileTree(this.encode());
  }

  children(path: string): Children | undefined {
    const known = this.directories.get(path);
    if (typeof known !== "string") return known;
    const children: Children = new Map(JSON.parse(known));
    this.directories.set(path, children);
    return children;
  }

  get(path: string): TreeNode | undefined {
    return path === "/" ? plainDirectory : this.children(dirname(path))?.get(basename(path));
  }

  /** The path without links. It need not exist. @throws ImageError for a loop of links */
  resolve(path: string): string {
    if (this.directories.has(path)) return path;
    const left = path.split("/").reverse();
    let at = "/";
    let links = 0;
    for (let name = left.pop(); name !== undefined; name = left.pop()) {
      const to = this.children(at)?.get(name)?.to;
      if (to === undefined) {
        at = join(at, name);
        continue;
      }
      if (++links > maxLinks) throw new ImageError(`the path ${quoted(path)} leads through a loop of symbolic links`);
      if (to.startsWith("/")) at = "/";
      left.push(...to.split("/").reverse());
    }
    return at;
  }

  /** Returns its path without links. */
  ensureDirectory(path: string, node = plainDirectory): string {
    const real = this.resolve(path);
    if (!this.directories.has(real)) this.put(real, node);
    return real;
  }

  /** Replaces what is there. A directory that replaces another keeps its contents. */
  put(path: string, node: TreeNode): void {
    if (path === "/") return;
    const parent = this.ensureDirectory(dirname(path));
    const real = join(parent, basename(path));
    if (node.kind !== "directory") this.remove(real);
    else if (!this.directories.has(real)) this.directories.set(real, new Map());
    this.children(parent)!.set(basename(path), node);
  }

  remove(path: string): void {
    this.empty(path);
    this.directories.delete(path);
    this.children(dirname(path))?.delete(basename(path));
  }

  empty(path: string): void {
    for (const name of this.children(path)?.keys() ?? []) this.remove(join(path, name));
  }
}
