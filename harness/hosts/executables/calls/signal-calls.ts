/** The system calls that send, block, handle and wait for signals. See sigaction(2), kill(2) and signalfd(2). */

import { O_CLOEXEC, O_NONBLOCK } from "../../syscalls/abi/files.ts";
import {
  MINSIGSTKSZ,
  SI_TKILL,
  SI_USER,
  SIG_BLOCK,
  SIG_SETMASK,
  SIG_UNBLOCK,
  SIGRTMAX,
  SS_DISABLE,
  SS_ONSTACK,
} from "../../syscalls/abi/signals.ts";
import { integers, msOfTimespec, wordIn, words } from "../../syscalls/abi/structures.ts";
import { errorNumber, fail } from "../../syscalls/failure.ts";
import { userId } from "../../syscalls/limits.ts";
import { OpenFile, type Status } from "../../syscalls/open-file.ts";
import { type CallTable, Flags, full, partial } from "../../syscalls/support.ts";
import { type Blocked, giveOptional, type Result } from "../../syscalls/task.ts";
import { encodeAlternateStack, isOnAlternateStack, leaveHandler } from "../tasks/signal-frame.ts";
import { bitOf, encodeInfo, encodeMask, readMask, type SignalInfo, siginfoBytes, unblockable } from "../tasks/signal-state.ts";
import { discardSignals, effectOf, findSignal, sendSignal, takeSignal } from "../tasks/signals.ts";
import { initPid, type LinuxProcess, supervisorPid, type Thread } from "../tasks/tasks.ts";

const maskBytes = 8;
const signalFileFlags = new Flags("signalfd", { SFD_CLOEXEC: O_CLOEXEC, SFD_NONBLOCK: O_NONBLOCK });
const stackFlags = new Flags("sigaltstack", { SS_ONSTACK, SS_DISABLE });

const untilSignal: Blocked = { isOver: () => false, onSignal: "fail" };

function checkMaskSize(size: number): void {
  if (size !== maskBytes) fail("EINVAL");
}

class SignalFile extends OpenFile {
  mask: bigint;
  private readonly process: LinuxProcess;
  private readonly onSignal = (): void => this.notify();

  constructor(process: LinuxProcess, mask: bigint) {
    super();
    this.process = process;
    this.mask = mask;
    process.signalWatchers.add(this.onSignal);
  }

  private get receiver(): Thread | undefined {
    return this.process.threads.find((thread) => findSignal(thread, this.mask) !== undefined);
  }
  override get isReadable(): boolean {
    return this.receiver !== undefined;
  }
  override get isWritable(): boolean {
    return false;
  }

  /** Each record is a struct signalfd_siginfo. */
  override read(length: number): Buffer {
    if (length < siginfoBytes) fail("EINVAL");
    const records: Buffer[] = [];
    for (
      let thread = this.receiver;
      thread !== undefined && (records.length + 1) * siginfoBytes <= length;
      thread = this.receiver
    ) {
      const signal = findSignal(thread, this.mask)!;
      const { number, code, pid = 0, status = 0, value = words(0) } = signal;
      takeSignal(thread, signal);
      const fields = integers(number, 0, code, pid, userId, 0, 0, 0, 0, 0, status, value.readInt32LE());
      records.push(Buffer.concat([fields, value], siginfoBytes));
    }
    return records.length > 0 ? Buffer.concat(records) : fail("EAGAIN");
  }

  override close(): void {
    this.process.signalWatchers.delete(this.onSignal);
  }
  status(): Status {
    return { mode: 0o600 };
  }
}

function openSignalFile(thread: Thread, fd: number, at: number, size: number, flags: number): number {
  checkMaskSize(size);
  signalFileFlags.check(thread, flags);
  const mask = readMask(thread.memory, at) & ~unblockable;
  if (fd === -1) return thread.descriptors.add(new SignalFile(thread.process, mask), flags);
  const file = thread.descriptors.as(fd, SignalFile, "EINVAL");
  file.mask = mask;
  file.notify();
  return fd;
}

function changeAction(thread: Thread, number: number, at: number, oldAt: number, size: number): void {
  const { process, memory } = thread;
  checkMaskSize(size);
  if (number < 1 || number > SIGRTMAX || (at !== 0 && (bitOf(number) & unblockable) !== 0n)) fail("EINVAL");
  const { handler = 0, flags = 0, restorer = 0, mask = 0n } = process.actions[number] ?? {};
  if (at !== 0) {
    const bytes = memory.read(at, 32);
    const blocked = bytes.readBigUInt64LE(24) & ~unblockable;
    process.actions[number] = {
      handler: wordIn(bytes, 0),
      flags: bytes.readUInt32LE(8),
      restorer: wordIn(bytes, 16),
      mask: blocked,
    };
    if (effectOf(process, number) === "ignore") discardSignals(process, bitOf(number));
  }
  giveOptional(thread, oldAt, Buffer.concat([words(handler, flags, restorer), encodeMask(mask)]));
}

function changeMask(thread: Thread, how: number, at: number, oldAt: number, size: number): void {
  checkMaskSize(size);
  const old = thread.mask;
  if (at !== 0) {
    const given = readMask(thread.memory, at) & ~unblockable;
    if (how === SIG_BLOCK) thread.mask |= given;
    else if (how === SIG_UNBLOCK) thread.mask &= ~given;
    else thread.mask = how === SIG_SETMASK ? given : fail("EINVAL");
  }
  giveOptional(thread, oldAt, encodeMask(old));
}

