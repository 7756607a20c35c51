/**
 * SQLite's file layer on the simulated disk. It syncs files and folders where SQLite's layer for Unix does. The WAL index is kept in
 * memory, so there is no -shm file.
 */

import { DiskError } from "../../../protocol.ts";
import { FileError } from "../../machine/disk/file-error.ts";
import type { Entry } from "../../machine/disk/image.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { observe } from "../../nodejs/diagnostics/observations.ts";
import { type Holder, level, lockFile, lockSlots, newHolder } from "./locks.ts";
import type { Callback, Pointer, Wasm } from "./wasm.ts";

const result = {
  ok: 0,
  busy: 5,
  notFound: 12,
  full: 13,
  cannotOpen: 14,
  read: 266,
  shortRead: 522,
  write: 778,
  sync: 1034,
  folderSync: 1290,
  truncate: 1546,
  stat: 1802,
  delete: 2570,
  access: 3338,
} as const;
const opens = { creates: 0x4, deletes: 0x8, database: 0x100, journals: 0x800 | 0x4000 | 0x8_0000 } as const;
const [sectorBytes, powersafeOverwrite, longestPath] = [4096, 0x1000, 512];
/** 1970 as a Julian day, in ms. */
const julianMs = 210_866_760_000_000n;

/** What the connections to one file share. */
interface Shared {
  readonly holders: Set<Holder>;
  /** The regions of the WAL index, and who has mapped them. */
  readonly regions: Pointer[];
  readonly mappers: Set<Holder>;
}

interface OpenFile extends Holder {
  readonly entry: Entry;
  readonly path: string;
  readonly shared: Shared;
  /** The first sync of a journal also syncs its folder, so that its name outlives a power cut. */
  needsFolderSync: boolean;
}

export class Vfs {
  /** How long SQLite has asked to sleep for locks, in ms. No time passes meanwhile. */
  sleptMs = 0;
  /** The paths of the databases that the process has opened. */
  readonly databases = new Set<string>();
  private readonly proc: AppProcess;
  private readonly wasm: Wasm;
  private readonly opened = new Map<Pointer, OpenFile>();
  private readonly shared = new Map<string, Shared>();
  private temporaries = 0;
  /** Stories show a row of writes to one file as one. */
  private lastWritten: OpenFile | undefined;

  constructor(proc: AppProcess, wasm: Wasm) {
    this.proc = proc;
    this.wasm = wasm;
    const methods = wasm.allocate(19 * 4);
    wasm.put(methods, 2, ...wasm.pointersTo(this.fileMethods()));
    const [open, remove, access, fullPath, randomness, sleep, lastError, time] = wasm.pointersTo(this.systemMethods(methods));
    const vfs = wasm.allocate(22 * 4);
    // The fields of sqlite3_vfs, version 2. The zeros are for loading extensions, and for the older clock.
    wasm.put(vfs, 2, 4, longestPath, 0, wasm.copy("simulated")[0], 0, open!, remove!, access!, fullPath!, 0, 0, 0, 0);
    wasm.put(vfs + 14 * 4, randomness!, sleep!, 0, lastError!, time!);
    wasm.c.sqlite3_vfs_register(vfs, 1);
    // Makes SQLite seed its generator again, from this layer.
    wasm.c.sqlite3_randomness(0, 0);
  }

  /** Whether the header of an open database says that it has a write-ahead log. */
  isInWalMode(path: string): boolean {
    for (const file of this.opened.values())
      if (file.path === path) return this.proc.host.files.readAt(file.entry, 18, 1)[0] === 2;
    return false;
  }

  /** Turns an error of the disk into SQLite's code. A dead process must neither write nor see a call succeed. */
  private attempt(failure: number, work: () => unknown): number {
    if (this.proc.dead) return failure;
    try {
      const code = work();
      return typeof code === "number" ? code : result.ok;
    } catch (error) {
      if (error instanceof DiskError || (error instanceof FileError && error.code === "EIO"))
        this.proc.failures?.onFailure({ diskError: "a disk error in SQLite" });
      if (error instanceof DiskError) return error.kind === "full" && failure === result.write ? result.full : failure;
      if (!(error instanceof FileError)) this.proc.host.escaped(error as Error);
      return failure;
    }
  }

  private syncFolderOf(path: string): void {
    const { files } = this.proc.host;
    files.sync(files.must(`${path}/..`));
  }

