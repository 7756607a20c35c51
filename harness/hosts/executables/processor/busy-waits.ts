/**
 * Makes busy waiting cheap. A runtime may spin for thousands of rounds before each sleep, with a PAUSE in each and a sched_yield now and then.
 * Such a loop lets other threads run by itself, so its PAUSE need not trap.
 */

import { wordIn } from "../../syscalls/abi/structures.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import type { Thread } from "../tasks/tasks.ts";

/** A loop is recognized once a thread has gone from the same PAUSE to the same sched_yield so many times in a row. */
const minRounds = 4;
/** With this prefix, the second byte of PAUSE is a NOP. */
const nopPrefix = Buffer.of(0x66);
/**
 * A thread that has waited in such a loop for so many turns goes through its next rounds at once. Most loops then end in a sleep, and need no
 * more turns.
 */
const longWait = { turns: 6, skippedYields: 256 } as const;
/** Its first rest is as long as after so many yields: 32 µs. A shorter one would end before another thread has had anything to hand over. */
const minYields = 10;

export class BusyWaits {
  /** The addresses to which sched_yield returns in the recognized loops. */
  private readonly loops = new WeakMap<AddressSpace, Set<number>>();

  /** For a thread that calls sched_yield. `pause`: see `Report`. */
  onYield(thread: Thread, pause: number): void {
    const { memory } = thread;
    const top = memory.stub.read(thread.rsp, 8);
    if (top.length < 8) return;
    const caller = wordIn(top, 0);
    if (thread.yieldLoop?.caller !== caller) thread.yieldLoop = { caller, pause, rounds: 0, turns: 0 };
    const loop = thread.yieldLoop;
    if (this.loops.get(memory)?.has(caller) === true) {
      loop.turns++;
      // This stands for the turn that its PAUSE would have ended.
      thread.yields = Math.max(minYields, thread.yields + 1);
      return;
    }
    loop.rounds = pause === loop.pause ? loop.rounds + 1 : 1;
    loop.pause = pause;
    if (pause === 0 || loop.rounds < minRounds) return;
    const region = memory.regions.at(pause);
    // Generated code may be replaced at any time.
    if (region?.backing?.contents === undefined || region.isShared) return;
    memory.overwrite([pause], nopPrefix);
    this.loops.set(memory, (this.loops.get(memory) ?? new Set<number>()).add(caller));
  }

  /** How many calls of sched_yield return at once in a thread's next turn. */
  skippedYieldsOf({ yieldLoop }: Thread): number {
    return yieldLoop?.turns === longWait.turns ? longWait.skippedYields : 0;
  }
}
