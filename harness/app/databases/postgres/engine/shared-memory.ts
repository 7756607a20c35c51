/** Where things are in PostgreSQL's shared memory. The offsets are those of the one build that pglite.ts accepts. */

import type { Memory, Range } from "./memory.ts";

/** PGShmemMagic and PG_DYNSHMEM_CONTROL_MAGIC, with which the two segments begin. */
const [mainMagic, controlMagic] = [679_834_894, 0x9a503d32 | 0];
/** SHMEM_INDEX_KEYSIZE: in the index of shared memory, a structure's address and size follow its name. */
const keyBytes = 48;
/** In a ProcSignalSlot, the flags follow the pid and the cancel key. */
const signalFlags = { at: 40, count: 8 };

export class SharedMemory {
  /** The two segments, in the order of their addresses. */
  readonly segments: readonly Range[];
  private readonly memory: Memory;
  private readonly dynamic: Range;
  private readonly signals: Range;
  private readonly wal: number;

  /** Finds the segments that PostgreSQL has just made on the heap. */
  constructor(memory: Memory, heap: number) {
    this.memory = memory;
    const main = memory.findInt(mainMagic, heap);
    const mainEnd = main + memory.int(main + 8);
    const control = memory.findInt(controlMagic, mainEnd);
    this.segments = [
      [main, mainEnd],
      [control, control + 12 + 24 * memory.int(control + 8)],
    ];
    const structure = (name: string): Range => {
      const entry = memory.bytes.subarray(0, mainEnd).indexOf(`${name}\0`, main);
      if (entry < 0) throw new Error(`the shared memory of PostgreSQL has no "${name}"`);
      const at = memory.int(entry + keyBytes);
      return [at, at + memory.int(entry + keyBytes + 4)];
    };
    this.dynamic = structure("Preallocated DSM");
    this.signals = structure("ProcSignal");
    [this.wal] = structure("XLOG Ctl");
  }

  /** What must be copied. The room for dynamic segments is large, and is left out until one has been made, as LISTEN does. */
  get used(): readonly Range[] {
    const [[main, mainEnd], control] = this.segments as [Range, Range];
    if (this.memory.int(control[0] + 4) > 0) return this.segments;
    return [[main, this.dynamic[0] + 16_384], [this.dynamic[1], mainEnd], control];
  }

  /** A number that grows with each record in the write-ahead log. */
  get walPosition(): number {
    return this.memory.int(this.wal + 8);
  }

  /** The address of a process's slot for signals. */
  signalSlot(pid: number): number | undefined {
    const found = this.memory.ints.subarray(0, this.signals[1] >> 2).indexOf(pid, this.signals[0] >> 2);
    return found < 0 ? undefined : found * 4;
  }

  /** Whether another process has signalled this one. Its kill() goes nowhere, but it has set a flag first. */
  isSignalled(slot: number): boolean {
    const from = (slot + signalFlags.at) >> 2;
    return this.memory.ints.subarray(from, from + signalFlags.count).some((flag) => flag !== 0);
  }
}
