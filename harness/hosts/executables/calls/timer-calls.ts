/** The system calls for timers that send signals. See setitimer(2) and timer_create(2). */

import {
  CLOCK_BOOTTIME,
  CLOCK_MONOTONIC,
  CLOCK_PROCESS_CPUTIME_ID,
  CLOCK_REALTIME,
  CLOCK_THREAD_CPUTIME_ID,
  ITIMER_PROF,
  ITIMER_REAL,
  ITIMER_VIRTUAL,
  TIMER_ABSTIME,
} from "../../syscalls/abi/process.ts";
import { SI_KERNEL, SI_TIMER, SIGALRM, SIGEV_NONE, SIGEV_SIGNAL, SIGEV_THREAD_ID, SIGRTMAX } from "../../syscalls/abi/signals.ts";
import { integers, msOfTimespec, msOfTimeval, timespec, timeval, wordIn, words } from "../../syscalls/abi/structures.ts";
import { fail } from "../../syscalls/failure.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { type CallTable, Choices, full, partial } from "../../syscalls/support.ts";
import { giveOptional } from "../../syscalls/task.ts";
import { fixedDeadline } from "../../syscalls/time-calls.ts";
import { intervalTimerId } from "../tasks/exec.ts";
import { sendSignal } from "../tasks/signals.ts";
import type { SignalTimer, Thread } from "../tasks/tasks.ts";

/** A shorter interval would leave a handler no time to return. */
const minIntervalMs = 0.05;
const shortInterval = `An interval lasts at least ${minIntervalMs} ms.`;

const intervalTimers = new Choices("setitimer", { ITIMER_REAL }, { missing: { ITIMER_VIRTUAL, ITIMER_PROF } });
const noCpuTime = "Its timers send no signal, because computing takes no virtual time.";
const timerClocks = new Choices(
  "timer_create",
  { CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID },
  { notes: { CLOCK_PROCESS_CPUTIME_ID: noCpuTime, CLOCK_THREAD_CPUTIME_ID: noCpuTime } },
);
const notifications = new Choices("timer_create", { SIGEV_SIGNAL, SIGEV_NONE, SIGEV_THREAD_ID });

/** Without `dueMs`, the timer stops. */
function setTimer({ clock }: Kernel, timer: SignalTimer, dueMs: number | undefined, intervalMs: number): void {
  function schedule(atMs: number): void {
    timer.due = clock.addTimer({ dueMs: atMs, run: () => expire(atMs) });
  }
  function expire(atMs: number): void {
    timer.due = undefined;
    timer.send();
    if (intervalMs === 0) return;
    const stepMs = Math.max(intervalMs, minIntervalMs);
    schedule(atMs + stepMs * (1 + Math.floor((clock.nowMs - atMs) / stepMs)));
  }
  clock.cancelTimer(timer.due);
  timer.due = undefined;
  timer.intervalMs = dueMs === undefined ? 0 : intervalMs;
  if (dueMs !== undefined) schedule(dueMs);
}

/** A timer that runs never reports 0. */
const remainingMs = ({ nowMs }: Kernel, { due }: SignalTimer): number =>
  due === undefined ? 0 : Math.max(0.001, due.dueMs - nowMs);

function intervalTimerOf({ process }: Thread): SignalTimer {
  const send = (): void => sendSignal(process, { number: SIGALRM, code: SI_KERNEL });
  const timer = process.timers.get(intervalTimerId) ?? { clockId: CLOCK_MONOTONIC, intervalMs: 0, send };
  process.timers.set(intervalTimerId, timer);
  return timer;
}

/** struct itimerval or struct itimerspec. */
function encodeTimer({ kernel }: Thread, timer: SignalTimer, encode: (ms: number) => Buffer): Buffer {
  return Buffer.concat([encode(timer.intervalMs), encode(remainingMs(kernel, timer))]);
}

