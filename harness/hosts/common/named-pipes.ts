/** Pipes to a child process that can be used without returning to the event loop, since a run is one synchronous call. */

import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A run replaces the environment. */
const env = { PATH: process.env["PATH"] };

/** The descriptors of both ends. Calls on them block. */
export interface Pipe {
  readonly reads: number;
  readonly writes: number;
}

/** Opening one end of a named pipe waits for the other, unless a reader that does not wait holds it meanwhile. */
function openPipe(path: string): Pipe {
  const holder = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const ends = { writes: openSync(path, constants.O_WRONLY), reads: openSync(path, constants.O_RDONLY) };
  closeSync(holder);
  return ends;
}

/** One pipe for each direction. They leave no files behind. @throws Error if mkfifo fails */
export function openPipes(): [Pipe, Pipe] {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-pipes-"));
  try {
    const paths = [join(folder, "requests"), join(folder, "responses")] as const;
    execFileSync("mkfifo", paths, { env });
    return [openPipe(paths[0]), openPipe(paths[1])];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Waits for data, and returns how many bytes it has read. That is 0 when no writer is left. */
export function readPipe(descriptor: number, into: Buffer): number {
  for (;;) {
    try {
      return readSync(descriptor, into);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EINTR") throw error;
    }
  }
}
