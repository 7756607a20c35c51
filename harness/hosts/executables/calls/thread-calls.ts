/** The system calls with which threads wait for each other and set themselves up. See futex(2) and prctl(2). */

import {
  ARCH_CET_STATUS,
  ARCH_GET_FS,
  ARCH_SET_FS,
  CLOCK_MONOTONIC,
  CLOCK_REALTIME,
  FUTEX_BITSET_MATCH_ANY,
  FUTEX_CLOCK_REALTIME,
  FUTEX_CMP_REQUEUE,
  FUTEX_LOCK_PI,
  FUTEX_PRIVATE_FLAG,
  FUTEX_REQUEUE,
  FUTEX_TRYLOCK_PI,
  FUTEX_UNLOCK_PI,
  FUTEX_WAIT,
  FUTEX_WAIT_BITSET,
  FUTEX_WAKE,
  FUTEX_WAKE_BITSET,
  FUTEX_WAKE_OP,
  PR_CAP_AMBIENT,
  PR_CAPBSET_DROP,
  PR_CAPBSET_READ,
  PR_GET_AUXV,
  PR_GET_CHILD_SUBREAPER,
  PR_GET_DUMPABLE,
  PR_GET_NAME,
  PR_GET_NO_NEW_PRIVS,
  PR_GET_PDEATHSIG,
  PR_GET_SECUREBITS,
  PR_GET_THP_DISABLE,
  PR_SET_CHILD_SUBREAPER,
  PR_SET_DUMPABLE,
  PR_SET_KEEPCAPS,
  PR_SET_NAME,
  PR_SET_NO_NEW_PRIVS,
  PR_SET_PDEATHSIG,
  PR_SET_PTRACER,
  PR_SET_SECUREBITS,
  PR_SET_THP_DISABLE,
  PR_SET_TIMERSLACK,
  PR_SET_VMA,
} from "../../syscalls/abi/process.ts";
import { SIGRTMAX } from "../../syscalls/abi/signals.ts";
import { integers, msOfTimespec, words } from "../../syscalls/abi/structures.ts";
import { decodeText, encodeText } from "../../syscalls/abi/text.ts";
import { type Credentials, capabilities, isPrivileged } from "../../syscalls/container.ts";
import { errorNumber, fail } from "../../syscalls/failure.ts";
import { absent, type CallTable, Choices, full, partial } from "../../syscalls/support.ts";
import type { Result } from "../../syscalls/task.ts";
import { fixedDeadline } from "../../syscalls/time-calls.ts";
import { commands, stubAddress } from "../stub/protocol.ts";
import { chooseWaiters, futexAt, wakeWaiters } from "../tasks/futex.ts";
import type { Thread } from "../tasks/tasks.ts";

const nameBytes = 16;

const futexOperations = new Choices(
  "futex",
  { FUTEX_WAIT, FUTEX_WAKE, FUTEX_REQUEUE, FUTEX_CMP_REQUEUE, FUTEX_WAIT_BITSET, FUTEX_WAKE_BITSET },
  {
    notes: { FUTEX_WAIT_BITSET: fixedDeadline },
    missing: { FUTEX_WAKE_OP, FUTEX_LOCK_PI, FUTEX_UNLOCK_PI, FUTEX_TRYLOCK_PI },
    error: "ENOSYS",
  },
);
const withoutEffect = {
  PR_SET_DUMPABLE,
  PR_SET_KEEPCAPS,
  PR_SET_TIMERSLACK,
  PR_SET_NO_NEW_PRIVS,
  PR_SET_THP_DISABLE,
  PR_SET_PTRACER,
};
const processOptions = new Choices(
  "prctl",
  {
    PR_SET_NAME,
    PR_GET_NAME,
    PR_SET_PDEATHSIG,
    PR_GET_PDEATHSIG,
    PR_GET_DUMPABLE,
    PR_SET_CHILD_SUBREAPER,
    PR_GET_CHILD_SUBREAPER,
    ...withoutEffect,
  },
  {
    notes: {
      ...Object.fromEntries(Object.keys(withoutEffect).map((name) => [name, "It has no effect."])),
      PR_SET_PDEATHSIG: "The signal comes when the parent process ends, and not the thread that created the child.",
    },
    absent: {
      PR_SET_VMA,
      PR_GET_AUXV,
      PR_CAPBSET_READ,
      PR_GET_THP_DISABLE,
      PR_GET_SECUREBITS,
      PR_GET_NO_NEW_PRIVS,
      PR_CAP_AMBIENT,
    },
  },
);
const processorOptions = new Choices("arch_prctl", { ARCH_SET_FS, ARCH_GET_FS }, { absent: { ARCH_CET_STATUS } });

/** Gives other threads a turn. One that yields again and again is waiting for something, and so rests for longer each time. */
export function yieldTurn(thread: Thread): void {
  const { yields } = thread;
  const restMs = yields > 1_000 ? 10 : Math.min(1, 0.001 * 2 ** (yields >> 1));
  thread.yields++;
  thread.wakeMs = thread.kernel.nowMs + restMs;
}

function waitOnFutex(thread: Thread, at: number, operation: number, expected: number, timeAt: number, bits: number): Result {
  const { memory, kernel } = thread;
  const key = futexAt(thread, at, (operation & FUTEX_PRIVATE_FLAG) !== 0);
  const time = timeAt === 0 ? undefined : memory.read(timeAt, 16);
  const clock = (operation & FUTEX_CLOCK_REALTIME) === 0 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
  const isRelative = (operation & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME)) === FUTEX_WAIT;
  const untilMs = time && (isRelative ? kernel.nowMs + msOfTimespec(time) : kernel.clock.deadlineOf(clock, time));
  if (memory.read(at, 4).readInt32LE() !== expected) fail("EAGAIN");
  thread.futex = { owner: key.owner, offset: key.offset, bits };
  return {
    isOver: () => thread.futex === undefined,
    untilMs,
    onTimeout: () => -errorNumber("ETIMEDOUT"),
    finish: () => 0,
    onSignal: untilMs === undefined ? "restart" : "fail",
  };
}

