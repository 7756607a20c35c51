/**
 * The files of a machine, on its simulated disk. What a program writes is seen at once by every process of the machine. What survives a
 * power cut depends on what was synced, and on the disk model (models.ts).
 *
 * A directory is one record (directories.ts). A file is a log of changes (changes.ts), of which a power cut may lose or tear any that were
 * not synced (power-cut.ts).
 */

import { dirname } from "node:path/posix";
import { crc32 } from "node:zlib";
import type { Disk } from "../../../protocol.ts";
import type { Drive } from "../../../sim/contract/machine.ts";
import type { Cover } from "../../../sim/contract/write-order.ts";
import type { NameChange } from "../../../sim/model/servers.ts";
import { type Allocation, type Change, isWrite } from "./changes.ts";
import { Contents, isZero } from "./contents.ts";
import { writesTo } from "./dependencies.ts";
import { Directories, type NameChanges, type Names, recordOf } from "./directories.ts";
import type { DiskModel, SyncOptions } from "./disk-model.ts";
import { blockEnd, type Range } from "./extents.ts";
import type { Entry, Image, SparseFile } from "./image.ts";
import { strict } from "./models.ts";
import type { Overlay } from "./overlay.ts";
import { Paths } from "./paths.ts";
import { Space } from "./space.ts";
import type { StepNames } from "./steps.ts";
import type { StoredFile } from "./stored.ts";

/** A sync that takes time. It covers what was written before it began. */
export interface SlowSync {
  readonly ms: number;
  finish(): void;
}

interface StartedSync extends Pick<SlowSync, "finish"> {
  readonly name: string;
  readonly cover: Cover | undefined;
}

/** A larger write reaches the disk in pieces of this size, and a kill may fall between two. */
const pieceBytes = 512 * 1024;
/** Beyond these sizes, a write enters the digest as its checksum, and a change of a directory does not copy its names. */
const maxHashedBytes = 1_024;
const maxCopiedNames = 32;
/** The size that a disk reports. Only a fault fills it. */
export const diskBytes = 2 ** 40;

const root: Entry = { id: "/", kind: "directory", mode: 0o755 };

const joined = (names: readonly string[]): string => `/${names.join("/")}`;

/** An error with the code of a system call; builtins/fs-values.ts adds the sentence that Node has for it. */
export class FileError extends Error {
  readonly code: string;
  constructor(code: string) {
    super(code);
    this.code = code;
  }
}

export interface FilesOptions {
  /** Default: strict. */
  readonly model?: DiskModel;
  /** An unsigned 32-bit number. Without it, a full disk never has a last free block, as up to format 2. */
  readonly nextRandom?: (() => number) | undefined;
  /** As in format 1: every change needs space, so a full disk refuses them all. */
  readonly copiesOnWrite?: boolean;
  /** As up to format 3: a rename between directories syncs its destination. */
  readonly syncsMoves?: boolean;
  /** As up to format 4: a sync covers the whole file, holes need no space, `allocate` reserves none, and the digest has every byte. */
  readonly isCoarse?: boolean;
  /** For a disk that others use too: a name that keeps the ids of new files apart from theirs. */
  readonly guest?: string;
}

