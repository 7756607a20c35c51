/** The handles of files and directories in the origin private file system (OPFS). */

import type { PageLoad } from "../page-load.ts";
import { FileSystemSyncAccessHandle } from "./access-handle.ts";
import { FileSession } from "./session.ts";
import { snapshotOf } from "./snapshot.ts";
import { type Entry, FileData, notFound, type Path, shownPath, startsWith } from "./tree.ts";
import { FileSystemWritableFileStream, type WritableOptions } from "./writable.ts";

/** What a handle stands for. */
interface Locator {
  readonly session: FileSession;
  /** Makes another handle for the same page or worker. */
  readonly create: (kind: Kind, path: Path) => FileSystemHandle;
  readonly kind: Kind;
  /** `move` changes it. */
  path: Path;
}

type Kind = "file" | "directory";
type RemoveOptions = { readonly recursive?: unknown } | undefined;

const locators = new WeakMap<object, Locator>();
const kindOf = (entry: Entry): Kind => (entry instanceof Map ? "directory" : "file");

function locatorOf(handle: object): Locator {
  const locator = locators.get(handle);
  if (locator === undefined) throw new TypeError("The value is not of type 'FileSystemHandle'.");
  return locator;
}

function childOf(directory: object, name: unknown): Path {
  if (/^\.{0,2}$|[/\\]/.test(String(name))) throw new TypeError("Name is not allowed.");
  return [...locatorOf(directory).path, String(name)];
}

function remove(session: FileSession, path: Path, options: RemoveOptions): Promise<void> {
  return session.later((line) => {
    const entry = session.tree.find(path);
    if (entry === undefined) throw notFound();
    session.tree.checkUnlocked(path);
    if (path.length === 0) for (const name of [...session.tree.root.keys()]) session.link([name], undefined);
    else if (entry instanceof Map && entry.size > 0 && !options?.recursive)
      throw new DOMException("The object can not be modified in this way.", "InvalidModificationError");
    else session.link(path, undefined);
    session.state(path, line, (name) => `removes ${name}`);
  });
}

export class FileSystemHandle {
  get [Symbol.toStringTag](): string {
    return this.kind === "file" ? "FileSystemFileHandle" : "FileSystemDirectoryHandle";
  }
  get kind(): Kind {
    return locatorOf(this).kind;
  }
  get name(): string {
    return locatorOf(this).path.at(-1) ?? "";
  }

  async isSameEntry(other: object): Promise<boolean> {
    const [own, { kind, path }] = [locatorOf(this), locatorOf(other)];
    return own.session.later(() => kind === own.kind && shownPath(path) === shownPath(own.path));
  }

  remove(options?: RemoveOptions): Promise<void> {
    const { session, path } = locatorOf(this);
    return remove(session, path, options);
  }

  queryPermission(): Promise<string> {
    return locatorOf(this).session.later(() => "granted");
  }

  requestPermission(): Promise<string> {
    return this.queryPermission();
  }
}

class FileHandle extends FileSystemHandle {
  getFile(): Promise<File> {
    const own = locatorOf(this);
    return own.session.later(() => snapshotOf(own.session.tree, own.path));
  }

  createWritable(options?: WritableOptions): Promise<FileSystemWritableFileStream> {
    const { session, path } = locatorOf(this);
    return session.later(() => new FileSystemWritableFileStream(session, path, options ?? {}));
  }

  /** Takes a new name, a directory, or both. It replaces a file that is there. */
  async move(first: unknown, name: unknown = this.name): Promise<void> {
    const own = locatorOf(this);
    const { session, create, path } = own;
    const to = first instanceof FileSystemHandle ? childOf(first, name) : childOf(create("directory", path.slice(0, -1)), first);
    return session.later((line) => {
      const { tree } = session;
      const file = tree.fileAt(path);
      for (const one of [path, to]) tree.checkUnlocked(one);
      if (tree.directoryAt(to.slice(0, -1)).get(to.at(-1)!) instanceof Map)
        throw new DOMException("The object can not be modified in this way.", "InvalidModificationError");
      session.link(path, undefined);
      session.link(to, file);
      own.path = to;
      session.state(to, line, (target) => `moves ${shownPath(path)} to ${target}`);
    });
  }
}