  /** In the order of sqlite3_io_methods. */
  private fileMethods(): Callback[] {
    const { wasm, opened } = this;
    const { host } = this.proc;
    const { files } = host;
    const on = <Args extends unknown[]>(
      signature: string,
      failure: number,
      work: (file: OpenFile, ...args: Args) => unknown,
    ): Callback => [signature, (at: Pointer, ...args: Args) => this.attempt(failure, () => work(opened.get(at)!, ...args))];
    const others = (file: OpenFile): Holder[] => [...file.shared.holders].filter((other) => other !== file);
    const nameOf = ({ path }: OpenFile): string => path.slice(path.lastIndexOf("/") + 1);
    const close = (at: Pointer): number => {
      const file = opened.get(at)!;
      opened.delete(at);
      file.shared.holders.delete(file);
      if (file.shared.holders.size === 0) this.shared.delete(file.entry.id);
      return result.ok;
    };
    return [
      ["i", close],
      on("iiij", result.read, ({ entry }, to: Pointer, length: number, from: bigint) => {
        const found = files.readAt(entry, Number(from), length);
        wasm.bytes(to, length).fill(0, found.length).set(found);
        return found.length < length ? result.shortRead : result.ok;
      }),
      on("iiij", result.write, (file, from: Pointer, length: number, to: bigint) => {
        files.write(file.entry, Number(to), wasm.bytes(from, length));
        if (this.lastWritten !== file) host.calledOnFile(`writes ${nameOf(file)}`);
        this.lastWritten = file;
      }),
      on("ij", result.truncate, ({ entry }, size: bigint) => files.truncate(entry, Number(size))),
      on("ii", result.sync, (file) => {
        files.sync(file.entry);
        if (file.needsFolderSync) this.attempt(result.ok, () => this.syncFolderOf(file.path));
        file.needsFolderSync = false;
        this.lastWritten = undefined;
        host.calledOnFile(`syncs ${nameOf(file)}`);
      }),
      on("ii", result.stat, ({ entry }, to: Pointer) => void wasm.bytes(to, 8).writeBigInt64LE(BigInt(files.size(entry)))),
      on("ii", result.busy, (file, wanted: number) => (lockFile(file, others(file), wanted) ? result.ok : result.busy)),
      on("ii", result.ok, (file, kept: number) => {
        file.level = Math.min(file.level, kept);
      }),
      on("ii", result.busy, ({ shared }, to: Pointer) =>
        wasm.put(to, Number([...shared.holders].some((holder) => holder.level >= level.reserved))),
      ),
      ["iii", () => result.notFound],
      ["i", () => sectorBytes],
      ["i", () => powersafeOverwrite],
      on("iiiii", result.read, (file, region: number, size: number, mayExtend: number, to: Pointer) => {
        const { regions, mappers } = file.shared;
        mappers.add(file);
        if (mayExtend !== 0) while (regions.length <= region) regions.push(wasm.allocate(size));
        return wasm.put(to, regions[region] ?? 0);
      }),
      on("iiii", result.busy, (file, from: number, count: number, flags: number) => {
        const [unlocks, isExclusive] = [(flags & 1) !== 0, (flags & 8) !== 0];
        if (unlocks) this.lastWritten = undefined;
        return lockSlots(file, others(file), from, count, unlocks ? 0 : isExclusive ? 2 : 1) ? result.ok : result.busy;
      }),
      ["vi", () => {}],
      on("ii", result.ok, (file) => {
        const { regions, mappers } = file.shared;
        file.slots.fill(0);
        mappers.delete(file);
        if (mappers.size === 0) for (const region of regions.splice(0)) wasm.c.sqlite3_free(region);
      }),
    ];
  }

  private open(path: string, flags: number): OpenFile | undefined {
    const { files } = this.proc.host;
    if ((flags & opens.database) !== 0) observe(() => ({ kind: "sqlite-file", path }));
    let entry = files.find(files.split(path));
    if (entry === undefined && (flags & opens.database) !== 0) this.proc.missed(path, false);
    const creates = (flags & opens.creates) !== 0;
    if (creates) entry ??= files.create(path, "file", 0o644);
    if (entry?.kind !== "file") return undefined;
    if ((flags & opens.database) !== 0) this.databases.add(path);
    if ((flags & opens.deletes) !== 0) files.remove(path);
    const shared = this.shared.get(entry.id) ?? { holders: new Set(), regions: [], mappers: new Set() };
    const file = { ...newHolder(), entry, path, shared, needsFolderSync: creates && (flags & opens.journals) !== 0 };
    shared.holders.add(file);
    this.shared.set(entry.id, shared);
    return file;
  }

  /** In the order of sqlite3_vfs. Each is given the layer's own address first. */
  private systemMethods(fileMethods: Pointer): Callback[] {
    const { wasm, proc } = this;
    const { files } = proc.host;
    const on = <Args extends unknown[]>(signature: string, failure: number, work: (...args: Args) => unknown): Callback => [
      signature,
      (_: Pointer, ...args: Args) => this.attempt(failure, () => work(...args)),
    ];
    return [
      on("iiiii", result.cannotOpen, (name: Pointer, at: Pointer, flags: number, flagsTo: Pointer) => {
        wasm.put(at, 0);
        const file = this.open(name === 0 ? `/tmp/etilqs_${++this.temporaries}` : wasm.text(name), flags);
        if (file === undefined) return result.cannotOpen;
        this.opened.set(at, file);
        if (flagsTo !== 0) wasm.put(flagsTo, flags);
        return wasm.put(at, fileMethods);
      }),
      on("iii", result.delete, (name: Pointer, syncsFolder: number) => {
        const path = wasm.text(name);
        if (files.find(files.split(path)) === undefined) return result.ok;
        files.remove(path);
        return (syncsFolder & 1) === 0 ? result.ok : this.attempt(result.folderSync, () => this.syncFolderOf(path));
      }),
      on("iiii", result.access, (name: Pointer, _what: number, to: Pointer) => {
        const entry = files.find(files.split(wasm.text(name)));
        return wasm.put(to, Number(entry !== undefined && (entry.kind !== "file" || files.size(entry) > 0)));
      }),
      on("iiii", result.cannotOpen, (name: Pointer, room: number, to: Pointer) => {
        const path = Buffer.from(`/${files.split(wasm.text(name)).join("/")}\0`);
        return path.length > room ? result.cannotOpen : wasm.bytes(to, room).set(path);
      }),
      on("iii", 0, (length: number, to: Pointer) => {
        proc.fill(wasm.bytes(to, length));
        return length;
      }),
      on("ii", 0, (us: number) => {
        this.sleptMs += us / 1_000;
        return us;
      }),
      ["iii", () => 0],
      on("ii", 1, (to: Pointer) => void wasm.bytes(to, 8).writeBigInt64LE(BigInt(Math.floor(proc.host.now())) + julianMs)),
    ];
  }
}