export class Files {
  private readonly disk: Drive;
  private readonly now: () => number;
  readonly image: Image;
  private readonly directories: Directories;
  private readonly space: Space;
  /** Undefined unless the run is traced. */
  private readonly paths: Paths | undefined;
  private readonly contents = new Map<string, Contents>();
  /**
   * Modification times by id: those of directories, and those that programs set. They are never synced, so a power cut
   * loses them.
   */
  private readonly times = new Map<string, number>();
  private readonly linked = new Set<string>();
  /** How many ids each path has used up. */
  private readonly generations = new Map<string, number>();
  /** The ids that had a name since the machine started. */
  private named: Set<string> | undefined;
  private readonly model: DiskModel;
  private readonly syncsMoves: boolean;
  /** Files that were truncated to zero, and not closed since. */
  private readonly emptied = new Set<string>();
  private readonly copiesOnWrite: boolean;
  /** Counts the writes to the disk. */
  private sequence = 0;
  /** How often each file and directory was changed, and how many of these changes a sync has dealt with. By their names on the disk. */
  private readonly changes = new Map<string, { made: number; synced: number }>();
  /** Files whose cached contents a failed sync has kept from the disk. */
  readonly unwritten = new Set<string>();
  /** The slow syncs of a call in the thread pool; undefined outside of one. */
  private slowSyncs: SlowSync[] | undefined;
  /** See FilesOptions. */
  readonly isCoarse: boolean;
  /** The working directory of the process. */
  home: string;
  /** The owner of new files, in a container. */
  creator: Pick<Entry, "uid" | "gid"> | undefined;
  private readonly guest: string | undefined;
  /** The version of each file in `contents`, if the image has `divergence`. */
  private readonly versions = new Map<string, number>();
  /** Hears of each read and each change of a file. */
  onAccess: ((id: string, how: "reads" | "writes") => void) | undefined;

  /** How many writes a full disk has cut short. */
  shortWrites = 0;
  /** Hears of each call that is about to change the disk. */
  steps: StepNames | undefined;
  /** Hears of each sync for which only the caller waits. */
  onSyncBegin: (() => void) | undefined;
  /** The name by which each file was last found. Its id has the name with which it was created. */
  private readonly lastNames = new Map<string, string>();

  /** `now`: the wall clock, in ms. `image`: the initial contents of the disk. */
  constructor(disk: Disk | Drive, home: string, now: () => number, image: Image, options: FilesOptions = {}) {
    this.model = options.model ?? strict;
    this.isCoarse = options.isCoarse === true;
    this.copiesOnWrite = options.copiesOnWrite === true;
    this.syncsMoves = options.syncsMoves === true;
    this.disk = "syncMs" in disk ? disk : withoutFaults(disk);
    this.directories = new Directories(this.disk, image, this.isCoarse ? Number.POSITIVE_INFINITY : maxCopiedNames);
    this.paths = this.disk.isTraced ? new Paths(root, image, (directory) => this.names(directory)) : undefined;
    this.space = new Space(this.disk, options.nextRandom, !this.isCoarse, this.paths);
    this.image = image;
    this.home = home;
    this.now = now;
    this.guest = options.guest;
    if (this.guest === undefined) image.divergence?.onLoss();
  }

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

  /** These files as they are on `disk`, for a reader outside of the run. `hasCache`: with the data that only the page cache holds. */
  viewOn(disk: Disk, hasCache: boolean): Files {
    const view = new Files(disk, "/", this.now, this.image, { guest: "viewer" });
    view.directories.overlay = this.directories.overlay;
    for (const id of hasCache ? this.unwritten : []) {
      view.unwritten.add(id);
      if (this.contents.has(id)) view.contents.set(id, this.contents.get(id)!);
      if (this.versions.has(id)) view.versions.set(id, this.versions.get(id)!);
    }
    return view;
  }

  /** Shows the files of another version in the place of the image's. A file that a program has changed stays as it is. */
  deploy(overlay: Overlay | undefined): void {
    if (overlay === this.directories.overlay) return;
    this.directories.overlay = overlay;
    this.named = undefined;
    this.forget();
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
    if (this.copiesOnWrite) this.space.need(directory.id);
    const also = other && this.directories.changed(...other);
    const sequence = ++this.sequence;
    const before = this.names(directory);
    for (const [name, entry] of changes)
      for (const one of [entry, Object.hasOwn(before, name) ? before[name] : undefined])
        if (one?.kind === "file") this.model.onNameChange?.(one.id, sequence, false);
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
    for (const one of other === undefined ? [directory] : [directory, other[0]]) {
      this.changesOf(recordOf(one)).made++;
      this.times.set(one.id, this.now());
    }
  }

