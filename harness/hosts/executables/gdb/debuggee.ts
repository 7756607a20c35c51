/**
 * Stops and steps the threads of one program on one node, without a trace in the run: the runner gets the reports that it would have got
 * anyway, and the scheduler alone chooses which thread runs.
 */

import { SEGV_ACCERR, SI_KERNEL, SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP } from "../../syscalls/abi/signals.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import type { Tracer } from "../debug/tracer.ts";
import { contextOf } from "../debug/unwind.ts";
import { commands, pseudoSignals, registers, stubAddress } from "../stub/protocol.ts";
import { isAfterStep, type Report } from "../stub/stub.ts";
import type { Thread } from "../tasks/tasks.ts";
import { Traps } from "./traps.ts";

/** A thread that is stopped so often without a system call counts as busy, so that the runner looks for a spin loop. */
const resumesPerTick = 500;

/** The signals at which a program stops, with GDB's own numbers for them. */
export const crashSignals: ReadonlyMap<number, number> = new Map([
  [SIGILL, 4],
  [SIGABRT, 6],
  [SIGFPE, 8],
  [SIGBUS, 10],
  [SIGSEGV, 11],
]);

export type StopReason =
  | { readonly kind: "breakpoint" | "step" | "interrupt" | "other" }
  | { readonly kind: "watchpoint"; readonly address: number }
  | { readonly kind: "signal"; readonly signal: number };

/** What GDB has asked for. */
export interface Resumption {
  /** The only threads whose stops it expects. Undefined for all. */
  readonly threads?: readonly Thread[] | undefined;
  /** This thread stops after one instruction, or when it has left the range of addresses. */
  readonly step?: { readonly thread: Thread; readonly start: number; readonly end: number } | undefined;
}

/** The side of the debugger. */
export interface Controller {
  isTraced(thread: Thread): boolean;
  /** Why the next thread that runs must stop, if it must. */
  stopRequest(): StopReason | undefined;
  /** Returns when the debugger resumes. `isRunning`: whether the thread goes on with its registers as they are. */
  onStop(thread: Thread, reason: StopReason, isRunning: boolean): Resumption;
}

const ripOf = (thread: Thread): number => wordIn(contextOf(thread), 8 * registers.rip);

export class Debuggee implements Tracer {
  readonly traps = new Traps();
  private readonly controller: Controller;
  private resumption: Resumption = {};
  /** Where the thread that is stepped has begun. Undefined once it has run an instruction. */
  private stepFrom: number | undefined;
  /** The watchpoint that the last instruction of a thread has changed. */
  private readonly changes = new WeakMap<Thread, number>();

  constructor(controller: Controller) {
    this.controller = controller;
  }

  /** Hands control to the debugger. */
  stop(thread: Thread, reason: StopReason, isRunning: boolean): void {
    const { table } = thread.process;
    this.traps.liftAll((space) => table.threads.some(({ memory }) => memory === space));
    this.resumption = this.controller.onStop(thread, reason, isRunning && reason.kind !== "signal");
    const { step } = this.resumption;
    this.stepFrom = step && ripOf(step.thread);
    if (isRunning) thread.load();
  }

  onSignal(thread: Thread, signal: number): void {
    if (crashSignals.has(signal) && this.controller.isTraced(thread)) this.stop(thread, { kind: "signal", signal }, true);
  }

  resume(thread: Thread, isOneInstruction: boolean): Report {
    const space = thread.memory;
    if (!this.controller.isTraced(thread)) return space.stub.resume(isOneInstruction);
    const report = this.runToReport(thread, isOneInstruction);
    // The runner reads the code after any other report.
    if (report.signal !== SIGSYS) this.traps.lift(space);
    return report;
  }

  private runToReport(thread: Thread, isOneInstruction: boolean): Report {
    for (let count = 1; ; count++) {
      const reason = this.reasonToStop(thread);
      if (reason !== undefined) this.stop(thread, reason, true);
      const isStepped = this.resumption.step?.thread === thread;
      const { report, isOwn } = this.runOnce(thread, isOneInstruction || isStepped);
      if (!isOwn) {
        const hasStepped = isAfterStep(report) || report.signal === pseudoSignals.skippedYield;
        if (hasStepped && isStepped) this.stepFrom = undefined;
        if (!hasStepped || isOneInstruction) return report;
      }
      if (count >= resumesPerTick && !isOneInstruction) return { ...report, signal: pseudoSignals.busy, isFromDebugger: true };
    }
  }

  /** `isOwn`: the thread has only stopped at a breakpoint, and has yet to run that instruction. */
  private runOnce(thread: Thread, isOneInstruction: boolean): { report: Report; isOwn: boolean } {
    const { traps } = this;
    const space = thread.memory;
    traps.insert(space);
    const report = traps.withWatchedPages(space, () => space.stub.resume(isOneInstruction));
    const isProtected = report.signal === SIGSEGV && report.number === SEGV_ACCERR;
    const isTrap = report.signal === SIGTRAP && report.number === SI_KERNEL && traps.isInserted(space, report.rip - 1);
    const faultAddress = space.stub.argument(0, undefined);
    const isReturn = isProtected && faultAddress === report.rip && traps.hasBreakpoint(report.rip);
    if (isTrap) space.stub.send(commands.setRegister, registers.rip, report.rip - 1);
    if (isReturn || (isTrap && this.isExpected(thread))) {
      this.stop(thread, { kind: "breakpoint" }, true);
      return { report, isOwn: true };
    }
    const isWatched = isProtected && traps.isOnWatchedPage(space, faultAddress);
    return { report: isTrap || isWatched ? this.stepWithoutTraps(thread) : report, isOwn: false };
  }

  private stepWithoutTraps(thread: Thread): Report {
    const space = thread.memory;
    if (this.traps.isInserted(space, ripOf(thread))) this.traps.lift(space);
    const changedWatchpoint = this.traps.compareWatched(space);
    const report = space.stub.resume(true);
    const changed = changedWatchpoint();
    if (changed !== undefined && this.isExpected(thread)) this.changes.set(thread, changed);
    return report;
  }

  private isExpected(thread: Thread): boolean {
    return this.resumption.threads?.includes(thread) !== false;
  }

  /** Before a thread runs its next instruction. */
  private reasonToStop(thread: Thread): StopReason | undefined {
    const address = this.changes.get(thread);
    if (address !== undefined) {
      this.changes.delete(thread);
      return { kind: "watchpoint", address };
    }
    const requested = this.controller.stopRequest();
    if (requested !== undefined) return requested;
    const { step, threads } = this.resumption;
    if (step?.thread === thread) {
      const rip = ripOf(thread);
      const hasMoved = rip !== this.stepFrom;
      // The stub's code, such as the clock, has no symbols.
      if (hasMoved && (rip < step.start || rip >= step.end) && rip < stubAddress) return { kind: "step" };
    }
    // GDB would wait forever for a thread that has ended.
    const awaited = step === undefined ? threads : [step.thread];
    if (awaited?.every((one) => one.hasEnded || !this.controller.isTraced(one)) === true) return { kind: "other" };
    return undefined;
  }
}
