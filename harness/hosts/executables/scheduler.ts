/** Decides by the seed which thread of a machine runs next. All of them share one processor and one clock. */

import { printing } from "../machine/printing.ts";
import { maxSleepMs } from "../machine/process.ts";
import { toleranceMs } from "../syscalls/clock.ts";
import type { Kernel } from "../syscalls/kernel.ts";
import { PageCache } from "./memory/page-cache.ts";
import type { Runner } from "./runner.ts";
import type { ProcessTable, Thread } from "./tasks/tasks.ts";

/** System calls take time, and so the programs may get this far ahead of their machine before they wait for it. */
const maxAheadMs = 0.25;
/** Each start of a program has one of these: after one system call in so many, any thread that can run may be next. */
const switchPeriods = [2, 8, 64];

export class Scheduler {
  private readonly kernel: Kernel;
  private readonly table: ProcessTable;
  private readonly runner: Runner;
  /** Undefined if it is to be chosen again. */
  private switchPeriod: number | undefined;
  private last: Thread | undefined;
  private isAhead = false;
  private random = 0;

  constructor(table: ProcessTable, runner: Runner) {
    this.kernel = table.kernel;
    this.table = table;
    this.runner = runner;
    this.switchPeriod = this.choosePeriod();
  }

  /** After a boot that seeds share, each chooses for itself how often threads switch. */
  reseed(): void {
    this.switchPeriod = undefined;
  }

  /** See `nextMs` of Process. */
  get nextMs(): number | undefined {
    const { clock } = this.kernel;
    // No thread runs before the machine has caught up, even if its own wait has ended earlier.
    if (this.isAhead) return clock.nowMs + toleranceMs;
    let next = clock.nextTimerMs;
    for (const { wakeMs, process } of this.table.threads)
      if (wakeMs !== undefined && !process.isStopped) next = Math.min(next, wakeMs);
    return next === Number.POSITIVE_INFINITY ? undefined : Math.min(next + toleranceMs, clock.nowMs + maxSleepMs);
  }

  /** Runs threads until all wait, or the programs are too far ahead. Returns false if none could run. */
  run(): boolean {
    const { kernel, table, runner } = this;
    kernel.update();
    const limitMs = kernel.host.elapsed() + maxAheadMs;
    let hasRun = false;
    for (;;) {
      this.isAhead = kernel.nowMs > limitMs;
      const thread = this.isAhead ? undefined : this.choose(hasRun);
      if (thread === undefined) break;
      hasRun = true;
      this.last = thread;
      while (!runner.step(thread) && !table.hasEnded);
      if (table.hasEnded) return true;
    }
    if (!hasRun) return false;
    kernel.part(PageCache).flush();
    printing.onProgress();
    return true;
  }

  /** `isSeeded`: whether this turn has drawn its random number yet. */
  private choose(isSeeded: boolean): Thread | undefined {
    const { last, runner } = this;
    this.switchPeriod ??= this.choosePeriod();
    const mayGoOn = isSeeded && last !== undefined && !last.hasEnded && last.blocked === undefined && runner.canRun(last);
    if (mayGoOn && this.below(this.switchPeriod) !== 0) return last;
    this.kernel.clock.runDueTimers();
    const ready: Thread[] = [];
    for (const thread of this.table.threads) if (runner.canRun(thread)) ready.push(thread);
    // One draw for each turn keeps a run close to what it was when an operation is removed.
    if (!isSeeded && ready.length > 0) this.random = this.kernel.host.draw();
    return ready.length < 2 ? ready[0] : ready[this.below(ready.length)];
  }

  private choosePeriod(): number {
    return switchPeriods[this.kernel.choose(switchPeriods.length)]!;
  }

  /** SplitMix32. */
  private below(count: number): number {
    this.random = (this.random + 0x9e3779b9) | 0;
    let mixed = Math.imul(this.random ^ (this.random >>> 16), 0x21f0aaad);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return ((mixed ^ (mixed >>> 15)) >>> 0) % count;
  }
}
