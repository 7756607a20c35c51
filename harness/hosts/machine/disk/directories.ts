/**
 * The directories of a machine. Each is one record on the disk with all of its names, so names change atomically and in order. A change
 * to a large directory is stored as a revision of the record before it, and so costs the same however many names there are.
 */

import type { Drive } from "../../../sim/servers/machine.ts";
import type { AddedFiles } from "./added.ts";
import type { Entry, Image } from "./image.ts";
import { type Overlay, overlaid } from "./overlay.ts";

export type Names = Readonly<Record<string, Entry>>;
/** Undefined removes a name. */
export type NameChanges = readonly (readonly [name: string, entry: Entry | undefined])[];

class Revision {
  readonly previous: Names | Revision;
  readonly changes: NameChanges;

  constructor(previous: Names | Revision, changes: NameChanges) {
    this.previous = previous;
    this.changes = changes;
  }
}

/** A change of a larger directory does not copy its names. */
const maxCopiedNames = 32;

/** A new value for the record of a directory. */
export interface DirectoryRecord {
  readonly name: string;
  readonly value: Names | Revision;
  /** For a revision: the names that it changes, and null for those that it removes. */
  readonly summary?: Readonly<Record<string, Entry | null>>;
}

export function recordOf(directory: Pick<Entry, "id">): string {
  return directory.id === "/" ? "/" : `${directory.id}/`;
}

export class Directories {
  overlay: Overlay | undefined;
  readonly added = new Set<AddedFiles>();
  private readonly disk: Drive;
  private readonly image: Image;
  /** By directory: the revision that was used last, and its names. */
  private readonly revised = new Map<string, { revision: Revision; readonly names: Record<string, Entry> }>();

  constructor(disk: Drive, image: Image) {
    this.disk = disk;
    this.image = image;
  }

  /** The next change of the directory may change the result. */
  names({ id }: Entry): Names {
    const own = overlaid(this.resolve(id, this.stored(id)), this.overlay?.names.get(id), this.image.divergence);
    return withAttached(id, this.added.size === 0 ? own : this.withAdded(id, own), this.image);
  }

  /** Those that were there before a setup or a container's first start, and those that it has left. */
  initialNames({ id }: Entry): Names {
    const { stored, beforeSetup, names, divergence } = this.image;
    const all = { ...stored?.names(id), ...beforeSetup?.names.get(id), ...names.get(id) };
    return withAttached(id, overlaid(all, this.overlay?.names.get(id), divergence), this.image);
  }

  /** The record after these changes, which the caller must write. */
  changed(directory: Entry, changes: NameChanges): DirectoryRecord {
    const { id } = directory;
    const name = recordOf(directory);
    this.image.divergence?.addDirectory(id);
    const previous = this.stored(id);
    const own = this.resolve(id, previous);
    const deployed = this.overlay?.names.get(id);
    const isLarge = previous instanceof Revision || Object.keys(own).length > maxCopiedNames;
    if (!isLarge || deployed !== undefined)
      return { name, value: applied({ ...overlaid(own, deployed, this.image.divergence) }, changes) };
    const summary = Object.fromEntries(changes.map(([changed, entry]) => [changed, entry ?? null]));
    return { name, value: new Revision(previous, changes), summary };
  }

  private stored(id: string): Names | Revision {
    const original = this.image.stored?.names(id);
    if (original !== undefined && this.image.divergence?.hasDirectory(id) === false) return original;
    // As for an executable, a read error does not hide the directories with the program and its libraries.
    const disk = original === undefined ? this.disk : (this.disk.direct ?? this.disk);
    return disk.read<Names | Revision>(recordOf({ id })) ?? this.image.names.get(id) ?? original ?? {};
  }

  /** A name that the directory has already stays as it is. */
  private withAdded(id: string, own: Names): Names {
    let all = own;
    for (const { names } of this.added) if (names.has(id)) all = { ...names.get(id), ...all };
    return all;
  }

  private resolve(id: string, record: Names | Revision): Names {
    if (!(record instanceof Revision)) return record;
    const known = this.revised.get(id);
    if (known?.revision === record) return known.names;
    const missing: Revision[] = [];
    let base: Names | Revision = record;
    for (; base instanceof Revision && base !== known?.revision; base = base.previous) missing.push(base);
    const names = base instanceof Revision ? known!.names : { ...base };
    for (const { changes } of missing.reverse()) applied(names, changes);
    this.revised.set(id, { revision: record, names });
    return names;
  }
}

/** The names of a directory, with the attached folders if it is the root. */
export function withAttached(id: string, names: Names, { stored }: Image): Names {
  if (id !== "/" || stored?.attached === undefined) return names;
  const all = { ...names, ...stored.attached };
  if (stored.isAttachedChangeable !== true) return all;
  // The record has the changed owner and mode of a folder. A replacement has another id, and does not inherit them.
  for (const [name, entry] of Object.entries(names)) if (entry.id === all[name]!.id) all[name] = entry;
  return all;
}

/** The names in the value of a directory's record. */
export function namesIn(value: unknown): Names {
  const revisions: Revision[] = [];
  let base = value as Names | Revision;
  for (; base instanceof Revision; base = base.previous) revisions.push(base);
  if (revisions.length === 0) return base;
  const names = { ...base };
  for (const { changes } of revisions.reverse()) applied(names, changes);
  return names;
}

function applied(names: Record<string, Entry>, changes: NameChanges): Names {
  for (const [name, entry] of changes) {
    if (entry === undefined) delete names[name];
    // An assignment to `__proto__` would set the prototype.
    else Object.defineProperty(names, name, { value: entry, enumerable: true, writable: true, configurable: true });
  }
  return names;
}
