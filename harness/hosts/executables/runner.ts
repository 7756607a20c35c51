/** Runs one thread up to its next system call or fault, and handles that. */

import { printing } from "../machine/printing.ts";
import { systemCalls } from "../syscalls/abi/amd64.ts";
import { PROT_READ, PROT_WRITE } from "../syscalls/abi/memory.ts";
import { RLIMIT_STACK } from "../syscalls/abi/process.ts";
import { SA_RESTART, SEGV_ACCERR, SI_KERNEL, SIGSEGV, SIGSYS, SIGTRAP } from "../syscalls/abi/signals.ts";
import { continuationOf, Dispatcher, invoke, recordProgress } from "../syscalls/dispatch.ts";
import { FailedCalls } from "../syscalls/exits/failed-calls.ts";
import { errorNumber, Failure } from "../syscalls/failure.ts";
import type { Kernel } from "../syscalls/kernel.ts";
import { LimitError } from "../syscalls/limit-error.ts";
import { limitOf } from "../syscalls/process-calls.ts";
import type { Arguments, Blocked, Handler } from "../syscalls/task.ts";
import { executableCalls } from "./calls/table.ts";
import { yieldTurn } from "./calls/thread-calls.ts";
import { tracing } from "./debug/tracer.ts";
import { Breakpoints, delayedSignal } from "./delays/breakpoints.ts";
import { LockPoints } from "./delays/lock-points.ts";
import { ThreadDelays } from "./delays/thread-delays.ts";
import { limits, maxBusySeconds, maxResidentBytes } from "./limits.ts";
import { type Access, type AddressSpace, AddressSpaces } from "./memory/address-space.ts";
import { layout, pageStart } from "./memory/layout.ts";
import { PageCache } from "./memory/page-cache.ts";
import { BusyWaits } from "./processor/busy-waits.ts";
import { emulateInstruction } from "./processor/emulate.ts";
import { stopAtSpinLoop } from "./processor/spin-loop.ts";
import { pseudoSignals, registers, spinsPerTurn, tickMs } from "./stub/protocol.ts";
import { isAfterStep, type Report, type Turn } from "./stub/stub.ts";
import { endProcess } from "./tasks/exit.ts";
import { stackBacking } from "./tasks/loader.ts";
import { enterHandler } from "./tasks/signal-frame.ts";
import { bitOf, type SignalInfo } from "./tasks/signal-state.ts";
import { effectOf, nextSignal, stopProcess, takeSignal } from "./tasks/signals.ts";
import type { Call, Thread } from "./tasks/tasks.ts";

/** What a system call or a reading of the clock costs. Programs that calibrate timers need a step that does not divide a millisecond. */
const stepNs = 997;
/** A thread that never waits pays this many times more at most, so that polling does not take real time without end. */
const maxSlowdown = 100;
/** After so many readings of the clock, another thread may run. */
const clockReadingsPerTurn = 100;
/**
 * The entropy source of Go's FIPS mode, which images turn on, fails if 41 intervals in a row are equal. So the first turns of a thread that
 * only reads the clock are short, and each has another step.
 */
const jitter = { turns: 256, readingsPerTurn: 32 };
/** As on Linux, a wait lasts at least this long unless something ends it. */
const timerSlackMs = 0.05;
/** How many calls in a row may be free. */
const maxFreeCalls = 5_000;
const measureEveryTicks = 25;
/** After so many ticks without a system call, any thread is searched for a spin loop. */
const maxUnsearchedTicks = 64;
const shortLoopBytes = 256;
const syscallBytes = 2;

/** These depend on the libraries and on the allocator, so no other thread runs at them unless a fault delays this one. */
const memoryCallNames = new Set(["brk", "mmap", "munmap", "mprotect", "madvise", "mremap"]);
const clockCallNames = new Set(["clock_gettime", "gettimeofday", "time", "gettid"]);
/** These neither read nor change anything that a store into a mapped file could be ordered with. */
const quietCallNames = new Set([
  ...clockCallNames,
  "futex",
  "sched_yield",
  "rt_sigprocmask",
  "getpid",
  "brk",
  "mprotect",
  "madvise",
]);

