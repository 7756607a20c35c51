/**
 * Three values differ between equal starts of a program: its random bytes, its thread id and the time.
 * The dynamic loader only stores them. So they are left out when starts are compared, and are replaced
 * in the memory of a fork.
 */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { integers, wordIn, words, writeWord } from "../../syscalls/abi/structures.ts";
import { layout } from "../memory/layout.ts";
import { type Batch, responses } from "../stub/channel.ts";
import { commandBytes, commands } from "../stub/protocol.ts";
import type { Thread } from "../tasks/tasks.ts";

/** A place in memory that holds one of the values. */
export interface Patch {
  readonly address: number;
  bytesFor(values: StartValues): Buffer;
}

/** The offsets of the arguments of `commands.beginTurn`, and of the value of `commands.setRegister`. */
const turnLayout = { tid: 8, nowNs: 16, limitNs: 24, wallClock: 40 } as const;
const registerValueAt = 16;
/** All random bytes, the stack protector without its zero byte, and the guard for pointers. */
const randomParts = [
  { from: 0, to: 16 },
  { from: 1, to: 8 },
  { from: 8, to: 16 },
] as const;
/** Functions of the loader that have returned may have left values this far below the stack pointer. */
const usedStackBytes = 2 ** 14;

export class StartValues {
  readonly thread: Thread;
  /** See `Launch`. */
  readonly random: Buffer;
  /** The monotonic clock at its first instruction, or 0 before that. */
  startNs = 0;

  constructor(thread: Thread, random: Buffer) {
    this.thread = thread;
    this.random = random;
  }

  /** Copies the next commands of this start, without these values and with times since `startNs`. */
  normalize({ bytes, length }: Batch, expected: number): Buffer {
    const { thread, random } = this;
    const copy = Buffer.from(bytes.subarray(0, length));
    if (this.startNs === 0) for (const at of offsetsOf(random, copy)) copy.fill(0, at, at + random.length);

    // The runner ends a batch with the result of the last call, `beginTurn` and `resume`.
    const turn = length - 2 * commandBytes;
    if (expected !== responses.report || turn < 0) return copy;
    if (wordIn(copy, turn) !== commands.beginTurn || wordIn(copy, turn + turnLayout.tid) !== thread.tid) return copy;
    this.startNs ||= wordIn(copy, turn + turnLayout.nowNs);
    for (const at of [turn + turnLayout.nowNs, turn + turnLayout.limitNs]) writeWord(copy, at, wordIn(copy, at) - this.startNs);
    writeWord(copy, turn + turnLayout.tid, 0);
    writeWord(copy, turn + turnLayout.wallClock, 0);
    writeWord(copy, turn + turnLayout.wallClock + 8, 0);

    const result = turn - commandBytes + registerValueAt;
    const returnsTid = thread.call?.entry.name === "set_tid_address" && result > 0;
    if (returnsTid && wordIn(copy, result) === thread.tid) writeWord(copy, result, 0);
    return copy;
  }

  /** Finds where the loader has stored these values. Returns undefined if it stores the thread id in an unknown place. */
  findPatches(): Patch[] | undefined {
    const { memory, clearTidAt, tid, fs, rsp } = this.thread;
    const { stub, regions, loader } = memory;
    const patches: Patch[] = [];
    if (clearTidAt !== 0) {
      if (!stub.read(clearTidAt, 4).equals(integers(tid))) return undefined;
      patches.push({ address: clearTidAt, bytesFor: ({ thread }) => integers(thread.tid) });
    }
    const searched = [
      ...regions.within(loader.start, loader.end),
      ...regions.within(fs, fs + PAGE_SIZE),
      ...regions.within(rsp - usedStackBytes, layout.stackTop),
    ];
    for (const { start, end, protection } of searched) {
      if ((protection & PROT_WRITE) !== 0) patches.push(...this.patchesIn(start, stub.read(start, end - start)));
    }
    return patches;
  }

  private patchesIn(start: number, bytes: Buffer): Patch[] {
    const patches: Patch[] = [];
    for (const { from, to } of randomParts) {
      for (const at of offsetsOf(this.random.subarray(from, to), bytes)) patches.push(randomPatch(start + at, from, to));
    }
    const elapsedNs = this.thread.kernel.clock.monotonicNs - this.startNs;
    for (let at = 0; at + 8 <= bytes.length; at += 8) {
      const afterNs = wordIn(bytes, at) - this.startNs;
      if (afterNs > 0 && afterNs <= elapsedNs) patches.push(timePatch(start + at, afterNs));
    }
    return patches;
  }
}

function randomPatch(address: number, from: number, to: number): Patch {
  return { address, bytesFor: ({ random }) => random.subarray(from, to) };
}

function timePatch(address: number, afterNs: number): Patch {
  return { address, bytesFor: ({ startNs }) => words(startNs + afterNs) };
}

function offsetsOf(part: Buffer, bytes: Buffer): number[] {
  const offsets: number[] = [];
  for (let at = bytes.indexOf(part); at >= 0; at = bytes.indexOf(part, at + 1)) offsets.push(at);
  return offsets;
}
