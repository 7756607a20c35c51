/**
 * The names on a simulated disk: looking them up, and creating, moving and removing them. A directory is one record
 * (directories.ts). `Files` adds the contents.
 */

import { dirname } from "node:path/posix";
import type { Disk } from "../../../protocol.ts";
import type { NameChange } from "../../../sim/servers/activity.ts";
import type { Drive } from "../../../sim/servers/machine.ts";
import { Directories, type NameChanges, type Names, recordOf } from "./directories.ts";
import type { DiskModel } from "./disk-model.ts";
import { FileError } from "./file-error.ts";
import type { Entry, Image } from "./image.ts";
import { withoutFaults } from "./memory-disk.ts";
import { strict } from "./models.ts";
import { Paths } from "./paths.ts";
import { Space } from "./space.ts";
import type { StepNames } from "./steps.ts";
import type { StoredFile } from "./stored.ts";
import { Syncs } from "./syncs.ts";
import { FileTimes } from "./times.ts";

export const root: Entry = { id: "/", kind: "directory", mode: 0o755 };

const joined = (names: readonly string[]): string => `/${names.join("/")}`;

export interface FilesOptions {
  /** Default: strict. */
  readonly model?: DiskModel;
  /** An unsigned 32-bit number. Without it, a full disk never has a last free block. */
  readonly nextRandom?: (() => number) | undefined;
  /** For a disk that others use too: a name that keeps the ids of new files apart from theirs. */
  readonly guest?: string;
}

export abstract class Namespace {
  protected readonly disk: Drive;
  protected readonly now: () => number;
  readonly image: Image;
  protected readonly directories: Directories;
  protected readonly space: Space;
  protected readonly syncs: Syncs;
  /** Undefined unless the run is traced. */
  protected readonly paths: Paths | undefined;
  /** They are not on the disk. A power cut loses them all, except under a container image, where it loses none. */
  protected readonly times: FileTimes;
  private readonly linked = new Set<string>();
  /** How many ids each path has used up. */
  private readonly generations = new Map<string, number>();
  /** The ids that had a name since the machine started. */
  protected named: Set<string> | undefined;
  protected readonly model: DiskModel;
  /** The working directory of the process. */
  home: string;
  /** The owner of new files, in a container. */
  creator: Pick<Entry, "uid" | "gid"> | undefined;
  private readonly guest: string | undefined;

  /** Hears of each call that is about to change the disk. */
  steps: StepNames | undefined;
  /** The name by which each file was last found. Its id has the name with which it was created. */
  private readonly lastNames = new Map<string, string>();

  /** `now`: the wall clock, in ms. `image`: the initial contents of the disk. */
  constructor(disk: Disk | Drive, home: string, now: () => number, image: Image, options: FilesOptions = {}) {
    this.model = options.model ?? strict;
    this.times = image.divergence?.times ?? new FileTimes();
    this.disk = "syncMs" in disk ? disk : withoutFaults(disk);
    this.directories = new Directories(this.disk, image);
    this.paths = this.disk.isTraced ? new Paths(root, image, (directory) => this.names(directory)) : undefined;
    this.space = new Space(this.disk, options.nextRandom, this.paths);
    this.syncs = new Syncs(this.disk, this.model, this.paths);
    this.image = image;
    this.home = home;
    this.now = now;
    this.guest = options.guest;
    if (this.guest === undefined) image.divergence?.onLoss();
  }

  /** Whether the page cache holds the file with this id. */
  protected abstract isCached(id: string): boolean;

  get hasOwners(): boolean {
    return this.image.stored !== undefined || this.creator !== undefined;
  }

  /** Whether it is a directory of a container image, below which no program has changed anything. */
  isUntouched({ id, ms }: Entry): boolean {
    return ms === undefined && this.image.divergence?.hasDirectory(id) === false;
  }

  /** The contents of a file of a container image, unless a program has opened it for writing. */
  storedOf({ id, ms }: Entry): StoredFile | undefined {
    const { stored, divergence, contents, sparse } = this.image;
    if (stored === undefined || ms !== undefined) return undefined;
    if (divergence?.copies.has(id) || contents.has(id) || sparse?.has(id)) return undefined;
    return this.directories.overlay?.stored?.file(id) ?? stored.file(id);
  }