const dispatcher = new Dispatcher<Thread>(executableCalls);
const interrupted = -errorNumber("EINTR");

/** By the number of a call: whether it is one of these. That is faster than a lookup by name. */
function tableOf(names: ReadonlySet<string>): readonly boolean[] {
  const length = Math.max(...systemCalls.values()) + 1;
  return Array.from({ length }, (_, number) => names.has(dispatcher.entryOf(number).name));
}

const isMemoryCall = tableOf(memoryCallNames);
const isClockCall = tableOf(clockCallNames);
const isQuietCall = tableOf(quietCallNames);

/** Called for each system call that has returned or begun to wait. */
export type CallObserver = (thread: Thread, call: Call, result: number | Blocked) => void;

export class Runner {
  private readonly failedCalls: FailedCalls;
  private readonly kernel: Kernel;
  private readonly pageCache: PageCache;
  private readonly delays: ThreadDelays;
  private readonly breakpoints: Breakpoints;
  private readonly lockPoints: LockPoints;
  private readonly busyWaits: BusyWaits;
  private readonly observer: CallObserver | undefined;
  private freeCalls = 0;
  /** On the monotonic clock: where the readings of the running thread end its turn, and how far they have come. */
  private limitNs = 0;
  private reportedNs = 0;

  constructor(kernel: Kernel, observer?: CallObserver) {
    this.kernel = kernel;
    this.pageCache = kernel.part(PageCache);
    this.delays = kernel.part(ThreadDelays);
    this.breakpoints = kernel.part(Breakpoints);
    this.lockPoints = kernel.part(LockPoints);
    this.busyWaits = kernel.part(BusyWaits);
    this.failedCalls = kernel.part(FailedCalls);
    this.observer = observer;
  }

  /** Whether a thread can do something now. */
  canRun(thread: Thread): boolean {
    const { process, blocked } = thread;
    if (process.fatalSignal !== undefined) return true;
    if (process.isStopped) return false;
    if (blocked === undefined) return thread.wakeMs === undefined || this.kernel.clock.hasReached(thread.wakeMs);
    return this.isWaitOver(thread, blocked) || (blocked.onSignal !== "wait" && nextSignal(thread) !== undefined);
  }

  /**
   * Returns false if nothing has happened that another thread could see, and no time has passed. The same thread must then go on, so that a
   * run does not depend on how often that was the case. @throws CannotHostError, StubError
   */
  step(thread: Thread): boolean {
    const { process, blocked } = thread;
    if (process.fatalSignal !== undefined) {
      endProcess(thread, process.fatalSignal.number);
      return true;
    }
    thread.load();
    if (blocked !== undefined) this.endWait(thread, blocked);
    if (thread.blocked !== undefined || thread.hasEnded || process.table.hasEnded) return true;
    thread.wakeMs = undefined;
    if (this.delays.holdAfterCall(thread)) return true;
    thread.load();
    if (!this.deliverSignals(thread)) return true;
    const { clock } = this.kernel;
    const report = this.lockPoints.runTurn(thread, this.nextTurn(thread), () => this.runPastBreakpoints(thread));
    if (this.reportedNs !== clock.monotonicNs) clock.nowMs = (this.reportedNs - clock.bootNs) / 1e6;
    if (report === undefined) {
      yieldTurn(thread);
      return true;
    }
    return this.handleReport(thread, report);
  }

  // Running

