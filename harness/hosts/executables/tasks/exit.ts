/** The end of threads and processes. See exit(2) and wait(2). */

import { CLD_EXITED, CLD_KILLED, SA_NOCLDWAIT, SI_USER, SIG_IGN, SIGCHLD } from "../../syscalls/abi/signals.ts";
import { Contexts } from "../aio/contexts.ts";
import { PageCache } from "../memory/page-cache.ts";
import { wakeAfterExit } from "./futex.ts";
import { Semaphores } from "./semaphores.ts";
import type { SignalInfo } from "./signal-state.ts";
import { sendSignal } from "./signals.ts";
import { initPid, type LinuxProcess, type Thread } from "./tasks.ts";

/** The status of wait(2) for a process that has exited. That of one which a signal has ended is the number of the signal. */
export const statusOfExit = (code: number): number => (code & 0xff) << 8;
export const signalOf = (status: number): number => status & 0x7f;
/** The exit code as a shell reports it: 128 plus the number for a signal. */
export const exitCodeOf = (status: number): number => (signalOf(status) === 0 ? status >> 8 : 128 + signalOf(status));

/** What SIGCHLD and waitid(2) say about a child that has ended. */
export function infoOfExit(pid: number, status: number): SignalInfo {
  const signal = signalOf(status);
  return { number: SIGCHLD, pid, code: signal === 0 ? CLD_EXITED : CLD_KILLED, status: signal === 0 ? status >> 8 : signal };
}

/** Removes a thread, which need not be the last of its process. */
export function removeThread(thread: Thread): void {
  const { process } = thread;
  const { table, space } = process;
  if (process.exitStatus === undefined || space.isVisibleToOthers) wakeAfterExit(thread);
  thread.hasEnded = true;
  thread.callFiles.release();
  space.releaseSlot(thread.slot);
  process.threads.splice(process.threads.indexOf(thread), 1);
  table.threads = table.threads.filter((other) => other !== thread);
}

function abandonChildren(process: LinuxProcess): void {
  let reaper = process.parent;
  while (reaper !== undefined && !reaper.isSubreaper) reaper = reaper.parent;
  reaper ??= process.table.processes.get(initPid);
  for (const child of process.children) {
    child.parent = reaper;
    child.exitSignal = SIGCHLD;
    // A wait of the reaper must look at its children again.
    if (reaper !== undefined) process.table.forkCount++;
    child.isOrphan = true;
    if (child.exitStatus !== undefined) reportToParent(child, child.exitStatus);
    else if (child.parentDeathSignal !== 0)
      sendSignal(child, { number: child.parentDeathSignal, code: SI_USER, pid: process.pid });
  }
}

function reportToParent(process: LinuxProcess, status: number): void {
  const { parent, pid, exitSignal } = process;
  const action = exitSignal === SIGCHLD ? parent?.actions[SIGCHLD] : undefined;
  const isAwaited = parent !== undefined && action?.handler !== SIG_IGN && ((action?.flags ?? 0) & SA_NOCLDWAIT) === 0;
  if (!isAwaited) process.table.processes.delete(pid);
  if (parent === undefined || exitSignal === 0 || action?.handler === SIG_IGN) return;
  sendSignal(parent, { ...infoOfExit(pid, status), number: exitSignal });
}

/** Ends the process of a thread. `status` is in the form of wait(2). */
export function endProcess(thread: Thread, status: number): void {
  const { process, kernel } = thread;
  kernel.part(PageCache).flush();
  kernel.part(Contexts).onLeave(process.space);
  process.table.hooks.onExit(process, status, thread);
  // The hook has ended the whole kernel if this was the first process.
  if (process.table.hasEnded) return;
  process.exitStatus = status;
  process.table.programChanges++;
  for (const one of [...process.threads]) removeThread(one);
  for (const { due } of process.timers.values()) kernel.clock.cancelTimer(due);
  kernel.part(Semaphores).onExit(process);
  process.space.leave();
  process.descriptors.closeAll();
  abandonChildren(process);
  reportToParent(process, status);
}
