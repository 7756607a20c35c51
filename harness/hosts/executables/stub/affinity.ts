/**
 * Keeps a thread of seedquake and its stubs on one real processor. Only one of them runs at a time, and waking the next on another processor
 * takes several times as long as the system call that it serves. The real scheduler chooses the processor, and is asked again often, so
 * that two threads do not stay on the same one. None of this can change a run.
 */

import { readFileSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import type { RealProcess } from "./real-process.ts";

/** A mask for 1,024 processors. */
const maskBytes = 128;
/** About a tenth of a second. */
const resumesPerChoice = 4_096;

function setAffinity(stub: RealProcess, tid: number, mask: Buffer): void {
  // A failure only costs time.
  stub.call("sched_setaffinity", [tid, mask.length, stub.scratch], mask);
}

/** Field 39 of proc_pid_stat(5). The name in the second field may have spaces. */
function currentProcessor(): number {
  const text = readFileSync("/proc/thread-self/stat", "latin1");
  return Number(text.slice(text.lastIndexOf(")") + 2).split(" ")[39 - 3]);
}

export class Affinity {
  /** It is never pinned, and makes the calls that Node.js lacks. */
  private readonly zygote: RealProcess;
  private readonly tid = Number(basename(readlinkSync("/proc/thread-self")));
  private readonly allowed: Buffer;
  /** The mask with the one processor, while this thread is pinned. */
  private chosen: Buffer | undefined;
  private resumesLeft = 0;

  constructor(zygote: RealProcess) {
    this.zygote = zygote;
    const length = zygote.call("sched_getaffinity", [0, maskBytes, zygote.scratch]);
    this.allowed = zygote.read(zygote.scratch, Math.max(0, length));
  }

  /** Call it before a stub runs its program. */
  follow(stub: RealProcess): void {
    if (this.allowed.length === 0) return;
    if (this.resumesLeft <= 1) this.choose();
    this.resumesLeft--;
    if (stub.affinityMask === this.chosen) return;
    stub.affinityMask = this.chosen;
    setAffinity(stub, 0, this.chosen!);
  }

  /** Lets this thread run anywhere again. What it starts later would inherit the one processor. */
  release(): void {
    if (this.resumesLeft > 0) setAffinity(this.zygote, this.tid, this.allowed);
    this.resumesLeft = 0;
  }

  private choose(): void {
    // The thread waits for the response, and is then woken on an idle processor if there is one.
    setAffinity(this.zygote, this.tid, this.allowed);
    const processor = currentProcessor();
    const mask = Buffer.alloc(this.allowed.length);
    mask[processor >> 3] = 1 << (processor & 7);
    if (this.chosen?.equals(mask) !== true) this.chosen = mask;
    setAffinity(this.zygote, this.tid, mask);
    this.resumesLeft = resumesPerChoice;
  }
}
