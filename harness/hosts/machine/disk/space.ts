/** How much of a write fits on a disk that a fault has filled. */

import type { Drive } from "../../../sim/servers/machine.ts";
import { countOf } from "../../../text/count.ts";
import type { Contents } from "./contents.ts";
import { blockBytes } from "./extents.ts";
import type { Paths } from "./paths.ts";

export class Space {
  private readonly disk: Drive;
  private readonly nextRandom: (() => number) | undefined;
  private readonly paths: Paths | undefined;
  /** Files that have used the rest of their last block on a full disk. */
  private readonly exhausted = new Set<string>();

  constructor(disk: Drive, nextRandom: (() => number) | undefined, paths?: Paths) {
    this.paths = paths;
    this.disk = disk;
    this.nextRandom = nextRandom;
  }

  /** @throws DiskError on a full disk */
  need(name: string): void {
    const error = this.disk.lackOfSpace(name);
    if (error === undefined) return;
    this.trace(error, "gets no space for", name);
    throw error;
  }

  private trace(error: Error, what: string, id: string): void {
    if (this.paths !== undefined) this.disk.traceRefusal(error, `${what} ${this.paths.pathOf(id)}, because the disk is full`);
  }

  /** How many of `length` bytes can be written. Blocks that were written or reserved need no space. @throws DiskError if none */
  roomFor(id: string, contents: Contents, at: number, length: number): number {
    const { size } = contents;
    const end = at + length;
    const hole = contents.nextUnallocated(at);
    const meetsHole = hole < Math.min(end, size);
    const tail = Math.max(at, size);
    const reservedEnd = contents.reserved.nextGap(tail);
    if (!meetsHole && (end <= size || end <= reservedEnd)) return length;
    const error = this.disk.lackOfSpace(id);
    if (error === undefined) {
      this.exhausted.delete(id);
      return length;
    }
    let limit = meetsHole ? hole : reservedEnd;
    if (!meetsHole && reservedEnd === tail) limit = size + this.lastGrowth(id, size, end - size);
    const verb = limit <= at ? "fails to write" : `writes only ${limit - at} of`;
    if (limit < end) this.trace(error, `${verb} ${countOf(length, "byte")} at offset ${at} of`, id);
    if (limit <= at) throw error;
    return limit - at;
  }

  /**
   * On a full disk a file can grow once more, to the end of its last block. A run is too short to fill a block with small records, so a
   * write that would not reach that end is cut in half. A file without room in a last block, such as an empty one, may get the last free
   * blocks of the disk.
   */
  private lastGrowth(id: string, size: number, growth: number): number {
    if (this.exhausted.has(id)) return 0;
    this.exhausted.add(id);
    const inBlock = (blockBytes - (size % blockBytes)) % blockBytes || this.lastFreeBytes(growth);
    return inBlock < growth ? inBlock : Math.floor(growth / 2);
  }

  /** In half of the cases none, and otherwise whole blocks: fewer than `growth` needs, but at least one. */
  private lastFreeBytes(growth: number): number {
    if (this.nextRandom === undefined || this.nextRandom() % 2 === 0) return 0;
    return blockBytes * (1 + (this.nextRandom() % Math.max(1, Math.ceil(growth / blockBytes) - 1)));
  }
}