function changeAlternateStack(thread: Thread, at: number, oldAt: number): void {
  const old = encodeAlternateStack(thread, thread.rsp);
  if (at !== 0) {
    const bytes = thread.memory.read(at, 24);
    const [start, flags, size] = [wordIn(bytes, 0), bytes.readInt32LE(8), wordIn(bytes, 16)];
    if (isOnAlternateStack(thread, thread.rsp)) fail("EPERM");
    stackFlags.check(thread, flags);
    if (flags === (SS_ONSTACK | SS_DISABLE)) fail("EINVAL");
    if (flags !== SS_DISABLE && size < MINSIGSTKSZ) fail("ENOMEM");
    thread.alternateStack = flags === SS_DISABLE ? undefined : { start, size };
  }
  giveOptional(thread, oldAt, old);
}

function waitForSignal(thread: Thread, at: number, infoAt: number, timeAt: number, size: number): Result {
  checkMaskSize(size);
  const wanted = readMask(thread.memory, at) & ~unblockable;
  const timeoutMs = timeAt === 0 ? undefined : msOfTimespec(thread.memory.read(timeAt, 16));
  const signal = findSignal(thread, wanted);
  if (signal !== undefined) {
    takeSignal(thread, signal);
    giveOptional(thread, infoAt, encodeInfo(signal));
    return signal.number;
  }
  if (timeoutMs === 0) fail("EAGAIN");
  return {
    isOver: () => findSignal(thread, wanted) !== undefined,
    untilMs: timeoutMs && thread.kernel.nowMs + timeoutMs,
    onTimeout: () => -errorNumber("EAGAIN"),
    onSignal: "fail",
  };
}

/** The signal 0 only checks that there is a target. */
function sendTo(targets: readonly (LinuxProcess | Thread)[], signal: SignalInfo): void {
  if (targets.length === 0) fail("ESRCH");
  if (signal.number < 0 || signal.number > SIGRTMAX) fail("EINVAL");
  if (signal.number !== 0) for (const target of targets) sendSignal(target, signal);
}

function kill({ process }: Thread, pid: number, number: number): void {
  // Programs send the signal 0 to their parent, to find out whether it is alive.
  if (pid === supervisorPid && number === 0) return;
  const { table } = process;
  if (table.isOutside(pid) && table.kernel.container === undefined) fail("EPERM");
  if (table.isOutside(pid)) {
    // The init process of a container passes signals on to its child, which is the oldest process.
    sendTo([...table.processes.values()].slice(0, 1), { number, code: SI_USER, pid: initPid });
    return;
  }
  const isTarget = (other: LinuxProcess): boolean => {
    if (pid > 0) return other.pid === pid || other.threadIds.includes(pid);
    if (pid === -1) return other !== process && other.pid !== initPid;
    return other.groupId === (pid === 0 ? process.groupId : -pid);
  };
  sendTo([...process.table.processes.values()].filter(isTarget), { number, code: SI_USER, pid: process.pid });
}

/** Without `pid`, the thread may be in any process. */
function findThread({ process }: Thread, pid: number | undefined, tid: number): Thread[] {
  if (tid <= 0 || (pid ?? 1) <= 0) fail("EINVAL");
  return process.table.threads.filter((other) => other.tid === tid && (pid ?? other.process.pid) === other.process.pid);
}

/** The signal that sigqueue(3) has described at this address. */
function queuedSignal({ memory, tid }: Thread, target: number, number: number, at: number): SignalInfo {
  const info = memory.read(at, 32);
  const code = info.readInt32LE(8);
  // Only to itself may a thread pose as the kernel or as kill(2).
  if ((code >= 0 || code === SI_TKILL) && target !== tid) fail("EPERM");
  return { number, code, pid: info.readInt32LE(16), value: info.subarray(24) };
}

const ofCreator = "It reads the signals of all threads of the process that created it, also after a fork.";

export const signalCalls: CallTable<Thread> = {
  rt_sigaction: full(changeAction),
  rt_sigprocmask: full(changeMask),
  rt_sigreturn: full(leaveHandler),
  sigaltstack: full(changeAlternateStack, stackFlags),
  rt_sigpending: full((thread: Thread, at, size) => {
    if (size < 0 || size > maskBytes) fail("EINVAL");
    thread.memory.write(at, encodeMask((thread.pending.mask | thread.process.pending.mask) & thread.mask).subarray(0, size));
  }),
  rt_sigsuspend: full((thread: Thread, at, size) => {
    checkMaskSize(size);
    if (at === 0) fail("EFAULT");
    thread.maskSignalsDuringCall(at);
    return untilSignal;
  }),
  pause: full(() => untilSignal),
  rt_sigtimedwait: full(waitForSignal),
  signalfd4: partial(ofCreator, openSignalFile, signalFileFlags),
  signalfd: partial(ofCreator, (thread: Thread, fd, at, size) => openSignalFile(thread, fd, at, size, 0)),
  kill: full(kill),
  tkill: full((thread: Thread, tid, number) => {
    sendTo(findThread(thread, undefined, tid), { number, code: SI_TKILL, pid: thread.process.pid });
  }),
  tgkill: full((thread: Thread, pid, tid, number) => {
    sendTo(findThread(thread, pid, tid), { number, code: SI_TKILL, pid: thread.process.pid });
  }),
  rt_sigqueueinfo: full((thread: Thread, pid, number, at) => {
    const signal = queuedSignal(thread, pid, number, at);
    sendTo([thread.process.table.processes.get(pid) ?? fail("ESRCH")], signal);
  }),
  rt_tgsigqueueinfo: full((thread: Thread, pid, tid, number, at) => {
    sendTo(findThread(thread, pid, tid), queuedSignal(thread, tid, number, at));
  }),
};
