/** Finds what a node has changed on its disk. Its data folder and its volumes count as a whole, since a server's tools need all of their files. */

import { dataFolder } from "../../../../hosts/apps/native/node.ts";
import { attachedPathOf } from "../../../../hosts/containers/common/node-disk.ts";
import type { ForeignMount } from "../../../../hosts/containers/common/platform.ts";
import { Contents } from "../../../../hosts/machine/disk/contents.ts";
import { type Range, wholeFile } from "../../../../hosts/machine/disk/extents.ts";
import { Files } from "../../../../hosts/machine/disk/files.ts";
import type { Entry } from "../../../../hosts/machine/disk/image.ts";
import { S_IFDIR, S_IFIFO, S_IFLNK, S_IFREG, S_IFSOCK } from "../../../../hosts/syscalls/abi/files.ts";
import { typeOfEntry } from "../../../../hosts/syscalls/files/disk-file.ts";
import type { Disk, Log } from "../../../../protocol.ts";
import type { DiskContents } from "../../../../sim/servers/machine.ts";
import type { Saved, SavedFile, SavedFolder } from "./tree.ts";

const pieceBytes = 2 ** 20;
const specialFiles: Readonly<Record<number, string>> = { [S_IFIFO]: "a FIFO", [S_IFSOCK]: "a socket" };

/** An entry in the tree that a node sees. */
interface Place {
  readonly files: Files;
  readonly disk: Disk;
  readonly entry: Entry;
  /** What had its path before the run. */
  readonly initial: Entry | undefined;
  /** Its path for the node, and its path on that disk. Both are empty for the root. */
  readonly path: string;
  readonly pathOnDisk: string;
  /** Whether it is saved even if it is as in the image. */
  readonly isNeeded: boolean;
  /** Whether it belongs to a container that has been replaced, so that only the volumes below it are left. */
  readonly isReplaced: boolean;
}

export class DiskChanges {
  readonly root: SavedFolder;
  /** The paths that the first disk had, and that are gone. */
  readonly deleted: string[] = [];
  /** The paths of the saved files of the node's own disk, by their ids. */
  readonly paths = new Map<string, string[]>();
  /** The ids of the files with data that a failed sync has left only in the page cache. */
  readonly unwritten: ReadonlySet<string>;
  private readonly own: Files;
  private readonly mounts: readonly ForeignMount[];

  /** `files`: those of the node's latest machine. */
  constructor(files: Files, contents: DiskContents, hasPower: boolean, mounts: readonly ForeignMount[] = []) {
    const disk = readOnlyDisk(contents);
    this.own = files.viewOn(disk, hasPower);
    this.unwritten = this.own.unwritten;
    this.mounts = mounts;
    const entry = this.own.must("/");
    this.root = this.folderAt({
      files: this.own,
      disk,
      entry,
      initial: entry,
      path: "",
      pathOnDisk: "",
      isNeeded: false,
      isReplaced: false,
    });
  }

  private folderAt(place: Place): SavedFolder {
    const { files, entry, path, pathOnDisk } = place;
    const names = files.names(entry);
    const initialNames = new Map(place.initial?.kind === "directory" ? Object.entries(files.initialNames(place.initial)) : []);
    if (!place.isReplaced)
      for (const name of initialNames.keys()) if (!Object.hasOwn(names, name)) this.deleted.push(`${path}/${name}`);
    // The first container of a compose service has the whole disk as its root, and each later one a folder in it.
    const isReplaced =
      place.isReplaced || (path === "" && Object.values(names).some(({ id }) => attachedPathOf(id) !== undefined));
    const children = new Map<string, Saved>();
    for (const [name, child] of Object.entries(names)) {
      const initial = initialNames.get(name);
      const attachedPath = attachedPathOf(child.id);
      const paths = { path: `${path}/${name}`, pathOnDisk: `${pathOnDisk}/${name}` };
      const isKept = attachedPath !== undefined || files.image.stored?.isInVolume(paths.pathOnDisk) === true;
      const inner = { ...place, ...paths, entry: child, initial, isReplaced: isReplaced && !isKept };
      // An id is the first path, so a different one means that the entry was moved.
      const isNew = child.ms !== undefined || (attachedPath ?? child.id) !== inner.pathOnDisk || child.mode !== initial?.mode;
      const saved = this.visit(inner, isNew);
      if (saved !== undefined) children.set(name, saved);
    }
    return { kind: "folder", children };
  }

