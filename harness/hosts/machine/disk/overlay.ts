/** The files that a deployment replaces on a machine. What the program has written stays. */

import type { Entry, Image, StoredFiles } from "./image.ts";
import type { Divergence } from "./stored.ts";

type NameChanges = readonly (readonly [name: string, entry: Entry | undefined])[];

export interface Overlay {
  /** By directory: the names that this version adds, and as undefined the files that only the other version has. */
  readonly names: Pick<ReadonlyMap<string, NameChanges>, "get">;
  /** The contents of the files that differ. */
  readonly contents: ReadonlyMap<string, Buffer>;
  /** The container image of this version. */
  readonly stored?: Pick<StoredFiles, "file">;
}

const overlays = new WeakMap<Image, WeakMap<Image, Overlay>>();

/** What changes when the files of `own` replace those of `other`. */
export function overlayOf(own: Image, other: Image): Overlay {
  const known = overlays.get(own) ?? new WeakMap<Image, Overlay>();
  if (!known.has(other)) overlays.set(own, known.set(other, compare(own, other)));
  return known.get(other)!;
}

/** Compares a directory when it is first used. */
function compareStored(own: StoredFiles, other: StoredFiles): Overlay {
  const known = new Map<string, NameChanges | undefined>();
  const isSame = (a: Entry, b: Entry | undefined): boolean =>
    a.kind === b?.kind && a.to === b.to && (a.kind === "directory" || a.mode === b.mode);
  const isKept = (id: string): boolean => own.isInVolume(id) && other.isInVolume(id);
  function get(id: string): NameChanges | undefined {
    if (known.has(id)) return known.get(id);
    const mine = own.names(id) ?? {};
    const theirs = other.names(id) ?? {};
    const added = Object.entries(mine).filter(([name, entry]) => !isSame(entry, theirs[name]) && !isKept(entry.id));
    const removed = Object.keys(theirs).filter((name) => !Object.hasOwn(mine, name) && !isKept(theirs[name]!.id));
    const changes = [...added, ...removed.map((name) => [name, undefined] as const)];
    return known.set(id, changes.length > 0 ? changes : undefined).get(id);
  }
  return { names: { get }, contents: new Map(), stored: { file: (id) => (isKept(id) ? undefined : own.file(id)) } };
}

function compare(own: Image, other: Image): Overlay {
  if (own.stored !== undefined && other.stored !== undefined) return compareStored(own.stored, other.stored);
  const names = [...new Set([...own.names.keys(), ...other.names.keys()])].map((directory) => {
    const [mine, theirs] = [own.names.get(directory) ?? {}, other.names.get(directory) ?? {}];
    const added = Object.entries(mine).filter(([name]) => !Object.hasOwn(theirs, name));
    const removed = Object.keys(theirs).filter((name) => !Object.hasOwn(mine, name) && theirs[name]!.kind === "file");
    return [directory, [...added, ...removed.map((name) => [name, undefined] as const)]] as const;
  });
  return {
    names: new Map(names.filter(([, changes]) => changes.length > 0)),
    contents: new Map([...own.contents].filter(([path, bytes]) => other.contents.get(path)?.equals(bytes) !== true)),
  };
}

/** The names of a directory under an overlay. An entry with a creation time is the program's own, and so is a directory that it has changed. */
export function overlaid(
  names: Readonly<Record<string, Entry>>,
  changes: readonly (readonly [string, Entry | undefined])[] | undefined,
  divergence?: Divergence,
): Readonly<Record<string, Entry>> {
  if (changes === undefined) return names;
  const result = { ...names };
  for (const [name, entry] of changes) {
    const present = result[name];
    if (present?.ms !== undefined || (present?.kind === "directory" && divergence?.hasDirectory(present.id))) continue;
    if (entry === undefined) delete result[name];
    else result[name] = entry;
  }
  return result;
}