  /** The limits stay as they are while the thread is stopped and resumed for reasons that depend on the real clock. */
  private nextTurn(thread: Thread): Turn {
    const { monotonicNs: nowNs, epochSeconds, wallAheadNs } = this.kernel.clock;
    const jitterNs = this.kernel.container !== undefined && thread.clockCalls < jitter.turns ? thread.clockCalls : 0;
    const step = stepNs * Math.min(maxSlowdown, 1 + (thread.clockCalls >> 3)) + jitterNs;
    this.limitNs = nowNs + (jitterNs > 0 ? jitter.readingsPerTurn : clockReadingsPerTurn) * step;
    return {
      tid: thread.tid,
      nowNs,
      limitNs: this.limitNs,
      stepNs: step,
      epochSeconds,
      wallAheadNs,
      spins: spinsPerTurn,
      skippedYields: this.busyWaits.skippedYieldsOf(thread),
    };
  }

  private resume(thread: Thread, isOneInstruction: boolean): Report {
    const report = tracing.tracer?.resume(thread, isOneInstruction) ?? thread.memory.stub.resume(isOneInstruction);
    this.reportedNs = report.nowNs;
    thread.rip = report.rip;
    thread.rsp = report.rsp;
    if (report.ticks - thread.memory.measuredAtTicks >= measureEveryTicks) this.checkMemory(thread.memory, report.ticks);
    return report;
  }

  private runPastBreakpoints(thread: Thread): Report | undefined {
    this.breakpoints.update(thread);
    for (;;) {
      const report = this.runUntilReport(thread);
      if (report?.signal !== SIGTRAP) return report;
      const other = this.breakpoints.onTrap(thread, report, () => this.resume(thread, true));
      if (other !== undefined) return other;
    }
  }

  /** Undefined if the thread is in a loop that only another one can end. */
  private runUntilReport(thread: Thread): Report | undefined {
    const { stub } = thread.memory;
    let interruption: Report | undefined;
    const step = (): boolean => {
      const report = this.resume(thread, true);
      const isStep = isAfterStep(report);
      // A loop with such a call is not endless.
      if (!isStep && report.signal !== pseudoSignals.skippedYield) interruption = report;
      return isStep;
    };
    // Looking takes time, so a thread that really computes is looked at less and less often.
    let looksAt = thread.wasSpinning ? 0 : 2;
    let previous: Report | undefined;
    let hasMoved = false;
    let busyMs = 0;
    for (let busyTicks = 0; ; busyTicks++) {
      // Most spin loops are short, so at first a thread is only looked at if it stays in one place.
      if (busyTicks === looksAt && hasMoved && busyTicks < maxUnsearchedTicks) looksAt *= 2;
      if (busyTicks === looksAt) {
        thread.wasSpinning = stopAtSpinLoop({ stub, fs: thread.fs, step });
        // No commands lead to the place in the loop again, since the search began at a real time.
        if (thread.wasSpinning) stub.leaveTape();
        else if (interruption !== undefined) stub.endBusyRun();
        if (thread.wasSpinning || interruption !== undefined) return interruption;
        looksAt = Math.max(2, 4 * looksAt);
      }
      const report = this.resume(thread, false);
      if (report.signal !== pseudoSignals.busy) {
        if (busyTicks > 0) stub.endBusyRun();
        return report;
      }
      hasMoved = previous !== undefined && (previous.rsp !== report.rsp || Math.abs(previous.rip - report.rip) > shortLoopBytes);
      previous = report;
      printing.onProgress();
      if (busyMs >= maxBusySeconds * 1_000) this.refuse(limits.stuck(thread.memory.describe(report.rip)));
      if (report.isFromDebugger !== true) busyMs += tickMs;
    }
  }

  private checkMemory(space: AddressSpace, ticks: number): void {
    space.measuredAtTicks = ticks;
    space.residentBytes = space.stub.residentBytes;
    printing.onProgress();
    const total = [...this.kernel.part(AddressSpaces).all].reduce((sum, { residentBytes }) => sum + residentBytes, 0);
    if (total > maxResidentBytes) this.refuse(limits.memory);
  }

  private refuse(reason: string): never {
    throw new LimitError(`${this.kernel.host.id} ${reason}`);
  }

