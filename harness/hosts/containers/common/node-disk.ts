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

/** The path of an entry in an attached folder when that was attached. Undefined for any other id. */
export function attachedPathOf(id: string): string | undefined {
  const [, folder, rest] = /^(\/[^/:]+:[^/]+) #\d+(\/.*)?$/.exec(id) ?? [];
  return folder && `${folder}${rest ?? ""}`;
}

interface Attachment {
  /** The id of the folder, with which those of its contents begin. */
  readonly rootId: string;
  readonly contents: StoredFiles;
  /** By id. */
  readonly directories: Map<string, Names>;
}

const pathIn = ({ rootId }: Attachment, id: string): string => id.slice(rootId.length) || "/";

export class NodeDisk implements StoredFiles {
  attached: Names | undefined;
  isAttachedChangeable = false;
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
    this.attachments.set(id, { rootId: id, contents, directories: new Map() });
    this.attached = { ...this.attached, [name]: { id, kind: "directory", uid: 0, ...owner } };
    return `/${name}`;
  }

  isAttached(name: string): boolean {
    return this.attached?.[name] !== undefined;
  }

  has(id: string): boolean {
    const found = this.attachmentOf(id);
    return found === undefined ? this.base.has(id) : found.contents.has(pathIn(found, id));
  }

  isInVolume(id: string): boolean {
    return this.base.isInVolume(id);
  }

  names(id: string): Names | undefined {
    const found = this.attachmentOf(id);
    if (found === undefined) return this.base.names(id);
    const { contents, directories, rootId } = found;
    const known = directories.get(id);
    const original = known === undefined ? contents.names(pathIn(found, id)) : undefined;
    if (original === undefined) return known;
    const entries = Object.entries(original).map(([name, entry]) => [name, { ...entry, id: rootId + entry.id }]);
    return directories.set(id, Object.fromEntries(entries)).get(id);
  }

  file(id: string): StoredFile | undefined {
    const found = this.attachmentOf(id);
    return found === undefined ? this.base.file(id) : found.contents.file(pathIn(found, id));
  }

  private attachmentOf(id: string): Attachment | undefined {
    if (this.attached === undefined) return undefined;
    const end = id.indexOf("/", 1);
    return this.attachments.get(end < 0 ? id : id.slice(0, end));
  }
}