  /** Makes a file of a container image the disk's own, as an overlay file system does before a write. */
  copyUp(file: Entry): void {
    const stored = this.storedOf(file);
    if (stored === undefined) return;
    this.image.divergence?.copies.set(file.id, stored);
    this.image.divergence?.addDirectory(dirname(file.id));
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

  /** The next change of the directory may change the result. Copy it to keep it. */
  names(directory: Entry): Names {
    return this.directories.names(directory);
  }

  /** The names that a directory had before the run. */
  initialNames(directory: Entry): Names {
    return this.directories.initialNames(directory);
  }

  /**
   * Resolves a path; undefined if it does not exist. Follows symbolic links, but a final one only if `follow` is set.
   */
  find(names: readonly string[], follow = true, depth = 0): Entry | undefined {
    let at: Entry = root;
    for (const [i, name] of names.entries()) {
      const next = this.findIn(at, name);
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

  /** The entry with this name in a directory, if there is one. @throws FileError ENOTDIR */
  findIn(directory: Entry, name: string): Entry | undefined {
    if (directory.kind !== "directory") throw new FileError("ENOTDIR");
    const own = this.names(directory);
    const entry = Object.hasOwn(own, name) ? own[name] : undefined;
    if (this.steps !== undefined && entry?.kind === "file") this.lastNames.set(entry.id, name);
    return entry;
  }

  /** Whether it is a directory of a container image. No fault makes reading its names fail. */
  isImageDirectory({ id, kind }: Entry): boolean {
    return kind === "directory" && this.image.stored?.names(id) !== undefined;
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

  /** Adds, replaces or, with undefined, removes names of a directory. `other` does so atomically in a second one. */
  private changeNames(
    change: NameChange,
    directory: Entry,
    changes: NameChanges,
    {
      other,
      orderedWith = this.model.metadataOrder,
    }: { other?: [Entry, NameChanges]; orderedWith?: readonly string[] | undefined } = {},
  ): void {
    const record = this.directories.changed(directory, changes);
    this.namedIds();
    const also = other && this.directories.changed(...other);
    const sequence = ++this.syncs.sequence;
    const before = this.names(directory);
    const entries = changes.flatMap(([name, entry]) => [entry ?? [], Object.hasOwn(before, name) ? before[name]! : []].flat());
    for (const one of entries) if (one.kind === "file") this.model.onNameChange?.(one.id, sequence, false);
    const [lastName, named] = changes.at(-1)!;
    this.paths?.onChange(change, Object.hasOwn(before, lastName) ? before[lastName] : undefined, named);
    const value = record.summary ?? record.value;
    const order = {
      ...(also && { also: { name: also.name, value: also.summary ?? also.value } }),
      ...(orderedWith && { orderedWith }),
    };
    const hashed = also === undefined && orderedWith === undefined ? value : [value, order];
    this.disk.put(
      { kind: "write", ...record, ...order, ...(also && { also }), stamp: { sequence, appliedUs: 0, change } },
      hashed,
    );
    const nowMs = this.now();
    for (const { id } of entries) this.times.statusChanged.set(id, nowMs);
    for (const one of other === undefined ? [directory] : [directory, other[0]]) {
      this.syncs.onChange(recordOf(one));
      // The record of a directory has the modes of its entries, but on Linux they are no part of it.
      if (change.call === "chmod") continue;
      this.times.changed.set(one.id, nowMs);
      this.times.statusChanged.set(one.id, nowMs);
    }
  }

  private namedIds(): Set<string> {
    if (this.named !== undefined) return this.named;
    const named = new Set<string>();
    for (const id of this.idsBelow(root)) {
      if (named.has(id)) this.linked.add(id);
      named.add(id);
    }
    this.named = named;
    return named;
  }

  /** Each start of a process that creates a file lists its whole disk, so this fills one list instead of joining many. */
  private idsBelow(directory: Entry, ids: string[] = []): string[] {
    if (this.isUntouched(directory)) return ids;
    for (const one of Object.values(this.names(directory))) {
      ids.push(one.id);
      if (one.kind === "directory") this.idsBelow(one, ids);
    }
    return ids;
  }

  create(path: string, kind: Entry["kind"], mode: number, to?: string): Entry {
    const names = this.split(path);
    const name = names.at(-1);
    if (name === undefined) throw new FileError("EEXIST");
    const parent = this.parent(names);
    this.steps?.onCall("create", name);
    if (kind === "directory") this.space.need(parent.id);
    const id = this.freeId(`/${names.join("/")}`, kind);
    const entry: Entry = { id, kind, mode, ms: this.now(), ...this.creator, ...(to === undefined ? {} : { to }) };
    this.changeNames({ call: "create", path: joined(names) }, parent, [[name, entry]]);
    if (kind === "file") this.model.onNameChange?.(id, this.syncs.sequence, true);
    return entry;
  }

  /** Creates a file without a name, as O_TMPFILE does. `link` can give it one. @throws FileError ENOENT, ENOTDIR */
  createUnnamed(directory: string, mode: number): Entry {
    const names = [...this.split(directory), "(unnamed)"];
    this.parent(names);
    const id = this.freeId(`/${names.join("/")}`, "file");
    this.linked.add(id);
    this.model.onNameChange?.(id, this.syncs.sequence, true);
    return { id, kind: "file", mode, ms: this.now(), ...this.creator };
  }

  /**
   * Returns an unused id. Checks `named` too: an empty file has only a directory entry on disk, and may have been
   * renamed.
   */
  private freeId(path: string, kind: Entry["kind"]): string {
    const named = this.namedIds();
    for (let n = (this.generations.get(path) ?? 0) + 1; ; n++) {
      const own = this.guest === undefined ? path : `${path} (${this.guest})`;
      const id = n === 1 ? own : `${own} (${n})`;
      if (named.has(id) || this.isUsed(id, kind)) continue;
      this.generations.set(path, n);
      named.add(id);
      this.times.onCreate(id);
      return id;
    }
  }

  /** Whether this id was used before, so that its data may still be on the disk. */
  private isUsed(id: string, kind: Entry["kind"]): boolean {
    if (this.image.stored?.has(id) === true) return true;
    if (kind === "directory") return this.image.names.has(id) || this.disk.read(recordOf({ id })) !== undefined;
    return (
      this.isCached(id) || this.image.contents.has(id) || this.image.sparse?.has(id) === true || this.disk.log(id).length > 0
    );
  }

  remove(path: string): void {
    const names = this.split(path);
    const name = names.at(-1);
    if (name === undefined) throw new FileError("EBUSY");
    this.steps?.onCall("unlink", name);
    this.changeNames({ call: "remove", path: joined(names) }, this.parent(names), [[name, undefined]]);
  }

  move(from: string, to: string): void {
    const names = this.split(from);
    const entry = this.must(from, false);
    const target = this.split(to);
    const there = this.find(target, false);
    if (there?.id === entry.id && there.kind === entry.kind) return;
    // In the order in which Linux checks.
    if (entry.kind === "directory" && `${this.realPath(`${to}/..`)}/`.startsWith(`${this.realPath(from)}/`))
      throw new FileError("EINVAL");
    if (there?.kind === "directory") {
      if (`${this.realPath(`${from}/..`)}/`.startsWith(`${this.realPath(to)}/`)) throw new FileError("ENOTEMPTY");
      if (entry.kind !== "directory") throw new FileError("EISDIR");
      if (Object.keys(this.names(there)).length > 0) throw new FileError("ENOTEMPTY");
    } else if (there !== undefined && entry.kind === "directory") throw new FileError("ENOTDIR");
    const source = this.parent(names);
    const destination = this.parent(target);
    this.steps?.onCall("rename", from);
    this.lastNames.set(entry.id, target.at(-1)!);
    const [removal, addition] = [[names.at(-1)!, undefined] as const, [target.at(-1)!, entry] as const];
    const { metadataOrder, flushesReplacements } = this.model;
    const orderedWith = flushesReplacements && there?.kind === "file" ? [...(metadataOrder ?? []), entry.id] : metadataOrder;
    const rename: NameChange = { call: "rename", path: joined(target), from: joined(names) };
    if (source.id === destination.id) this.changeNames(rename, source, [removal, addition], { orderedWith });
    else this.changeNames(rename, destination, [addition], { other: [source, [removal]], orderedWith });
  }

  /** Changes the mode of what a path leads to, and its owner if one is given. */
  chmod(path: string, mode: number, owner?: Pick<Entry, "uid" | "gid">): void {
    const names = this.split(path);
    const name = names.at(-1);
    const entry = this.must(path, false);
    if (name === undefined) return;
    this.changeNames({ call: "chmod", path: joined(names) }, this.parent(names), [
      [name, { ...entry, ...owner, mode: (entry.mode & ~0o7777) | (mode & 0o7777) }],
    ]);
  }

  /** How many names a file has. Only files that had several or none are counted, as that takes a search. */
  linksOf(entry: Entry): number {
    this.namedIds();
    return this.knownLinksOf(entry);
  }

  /** Like `linksOf`, but does not list the whole disk for hard links that were made before the process started. */
  knownLinksOf(entry: Entry): number {
    return this.linked.has(entry.id) ? this.idsBelow(root).filter((id) => id === entry.id).length : 1;
  }

  /** All the paths of a file or a directory, without symbolic links. This searches the whole disk. */
  pathsOf(entry: Entry, directory = root, prefix = ""): string[] {
    if (this.isUntouched(directory) && !entry.id.startsWith(directory.id)) return [];
    return Object.entries(this.names(directory)).flatMap(([name, one]) => {
      if (one.id === entry.id && one.kind === entry.kind) return `${prefix}/${name}`;
      return one.kind === "directory" ? this.pathsOf(entry, one, `${prefix}/${name}`) : [];
    });
  }

  /** Creates a hard link. */
  link(from: string | Entry, to: string): void {
    const entry = typeof from === "string" ? this.must(from, false) : from;
    this.linked.add(entry.id);
    this.copyUp(entry);
    const target = this.split(to);
    if (this.find(target, false) !== undefined) throw new FileError("EEXIST");
    this.steps?.onCall("link", to);
    this.changeNames({ call: "link", path: joined(target) }, this.parent(target), [[target.at(-1)!, entry]]);
  }

  protected step(call: string, entry: Entry): void {
    this.steps?.onCall(call, entry.kind === "directory" ? recordOf(entry) : (this.lastNames.get(entry.id) ?? entry.id));
  }
}
