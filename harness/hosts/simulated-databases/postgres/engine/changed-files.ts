/** Finds the relation files that have changed, without running a query. A changed page is either dirty in the buffer pool, or has been written. */

import type { Memory } from "./memory.ts";
import type { Layout } from "./shared-memory.ts";

const pageBytes = 8_192;
/** PG_IO_ALIGN_SIZE, the alignment of the pool's pages. */
const alignment = 4_096;
/** Offsets in a BufferDesc. It begins with the tag that identifies its page. */
const descriptor = { fileNode: 8, tagEnd: 20, state: 24 };
/** BM_DIRTY. */
const dirtyFlag = 1 << 23;
/** Every logged change sets the LSN at the start of a page. `nextval` is not always logged, and changes the row at the end of its page. */
const [lsnBytes, sequenceBytes] = [8, 64];

/** Reliable for logged tables and for sequences. It may also report files whose rows are unchanged. */
export class ChangedFiles {
  private changed = new Set<number>();
  /** The tag, the start and the end of each page that was dirty at the last call of `take`. */
  private dirtyPages = new Set<string>();

  noteWrite(path: string): void {
    const fileNode = /\/(\d+)(?:\.\d+)?$/.exec(path)?.[1];
    if (fileNode !== undefined) this.changed.add(Number(fileNode));
  }

  /**
   * The file nodes that have changed since the last call at which the server was idle. A commit changes no page, so the changes of an
   * open transaction have to be reported again.
   */
  take(memory: Memory, { descriptors, pages }: Layout["buffers"], isIdle: boolean): ReadonlySet<number> {
    const count = Math.floor((pages[1] - pages[0]) / pageBytes);
    const descriptorBytes = (descriptors[1] - descriptors[0]) / count;
    const firstPage = Math.ceil(pages[0] / alignment) * alignment;
    const textAt = (at: number, length: number): string => memory.bytes.toString("latin1", at, at + length);
    const { changed, dirtyPages: before } = this;
    this.dirtyPages = new Set();
    for (let i = 0; i < count; i++) {
      const at = descriptors[0] + i * descriptorBytes;
      if ((memory.int(at + descriptor.state) & dirtyFlag) === 0) continue;
      const page = firstPage + i * pageBytes;
      const key =
        textAt(at, descriptor.tagEnd) + textAt(page, lsnBytes) + textAt(page + pageBytes - sequenceBytes, sequenceBytes);
      this.dirtyPages.add(key);
      if (!before.has(key)) changed.add(memory.int(at + descriptor.fileNode) >>> 0);
    }
    this.changed = new Set(isIdle ? [] : changed);
    return changed;
  }
}
