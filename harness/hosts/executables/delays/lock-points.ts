/**
 * Stops threads at some of their calls of the C library's lock functions, which the hooks of the stub count. That needs no debug information.
 * The JVM takes such locks when it first runs a line, and Python lets another thread run only if one has kept the GIL for 5 ms.
 */

import { below, finish, mix } from "../../../sim/core/chance.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { pseudoSignals } from "../stub/protocol.ts";
import type { Report, Turn } from "../stub/stub.ts";
import type { Thread } from "../tasks/tasks.ts";
import { delayedSignal } from "./breakpoints.ts";
import { ThreadDelays } from "./thread-delays.ts";

/** A thread stops at one of so many calls. It may make thousands between two system calls, so that number doubles with each further stop. */
const maxGap = { first: 4, last: 512 };

interface Countdown {
  /** How many calls the thread makes before the one at which it stops. */
  left: number;
  stops: number;
  maxGap: number;
  /** Those of the thread at its last stop. */
  busyCalls: number;
}

export class LockPoints {
  private readonly kernel: Kernel;
  private readonly delays: ThreadDelays;
  /** From the seed, without a draw, so that a stop without a delay changes nothing in a run. */
  private readonly key: number;
  private readonly countdowns = new WeakMap<Thread, Countdown>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.delays = kernel.part(ThreadDelays);
    this.key = finish(kernel.clock.bootNs % 1e9);
  }

  /** Begins a turn, and returns the report that ends it. `run` resumes the thread. */
  runTurn(thread: Thread, turn: Turn, run: () => Report | undefined): Report | undefined {
    const { stub } = thread.memory;
    if (!this.delays.asksAtLocks) {
      stub.beginTurn(turn);
      return run();
    }
    const countdown = this.countdownOf(thread);
    let { nowNs, spins } = turn;
    for (;;) {
      const allowed = Math.min(spins, countdown.left);
      stub.beginTurn({ ...turn, nowNs, spins: allowed });
      const report = run();
      if (report === undefined) return undefined;
      const lock = report.signal === pseudoSignals.yielded ? thread.memory.lockAt(report.rip) : undefined;
      const used = lock === undefined ? allowed - report.spinsLeft : allowed + 1;
      countdown.left -= used;
      spins -= used;
      if (countdown.left >= 0) return report;
      this.restart(thread, countdown);
      if (spins < 0) return report;
      nowNs = report.nowNs;
      const us = lock === undefined ? undefined : this.delays.delayAtLock(thread, lock);
      if (!us) continue;
      thread.wakeMs = (nowNs - this.kernel.clock.bootNs) / 1e6 + us / 1_000;
      return { ...report, signal: delayedSignal };
    }
  }

  private countdownOf(thread: Thread): Countdown {
    const known = this.countdowns.get(thread);
    if (known !== undefined) return known;
    const countdown = { left: 0, stops: 0, maxGap: 0, busyCalls: -1 };
    this.countdowns.set(thread, countdown);
    this.restart(thread, countdown);
    return countdown;
  }

  private restart({ tid, busyCalls }: Thread, countdown: Countdown): void {
    countdown.maxGap = countdown.busyCalls === busyCalls ? Math.min(maxGap.last, 2 * countdown.maxGap) : maxGap.first;
    countdown.busyCalls = busyCalls;
    countdown.left = below(finish(mix(mix(this.key, tid), countdown.stops++)), countdown.maxGap);
  }
}
