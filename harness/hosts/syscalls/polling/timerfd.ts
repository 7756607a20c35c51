/** timerfd_create(2). */

import { O_CLOEXEC, O_NONBLOCK, POLLIN, TFD_TIMER_ABSTIME, TFD_TIMER_CANCEL_ON_SET } from "../abi/files.ts";
import { CLOCK_BOOTTIME, CLOCK_MONOTONIC, CLOCK_REALTIME } from "../abi/process.ts";
import { msOfTimespec, timespec, words } from "../abi/structures.ts";
import type { Clock, Timer } from "../clock.ts";
import { fail } from "../failure.ts";
import { OpenFile, type Status } from "../open-file.ts";
import { type CallTable, Choices, Flags, full } from "../support.ts";
import type { Task } from "../task.ts";

/** As in Linux, a periodic timer is started again only when it is read, so one that nobody reads costs nothing. */
class TimerFile extends OpenFile {
  readonly clockId: number;
  private readonly clock: Clock;
  /** The first expiration that is not in `expirations`. Undefined if there is none. */
  private dueMs: number | undefined;
  private intervalMs = 0;
  private expirations = 0;
  private timer: Timer | undefined;

  constructor(clock: Clock, clockId: number) {
    super();
    this.clock = clock;
    this.clockId = clockId;
  }

  override get isReadable(): boolean {
    return this.expirations > 0 || this.clock.hasReached(this.dueMs);
  }
  override get isWritable(): boolean {
    return false;
  }

  /** The struct itimerspec with its interval and the time that is left. */
  describe(): Buffer {
    this.countExpirations();
    const leftMs = this.dueMs === undefined ? 0 : this.dueMs - this.clock.nowMs;
    return Buffer.concat([timespec(this.intervalMs), timespec(Math.max(0, leftMs))]);
  }

  set(dueMs: number | undefined, intervalMs: number): void {
    this.expirations = 0;
    this.intervalMs = intervalMs;
    this.schedule(dueMs);
    this.refresh();
  }

  override read(length: number): Buffer {
    if (length < 8) fail("EINVAL");
    this.countExpirations();
    const { expirations } = this;
    if (expirations === 0) fail("EAGAIN");
    this.expirations = 0;
    return words(expirations);
  }

  override close(): void {
    this.clock.cancelTimer(this.timer);
  }

  status(): Status {
    return { mode: 0o600 };
  }

  private countExpirations(): void {
    const { clock, dueMs, intervalMs } = this;
    if (dueMs === undefined || !clock.hasReached(dueMs)) return;
    // The clock may have passed the timer without running it yet.
    if (this.timer !== undefined) this.notify(POLLIN);
    const count = intervalMs === 0 ? 1 : 1 + Math.floor((clock.nowMs - dueMs) / intervalMs);
    this.expirations += count;
    this.schedule(intervalMs === 0 ? undefined : dueMs + count * intervalMs);
  }

  private schedule(dueMs: number | undefined): void {
    this.clock.cancelTimer(this.timer);
    this.timer = undefined;
    this.dueMs = dueMs;
    if (dueMs === undefined) return;
    if (this.clock.hasReached(dueMs)) this.expire();
    else this.timer = this.clock.addTimer({ dueMs, run: () => this.expire() });
  }

  private expire(): void {
    this.timer = undefined;
    this.notify(POLLIN);
  }
}

const ignoresJumps = "A timer does not notice a later jump of the wall clock.";
const clocks = new Choices(
  "timerfd_create",
  { CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME },
  { notes: { CLOCK_REALTIME: ignoresJumps } },
);
const createFlags = new Flags("timerfd_create", { TFD_CLOEXEC: O_CLOEXEC, TFD_NONBLOCK: O_NONBLOCK });
const setFlags = new Flags(
  "timerfd_settime",
  { TFD_TIMER_ABSTIME, TFD_TIMER_CANCEL_ON_SET },
  { notes: { TFD_TIMER_CANCEL_ON_SET: ignoresJumps } },
);

function create(task: Task, clockId: number, flags: number): number {
  clocks.check(task, clockId);
  createFlags.check(task, flags);
  return task.descriptors.add(new TimerFile(task.kernel.clock, clockId), flags);
}

function setTime(task: Task, fd: number, flags: number, at: number, oldAt: number): void {
  const { clock } = task.kernel;
  const setting = task.memory.read(at, 32);
  const intervalMs = msOfTimespec(setting, 0);
  const valueMs = msOfTimespec(setting, 16);
  setFlags.check(task, flags);
  const file = task.descriptors.as(fd, TimerFile, "EINVAL");
  const dueMs = (flags & TFD_TIMER_ABSTIME) === 0 ? clock.nowMs + valueMs : clock.deadlineOf(file.clockId, setting, 16);
  if (oldAt !== 0) task.memory.write(oldAt, file.describe());
  file.set(valueMs === 0 ? undefined : dueMs, intervalMs);
}

export const timerfdCalls: CallTable = {
  timerfd_create: full(create, clocks, createFlags),
  timerfd_settime: full(setTime, setFlags),
  timerfd_gettime: full(({ descriptors, memory }, fd, at) => {
    memory.write(at, descriptors.as(fd, TimerFile, "EINVAL").describe());
  }),
};