  private handleReport(thread: Thread, report: Report): boolean {
    if (report.signal === SIGSYS) return this.beginCall(thread, report);
    if (report.signal === delayedSignal) return true;
    if (report.signal === pseudoSignals.skippedYield) return false;
    if (report.signal !== pseudoSignals.yielded) return this.handleFault(thread, report);
    // The time-stamp counter was read too often, or the thread has spun on a lock.
    if (report.nowNs >= this.limitNs) thread.clockCalls++;
    else yieldTurn(thread);
    return true;
  }

  // System calls

  private beginCall(thread: Thread, { number, rip, pause }: Report): boolean {
    const { stub, loader } = thread.memory;
    const entry = dispatcher.entryOf(number);
    const { pattern, name } = entry;
    const args: Arguments = [0, 0, 0, 0, 0, 0];
    for (let i = 0; i < args.length; i++) args[i] = stub.argument(i, pattern[i]);
    // Both a return from a handler and a jump out of it unblock the signal.
    if (thread.faultInHandler !== 0 && (thread.mask & bitOf(thread.faultInHandler)) === 0n) thread.faultInHandler = 0;
    thread.call = { entry, number, args };
    stub.interceptor?.onCall();
    if (name === "sched_yield") this.busyWaits.onYield(thread, pause);
    const isLoader = rip >= loader.start && rip < loader.end;
    const isFree = (isMemoryCall[number] || isLoader) && this.freeCalls < maxFreeCalls;
    this.freeCalls = isFree ? this.freeCalls + 1 : 0;
    if (!isFree) this.charge(thread, name, isClockCall[number]);
    if (!(isFree && isLoader) && this.delays.holdBeforeCall(thread, name)) return true;
    this.handle(thread, entry.handler);
    return !isFree || thread.blocked !== undefined || thread.hasEnded;
  }

  private charge(thread: Thread, name: string, isClock = false): void {
    thread.clockCalls = isClock ? thread.clockCalls + 1 : 0;
    if (!isClock && name !== "sched_yield") {
      thread.yields = 0;
      thread.yieldLoop = undefined;
    }
    thread.busyCalls++;
    this.kernel.clock.nowMs += (stepNs * Math.min(maxSlowdown, 1 + (thread.busyCalls >> 11))) / 1e6;
  }

  private handle(thread: Thread, handler: Handler<Thread>): void {
    const call = thread.call!;
    const { name } = call.entry;
    const { nowMs } = this.kernel;
    if (!isQuietCall[call.number]) this.pageCache.flush();
    thread.process.table.calling = thread;
    const result = invoke(handler, thread, call.args, thread.callFiles);
    thread.process.table.calling = undefined;
    recordProgress(thread, name, call.args, result);
    this.observer?.(thread, call, result);
    if (typeof result !== "number") {
      // A thread that is giving up may still wait for a lock, or flush its log.
      if (name !== "futex" && result.onSignal !== "wait") this.failedCalls.onWait(thread);
      thread.blocked = result;
      thread.wakeMs = result.untilMs === undefined ? undefined : Math.max(result.untilMs, nowMs + timerSlackMs);
      return;
    }
    this.failedCalls.onResult(thread, name, call.args, result);
    if (!thread.hasNewContext) thread.setRegister(registers.rax, result);
    thread.hasNewContext = false;
    // The mask of a call such as ppoll stays in force only for a signal that has interrupted it.
    if (result !== interrupted) restoreMask(thread);
  }

  private isWaitOver(thread: Thread, blocked: Blocked): boolean {
    // Most threads wait on a futex, and are asked at every switch.
    return this.kernel.clock.hasReached(thread.wakeMs) || (thread.futex === undefined && blocked.isOver());
  }

