/** The system calls that read a clock or sleep. See clock_gettime(2) and clock_nanosleep(2). */

import {
  CLOCK_BOOTTIME,
  CLOCK_MONOTONIC,
  CLOCK_MONOTONIC_COARSE,
  CLOCK_MONOTONIC_RAW,
  CLOCK_PROCESS_CPUTIME_ID,
  CLOCK_REALTIME,
  CLOCK_REALTIME_COARSE,
  CLOCK_TAI,
  CLOCK_THREAD_CPUTIME_ID,
  TIMER_ABSTIME,
} from "./abi/process.ts";
import { msOfTimespec, timespec, words } from "./abi/structures.ts";
import { errorNumber } from "./failure.ts";
import { absent, type CallTable, Choices, each, full, partial } from "./support.ts";
import { type Blocked, giveOptional, type Task } from "./task.ts";

export const fixedDeadline = "A jump of the wall clock does not move a deadline that is already set.";
const cpuTime = "It runs like CLOCK_MONOTONIC, because computing takes no virtual time.";

const clocks = new Choices(
  "a clock",
  {
    CLOCK_REALTIME,
    CLOCK_MONOTONIC,
    CLOCK_PROCESS_CPUTIME_ID,
    CLOCK_THREAD_CPUTIME_ID,
    CLOCK_MONOTONIC_RAW,
    CLOCK_REALTIME_COARSE,
    CLOCK_MONOTONIC_COARSE,
    CLOCK_BOOTTIME,
    CLOCK_TAI,
  },
  { notes: { CLOCK_PROCESS_CPUTIME_ID: cpuTime, CLOCK_THREAD_CPUTIME_ID: cpuTime } },
);

/** A negative id names the CPU time of a process or a thread. */
function checkClock(task: Task, id: number): void {
  if (id >= 0) clocks.check(task, id);
}

/** `remainderAt`: where the time that is left goes if a signal ends the sleep. */
function sleepUntil(task: Task, untilMs: number, remainderAt: number): Blocked {
  return {
    isOver: () => false,
    untilMs,
    finish: () => 0,
    onSignal(): number {
      giveOptional(task, remainderAt, timespec(Math.max(0, untilMs - task.kernel.nowMs)));
      return -errorNumber("EINTR");
    },
  };
}

export const timeCalls: CallTable = {
  clock_gettime: full((task, id, at) => {
    checkClock(task, id);
    task.memory.write(at, words(...task.kernel.clock.read(id)));
  }, clocks),
  clock_getres: partial("Every clock reports a resolution of 1 ns.", (task, id, at) => {
    checkClock(task, id);
    giveOptional(task, at, words(0, 1));
  }),
  gettimeofday: full((task, at, zoneAt) => {
    const [seconds, ns] = task.kernel.clock.read(CLOCK_REALTIME);
    giveOptional(task, at, words(seconds, Math.floor(ns / 1_000)));
    giveOptional(task, zoneAt, words(0));
  }),
  time: full((task, at) => {
    const [seconds] = task.kernel.clock.read(CLOCK_REALTIME);
    giveOptional(task, at, words(seconds));
    return seconds;
  }),
  nanosleep: full((task, at, remainderAt) => {
    return sleepUntil(task, task.kernel.nowMs + msOfTimespec(task.memory.read(at, 16)), remainderAt);
  }),
  clock_nanosleep: partial(fixedDeadline, (task, id, flags, at, remainderAt) => {
    const { clock } = task.kernel;
    checkClock(task, id);
    const time = task.memory.read(at, 16);
    if ((flags & TIMER_ABSTIME) !== 0) return sleepUntil(task, clock.deadlineOf(id, time), 0);
    return sleepUntil(task, clock.nowMs + msOfTimespec(time), remainderAt);
  }),
  ...each("settimeofday clock_settime", absent("The user may not set the clock.", "EPERM")),
};
