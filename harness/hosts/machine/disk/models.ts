/**
 * The disk models: what a file system guarantees in a power cut, beyond what was synced. In all, a file's sync covers its contents and a
 * directory's sync the names in it. The names in one directory change in order, and a rename is atomic.
 */

import { type DiskModelName, isOrdered, withPredecessors } from "../../../sim/contract/write-order.ts";
import { isWrite } from "./changes.ts";
import { changeOf, withDependencies, writesTo } from "./dependencies.ts";
import type { DiskModel } from "./disk-model.ts";
import { Ext4 } from "./ext4.ts";
import { remainsOf } from "./power-cut.ts";

/** Nothing else is guaranteed, however old a write is. A new file that was synced can lose its name, unless its directory was synced too. */
export const strict: DiskModel = {
  metadataOrder: undefined,
  flushesReplacements: false,
  remainsOf,
  crash(unsynced, nextRandom) {
    if (!unsynced.some(isOrdered)) return undefined;
    const directories = unsynced.filter(({ kind }) => kind === "write");
    const kept = withPredecessors(directories, (_write, i) => nextRandom(i) % 2 === 0);
    return { kept, lost: new Set(directories.filter((write) => !kept.has(write))) };
  },
  coverOf({ range, sequence, isDirectory }) {
    if (range === undefined || isDirectory) return undefined;
    return (own) =>
      withDependencies(own, (write) => {
        const change = changeOf(write)!;
        return write.stamp!.sequence <= sequence && (!isWrite(change) || writesTo(change, range));
      });
  },
};

/** The model of a machine that has just been switched on. */
export function createDiskModel(name: DiskModelName): DiskModel {
  return name === "strict" ? strict : new Ext4();
}
