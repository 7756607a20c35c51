/**
 * The files of a machine, on its simulated disk. What a program writes is seen at once by every process of the machine; what outlives a
 * power cut is what was synced: a file's sync covers its contents, a directory's sync the names in it.
 *
 * A directory is one record with all of its names, so names change atomically and in order. A file is a log of writes and truncations, of
 * which a power cut may lose any that were not synced.
 */

import type { Disk } from "../protocol.ts";
import type { Entry, Image } from "./image.ts";

type Names = Readonly<Record<string, Entry>>;

type Change =
  | { readonly at: number; readonly bytes: string; readonly ms: number }
  | { readonly size: number; readonly ms: number };

/** The current contents of a file. The buffer may be larger than the file. */
interface Contents {
  buffer: Buffer;
  size: number;
  changedMs: number;
}

const root: Entry = { id: "/", kind: "directory", mode: 0o755 };

/** An error with the code of a system call; builtins/fs-values.ts adds the sentence that Node has for it. */
export class FileError extends Error {
  readonly code: string;
  constructor(code: string) {
    super(code);
    this.code = code;
  }
}

export class Files {
  private readonly disk: Disk;
  private readonly now: () => number;
  private readonly image: Image;
  private readonly contents = new Map<string, Contents>();
  /**
   * Modification times by id: those of directories, and those that programs set. They are never synced, so a power cut
   * loses them.
   */
  private readonly times = new Map<string, number>();
  /** How many ids each path has used up. */
  private readonly generations = new Map<string, number>();
  /** The ids that had a name since the machine started. */
  private named: Set<string> | undefined;
  /** The working directory of the process. */
  home: string;

  /** `now`: the wall clock, in ms. `image`: the initial contents of the disk. */
  constructor(disk: Disk, home: string, now: () => number, image: Image) {
    this.disk = disk;
    this.image = image;
    this.home = home;
    this.now = now;
  }

  /** Splits a path into its components, starting at the root. */
  split(path: string): string[] {
    const names: string[] = [];
    for (const name of (path.startsWith("/") ? path : `${this.home}/${path}`).split("/")) {
      if (name === "..") names.pop();
      else if (name !== "" && name !== ".") names.push(name);
    }
    return names;
  }

  names(directory: Entry): Names {
    return this.disk.read<Names>(recordOf(directory)) ?? this.image.names.get(directory.id) ?? {};
  }

  /**
   * Resolves a path; undefined if it does not exist. Follows symbolic links, but a final one only if `follow` is set.
   */
  find(names: readonly string[], follow = true, depth = 0): Entry | undefined {
    let at: Entry = root;
    for (const [i, name] of names.entries()) {
      if (at.kind !== "directory") throw new FileError("ENOTDIR");
      const own = this.names(at);
      const next = Object.hasOwn(own, name) ? own[name] : undefined;
      if (next === undefined) return undefined;
      if (next.kind === "link" && (follow || i < names.length - 1)) {
        if (depth > 16) throw new FileError("ELOOP");
        const to = next.to!.startsWith("/") ? next.to! : `/${[...names.slice(0, i), next.to!].join("/")}`;
        return this.find([...this.split(to), ...names.slice(i + 1)], follow, depth + 1);
      }
      at = next;
    }
    return at;
  }

  /** @throws FileError ENOENT */
  must(path: string, follow = true): Entry {
    const entry = this.find(this.split(path), follow);
    if (entry === undefined) throw new FileError("ENOENT");
    return entry;
  }

  /** The path without symbolic links. @throws FileError ENOENT */
  realPath(path: string): string {
    this.must(path);
    let real = "";
    for (const name of this.split(path)) {
      const { to } = this.must(`${real}/${name}`, false);
      real = to === undefined ? `${real}/${name}` : this.realPath(to.startsWith("/") ? to : `${real}/${to}`).replace(/\/$/, "");
    }
    return real || "/";
  }

  private parent(names: readonly string[]): Entry {
    const parent = this.find(names.slice(0, -1));
    if (parent === undefined) throw new FileError("ENOENT");
    if (parent.kind !== "directory") throw new FileError("ENOTDIR");
    return parent;
  }

  private changeNames(directory: Entry, change: (names: Record<string, Entry>) => void): void {
    const names = { ...this.names(directory) };
    change(names);
    this.named ??= new Set(this.idsBelow(root));
    this.disk.write(recordOf(directory), names);
    this.times.set(directory.id, this.now());
  }

  private idsBelow(directory: Entry): string[] {
    return Object.values(this.names(directory)).flatMap((one) =>
      one.kind === "directory" ? [one.id, ...this.idsBelow(one)] : one.id,
    );
  }

  create(path: string, kind: Entry["kind"], mode: number, to?: string): Entry {
    const names = this.split(path);
    const name = names.at(-1);
    if (name === undefined) throw new FileError("EEXIST");
    const parent = this.parent(names);
    const id = this.freeId(`/${names.join("/")}`, kind);
    const entry: Entry = { id, kind, mode, ms: this.now(), ...(to === undefined ? {} : { to }) };
    this.changeNames(parent, (all) => {
      all[name] = entry;
    });
    return entry;
  }

  /**
   * Returns an unused id. Checks `named` too: an empty file has only a directory entry on disk, and may have been
   * renamed.
   */
  private freeId(path: string, kind: Entry["kind"]): string {
    this.named ??= new Set(this.idsBelow(root));
    for (let n = (this.generations.get(path) ?? 0) + 1; ; n++) {
      const id = n === 1 ? path : `${path} (${n})`;
      if (this.named.has(id) || this.isUsed(id, kind)) continue;
      this.generations.set(path, n);
      this.named.add(id);
      return id;
    }
  }

