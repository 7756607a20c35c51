/**
 * Reads and writes one entry of the disk cache. Any number of threads and processes may share its
 * folder, which may be deleted at any time. Where nothing can be written, every read is a miss.
 */

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CacheCipher } from "./cipher.ts";
import { evict, isEvictionDue, markUsed } from "./eviction.ts";
import { contentsOf, draftOf, entryName, headerOf } from "./format.ts";
import { ifPossible } from "./if-possible.ts";
import { acquireLock, type Lock } from "./lock.ts";

export interface EntryOptions {
  /** The approximate limit for all entries of the folder. Default: 512 MiB. */
  readonly maxBytes?: number;
  /** Whether only this user may read the file. */
  readonly isPrivate?: boolean;
  /** Encrypts the contents. The name of the file then depends on the secrets too. */
  readonly cipher?: CacheCipher | undefined;
}

export class CacheEntry {
  readonly file: string;
  private readonly folder: string;
  private readonly name: string;
  private readonly options: EntryOptions;

  constructor(folder: string, key: string, options: EntryOptions = {}) {
    this.folder = folder;
    this.name = entryName(`${options.cipher?.name ?? ""}${key}`);
    this.file = join(folder, this.name);
    this.options = options;
  }

  /** Returns undefined if the entry is missing or damaged, or if `decode` throws. */
  read<Value>(decode: (bytes: Buffer) => Value): Value | undefined {
    try {
      const contents = contentsOf(this.name, readFileSync(this.file));
      if (contents === undefined) return undefined;
      ifPossible(() => markUsed(this.file));
      return decode(this.options.cipher?.decrypt(contents) ?? contents);
    } catch {
      return undefined;
    }
  }

  /** Readers see the entry whole or not at all. */
  write(bytes: Buffer): void {
    const { cipher, isPrivate, maxBytes = 512 * 2 ** 20 } = this.options;
    const contents = cipher?.encrypt(bytes) ?? bytes;
    const header = headerOf(this.name, contents);
    const draft = draftOf(this.file);
    try {
      mkdirSync(this.folder, { recursive: true });
      writeFileSync(draft, Buffer.concat([header, contents]), { mode: isPrivate ? 0o600 : 0o666 });
      renameSync(draft, this.file);
    } catch {
      ifPossible(() => rmSync(draft, { force: true }));
    }
    // A run has no real randomness, so the checksum stands in for it.
    const draw = header.readUInt32BE(header.length - 4) / 2 ** 32;
    if (!isEvictionDue(contents.length, maxBytes, draw)) return;
    ifPossible(() => evict(this.folder, maxBytes, this.file));
  }

  /** Keeps others from computing this entry at the same time. See `acquireLock`. */
  lock(keepsWaiting: () => boolean): Lock | undefined {
    ifPossible(() => mkdirSync(this.folder, { recursive: true }));
    return acquireLock(`${this.file}.lock`, keepsWaiting);
  }
}
