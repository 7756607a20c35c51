/** The table of the system calls of executables: those that every kind of process has, and those for memory, threads and signals. */

import { linuxCalls } from "../../syscalls/calls.ts";
import type { CallTable } from "../../syscalls/support.ts";
import type { Thread } from "../tasks/tasks.ts";
import { aioCalls } from "./aio-calls.ts";
import { memoryCalls } from "./memory-calls.ts";
import { processCalls } from "./process-calls.ts";
import { semaphoreCalls } from "./semaphore-calls.ts";
import { sharedMemoryCalls } from "./shared-memory-calls.ts";
import { signalCalls } from "./signal-calls.ts";
import { threadCalls } from "./thread-calls.ts";
import { timerCalls } from "./timer-calls.ts";

/** By the heading that each group has in the reference. */
export const executableCallGroups: Readonly<Record<string, CallTable<Thread>>> = {
  Memory: { ...memoryCalls, ...sharedMemoryCalls, ...semaphoreCalls },
  "Processes and threads": { ...processCalls, ...threadCalls },
  "Asynchronous I/O": aioCalls,
  Signals: { ...signalCalls, ...timerCalls },
};

export const executableCalls: CallTable<Thread> = Object.assign({}, linuxCalls, ...Object.values(executableCallGroups));
