/** The layout of PostgreSQL's shared memory. The offsets are those of the one build that pglite.ts accepts. */

import type { Memory, Range } from "./memory.ts";

/** PGShmemMagic and PG_DYNSHMEM_CONTROL_MAGIC, with which the two segments begin. */
const [mainMagic, controlMagic] = [679_834_894, 0x9a503d32 | 0];
/** SHMEM_INDEX_KEYSIZE: in the index of shared memory, a structure's address and size follow its name. */
const keyBytes = 48;
/** In a ProcSignalSlot, the flags follow the pid and the cancel key. */
const signalFlags = { at: 40, count: 8 };
/** A dsm_control_item has the first page and the number of pages of a dynamic segment, 8 and 12 bytes from its beginning. */
const dynamicItem = { first: 12, bytes: 24, pageBytes: 4_096 };
/** The allocator of dynamic segments keeps its notes in the free pages that follow them. */
const notesBytes = 65_536;
/** The caches of pages that PostgreSQL calls SLRU. Each begins with its number of slots, and pointers to their pages and their states. */
const pageCaches = [
  "transaction",
  "commit_timestamp",
  "subtransaction",
  "multixact_offset",
  "multixact_member",
  "serializable",
  "notify",
];
const pageBytes = 8_192;

/** Addresses in shared memory. */
export interface Layout {
  /** The two segments, in the order of their addresses. */
  readonly segments: readonly [main: Range, control: Range];
  readonly dynamic: Range;
  readonly caches: readonly number[];
  readonly signals: Range;
  readonly wal: number;
  /** The buffer pool. */
  readonly buffers: { readonly descriptors: Range; readonly pages: Range };
}

/** Finds the segments that PostgreSQL has just made on the heap. */
export function findLayout(memory: Memory, heap: number): Layout {
  const main = memory.findInt(mainMagic, heap);
  const mainEnd = main + memory.int(main + 8);
  const control = memory.findInt(controlMagic, mainEnd);
  const bytes = memory.bytes.subarray(0, mainEnd);
  const structure = (name: string): Range => {
    // A name may also be the end of another one, or a part of something else.
    for (let entry = bytes.indexOf(`${name}\0`, main); entry >= 0; entry = bytes.indexOf(`${name}\0`, entry + 1)) {
      const at = memory.int(entry + keyBytes);
      if (entry % 4 === 0 && at > main && at < mainEnd) return [at, at + memory.int(entry + keyBytes + 4)];
    }
    throw new Error(`the shared memory of PostgreSQL has no "${name}"`);
  };
  return {
    segments: [
      [main, mainEnd],
      [control, control + dynamicItem.first + dynamicItem.bytes * memory.int(control + 8)],
    ],
    dynamic: structure("Preallocated DSM"),
    caches: pageCaches.map((name) => structure(name)[0]),
    signals: structure("ProcSignal"),
    wal: structure("XLOG Ctl")[0],
    buffers: { descriptors: structure("Buffer Descriptors"), pages: structure("Buffer Blocks") },
  };
}

export class SharedMemory {
  readonly layout: Layout;
  private readonly memory: Memory;

  constructor(memory: Memory, layout: Layout) {
    this.memory = memory;
    this.layout = layout;
  }

  /** What must be copied: all but the free room for dynamic segments and the empty slots of caches, which together are most of it. */
  get used(): readonly Range[] {
    const { memory } = this;
    const { segments, dynamic, caches } = this.layout;
    const [[main, mainEnd], control] = segments;
    let pages = 0;
    for (let i = 0; i < memory.int(control[0] + 4); i++) {
      const item = control[0] + dynamicItem.first + dynamicItem.bytes * i;
      pages = Math.max(pages, memory.int(item + 8) + memory.int(item + 12));
    }
    const unused: Range[] = [[dynamic[0] + pages * dynamicItem.pageBytes + notesBytes, dynamic[1]]];
    for (const cache of caches) {
      for (let slot = 0; slot < memory.int(cache); slot++) {
        const page = memory.int(memory.int(cache + 4) + 4 * slot);
        if (memory.int(memory.int(cache + 8) + 4 * slot) === 0) unused.push([page, page + pageBytes]);
      }
    }
    const used: Range[] = [];
    let at = main;
    for (const [from, to] of unused.sort(([a], [b]) => a - b)) {
      if (from >= to) continue;
      if (from > at) used.push([at, from]);
      at = to;
    }
    return [...used, [at, mainEnd], control];
  }

  /** A number that grows with each record in the write-ahead log. */
  get walPosition(): number {
    return this.memory.int(this.layout.wal + 8);
  }

  /** The address of a process's slot for signals. */
  signalSlot(pid: number): number | undefined {
    const [from, to] = this.layout.signals;
    const found = this.memory.ints.subarray(0, to >> 2).indexOf(pid, from >> 2);
    return found < 0 ? undefined : found * 4;
  }

  /** Whether another process has signalled this one. Its kill() goes nowhere, but it has set a flag first. */
  isSignalled(slot: number): boolean {
    for (let i = 0; i < signalFlags.count; i++) if (this.memory.int(slot + signalFlags.at + 4 * i) !== 0) return true;
    return false;
  }
}
