/**
 * Starts the supervisor of a run, and talks to it without returning to the event loop, since a run is one synchronous call. Named pipes
 * allow that. They also tell the supervisor when this side is gone, however it ended.
 */

import { execFileSync, spawn } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { helperFile } from "./helpers.ts";
import type { Cast, News, Turn } from "./orders.ts";

/** Opening one end of a named pipe waits for the other, unless a reader that does not wait holds it meanwhile. */
function openPipe(path: string): { readonly reads: number; readonly writes: number } {
  const holder = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const ends = { writes: openSync(path, constants.O_WRONLY), reads: openSync(path, constants.O_RDONLY) };
  closeSync(holder);
  return ends;
}

export class Channel {
  private readonly writes: number;
  private readonly reads: number;
  private readonly buffer = Buffer.allocUnsafe(1 << 16);

  constructor(cast: Cast) {
    const folder = mkdtempSync(join(tmpdir(), "seedquake-pipes-"));
    try {
      const paths = [join(folder, "orders"), join(folder, "news")] as const;
      execFileSync("mkfifo", paths);
      const [orders, news] = [openPipe(paths[0]), openPipe(paths[1])];
      [this.writes, this.reads] = [orders.writes, news.reads];
      // In a session of its own, where no Ctrl-C reaches it.
      spawn(process.execPath, [helperFile("supervisor")], {
        stdio: ["ignore", "ignore", "inherit", orders.reads, news.writes],
        detached: true,
      }).unref();
      closeSync(orders.reads);
      closeSync(news.writes);
    } finally {
      rmSync(folder, { recursive: true });
    }
    writeFileSync(this.writes, `${JSON.stringify(cast)}\n`);
  }

  /** Blocks until the supervisor answers. */
  exchange(turn: Turn): readonly News[] {
    const gone: readonly News[] = [{ kind: "failed", sentence: "the process that supervises this run has ended" }];
    try {
      writeFileSync(this.writes, `${JSON.stringify(turn)}\n`);
    } catch {
      return gone;
    }
    const parts: Buffer[] = [];
    while (parts.at(-1)?.at(-1) !== 10) {
      const length = this.read();
      if (length === 0) return gone;
      parts.push(Buffer.from(this.buffer.subarray(0, length)));
    }
    return JSON.parse(Buffer.concat(parts).toString()) as News[];
  }

  /** Returns when no process, port or folder of the run is left. */
  close(): void {
    this.exchange({ orders: [], waitMs: 0, ends: true });
    closeSync(this.writes);
    closeSync(this.reads);
  }

  private read(): number {
    for (;;) {
      try {
        return readSync(this.reads, this.buffer);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EINTR") throw error;
      }
    }
  }
}
