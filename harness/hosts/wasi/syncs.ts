/** The syncs of one WebAssembly process. Each takes virtual time, and makes durable only what was written before it began. */

import type { Entry } from "../machine/disk/image.ts";
import { usualSyncUs } from "../machine/disk/sync-time.ts";
import type { ProcessHost } from "../machine/process.ts";
import type { BegunSync } from "./messages.ts";

export class Syncs {
  private readonly host: ProcessHost;
  private readonly unfinished = new Map<number, () => void>();
  private count = 0;
  private begun: BegunSync | undefined;

  constructor(host: ProcessHost) {
    this.host = host;
  }

  /** @throws FileError EIO */
  begin(entry: Entry): void {
    const { host } = this;
    const { ms, finish } = host.files.beginSync(entry);
    this.unfinished.set(++this.count, finish);
    this.begun = { id: this.count, us: Math.min(2 ** 31 - 1, Math.round(ms * 1_000) + usualSyncUs(host.draw())) };
  }

  /** The sync that has begun since the last call, if any. Its caller must wait for it, and then call `finish`. */
  takeBegun(): BegunSync | undefined {
    const { begun } = this;
    this.begun = undefined;
    return begun;
  }

  finish(id: number): void {
    this.unfinished.get(id)?.();
    this.unfinished.delete(id);
  }
}