/** For the operations that requeue, `timeAt` is a count. */
function futex(
  thread: Thread,
  at: number,
  operation: number,
  value: number,
  timeAt: number,
  otherAt: number,
  third: number,
): Result {
  const command = operation & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME);
  const isPrivate = (operation & FUTEX_PRIVATE_FLAG) !== 0;
  futexOperations.check(thread, command);
  if ((operation & FUTEX_CLOCK_REALTIME) !== 0 && command !== FUTEX_WAIT_BITSET) fail("ENOSYS");
  const bits = command === FUTEX_WAIT_BITSET || command === FUTEX_WAKE_BITSET ? third : FUTEX_BITSET_MATCH_ANY;
  if (bits === 0) fail("EINVAL");
  if (command === FUTEX_WAIT || command === FUTEX_WAIT_BITSET) return waitOnFutex(thread, at, operation, value, timeAt, bits);
  const key = futexAt(thread, at, isPrivate);
  // Linux wakes one thread even if it is asked for none.
  if (command === FUTEX_WAKE || command === FUTEX_WAKE_BITSET) return wakeWaiters(thread, key, Math.max(1, value), bits);

  const maxMoved = timeAt | 0;
  if (value < 0 || maxMoved < 0) fail("EINVAL");
  const other = futexAt(thread, otherAt, isPrivate);
  if (command === FUTEX_CMP_REQUEUE && thread.memory.read(at, 4).readInt32LE() !== third) fail("EAGAIN");
  const woken = wakeWaiters(thread, key, value);
  const moved = chooseWaiters(thread, key, maxMoved);
  for (const waiter of moved) waiter.futex = { ...other, bits: waiter.futex!.bits };
  return woken + moved.length;
}

const lastCapability = 40;
const privilegeOptions = [
  PR_SET_KEEPCAPS,
  PR_CAPBSET_READ,
  PR_CAPBSET_DROP,
  PR_CAP_AMBIENT,
  PR_GET_SECUREBITS,
  PR_SET_SECUREBITS,
  PR_GET_NO_NEW_PRIVS,
];

/** Tools that change the user of a container need these options. Dropping a capability has no effect. */
function controlPrivileges({ process }: Thread, own: Credentials, option: number, argument: number): number {
  if (option === PR_SET_KEEPCAPS && argument !== 0) process.credentials = { ...own, keepsPrivilege: isPrivileged(own) };
  if (option !== PR_CAPBSET_READ && option !== PR_CAPBSET_DROP) return 0;
  if (argument < 0 || argument > lastCapability) fail("EINVAL");
  return option === PR_CAPBSET_READ && argument < 32 ? (capabilities >>> argument) & 1 : 0;
}

function controlProcess(thread: Thread, option: number, argument: number): number {
  const { memory, process } = thread;
  if (process.credentials !== undefined && privilegeOptions.includes(option))
    return controlPrivileges(thread, process.credentials, option, argument);
  processOptions.check(thread, option);
  if (option === PR_SET_CHILD_SUBREAPER) process.isSubreaper = argument !== 0;
  if (option === PR_GET_CHILD_SUBREAPER) memory.write(argument, integers(Number(process.isSubreaper)));
  if (option === PR_GET_DUMPABLE) return 1;
  if (option === PR_GET_NAME) memory.write(argument, Buffer.concat([encodeText(thread.name)], nameBytes));
  if (option === PR_SET_NAME) thread.name = decodeText(memory.readText(argument).subarray(0, nameBytes - 1));
  if (option === PR_GET_PDEATHSIG) memory.write(argument, integers(process.parentDeathSignal));
  if (option === PR_SET_PDEATHSIG) process.parentDeathSignal = argument >= 0 && argument <= SIGRTMAX ? argument : fail("EINVAL");
  return 0;
}

export const threadCalls: CallTable<Thread> = {
  futex: full(futex, futexOperations),
  futex_waitv: absent("As before Linux 5.16."),
  sched_yield: partial(
    "A thread that keeps yielding rests for up to 1 ms each time, and for 10 ms after 1,000 times. In a long loop with PAUSE, some calls return at once.",
    yieldTurn,
  ),
  set_tid_address: full((thread: Thread, at) => {
    thread.clearTidAt = at;
    return thread.tid;
  }),
  set_robust_list: full((thread: Thread, at, length) => {
    thread.robustListAt = length === 24 ? at : fail("EINVAL");
  }),
  get_robust_list: partial("It reports only the caller's list.", (thread: Thread, _pid, at, lengthAt) => {
    thread.memory.write(at, words(thread.robustListAt));
    thread.memory.write(lengthAt, words(24));
  }),
  rseq: absent("As before Linux 4.18."),
  membarrier: absent("As in a kernel without it."),
  prctl: full(controlProcess, processOptions),
  arch_prctl: full((thread: Thread, option, address) => {
    processorOptions.check(thread, option);
    if (option === ARCH_GET_FS) {
      thread.memory.write(address, words(thread.fs));
      return;
    }
    thread.fs = address >= 0 && address < stubAddress ? address : fail("EPERM");
    thread.memory.stub.send(commands.setFs, address);
  }, processorOptions),
};
