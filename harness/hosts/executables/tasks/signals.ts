/** Sends signals, and says which one a thread gets next. See signal(7). */

import {
  CLD_CONTINUED,
  CLD_STOPPED,
  SA_NOCLDSTOP,
  SI_TIMER,
  SI_USER,
  SIG_DFL,
  SIG_IGN,
  SIGCHLD,
  SIGCONT,
  SIGKILL,
  SIGSTOP,
  SIGTSTP,
  SIGTTIN,
  SIGTTOU,
  SIGURG,
  SIGWINCH,
} from "../../syscalls/abi/signals.ts";
import { bitOf, type SignalInfo } from "./signal-state.ts";
import { initPid, type LinuxProcess, Thread } from "./tasks.ts";

const ignoredByDefault = [SIGCHLD, SIGCONT, SIGURG, SIGWINCH];
const stopSignals = [SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU];
const stopMask = stopSignals.reduce((mask, signal) => mask | bitOf(signal), 0n);

/** The statuses of wait(2). */
export const continuedStatus = 0xffff;
const stoppedStatus = (signal: number): number => (signal << 8) | 0x7f;

export function effectOf({ actions }: LinuxProcess, signal: number): "handle" | "ignore" | "stop" | "terminate" {
  const handler = actions[signal]?.handler ?? SIG_DFL;
  if (handler === SIG_IGN) return "ignore";
  if (handler !== SIG_DFL) return "handle";
  if (ignoredByDefault.includes(signal)) return "ignore";
  return stopSignals.includes(signal) ? "stop" : "terminate";
}

export function discardSignals(process: LinuxProcess, mask: bigint): void {
  process.pending.discard(mask);
  for (const thread of process.threads) thread.pending.discard(mask);
}

function reportToParent(process: LinuxProcess, status: number, code: number, signal: number): void {
  const { parent, pid } = process;
  process.unreportedStatus = status;
  if (parent !== undefined && ((parent.actions[SIGCHLD]?.flags ?? 0) & SA_NOCLDSTOP) === 0)
    sendSignal(parent, { number: SIGCHLD, code, pid, status: signal });
}

export function stopProcess(process: LinuxProcess, signal: number): void {
  process.isStopped = true;
  reportToParent(process, stoppedStatus(signal), CLD_STOPPED, signal);
}

function continueProcess(process: LinuxProcess): void {
  discardSignals(process, stopMask);
  if (!process.isStopped) return;
  process.isStopped = false;
  reportToParent(process, continuedStatus, CLD_CONTINUED, SIGCONT);
}

export function sendSignal(target: LinuxProcess | Thread, signal: SignalInfo): void {
  const process = target instanceof Thread ? target.process : target;
  if (process.exitStatus !== undefined) return;
  if (signal.number === SIGCONT) continueProcess(process);
  if (stopSignals.includes(signal.number)) discardSignals(process, bitOf(SIGCONT));
  const effect = effectOf(process, signal.number);
  const threads = target instanceof Thread ? [target] : process.threads;
  const isBlockedBy = (thread: Thread): boolean => (((thread.savedMask ?? 0n) | thread.mask) & bitOf(signal.number)) !== 0n;
  // Process 1 gets only the signals that it handles or waits for.
  const isUnwanted = effect === "ignore" || (process.pid === initPid && target === process && effect !== "handle");
  // The action may change before a blocked signal is delivered, and sigwait(3) may be waiting for it.
  const wasIgnored = isUnwanted && !threads.some(isBlockedBy);
  if (signal.number === process.kernel.container?.stopSignal) process.stopSignal = { name: process.mainThread.name, wasIgnored };
  if (wasIgnored) return;
  const isSentByProcess = signal.code <= SI_USER && signal.code !== SI_TIMER;
  if (isSentByProcess && signal.pid !== process.pid) process.signalsFromOthers.add(signal.number);
  // A signal for one thread waits for that thread, so that a crash is reported where `abort` was called.
  const endsAtOnce = effect === "terminate" && target === process && !process.isStopped && !threads.every(isBlockedBy);
  if (endsAtOnce || signal.number === SIGKILL) {
    process.fatalSignal ??= signal;
    return;
  }
  target.pending.add(signal);
  for (const notify of process.signalWatchers) notify();
}

/** The first signal that is pending for a thread or its process, among those in `wanted`. */
export function findSignal(thread: Thread, wanted: bigint): SignalInfo | undefined {
  return thread.pending.find(wanted) ?? thread.process.pending.find(wanted);
}

export function takeSignal(thread: Thread, signal: SignalInfo): void {
  if (!thread.pending.remove(signal)) thread.process.pending.remove(signal);
}

/** The signal that a thread is to act on now. As on Linux, one for the whole process goes to the main thread unless that blocks it. */
export function nextSignal(thread: Thread): SignalInfo | undefined {
  const { process } = thread;
  while (!thread.pending.isEmpty || !process.pending.isEmpty) {
    const main = process.threads[0]!;
    const leftByMain = main === thread || main.tid !== process.pid ? -1n : main.mask;
    const signal = thread.pending.find(~thread.mask) ?? process.pending.find(~thread.mask & leftByMain);
    if (signal === undefined || effectOf(process, signal.number) !== "ignore") return signal;
    takeSignal(thread, signal);
  }
  return undefined;
}
