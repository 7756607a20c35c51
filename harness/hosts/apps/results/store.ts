/** Keeps the results of dry runs and searches in the disk cache, while their inputs are unchanged. */

import { deserialize, serialize } from "node:v8";
import type { ResultCache, Turns } from "../../../worlds/servers/world.ts";
import type { CacheCipher } from "../../common/disk-cache/cipher.ts";
import { CacheEntry } from "../../common/disk-cache/entry.ts";
import { ifPossible } from "../../common/disk-cache/if-possible.ts";

/** What results depend on, apart from the key that each is asked for by. */
export interface Inputs<Late> {
  /** A hash of all that is known before the work begins. */
  readonly hash: string;
  /** What the work has read in addition, as plain data. */
  late(): Late;
  /** Whether all of that is as it was. */
  isUnchanged(late: Late): boolean;
  /** Given if results may contain secrets. */
  readonly cipher?: CacheCipher | undefined;
  /** Identifies the current command. A long result that is not to be saved is still shared among its threads. */
  command?(): string | undefined;
}

interface Stored<Late, Value> {
  readonly late: Late;
  readonly value: Value;
  /** Set if only this command may use it. */
  readonly command: string | undefined;
}

export function resultCache<Late>(folder: string, inputs: Inputs<Late>): ResultCache {
  return <Value>(
    key: string,
    compute: (showProgress: () => void) => Value,
    turns?: Turns,
    shouldSave?: (value: Value) => boolean,
  ): Value => {
    const { hash, cipher } = inputs;
    const entry = new CacheEntry(folder, `${hash}${key}`, { isPrivate: true, cipher });
    const read = (): { readonly value: Value } | undefined => {
      const stored = entry.read<Stored<Late, Value>>(deserialize);
      if (stored === undefined) return undefined;
      if (stored.command !== undefined && stored.command !== inputs.command?.()) return undefined;
      return inputs.isUnchanged(stored.late) ? stored : undefined;
    };
    const known = read();
    if (known !== undefined) return known.value;
    const lock = turns && entry.lock(turns.keepsWaiting);
    try {
      // Whoever held the lock has probably stored the result.
      const theirs = turns && read();
      if (theirs !== undefined) return theirs.value;
      const value = compute(() => lock?.showProgress());
      const isSaved = shouldSave?.(value) !== false;
      const command = isSaved || lock === undefined ? undefined : inputs.command?.();
      if (!isSaved && command === undefined) return value;
      ifPossible(() => {
        const stored: Stored<Late, Value> = { late: inputs.late(), value, command };
        entry.write(serialize(stored));
      });
      return value;
    } finally {
      lock?.release();
    }
  };
}
