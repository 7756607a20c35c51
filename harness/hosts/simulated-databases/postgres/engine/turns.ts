/**
 * Lets several processes take turns in one instance of WebAssembly. A process is its private memory; shared memory stays in place.
 *
 * WebAssembly cannot keep a call stack. So a process that must wait is unwound, and its stack is later rebuilt by replay: the same calls,
 * from the same memory, with the recorded results of system calls. Where it had stopped, today's shared memory is put back and it goes on.
 * Copying shared memory before each call would be slow, so a replay begins some calls earlier, at the last copy.
 */

import { freeRanges } from "./heap.ts";
import type { Memory, Range, Snapshot } from "./memory.ts";
import type { Exports } from "./pglite.ts";
import type { SharedMemory } from "./shared-memory.ts";

/** The private memory of a process. */
export interface Saved extends Snapshot {
  readonly stackPointer: number;
}

/** What the system returned for one call, or for a wait the shared memory at its end. */
interface CallResult {
  readonly name: string;
  readonly result?: unknown;
  readonly gave?: readonly (readonly [at: number, bytes: Uint8Array])[];
  readonly shared?: Snapshot;
}

/** One call into WebAssembly. `work` must get all that it needs from memory, or through `recorded`. */
interface Turn {
  readonly work: () => void;
  /** Absent if it goes on from the turn before. */
  readonly from: Saved | undefined;
  readonly responses: CallResult[];
}

/** Turns that followed each other, and the shared memory before them. That is absent if the first turn makes it. */
interface Chain {
  readonly shared: Snapshot | undefined;
  readonly turns: Turn[];
}

export interface Process {
  saved: Saved | undefined;
  /** While it waits: what leads to the place where it stopped. */
  stopped: Chain | undefined;
}

/** Processes that share memory: one running PostgreSQL. */
export interface ProcessGroup {
  shared: SharedMemory | undefined;
  /** Its shared memory, while another group is in place. */
  parked: Snapshot | undefined;
  readonly processes: Set<Process>;
  /** Whether free memory is neither copied nor cleared. That is deterministic too, but changes the padding that PostgreSQL writes to disk. */
  skipsFreeMemory?: boolean;
}

/** The beginning of main(), up to the point at which a new process can branch off. */
export type Prefix = readonly CallResult[];

const unwinds = Symbol("the process waits");
const stackBytes = 8 << 20;
/** max_stack_depth, and a margin. */
const usedStackBytes = 2.5 * (1 << 20);
/** A longer chain saves copies and makes replays longer, so it is kept short where a wait is likely. Each switch in it holds a copy. */
const longestChain = { beforeWait: 4, turns: 48, switches: 8 };

export class Turns {
  /** The memory below this address never changes, and is not copied. */
  constantsEnd = 0;
  private readonly memory: Memory;
  private readonly exports: Exports;
  private readonly groups = new Set<ProcessGroup>();
  private group: ProcessGroup | undefined;
  /** The process whose memory is in place, and newer than what is saved of it. */
  private loaded: Process | undefined;
  private chain: Chain | undefined;
  private turn: Turn | undefined;
  private next = 0;
  /** Above both this address and the heap, memory holds only zeros. */
  private usedEnd = 0;
  private gave: [number, Uint8Array][] = [];

  constructor(memory: Memory, exports: Exports) {
    this.memory = memory;
    this.exports = exports;
  }

  /** Makes a system call and notes its results. In a replay, gives the noted ones instead. */
  recorded<Result>(name: string, call: () => Result): Result {
    const { turn } = this;
    if (turn === undefined) return call();
    const known = turn.responses[this.next++];
    if (known === undefined) {
      const gave: [number, Uint8Array][] = [];
      this.gave = gave;
      // What the call itself asks of the system is part of its result.
      this.turn = undefined;
      try {
        const result = call();
        turn.responses.push({ name, result, gave });
        return result;
      } finally {
        this.turn = turn;
      }
    }
    if (known.name !== name) throw new Error(`a replay of PostgreSQL asks for ${name} instead of ${known.name}`);
    for (const [at, bytes] of known.gave ?? []) this.memory.bytes.set(bytes, at);
    return known.result as Result;
  }

  /** Writes a result of a system call into memory. */
  give(at: number, bytes: Uint8Array): void {
    this.memory.bytes.set(bytes, at);
    this.gave.push([at, new Uint8Array(bytes)]);
  }

  /** The first time, this calls `note` and unwinds the process. In a replay it returns, with the shared memory of the moment of waking. */
  wait(note: () => void): void {
    const { turn } = this;
    const known = turn!.responses[this.next++];
    if (known === undefined) {
      this.turn = undefined;
      note();
      throw unwinds;
    }
    if (known.shared === undefined) throw new Error(`a replay of PostgreSQL waits instead of asking for ${known.name}`);
    this.memory.put(known.shared);
  }

  /** The responses that the running turn has had so far. */
  prefix(): Prefix {
    return this.turn!.responses.slice();
  }

  /** Puts a group's shared memory in place. */
  enter(group: ProcessGroup): void {
    if (group === this.group) return;
    this.saveLoaded();
    if (this.group?.shared !== undefined) this.group.parked = this.copyShared();
    // PostgreSQL writes a few bytes to disk that it has never set, so they must not depend on earlier runs.
    if (this.groups.size === 0) this.clearFrom(this.exports.__heap_base.value - usedStackBytes);
    this.groups.add(group);
    if (group.parked !== undefined) this.memory.put(group.parked);
    [this.group, this.chain, group.parked] = [group, undefined, undefined];
  }

