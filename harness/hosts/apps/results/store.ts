/** Keeps results on the real disk across commands. Any number of threads and processes may share the folder, and it may be deleted at any time. */

import { createHash } from "node:crypto";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { threadId } from "node:worker_threads";
import type { ResultCache, Turns } from "../../../worlds/world.ts";
import type { CacheCipher } from "../executables/cache-cipher.ts";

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

interface Entry<Late, Value> {
  readonly late: Late;
  readonly value: Value;
  /** Set if only this command may use it. */
  readonly command: string | undefined;
}

/** Every edit of an app leaves entries behind, so only the newest are kept. */
const maxEntries = 300;
const maxBytes = 512 * 2 ** 20;
const pollMs = 50;
/** A lock that has not grown for this many polls is taken over. At worst the work is then done twice. */
const maxIdlePolls = 600;
const checksumBytes = 32;

const checksumOf = (name: string, bytes: Uint8Array): Buffer => createHash("sha256").update(name).update(bytes).digest();

export function resultCache<Late>(folder: string, inputs: Inputs<Late>): ResultCache {
  return <Value>(
    key: string,
    compute: (showProgress: () => void) => Value,
    turns?: Turns,
    shouldSave?: (value: Value) => boolean,
  ): Value => {
    const name = createHash("sha256")
      .update(`${inputs.cipher?.name ?? inputs.hash}${key}`)
      .digest("hex");
    const file = join(folder, name);
    const read = (): { readonly value: Value } | undefined => {
      const entry = ifPossible(() => decode(name, readFileSync(file), inputs.cipher)) as Entry<Late, Value> | undefined;
      if (entry === undefined || (entry.command !== undefined && entry.command !== inputs.command?.())) return undefined;
      return inputs.isUnchanged(entry.late) ? entry : undefined;
    };
    const known = read();
    if (known !== undefined) return known.value;
    ifPossible(() => mkdirSync(folder, { recursive: true }));
    const lock = `${file}.lock`;
    const isLocked = turns !== undefined && acquire(lock, turns);
    try {
      // Whoever held the lock has probably stored the result.
      const stored = turns && read();
      if (stored !== undefined) return stored.value;
      const value = compute(() => isLocked && ifPossible(() => appendFileSync(lock, " ")));
      const isSaved = shouldSave?.(value) !== false;
      const command = isSaved || !isLocked ? undefined : inputs.command?.();
      if (!isSaved && command === undefined) return value;
      ifPossible(() => {
        const plain = serialize({ late: inputs.late(), value, command } satisfies Entry<Late, Value>);
        const bytes = inputs.cipher?.encrypt(plain) ?? plain;
        // Readers see an entry whole or not at all.
        const draft = `${file}.${process.pid}-${threadId}`;
        writeFileSync(draft, Buffer.concat([checksumOf(name, bytes), bytes]), { mode: 0o600 });
        renameSync(draft, file);
        removeOldest(folder);
      });
      return value;
    } finally {
      if (isLocked) ifPossible(() => rmSync(lock));
    }
  };
}

/** Undefined for an entry that is damaged or misplaced. */
function decode(name: string, entry: Buffer, cipher: CacheCipher | undefined): unknown {
  const bytes = entry.subarray(checksumBytes);
  return checksumOf(name, bytes).equals(entry.subarray(0, checksumBytes))
    ? deserialize(cipher?.decrypt(bytes) ?? bytes)
    : undefined;
}

/** Where the file system refuses, the work is done each time. */
function ifPossible<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  }
}

/** Blocks while somebody else holds the lock and makes progress. False if there can be no lock, or the caller stops waiting. */
function acquire(lock: string, { keepsWaiting }: Turns): boolean {
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  let seen: string | undefined;
  for (let idlePolls = 0; ; idlePolls++) {
    try {
      writeFileSync(lock, `${process.pid}`, { flag: "wx" });
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") return false;
    }
    const text = ifPossible(() => readFileSync(lock, "latin1"));
    if (text !== seen) [seen, idlePolls] = [text, 0];
    if (idlePolls >= maxIdlePolls || hasExited(Number.parseInt(text ?? "", 10)))
      return ifPossible(() => writeFileSync(lock, `${process.pid}`) ?? true) === true;
    if (!keepsWaiting()) return false;
    Atomics.wait(sleeper, 0, 0, pollMs);
  }
}

function hasExited(pid: number): boolean {
  if (!(pid > 0)) return false;
  try {
    // Signal 0 only tests whether the process exists.
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

function removeOldest(folder: string): void {
  const paths = readdirSync(folder)
    .filter((name) => /^[\da-f]{64}/.test(name))
    .map((name) => join(folder, name));
  const entries = paths.map((path) => {
    const { mtimeMs = 0, size = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return { path, mtimeMs, size };
  });
  if (entries.length <= maxEntries && entries.reduce((sum, { size }) => sum + size, 0) <= maxBytes) return;
  let bytes = 0;
  for (const [i, { path, size }] of entries.sort((a, b) => b.mtimeMs - a.mtimeMs).entries()) {
    bytes += size;
    if (i >= maxEntries / 2 || bytes > maxBytes / 2) rmSync(path, { force: true });
  }
}