  /** Undefined if nothing of it is saved. */
  private visit(place: Place, isNew: boolean): Saved | undefined {
    const mount = this.mounts.find(({ target }) => target === place.path);
    if (mount === undefined) return this.save(place, isNew);
    if (mount.source === undefined) return { kind: "omitted", what: this.describeTmpfs(place.path) };
    const { disk, image, path } = mount.source;
    const files = new Files(disk, "/", () => 0, image, { guest: "viewer" });
    const entry = files.find(files.split(path));
    return entry && this.save({ ...place, files, disk, entry, initial: entry, pathOnDisk: path, isReplaced: false }, false);
  }

  private describeTmpfs(path: string): string {
    const hidden = this.mounts.map(({ target }) => target).filter((target) => target.startsWith(`${path}/`));
    return hidden.length === 0 ? "a tmpfs" : `a tmpfs, with the mounts below it (${hidden.join(", ")})`;
  }

  private save(place: Place, isNew: boolean): Saved | undefined {
    const { files, entry, path } = place;
    const type = typeOfEntry(entry);
    const isWanted = (isNew || place.isNeeded) && !place.isReplaced;
    if (type === S_IFDIR) {
      const isUntouched = files.isUntouched(entry);
      if (!isWanted && isUntouched && !this.mounts.some(({ target }) => target.startsWith(`${path}/`))) return undefined;
      // A pod's volumes begin empty, so all of their files are new.
      const isData = attachedPathOf(entry.id) === undefined && (files.image.stored?.isInVolume(entry.id) ?? path === dataFolder);
      const folder = this.folderAt({ ...place, isNeeded: place.isNeeded || (isData && !isUntouched) });
      return isWanted || folder.children.size > 0 ? folder : undefined;
    }
    if (place.isReplaced || (!isWanted && !wasWritten(place))) return undefined;
    if (type === S_IFLNK) return { kind: "link", to: entry.to! };
    if (type !== S_IFREG) return { kind: "omitted", what: specialFiles[type] ?? "a device" };
    if (files === this.own) this.paths.set(entry.id, [...(this.paths.get(entry.id) ?? []), path]);
    return fileAt(place);
  }
}

/** In this run, in a setup, or in the part of a container's first start that the run has skipped. */
function wasWritten({ files, disk, entry: { id } }: Place): boolean {
  const { stored, contents, sparse, beforeSetup } = files.image;
  if (disk.log(id).length > 0 || files.unwritten.has(id)) return true;
  const first = contents.get(id) ?? sparse?.get(id);
  if (first === undefined) return false;
  if (stored !== undefined) return true;
  return beforeSetup?.contents.get(id)?.equals(new Contents(first, 0).read(0, Number.POSITIVE_INFINITY)) === false;
}

function fileAt({ files, entry }: Place): SavedFile {
  const size = files.size(entry);
  return {
    kind: "file",
    size,
    isExecutable: (entry.mode & 0o111) !== 0,
    *pieces() {
      const ranges: Range[] = files.storedOf(entry) === undefined ? files.dataRanges(entry, wholeFile) : [[0, size]];
      for (const [from, to] of ranges)
        for (let at = from; at < to; at += pieceBytes) yield [at, files.readAt(entry, at, Math.min(pieceBytes, to - at))];
    },
  };
}

function readOnlyDisk(contents: DiskContents): Disk {
  function refuse(): never {
    throw new Error("a disk that is being saved cannot be changed");
  }
  return {
    read: <T>(name: string) => contents.read(name) as T | undefined,
    write: refuse,
    sync: refuse,
    flush: () => Promise.resolve(),
    log<T>(name: string): Log<T> {
      const entries = contents.log(name) as readonly T[];
      return {
        length: entries.length,
        get: (index) => entries[index],
        entries: () => [...entries],
        append: refuse,
        truncate: refuse,
      };
    },
  };
}