  forget(group: ProcessGroup): void {
    this.groups.delete(group);
    if (group === this.group) [this.group, this.chain, this.loaded] = [undefined, undefined, undefined];
  }

  /** Runs the first process of a group, which makes the shared memory. It cannot wait. */
  begin(process: Process, from: Saved, work: () => void): void {
    this.saveLoaded();
    if (!this.play(process, { shared: undefined, turns: [{ work, from, responses: [] }] }, 0))
      throw new Error("PostgreSQL waits for another process while it starts");
  }

  /** Makes a process by a replay of `work`, which must wait at the end of `prefix`. False if it waits again. */
  fork(process: Process, from: Saved, prefix: Prefix, work: () => void): boolean {
    process.stopped = { shared: undefined, turns: [{ work, from, responses: prefix.slice() }] };
    return this.resume(process);
  }

  /** Runs a process. False if it has to wait. `mayWait` is a guess, on which only the speed depends. */
  run(process: Process, work: () => void, mayWait: boolean): boolean {
    const turns = this.chain?.turns ?? [];
    const isShort =
      turns.length < (mayWait ? longestChain.beforeWait : longestChain.turns) &&
      turns.filter(({ from }) => from !== undefined).length < longestChain.switches;
    const old = isShort ? this.chain : undefined;
    const goesOn = old !== undefined && this.loaded === process;
    const isInPlace = this.loaded === process;
    if (!goesOn) this.saveLoaded();
    const chain = old ?? { shared: this.copyShared(), turns: [] };
    chain.turns.push({ work, from: goesOn ? undefined : process.saved, responses: [] });
    const hasEnded = this.play(process, chain, chain.turns.length - 1, isInPlace);
    if (hasEnded) this.chain = chain;
    return hasEnded;
  }

  /** Lets a process that waits go on. False if it has to wait again. */
  resume(process: Process): boolean {
    const chain = process.stopped!;
    this.saveLoaded();
    chain.turns.at(-1)!.responses.push({ name: "the end of a wait", shared: this.copyShared() });
    if (chain.shared !== undefined) this.memory.put(chain.shared);
    return this.play(process, chain, 0);
  }

  private play(process: Process, chain: Chain, first: number, isInPlace = false): boolean {
    [this.chain, this.loaded, process.stopped] = [undefined, undefined, undefined];
    try {
      for (const turn of chain.turns.slice(first)) {
        if (turn.from !== undefined && !isInPlace) this.load(turn.from);
        [this.turn, this.next] = [turn, 0];
        turn.work();
      }
      this.loaded = process;
      return true;
    } catch (thrown) {
      if (thrown !== unwinds) throw thrown;
      process.stopped = chain;
      return false;
    } finally {
      this.turn = undefined;
    }
  }

  /** Brings what is saved of the last process up to date. */
  saveLoaded(): void {
    const { loaded } = this;
    this.loaded = undefined;
    if (loaded === undefined || this.group?.processes.has(loaded) !== true) return;
    loaded.saved = undefined;
    loaded.saved = this.save();
  }

  /** Copies the private memory that is in place: variables, the stack in use, and the heap around the shared segments. */
  save(): Saved {
    const stackPointer = this.exports.__stack_pointer.value;
    const free =
      this.group?.skipsFreeMemory === true ? freeRanges(this.memory, [this.exports.__heap_base.value, this.heapEnd]) : [];
    const gaps = [...(this.group?.shared?.layout.segments ?? []), ...free].sort(([a], [b]) => a - b);
    const edges = [stackPointer, ...gaps.flat(), this.heapEnd];
    const heap = edges.flatMap((at, i): Range[] => (i % 2 === 0 ? [[at, edges[i + 1]!]] : []));
    const variables: Range = [this.constantsEnd, this.exports.__heap_base.value - stackBytes];
    return { ...this.memory.copy([variables, ...heap], this.inUse()), stackPointer };
  }

  copyShared(): Snapshot {
    return this.memory.copy(this.group!.shared!.used, this.inUse());
  }

  private load(saved: Saved): void {
    this.usedEnd = Math.max(this.usedEnd, this.heapEnd);
    this.memory.put(saved);
    this.exports.__stack_pointer.value = saved.stackPointer;
    // A heap that grows must find zeros, at least where it is about to create shared memory.
    const { skipsFreeMemory, shared } = this.group!;
    if (skipsFreeMemory !== true || this.heapEnd < shared!.layout.segments[0][1]) this.clearFrom(this.heapEnd);
  }

  private clearFrom(at: number): void {
    this.memory.bytes.fill(0, at, Math.max(this.usedEnd, this.heapEnd));
    this.usedEnd = 0;
  }

  private get heapEnd(): number {
    return this.memory.int(this.exports.emscripten_get_sbrk_ptr());
  }

  private inUse(): (Snapshot | undefined)[] {
    const found: (Snapshot | undefined)[] = [];
    const addChain = (chain: Chain | undefined): void => {
      if (chain === undefined) return;
      found.push(chain.shared, ...chain.turns.map(({ from }) => from));
      for (const { shared } of chain.turns.at(-1)?.responses ?? []) if (shared !== undefined) found.push(shared);
    };
    addChain(this.chain);
    for (const { parked, processes } of this.groups) {
      found.push(parked);
      for (const { saved, stopped } of processes) {
        found.push(saved);
        addChain(stopped);
      }
    }
    return found;
  }
}