  private namedIds(): Set<string> {
    if (this.named !== undefined) return this.named;
    const named = new Set<string>();
    for (const id of this.idsBelow(root)) {
      if (named.has(id) && !this.isCoarse) this.linked.add(id);
      named.add(id);
    }
    this.named = named;
    return named;
  }

  private idsBelow(directory: Entry): string[] {
    if (this.isUntouched(directory)) return [];
    return Object.values(this.names(directory)).flatMap((one) =>
      one.kind === "directory" ? [one.id, ...this.idsBelow(one)] : one.id,
    );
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
    if (kind === "file") this.model.onNameChange?.(id, this.sequence, true);
    return entry;
  }

  /** Creates a file without a name, as O_TMPFILE does. `link` can give it one. @throws FileError ENOENT, ENOTDIR */
  createUnnamed(directory: string, mode: number): Entry {
    const names = [...this.split(directory), "(unnamed)"];
    this.parent(names);
    const id = this.freeId(`/${names.join("/")}`, "file");
    this.linked.add(id);
    this.model.onNameChange?.(id, this.sequence, true);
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
      return id;
    }
  }

  /** Whether this id was used before, so that its data may still be on the disk. */
  private isUsed(id: string, kind: Entry["kind"]): boolean {
    if (this.image.stored?.has(id) === true) return true;
    if (kind === "directory") return this.image.names.has(id) || this.disk.read(recordOf({ id })) !== undefined;
    return (
      this.contents.has(id) || this.image.contents.has(id) || this.image.sparse?.has(id) === true || this.disk.log(id).length > 0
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
    else if (!this.syncsMoves) this.changeNames(rename, destination, [addition], { other: [source, [removal]], orderedWith });
    else {
      this.changeNames(rename, destination, [addition], { orderedWith });
      this.disk.sync(recordOf(destination));
      this.changeNames({ call: "remove", path: joined(names) }, source, [removal]);
    }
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
    if (!this.isCoarse) this.namedIds();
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

  private load(file: Entry): Contents {
    let contents = this.contents.get(file.id);
    const { divergence } = this.image;
    if (contents !== undefined && this.versions.get(file.id) === divergence?.versionOf(file.id)) return contents;
    if (divergence !== undefined) this.versions.set(file.id, divergence.versionOf(file.id));
    const stored = divergence?.copies.get(file.id) ?? this.storedOf(file);
    const deployed = file.ms === undefined ? this.directories.overlay?.contents.get(file.id) : undefined;
    const original = this.image.contents.get(file.id) ?? this.image.sparse?.get(file.id);
    const first = deployed && this.disk.log(file.id).length === 0 ? deployed : (original ?? deployed);
    contents = new Contents(first ?? stored?.readAt(0, stored.size), file.ms ?? stored?.ms ?? 0);
    for (const change of this.disk.log<Change>(file.id).entries()) {
      // An entry that the simulator tore has lost its length too, so it is ignored.
      if (!("torn" in change)) contents.apply(change);
    }
    this.contents.set(file.id, contents);
    return contents;
  }

  size(file: Entry): number {
    return (this.storedOf(file) ?? this.load(file)).size;
  }

  changedMs(file: Entry): number {
    return (
      this.times.get(file.id) ?? this.storedOf(file)?.ms ?? (file.kind === "file" ? this.load(file).changedMs : (file.ms ?? 0))
    );
  }

  setChangedMs(file: Entry, ms: number): void {
    this.times.set(file.id, ms);
  }

  /** All bytes. They must not be changed. */
  read(file: Entry): Buffer {
    return this.readAt(file, 0, Number.POSITIVE_INFINITY);
  }

  /** Like `read`, for at most `length` bytes from `at` on. */
  readAt(file: Entry, at: number, length: number): Buffer {
    this.onAccess?.(file.id, "reads");
    return this.storedOf(file)?.readAt(at, length) ?? this.load(file).read(at, length);
  }

  /** From here on the file has only zeroes. */
  writtenSize(file: Entry): number {
    return this.load(file).dataEnd;
  }

  /** The parts of a range outside of which it has only zeroes. */
  dataRanges(file: Entry, range: Range): Range[] {
    return this.load(file).dataRanges(range);
  }

  /** SEEK_DATA: the first offset from `at` on in a block that was written. @throws FileError ENXIO if there is none */
  seekData(file: Entry, at: number): number {
    const { size, written } = this.load(file);
    const found = written.nextCovered(at) ?? size;
    if (at < 0 || found >= size) throw new FileError("ENXIO");
    return found;
  }

  /** SEEK_HOLE: the first offset from `at` on in a hole, or the end. @throws FileError ENXIO if `at` is not within the file */
  seekHole(file: Entry, at: number): number {
    const { size, written } = this.load(file);
    if (at < 0 || at >= size) throw new FileError("ENXIO");
    return Math.min(size, written.nextGap(at));
  }

  /** The bytes of the blocks that a file occupies. */
  allocatedSize(file: Entry): number {
    const stored = this.storedOf(file);
    return stored === undefined ? this.load(file).allocatedBytes : blockEnd(stored.size);
  }

  /** Like `allocatedSize`, without the blocks that are only reserved. */
  dataSize(file: Entry): number {
    return this.load(file).written.length;
  }

  /** In bytes: 0 while a fault has filled the disk, and otherwise `diskBytes`. */
  freeSpace(): number {
    return this.isCoarse || this.disk.lackOfSpace("/") === undefined ? diskBytes : 0;
  }

  /** The present files, whether they were synced or not, as the image for another disk. It lacks what is unchanged in `stored`. */
  snapshot(): Image {
    const names = new Map<string, Names>();
    const contents = new Map<string, Buffer>();
    const sparse = new Map<string, SparseFile>();
    const keep = (entry: Entry): void => {
      if (entry.kind === "directory") {
        if (this.isUntouched(entry)) return;
        names.set(entry.id, { ...this.names(entry) });
        for (const inner of Object.values(this.names(entry))) keep(inner);
      } else if (entry.kind === "file" && this.storedOf(entry) === undefined) {
        const file = this.load(entry).snapshot();
        if ("pieces" in file) sparse.set(entry.id, file);
        else contents.set(entry.id, file);
      }
    };
    keep(root);
    return { names, contents, sparse };
  }

  /** Writes all bytes. @throws DiskError on a full disk, where a part of them may have been written */
  write(file: Entry, at: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length; ) done += this.writeSome(file, at + done, bytes.subarray(done));
  }

  /** The system call: returns how many bytes it wrote, which on a full disk may be fewer. @throws DiskError if it can write none */
  writeSome(file: Entry, at: number, bytes: Buffer): number {
    this.step("write", file);
    if (this.copiesOnWrite) this.space.need(file.id);
    const count = this.space.roomFor(file.id, this.load(file), at, bytes.length);
    if (count < bytes.length) this.shortWrites++;
    this.putBytes(file, at, bytes.subarray(0, count));
    return count;
  }

  /** Writes without asking for space, as a store into a mapping has no way to fail. */
  store(file: Entry, at: number, bytes: Buffer): void {
    this.step("store", file);
    this.putBytes(file, at, bytes);
  }

  private step(call: string, entry: Entry): void {
    this.steps?.onCall(call, entry.kind === "directory" ? recordOf(entry) : (this.lastNames.get(entry.id) ?? entry.id));
  }

  private putBytes(file: Entry, at: number, bytes: Buffer): void {
    for (let from = 0; from < bytes.length; from += pieceBytes) {
      const piece = bytes.subarray(from, from + pieceBytes);
      const [start, oldSize, ms] = [at + from, this.size(file), this.now()];
      const isLarge = !this.isCoarse && piece.length > maxHashedBytes;
      if (isLarge && isZero(piece)) {
        this.change(file, { at: start, bytes: "", zeroes: piece.length, oldSize, ms });
        continue;
      }
      const write = { at: start, bytes: piece.toString("latin1"), oldSize, ms };
      this.change(file, write, { hashed: isLarge ? [start, piece.length, ms, crc32(piece)] : write });
    }
  }

  /** Also frees the blocks that were reserved beyond `size`, unless the file grows. */
  truncate(file: Entry, size: number): void {
    const contents = this.load(file);
    if (contents.size === size && contents.reserved.end <= blockEnd(size)) return;
    this.step("truncate", file);
    if (this.copiesOnWrite) this.space.need(file.id);
    if (size === 0 && this.model.flushesReplacements) this.emptied.add(file.id);
    this.change(file, { size, ms: this.now() });
  }

  /** Reserves blocks, so that writes to them succeed on a full disk. @throws DiskError on a full disk, unless the file has them all */
  allocate(file: Entry, at: number, length: number, keepsSize = false): void {
    if (!this.isCoarse) this.reserve(file, "allocate", at, length, keepsSize);
    else if (!keepsSize && at + length > this.size(file)) this.truncate(file, at + length);
  }

  /** Like `allocate`, and the range then reads as zeroes. */
  zeroRange(file: Entry, at: number, length: number, keepsSize = false): void {
    this.reserve(file, "zero", at, length, keepsSize);
  }

  private reserve(file: Entry, how: Allocation["how"], at: number, length: number, keepsSize: boolean): void {
    this.step("allocate", file);
    if (this.load(file).nextUnallocated(at) < at + length) this.space.need(file.id);
    this.change(file, { how, at, length, minSize: keepsSize ? 0 : at + length, ms: this.now() });
  }

  /** Zeroes a range, and frees its whole blocks. The size stays. */
  punchHole(file: Entry, at: number, length: number): void {
    const size = this.size(file);
    if (at >= size) return;
    const end = at + length >= size ? blockEnd(size) : at + length;
    this.change(file, { how: "punch-hole", at, length: end - at, minSize: 0, ms: this.now() });
  }

  /** A descriptor of the file is closed. If the file was emptied, its new size goes into the journal, which orders its data before it. */
  close(file: Entry): void {
    if (!this.emptied.delete(file.id)) return;
    const [size, ms] = [this.size(file), this.changedMs(file)];
    // A truncation would free the blocks that are reserved beyond the end.
    const change: Change = this.isCoarse ? { size, ms } : { how: "allocate", at: 0, length: 0, minSize: size, ms };
    this.change(file, change, { orderedWith: [...(this.model.metadataOrder ?? []), file.id] });
  }

  /** `hashed` stands for the change in the digest. */
  private change(
    file: Entry,
    change: Change,
    {
      hashed = change,
      orderedWith = isWrite(change) ? undefined : this.model.metadataOrder,
    }: { hashed?: unknown; orderedWith?: readonly string[] | undefined } = {},
  ): void {
    this.copyUp(file);
    const contents = this.load(file);
    this.onAccess?.(file.id, "writes");
    const sequence = ++this.sequence;
    const index = this.disk.log(file.id).length;
    const stamp = { sequence, appliedUs: 0, path: this.paths?.pathOf(file.id) };
    this.model.onChange?.(file.id, sequence, change, contents);
    this.disk.put({ kind: "append", name: file.id, index, value: change, orderedWith, stamp }, hashed);
    this.changesOf(file.id).made++;
    this.times.delete(file.id);
    contents.apply(change);
    const { divergence } = this.image;
    if (divergence === undefined) return;
    divergence.onWrite(file.id);
    this.versions.set(file.id, divergence.versionOf(file.id));
  }

  private changesOf(name: string): { made: number; synced: number } {
    const changes = this.changes.get(name) ?? { made: 0, synced: 0 };
    this.changes.set(name, changes);
    return changes;
  }

  /**
   * Makes durable what was written to this file, or the names in this directory.
   * @throws FileError EIO when a fault fails it. As on Linux, the data can still be read for a while, and the next sync succeeds without it.
   */
  sync(entry: Entry, options: SyncOptions = {}): void {
    const { name, cover, finish } = this.startSync(entry, options);
    const ms = this.slowSyncs === undefined ? 0 : this.disk.syncMs();
    if (ms === 0) this.disk.sync(name, cover);
    else this.slowSyncs!.push({ ms, finish });
  }

  /** Like `sync`, for a caller that waits while its process goes on. `ms` is what a slow disk adds to its time. @throws FileError EIO */
  beginSync(entry: Entry, options: SyncOptions = {}): SlowSync {
    this.step("sync", entry);
    this.onSyncBegin?.();
    return { finish: this.startSync(entry, options).finish, ms: this.disk.syncMs() };
  }

  /** Like `beginSync`, for every file and directory that has changed. The others become durable even if a fault fails some. */
  beginSyncOfAll(): SlowSync & { readonly hasFailed: boolean } {
    this.step("sync", root);
    this.onSyncBegin?.();
    const syncs = [...this.changes.keys()].flatMap((name) => this.trySync(name, {}) ?? []);
    const finish = (): void => {
      for (const sync of syncs) sync.finish();
    };
    return { finish, ms: this.disk.syncMs(), hasFailed: syncs.length < this.changes.size };
  }

  private startSync(entry: Entry, options: SyncOptions): StartedSync {
    const sync = this.trySync(entry.kind === "directory" ? recordOf(entry) : entry.id, this.isCoarse ? {} : options);
    if (sync === undefined) throw new FileError("EIO");
    return sync;
  }

  /** Undefined if a fault fails the sync. */
  private trySync(name: string, options: SyncOptions): StartedSync | undefined {
    const { range } = options;
    const changes = this.changesOf(name);
    const { made, synced } = changes;
    if (range === undefined) changes.synced = made;
    const isLost = (change: unknown): boolean =>
      range === undefined ? isWrite(change as Change) : writesTo(change as Change, range);
    if (made > synced && this.disk.failsSync(name, isLost, this.paths?.pathOf(name))) {
      this.unwritten.add(name);
      return undefined;
    }
    const cover = this.model.coverOf?.({ ...options, id: name, isDirectory: name.endsWith("/"), sequence: this.sequence });
    return { name, cover, finish: () => this.disk.finishSync(name, changes.made - made, cover) };
  }

  /** Makes a call of the thread pool. If it syncs a slow disk, the process goes on, and the caller must wait for `slow` and finish it. */
  withoutWaiting<T>(call: () => T): { readonly result: T; readonly slow: SlowSync | undefined } {
    const syncs: SlowSync[] = [];
    this.slowSyncs = syncs;
    try {
      const result = call();
      const finish = (): void => {
        for (const sync of syncs) sync.finish();
      };
      return { result, slow: syncs.length === 0 ? undefined : { ms: syncs.reduce((sum, { ms }) => sum + ms, 0), finish } };
    } finally {
      this.slowSyncs = undefined;
    }
  }

  /** Drops from the cache what failed syncs have lost. Linux does so at any time; here it happens when the process ends. */
  evict(): void {
    for (const id of this.unwritten) this.contents.delete(id);
    this.unwritten.clear();
  }

  /** Clears the cache, so that contents are read from the disk again. */
  forget(): void {
    this.contents.clear();
    this.image.divergence?.onLoss();
  }
}

/** A disk that never loses power, so the ordering of its writes does not matter. */
function withoutFaults(disk: Disk): Drive {
  const sound: Omit<Drive, keyof Disk> = {
    put(write) {
      if (write.kind === "append") disk.log(write.name).append(write.value);
      else if (write.kind === "write") disk.write(write.name, write.value);
      if (write.also !== undefined) disk.write(write.also.name, write.also.value);
    },
    lackOfSpace: () => undefined,
    isTraced: false,
    traceRefusal() {},
    syncMs: () => 0,
    finishSync() {},
    failsSync: () => false,
  };
  return Object.assign(Object.create(disk) as Disk, sound);
}
