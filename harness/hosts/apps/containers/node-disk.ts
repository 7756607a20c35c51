/**
 * The first state of a node's disk in one run, with folders that a platform attaches and replaces, such as the root of a new container.
 * A replacement gets new ids, so nothing that was written to its predecessor can be found, and no fault can bring it back.
 */

import type { Entry, Image, StoredFiles } from "../../machine/disk/image.ts";
import { Divergence, type StoredFile } from "../../machine/disk/stored.ts";

type Names = Readonly<Record<string, Entry>>;

/** The contents of an empty folder. */
export const noFiles: StoredFiles = {
  has: (id) => id === "/",
  isInVolume: () => true,
  names: (id) => (id === "/" ? {} : undefined),
  file: () => undefined,
};

interface Attachment {
  readonly contents: StoredFiles;
  /** By the id within `contents`. */
  readonly directories: Map<string, Names>;
}

export class NodeDisk implements StoredFiles {
  attached: Names | undefined;
  /** What its machines are created with. */
  readonly image: Image;
  private readonly base: StoredFiles;
  /** By the id of the folder. It keeps those that were replaced. */
  private readonly attachments = new Map<string, Attachment>();

  /** `first` must have `stored`. */
  constructor(first: Image) {
    this.base = first.stored!;
    this.image = { ...first, stored: this, divergence: new Divergence(first.names.keys()) };
  }

  /** Puts a folder with these contents into the root directory, in place of any with this name. Returns its path. */
  attach(name: string, contents: StoredFiles, owner: Pick<Entry, "mode" | "gid"> = { mode: 0o755, gid: 0 }): string {
    const id = `/${name} #${this.attachments.size + 1}`;
    this.attachments.set(id, { contents, directories: new Map() });
    this.attached = { ...this.attached, [name]: { id, kind: "directory", uid: 0, ...owner } };
    return `/${name}`;
  }

  isAttached(name: string): boolean {
    return this.attached?.[name] !== undefined;
  }

  has(id: string): boolean {
    const found = this.locate(id);
    return found === undefined ? this.base.has(id) : found.contents.has(found.path);
  }

  isInVolume(id: string): boolean {
    return this.base.isInVolume(id);
  }

  names(id: string): Names | undefined {
    const found = this.locate(id);
    if (found === undefined) return this.base.names(id);
    const { contents, directories, path, rootId } = found;
    const known = directories.get(path);
    const original = known === undefined ? contents.names(path) : undefined;
    if (original === undefined) return known;
    const entries = Object.entries(original).map(([name, entry]) => [name, { ...entry, id: rootId + entry.id }]);
    return directories.set(path, Object.fromEntries(entries)).get(path);
  }

  file(id: string): StoredFile | undefined {
    const found = this.locate(id);
    return found === undefined ? this.base.file(id) : found.contents.file(found.path);
  }

  private locate(id: string): (Attachment & { readonly rootId: string; readonly path: string }) | undefined {
    if (this.attached === undefined) return undefined;
    const end = id.indexOf("/", 1);
    const rootId = end < 0 ? id : id.slice(0, end);
    const attachment = this.attachments.get(rootId);
    return attachment && { ...attachment, rootId, path: end < 0 ? "/" : id.slice(end) };
  }
}