class WorkerFileHandle extends FileHandle {
  createSyncAccessHandle(options?: { readonly mode?: unknown }): Promise<FileSystemSyncAccessHandle> {
    const { session, path } = locatorOf(this);
    return session.later(() => new FileSystemSyncAccessHandle(session, path, String(options?.mode ?? "readwrite")));
  }
}

async function openChild(directory: object, kind: Kind, name: unknown, creates: unknown): Promise<FileSystemHandle> {
  const [{ session, create }, path] = [locatorOf(directory), childOf(directory, name)];
  return session.later(() => {
    const entry = session.tree.find(path);
    if (entry === undefined) {
      if (!creates) throw notFound();
      session.checkSpace();
      session.link(path, kind === "file" ? new FileData(session.nowMs) : new Map());
    } else if (kindOf(entry) !== kind)
      throw new DOMException("The path supplied exists, but was not an entry of requested type.", "TypeMismatchError");
    return create(kind, path);
  });
}

class DirectoryHandle extends FileSystemHandle {
  getFileHandle(name: unknown, options?: { readonly create?: unknown }): Promise<FileSystemHandle> {
    return openChild(this, "file", name, options?.create);
  }

  getDirectoryHandle(name: unknown, options?: { readonly create?: unknown }): Promise<FileSystemHandle> {
    return openChild(this, "directory", name, options?.create);
  }

  async removeEntry(name: unknown, options?: RemoveOptions): Promise<void> {
    return remove(locatorOf(this).session, childOf(this, name), options);
  }

  async resolve(other: object): Promise<string[] | null> {
    const [own, { path }] = [locatorOf(this), locatorOf(other)];
    return own.session.later(() => (startsWith(path, own.path) ? path.slice(own.path.length) : null));
  }

  /** The standard leaves the order open. It is not that of creation in Chromium either. */
  async *entries(): AsyncGenerator<[string, FileSystemHandle]> {
    const { session, create, path } = locatorOf(this);
    const entries = await session.later(() => [...session.tree.directoryAt(path)].sort(([a], [b]) => (a < b ? 1 : -1)));
    for (const [name, entry] of entries) yield [name, create(kindOf(entry), [...path, name])];
  }

  async *keys(): AsyncGenerator<string> {
    for await (const [name] of this.entries()) yield name;
  }

  async *values(): AsyncGenerator<FileSystemHandle> {
    for await (const [, handle] of this.entries()) yield handle;
  }

  [Symbol.asyncIterator](): AsyncGenerator<[string, FileSystemHandle]> {
    return this.entries();
  }
}

export interface Opfs {
  /** The method of `navigator.storage`. */
  getDirectory(): Promise<unknown>;
  readonly globals: Record<string, unknown>;
}

/** Only a dedicated worker has synchronous handles. */
export function createOpfs(load: PageLoad, isDedicatedWorker: boolean): Opfs {
  class FileSystemFileHandle extends (isDedicatedWorker ? WorkerFileHandle : FileHandle) {}
  class FileSystemDirectoryHandle extends DirectoryHandle {}
  let session: FileSession | undefined;
  const create: Locator["create"] = (kind, path) => {
    const handle = kind === "file" ? new FileSystemFileHandle() : new FileSystemDirectoryHandle();
    locators.set(handle, { session: session!, create, kind, path });
    return handle;
  };
  return {
    getDirectory() {
      session ??= new FileSession(load);
      return session.later(() => create("directory", []));
    },
    globals: {
      ...{ FileSystemHandle, FileSystemFileHandle, FileSystemDirectoryHandle, FileSystemWritableFileStream },
      ...(isDedicatedWorker && { FileSystemSyncAccessHandle }),
    },
  };
}
