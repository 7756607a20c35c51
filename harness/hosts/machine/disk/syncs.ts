/** Tracks which changes of a simulated disk a sync has dealt with, and makes syncs slow or fail under faults. */

import type { Cover } from "../../../sim/contract/write-order.ts";
import type { Drive } from "../../../sim/servers/machine.ts";
import { type Change, isWrite } from "./changes.ts";
import { writesTo } from "./dependencies.ts";
import { recordOf } from "./directories.ts";
import type { DiskModel, SyncOptions } from "./disk-model.ts";
import { FileError } from "./file-error.ts";
import type { Entry } from "./image.ts";
import type { Paths } from "./paths.ts";

/** A sync that takes time. It covers what was written before it began. */
export interface SlowSync {
  readonly ms: number;
  finish(): void;
}

interface StartedSync extends Pick<SlowSync, "finish"> {
  readonly name: string;
  readonly cover: Cover | undefined;
}

const nameOnDisk = (entry: Entry): string => (entry.kind === "directory" ? recordOf(entry) : entry.id);

export class Syncs {
  /** Counts the writes to the disk. */
  sequence = 0;
  /** The files whose sync has failed. */
  readonly unwritten = new Set<string>();
  private readonly disk: Drive;
  private readonly model: DiskModel;
  private readonly paths: Paths | undefined;
  /** For each name on the disk: how often it was changed, and how many of the changes a sync has dealt with. */
  private readonly changes = new Map<string, { made: number; synced: number }>();
  /** The slow syncs of a call in the thread pool; undefined outside of one. */
  private slowSyncs: SlowSync[] | undefined;

  constructor(disk: Drive, model: DiskModel, paths: Paths | undefined) {
    this.disk = disk;
    this.model = model;
    this.paths = paths;
  }

  onChange(name: string): void {
    this.changesOf(name).made++;
  }

  isClean(entry: Entry): boolean {
    const changes = this.changes.get(nameOnDisk(entry));
    return changes === undefined || changes.made === changes.synced;
  }

  /** @throws FileError EIO */
  sync(entry: Entry, options: SyncOptions): void {
    const { name, cover, finish } = this.startSync(entry, options);
    const ms = this.slowSyncs === undefined ? 0 : this.disk.syncMs();
    if (ms === 0) this.disk.sync(name, cover);
    else this.slowSyncs!.push({ ms, finish });
  }

  /** @throws FileError EIO */
  begin(entry: Entry, options: SyncOptions): SlowSync {
    return { finish: this.startSync(entry, options).finish, ms: this.disk.syncMs() };
  }

  beginAll(): SlowSync & { readonly hasFailed: boolean } {
    const syncs = [...this.changes.keys()].flatMap((name) => this.trySync(name, {}) ?? []);
    const finish = (): void => {
      for (const sync of syncs) sync.finish();
    };
    return { finish, ms: this.disk.syncMs(), hasFailed: syncs.length < this.changes.size };
  }

  private changesOf(name: string): { made: number; synced: number } {
    const changes = this.changes.get(name) ?? { made: 0, synced: 0 };
    this.changes.set(name, changes);
    return changes;
  }

  private startSync(entry: Entry, options: SyncOptions): StartedSync {
    const sync = this.trySync(nameOnDisk(entry), options);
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
}
