/** Writes to a disk, and the ordering that a file system imposes on them before they are synced. */

import type { NameChange } from "../servers/activity.ts";

/** Which guarantees a machine's file system gives in a power cut: see hosts/machine/disk/models.ts. */
export type DiskModelName = "strict" | "ext4";

/** Without these fields, writes under different names become durable independently. */
interface WriteOrder {
  /** A second record that changes atomically with the first. */
  readonly also?: { readonly name: string; readonly value: unknown; readonly summary?: unknown };
  /**
   * Further names. If this write is durable, so is every earlier write that is under one of these names or this write's own name,
   * or is ordered with such a name.
   */
  readonly orderedWith?: readonly string[] | undefined;
}

/** When a file system made a write. */
interface Stamp {
  /** Counts the file system's writes since the machine was switched on. */
  readonly sequence: number;
  /** When the write took effect, in µs. A pause may come between the call and that time. */
  appliedUs: number;
  /**
   * The remaining fields are only for a trace: the number of the write's trace record, and that record's fields of the same
   * names.
   */
  record?: number;
  readonly path?: string | undefined;
  readonly change?: NameChange;
}

/**
 * Chooses the unsynced writes that a sync makes durable. `own` has the writes under the sync's name. `related` also returns the
 * writes that have a `WriteOrder`, and all writes under the names in that `WriteOrder`. Both lists are in the order in which the
 * writes were made.
 */
export type Cover = (own: readonly DiskWrite[], related: () => readonly DiskWrite[]) => ReadonlySet<DiskWrite>;

/** A write to a disk. */
export type DiskWrite = WriteOrder & { readonly stamp?: Stamp } & ( // The trace has the `summary` in place of a large value.
    | { readonly kind: "write"; readonly name: string; readonly value: unknown; readonly summary?: unknown }
    | { readonly kind: "append"; readonly name: string; readonly index: number; readonly value: unknown }
    | { readonly kind: "truncate"; readonly name: string; readonly length: number }
  );

/** A name for `orderedWith`. Every sync without a `Cover` also covers the writes that are ordered with it. */
export const journal = "(journal)";

export const isOrdered = ({ also, orderedWith }: DiskWrite): boolean => also !== undefined || orderedWith !== undefined;
export const isJournaled = ({ orderedWith }: DiskWrite): boolean => orderedWith?.includes(journal) === true;

/** All names with which a write is ordered, including its own. */
export function namesOf({ name, also, orderedWith = [] }: DiskWrite): string[] {
  return [name, ...(also === undefined ? [] : [also.name]), ...orderedWith];
}

/**
 * The chosen writes, and all writes that must be durable if the chosen writes are. `writes` are in the order in which they were
 * made. For example, if a file is created in a/ and another file moves from a/ to b/, a sync of b/ covers both.
 */
export function withPredecessors(
  writes: readonly DiskWrite[],
  isChosen: (write: DiskWrite, i: number) => boolean,
): Set<DiskWrite> {
  const durable = new Set<DiskWrite>();
  const needed = new Set<string>();
  for (let i = writes.length - 1; i >= 0; i--) {
    const write = writes[i]!;
    const names = namesOf(write);
    if (!isChosen(write, i) && !names.some((name) => needed.has(name))) continue;
    durable.add(write);
    for (const name of names) needed.add(name);
  }
  return durable;
}