function setIntervalTimer(thread: Thread, which: number, at: number, oldAt: number): void {
  const { kernel } = thread;
  const bytes = at === 0 ? words(0, 0, 0, 0) : thread.memory.read(at, 32);
  const [intervalMs, firstMs] = [msOfTimeval(bytes), msOfTimeval(bytes, 16)];
  if (wordIn(bytes, 8) >= 1e6 || wordIn(bytes, 24) >= 1e6) fail("EINVAL");
  // Programs stop all three timers before they execute another.
  if (firstMs === 0 && (which === ITIMER_VIRTUAL || which === ITIMER_PROF)) {
    giveOptional(thread, oldAt, words(0, 0, 0, 0));
    return;
  }
  intervalTimers.check(thread, which);
  const timer = intervalTimerOf(thread);
  giveOptional(thread, oldAt, encodeTimer(thread, timer, timeval));
  setTimer(kernel, timer, firstMs === 0 ? undefined : kernel.nowMs + firstMs, intervalMs);
}

/** A struct sigevent has the value, the signal, the kind of notification, and a thread. */
function createTimer(thread: Thread, clockId: number, eventAt: number, idAt: number): void {
  const { process, memory } = thread;
  // A negative id names the CPU time of a process or a thread.
  if (clockId >= 0) timerClocks.check(thread, clockId);
  const isCpuTime = clockId < 0 || clockId === CLOCK_PROCESS_CPUTIME_ID || clockId === CLOCK_THREAD_CPUTIME_ID;
  const id = process.nextTimerId++;
  const event = eventAt === 0 ? integers(id, 0, SIGALRM, SIGEV_SIGNAL, 0) : memory.read(eventAt, 20);
  const [number, notification] = [event.readInt32LE(8), event.readInt32LE(12)];
  notifications.check(thread, notification);
  if (notification !== SIGEV_NONE && (number < 1 || number > SIGRTMAX)) fail("EINVAL");
  const target = notification === SIGEV_THREAD_ID ? process.threads.find(({ tid }) => tid === event.readInt32LE(16)) : process;
  if (target === undefined) fail("EINVAL");
  const signal = { number, code: SI_TIMER, pid: id, value: event.subarray(0, 8) };
  function send(): void {
    if (notification === SIGEV_NONE || isCpuTime) return;
    // A timer has at most one signal pending.
    target!.pending.remove(signal);
    sendSignal(target!, signal);
  }
  memory.write(idAt, integers(id));
  process.timers.set(id, { clockId, intervalMs: 0, send });
}

const timerOf = ({ process }: Thread, id: number): SignalTimer =>
  (id >= 0 ? process.timers.get(id) : undefined) ?? fail("EINVAL");

export const timerCalls: CallTable<Thread> = {
  setitimer: partial(shortInterval, setIntervalTimer, intervalTimers),
  getitimer: full((thread: Thread, which, at) => {
    if (which < ITIMER_REAL || which > ITIMER_PROF) fail("EINVAL");
    thread.memory.write(at, which === ITIMER_REAL ? encodeTimer(thread, intervalTimerOf(thread), timeval) : words(0, 0, 0, 0));
  }),
  alarm: full((thread: Thread, seconds) => {
    const { kernel } = thread;
    const timer = intervalTimerOf(thread);
    const leftMs = remainingMs(kernel, timer);
    setTimer(kernel, timer, seconds === 0 ? undefined : kernel.nowMs + 1_000 * seconds, 0);
    return leftMs === 0 ? 0 : Math.max(1, Math.round(leftMs / 1_000));
  }),
  timer_create: full(createTimer, timerClocks, notifications),
  timer_settime: partial(`${shortInterval} ${fixedDeadline}`, (thread: Thread, id, flags, at, oldAt) => {
    const { kernel } = thread;
    const timer = timerOf(thread, id);
    const bytes = thread.memory.read(at, 32);
    const [intervalMs, firstMs] = [msOfTimespec(bytes), msOfTimespec(bytes, 16)];
    const dueMs = (flags & TIMER_ABSTIME) === 0 ? kernel.nowMs + firstMs : kernel.clock.deadlineOf(timer.clockId, bytes, 16);
    giveOptional(thread, oldAt, encodeTimer(thread, timer, timespec));
    setTimer(kernel, timer, firstMs === 0 ? undefined : dueMs, intervalMs);
  }),
  timer_gettime: full(
    (thread: Thread, id, at) => void thread.memory.write(at, encodeTimer(thread, timerOf(thread, id), timespec)),
  ),
  timer_getoverrun: partial("Overruns are not counted.", (thread: Thread, id) => void timerOf(thread, id)),
  timer_delete: full((thread: Thread, id) => {
    setTimer(thread.kernel, timerOf(thread, id), undefined, 0);
    thread.process.timers.delete(id);
  }),
};