  private endWait(thread: Thread, blocked: Blocked): void {
    const isOver = this.isWaitOver(thread, blocked);
    const signal = isOver ? undefined : nextSignal(thread)!;
    if (signal !== undefined && effectOf(thread.process, signal.number) !== "handle") {
      // The call goes on waiting after a stop, with its deadline and with what it has done so far.
      takeSignal(thread, signal);
      this.deliver(thread, signal);
      return;
    }
    const handler = isOver ? (continuationOf(blocked) ?? thread.call!.entry.handler) : this.interruption(thread, blocked);
    thread.blocked = undefined;
    thread.futex = undefined;
    thread.busyCalls = 0;
    if (handler === undefined) thread.callFiles.release();
    else this.handle(thread, handler);
  }

  /** What ends a call that a signal handler interrupts. Undefined if the call is made again afterwards. */
  private interruption(thread: Thread, { onSignal = "restart" }: Blocked): Handler | undefined {
    const { process } = thread;
    const { number } = nextSignal(thread)!;
    if (typeof onSignal === "function") return onSignal;
    const restarts = onSignal === "restart" && (process.actions[number]!.flags & SA_RESTART) !== 0;
    if (!restarts) return () => interrupted;
    thread.setRegister(registers.rip, thread.rip - syscallBytes);
    thread.setRegister(registers.rax, thread.call!.number);
    return undefined;
  }

  // Signals and faults

  /** Returns false if the thread cannot run now. */
  private deliverSignals(thread: Thread): boolean {
    for (let signal = nextSignal(thread); signal !== undefined; signal = nextSignal(thread)) {
      takeSignal(thread, signal);
      if (!this.deliver(thread, signal)) return false;
    }
    restoreMask(thread);
    return true;
  }

  private deliver(thread: Thread, signal: SignalInfo): boolean {
    const effect = effectOf(thread.process, signal.number);
    tracing.tracer?.onSignal(thread, signal.number);
    if (effect === "stop") stopProcess(thread.process, signal.number);
    if (effect === "terminate") endProcess(thread, signal.number);
    if (effect !== "handle") return false;
    try {
      enterHandler(thread, signal);
      return true;
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      endProcess(thread, SIGSEGV);
      return false;
    }
  }

  private handleFault(thread: Thread, { signal, number: code, rip }: Report): boolean {
    const { process, memory: space } = thread;
    const address = space.stub.argument(0, undefined);
    if (signal === SIGSEGV) {
      if (code === SI_KERNEL && emulateInstruction(this.kernel, space.stub, rip)) return false;
      if (code === SEGV_ACCERR && space.onFault(address, accessOf(space.stub.argument(1, "u")))) return false;
      if (growStack(thread, address)) return false;
    }
    process.lastFault = { signal, rip };
    process.signalsFromOthers.delete(signal);
    thread.faultInHandler = signal;
    this.charge(thread, "");
    // A fault can be neither blocked nor ignored.
    if (effectOf(process, signal) === "handle" && (thread.mask & bitOf(signal)) === 0n)
      this.deliver(thread, { number: signal, code, address });
    else {
      tracing.tracer?.onSignal(thread, signal);
      endProcess(thread, signal);
    }
    return true;
  }
}

function restoreMask(thread: Thread): void {
  thread.mask = thread.savedMask ?? thread.mask;
  thread.savedMask = undefined;
}

/** From the processor's error code of a page fault. */
function accessOf(error: number): Access {
  if ((error & 0x10) !== 0) return "execute";
  return (error & 0x2) === 0 ? "read" : "write";
}

/** Extends the main thread's stack to an address below it, if the program has raised its limit so far. */
function growStack({ process, memory: space }: Thread, address: number): boolean {
  const [limit] = limitOf(process, RLIMIT_STACK);
  const maxBytes = limit < 0 ? 2 ** 30 : Math.min(limit, 2 ** 30);
  if (address >= layout.stackTop || address < layout.stackTop - maxBytes || space.regions.at(address) !== undefined) return false;
  const start = pageStart(address);
  const { start: end, protection } = space.regions.within(start, layout.stackTop)[0]!;
  space.map({ start, end, protection: protection | PROT_READ | PROT_WRITE, isShared: false, backing: stackBacking, offset: 0 });
  return true;
}
