/**
 * A lock file, which holds its owner's process id and grows while the owner makes progress.
 *
 * proper-lockfile renews its lock with a timer, which cannot fire during the owner's synchronous work, so it would lose the lock.
 */

import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { ifPossible } from "./if-possible.ts";

const pollMs = 50;
/** A lock that has not grown for this many polls is taken over. At worst the work is then done twice. */
const maxIdlePolls = 600;

export interface Lock {
  showProgress(): void;
  release(): void;
}

/**
 * Blocks while somebody else holds the lock and makes progress. Returns undefined if there can be
 * no lock, or the caller stops waiting.
 */
export function acquireLock(file: string, keepsWaiting: () => boolean): Lock | undefined {
  if (!waitFor(file, keepsWaiting)) return undefined;
  return {
    showProgress: () => ifPossible(() => appendFileSync(file, " ")),
    release: () => ifPossible(() => rmSync(file)),
  };
}

function waitFor(lock: string, keepsWaiting: () => boolean): boolean {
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
