/** The watches of inotify(7), and the events that changes of files cause. A watch is kept by its path, so reporting reads no disk. */

import {
  IN_ATTRIB,
  IN_CREATE,
  IN_DELETE,
  IN_DELETE_SELF,
  IN_IGNORED,
  IN_ISDIR,
  IN_MOVE_SELF,
  IN_MOVED_FROM,
  IN_MOVED_TO,
  IN_ONESHOT,
} from "../abi/inotify.ts";

export interface WatchEvent {
  /** The watch descriptor. */
  readonly wd: number;
  readonly mask: number;
  /** The same in both events of a rename, and otherwise 0. */
  readonly cookie: number;
  /** Empty if it concerns the watched file itself. */
  readonly name: string;
}

export interface Watch {
  readonly owner: { add(event: WatchEvent): void };
  readonly wd: number;
  /** From `placeOf`. */
  place: string;
  mask: number;
}

interface Volume {
  readonly name: string;
  onDisk(path: string): string;
}

/** Names a path alike in all containers that mount it. */
export const placeOf = (volume: Volume, path: string): string => `${volume.name}:${volume.onDisk(path).replace(/\/$/, "")}`;

const kindBit = (isDirectory: boolean): number => (isDirectory ? IN_ISDIR : 0);

/** A part of the kernel. */
export class Watches {
  static readonly isShared = true;
  readonly all = new Set<Watch>();
  private lastCookie = 0;

  isWanted(event: number): boolean {
    for (const { mask } of this.all) if ((mask & event) !== 0) return true;
    return false;
  }

  remove(watch: Watch): void {
    this.all.delete(watch);
    watch.owner.add({ wd: watch.wd, mask: IN_IGNORED, cookie: 0, name: "" });
  }

  /** For an event that both the file and its directory report. */
  onUse(place: string, event: number, isDirectory: boolean): void {
    this.sendToDirectory(place, event | kindBit(isDirectory));
    this.send(place, event | kindBit(isDirectory));
  }

  /** `source`: the other name of a hard link. */
  onCreate(place: string, isDirectory = false, source?: string): void {
    if (source !== undefined) this.send(source, IN_ATTRIB);
    this.sendToDirectory(place, IN_CREATE | kindBit(isDirectory));
  }

  onRemove(place: string, isDirectory: boolean): void {
    if (!isDirectory) this.send(place, IN_ATTRIB);
    this.end(place);
    this.sendToDirectory(place, IN_DELETE | kindBit(isDirectory));
  }

  onRename(from: string, to: string, isDirectory: boolean): void {
    if (from === to) return;
    const cookie = ++this.lastCookie;
    this.sendToDirectory(from, IN_MOVED_FROM | kindBit(isDirectory), cookie);
    this.sendToDirectory(to, IN_MOVED_TO | kindBit(isDirectory), cookie);
    this.send(to, IN_ATTRIB | kindBit(isDirectory));
    this.send(from, IN_MOVE_SELF);
    this.end(to);
    for (const watch of this.all) if (`${watch.place}/`.startsWith(`${from}/`)) watch.place = to + watch.place.slice(from.length);
  }

  private end(place: string): void {
    this.send(place, IN_DELETE_SELF);
    for (const watch of this.all) if (watch.place === place) this.remove(watch);
  }

  private sendToDirectory(place: string, mask: number, cookie = 0): void {
    const slash = place.lastIndexOf("/");
    if (slash >= 0) this.send(place.slice(0, slash), mask, cookie, place.slice(slash + 1));
  }

  private send(place: string, mask: number, cookie = 0, name = ""): void {
    for (const watch of this.all) {
      if (watch.place !== place || (watch.mask & mask) === 0) continue;
      watch.owner.add({ wd: watch.wd, mask, cookie, name });
      if ((watch.mask & IN_ONESHOT) !== 0) this.remove(watch);
    }
  }
}