  /** Whether this id was used before, so that its data may still be on the disk. */
  private isUsed(id: string, kind: Entry["kind"]): boolean {
    if (kind === "directory") return this.image.names.has(id) || this.disk.read(recordOf({ id, kind, mode: 0 })) !== undefined;
    return this.contents.has(id) || this.image.contents.has(id) || this.disk.log(id).length > 0;
  }

  remove(path: string): void {
    const names = this.split(path);
    const name = names.at(-1);
    if (name === undefined) throw new FileError("EBUSY");
    this.changeNames(this.parent(names), (all) => {
      delete all[name];
    });
  }

  move(from: string, to: string): void {
    const names = this.split(from);
    const entry = this.must(from, false);
    const target = this.split(to);
    const there = this.find(target, false);
    if (there?.id === entry.id && there.kind === entry.kind) return;
    if (there?.kind === "directory") {
      if (entry.kind !== "directory") throw new FileError("EISDIR");
      if (Object.keys(this.names(there)).length > 0) throw new FileError("ENOTEMPTY");
    }
    if (entry.kind === "directory") {
      if (there !== undefined && there.kind !== "directory") throw new FileError("ENOTDIR");
      if (`${this.realPath(`${to}/..`)}/`.startsWith(`${this.realPath(from)}/`)) throw new FileError("EINVAL");
    }
    const source = this.parent(names);
    const destination = this.parent(target);
    if (source.id === destination.id) {
      this.changeNames(source, (all) => {
        delete all[names.at(-1)!];
        all[target.at(-1)!] = entry;
      });
      return;
    }
    // Sync the new name before removing the old one, so that a power cut cannot lose a file that moves between
    // directories.
    this.changeNames(destination, (all) => {
      all[target.at(-1)!] = entry;
    });
    this.sync(destination);
    this.changeNames(source, (all) => {
      delete all[names.at(-1)!];
    });
  }

  /** Changes the mode of what a path leads to. */
  chmod(path: string, mode: number): void {
    const names = this.split(path);
    const name = names.at(-1);
    const entry = this.must(path, false);
    if (name === undefined) return;
    this.changeNames(this.parent(names), (all) => {
      all[name] = { ...entry, mode: mode & 0o7777 };
    });
  }

  /** Creates a hard link. */
  link(from: string, to: string): void {
    const entry = this.must(from, false);
    const target = this.split(to);
    if (this.find(target, false) !== undefined) throw new FileError("EEXIST");
    this.changeNames(this.parent(target), (all) => {
      all[target.at(-1)!] = entry;
    });
  }

  private load(file: Entry): Contents {
    let contents = this.contents.get(file.id);
    if (contents !== undefined) return contents;
    const first = this.image.contents.get(file.id);
    contents = { buffer: Buffer.from(first ?? ""), size: first?.length ?? 0, changedMs: file.ms ?? 0 };
    for (const change of this.disk.log<Change>(file.id).entries()) {
      // A torn write is ignored entirely, because its length is lost too.
      if (!("torn" in change)) apply(contents, change);
    }
    this.contents.set(file.id, contents);
    return contents;
  }

  size(file: Entry): number {
    return this.load(file).size;
  }

  changedMs(file: Entry): number {
    return this.times.get(file.id) ?? (file.kind === "file" ? this.load(file).changedMs : (file.ms ?? 0));
  }

  setChangedMs(file: Entry, ms: number): void {
    this.times.set(file.id, ms);
  }

  /** Returns a view of the bytes. Copy it to keep it. */
  read(file: Entry): Buffer {
    const { buffer, size } = this.load(file);
    return buffer.subarray(0, size);
  }

  write(file: Entry, at: number, bytes: Buffer): void {
    this.change(file, { at, bytes: bytes.toString("latin1"), ms: this.now() });
  }

  truncate(file: Entry, size: number): void {
    if (this.size(file) !== size) this.change(file, { size, ms: this.now() });
  }

  private change(file: Entry, change: Change): void {
    const contents = this.load(file);
    this.disk.log<Change>(file.id).append(change);
    this.times.delete(file.id);
    apply(contents, change);
  }

  /** Makes durable what was written to this file, or the names in this directory. */
  sync(entry: Entry): void {
    this.disk.sync(entry.kind === "directory" ? recordOf(entry) : entry.id);
  }

  /** Clears the cache, so that contents are read from the disk again. */
  forget(): void {
    this.contents.clear();
  }
}

function recordOf(directory: Entry): string {
  return directory.id === "/" ? "/" : `${directory.id}/`;
}

function apply(contents: Contents, change: Change): void {
  contents.changedMs = change.ms;
  if ("size" in change) {
    // Zero the truncated bytes, so that they do not reappear when the file grows.
    if (change.size < contents.size) contents.buffer.fill(0, change.size, contents.size);
    else grow(contents, change.size);
    contents.size = change.size;
    return;
  }
  const end = change.at + change.bytes.length;
  grow(contents, end);
  contents.buffer.write(change.bytes, change.at, "latin1");
  contents.size = Math.max(contents.size, end);
}

function grow(contents: Contents, size: number): void {
  if (contents.buffer.length >= size) return;
  const buffer = Buffer.alloc(Math.max(size, 2 * contents.buffer.length, 64));
  contents.buffer.copy(buffer, 0, 0, contents.size);
  contents.buffer = buffer;
}
