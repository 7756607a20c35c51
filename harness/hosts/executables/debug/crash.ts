/** Describes the crashes of a machine's programs, and logs their stacks. */

import { basename } from "node:path/posix";
import type { CallStack, StackFrame } from "../../../sim/servers/activity.ts";
import { shortened } from "../../../text/data.ts";
import { parseLogLine } from "../../../text/log-lines.ts";
import { type Crash, withoutValues } from "../../machine/crash.ts";
import { signals } from "../../machine/linux-numbers.ts";
import { recordObservation } from "../../machine/observed.ts";
import { formOf, lastLineIn, type PrintedLine, readCrash } from "../../machine/printed.ts";
import { SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGPIPE, SIGSEGV, SIGSYS, SIGTRAP } from "../../syscalls/abi/signals.ts";
import { FailedCalls } from "../../syscalls/exits/failed-calls.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { ThreadDelays } from "../delays/thread-delays.ts";
import { exitCodeOf, signalOf, statusOfExit } from "../tasks/exit.ts";
import type { LinuxProcess, Thread } from "../tasks/tasks.ts";
import { inJavaThread, isInProgram, tracebackHeading, uncaughtIn } from "./exceptions.ts";
import { describeFrame, stackOf } from "./stacks.ts";
import type { Workers } from "./workers.ts";

/** With SIGABRT a program chooses to stop, and with SIGILL or SIGTRAP it often does. */
const accidents = [SIGSEGV, SIGBUS, SIGFPE, SIGSYS];
const crashes = [...accidents, SIGABRT, SIGILL, SIGTRAP];
/** The exit code of a Rust program whose main thread has panicked. */
const panicCode = 101;
const maxLoggedFrames = 16;
/** A crash handler may print a long report between a failed assertion and the end of the process. */
const maxNamedPlaces = 100;
/** A line names its place within so many characters. */
const maxPlaceOffset = 300;

/** What a process has printed within this time before its end may say why it ended. A JVM takes 300 ms to exit. */
const lastWords = { ms: 1_000, lines: 2_000 } as const;
/** How C libraries, Rust and most assertion macros word a failure. */
const assertionMessage = /\bassert(?:ion)?\b.*\bfail|\bfailed assert|\bcheck failed: /i;

/** The panics that Rust raises for a programming error. */
const rustRuntimeError =
  /^panic: (?:index out of bounds|(?:range \w+|slice|byte) index|attempt to |called `Option::unwrap\(\)` on a `None`|(?:RefCell )?already (?:mutably )?borrowed)/;

type Calls = ReturnType<FailedCalls["explain"]>;

export const nameOfSignal = (signal: number): string =>
  Object.entries(signals).find(([, number]) => number === signal)?.[0] ?? `signal ${signal}`;

const isOutsideRuntime = ({ isLibrary, isDependency }: StackFrame): boolean => isLibrary !== true || isDependency === true;

/**
 * The frames outside the language's runtime, each after the runtime's function that it has called; all frames if there are none. Of too many,
 * those of libraries that have called the program are left out first.
 */
function tellingFrames(stack: CallStack): CallStack {
  const withCallees = (isShown: (frame: StackFrame, index: number) => boolean): CallStack =>
    stack.filter((frame, i) => isShown(frame, i) || (i + 1 < stack.length && isShown(stack[i + 1]!, i + 1)));
  const frames = withCallees(isOutsideRuntime);
  if (frames.length === 0) return stack;
  const firstOwn = stack.findIndex(({ isLibrary }) => isLibrary !== true);
  if (frames.length <= maxLoggedFrames || firstOwn < 0) return frames;
  return withCallees((frame, i) => frame.isLibrary !== true || (i < firstOwn && isOutsideRuntime(frame)));
}

/** The lines of a stack trace. A long one keeps its innermost frames, and the program's first own one. */
function stackLines(stack: CallStack): string[] {
  const frames = tellingFrames(stack);
  const lineOf = (frame: StackFrame): string => `  at ${describeFrame(frame)}`;
  const firstOwn = frames.findIndex(({ isLibrary }) => isLibrary !== true);
  if (firstOwn < maxLoggedFrames) return frames.slice(0, maxLoggedFrames).map(lineOf);
  const inner = frames.slice(0, maxLoggedFrames - 2);
  return [...inner.map(lineOf), `  ... ${firstOwn - inner.length} more`, lineOf(frames[firstOwn]!)];
}

interface Panic {
  readonly stack: CallStack;
  /** Undefined until it has printed its message. */
  crash?: Crash;
}

/** A part of the kernel. */
export class Crashes {
  /** Called while the thread is still where it has crashed or panicked. */
  onCrash: ((thread: Thread) => void) | undefined;
  private readonly kernel: Kernel;
  /** The latest of each thread. Its stack is unwound by the time that the process ends. */
  private readonly panics = new WeakMap<Thread, Panic>();
  /** The threads of Python that are printing the exception which ends them. */
  private readonly dying = new WeakSet<Thread>();
  /** The latest printed lines that name a place in the source, by that place, such as "server.c:3604". */
  private readonly namedPlaces = new Map<string, PrintedLine>();

  private readonly printed = new WeakMap<LinuxProcess, { readonly line: PrintedLine; readonly atMs: number }[]>();
  /** The failed calls of the thread that has printed last. Another thread may end the process after an exception. */
  private readonly callsAtLastLine = new WeakMap<LinuxProcess, Calls>();
  private readonly callsOfCrashes = new WeakMap<Crash, Calls>();
  /** The latest child to end, if that may be a server whose exit code its start script passes on. */
  private lastChild: { readonly code: number; readonly crash: Crash } | undefined;

  /** How many lines each process has printed last in one piece. */
  private readonly linesOfLastText = new WeakMap<LinuxProcess, number>();
  /** Who has printed the latest traceback of each process. The buffer of the standard output may be flushed long after the call. */
  private readonly tracePrinters = new WeakMap<LinuxProcess, "program" | "interpreter" | "unknown">();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  /** Follows what a thread prints, since the runtimes of Rust, Java and Python report the death of a thread in no other way. */
  onLine(thread: Thread, printed: PrintedLine, isContinuation = false): void {
    const { process } = thread;
    const { unmasked: line } = printed;
    this.linesOfLastText.set(process, isContinuation ? (this.linesOfLastText.get(process) ?? 0) + 1 : 1);
    this.rememberPlace(printed);
    this.rememberLine(thread, printed);
    if (line === tracebackHeading) {
      const other = thread.call?.args[0] === 2 ? "interpreter" : "unknown";
      this.tracePrinters.set(process, isInProgram(thread) ? "program" : other);
    }
    const panic = this.panics.get(thread);
    if (panic !== undefined && panic.crash === undefined) this.completePanic(thread, panic, printed);
    else if (/^thread '.*' (?:\(\d+\) )?panicked at .*:$/.test(line)) {
      this.panics.set(thread, { stack: stackOf(thread) });
      this.onCrash?.(thread);
    } else if (/^Exception in thread [^"].*:$/.test(line)) this.dying.add(thread);
    else if (this.dying.has(thread) && /^(?!Traceback)\S/.test(line)) this.completeTraceback(thread);
    else if (/^Exception in thread "(?!main")/.test(line)) {
      const crash = readCrash(this.kernel.host.mask, (form) => inJavaThread(printed[form]));
      if (crash !== undefined) this.onThreadDeath(thread, crash);
    }
  }

  /** Python prints the exceptions that the thread has handled first, and those are not complete. */
  private completeTraceback(thread: Thread): void {
    const lines = this.lastWordsOf(thread.process);
    const ending = { code: 0, linesOfLastText: 1, isTraceLogged: false };
    const crash = readCrash(this.kernel.host.mask, (form) => uncaughtIn(formOf(lines, form), ending));
    if (crash === undefined) return;
    this.dying.delete(thread);
    this.onThreadDeath(thread, crash);
  }

  /** Undefined for an exit, or a signal that does not come from an error of the program. `thread`: the one that ends the process. */
  crashOf(thread: Thread, status: number, isFirst: boolean, workers: Workers): Crash | undefined {
    if (this.isEndedByOther(thread.process, signalOf(status))) return undefined;
    const fatal = this.fatalSignalOf(thread, status);
    if (fatal !== undefined || this.kernel.host.life === undefined) return fatal;
    const { process } = thread;
    const signal = signalOf(status);
    const code = exitCodeOf(status);
    const hasListened = this.kernel.listeners.has(process);
    let crash: Crash | undefined;
    if (signal === SIGPIPE) crash = { message: "SIGPIPE", sourceLine: stackOf(thread).find((one) => !one.isLibrary)?.line };
    else if (code !== 0 || hasListened) crash = this.exceptionOf(thread, code);
    if (crash !== undefined && signal === 0) this.callsOfCrashes.set(crash, this.callsAtLastLine.get(process)!);
    if (isFirst) return crash ?? (this.lastChild?.code === code ? this.lastChild.crash : undefined);
    // Scripts run commands that fail in these ways all the time, so they count only if they end a server or its workers.
    const isChildOfListener = process.parent !== undefined && this.kernel.listeners.has(process.parent);
    const isMistake = crash?.isAccidental === true || crash?.isAssertion === true;
    if (hasListened || (isMistake && (isChildOfListener || workers.includes(process)))) return crash;
    if (isChildOfListener && crash?.isException === true)
      recordObservation(
        "unplanned-exit",
        `a child process of ${this.kernel.host.ctx.role} died of ${withoutValues(crash.message)}`,
      );
    this.lastChild = crash && { code, crash };
    return undefined;
  }

  /** The calls that had failed when an exception was reported. Undefined for other crashes. */
  callsBefore(crash: Crash | undefined): Calls | undefined {
    return crash && this.callsOfCrashes.get(crash);
  }

  lastLineOf(process: LinuxProcess): ReturnType<typeof lastLineIn> {
    return lastLineIn(this.lastWordsOf(process));
  }

  /** A supervisor may end a worker with SIGABRT to get a core file. That is counted among the exits. */
  private isEndedByOther({ signalsFromOthers, executable }: LinuxProcess, signal: number): boolean {
    if (!crashes.includes(signal) || !signalsFromOthers.has(signal)) return false;
    recordObservation(
      "unplanned-exit",
      `a process of ${basename(executable)} was ended with ${nameOfSignal(signal)} by another process of its node`,
    );
    return true;
  }

  private exceptionOf(thread: Thread, code: number): Crash | undefined {
    const { process } = thread;
    const printer = this.tracePrinters.get(process);
    const { host } = this.kernel;
    const lines = this.lastWordsOf(process);
    const ending = {
      code,
      linesOfLastText: this.linesOfLastText.get(process) ?? 1,
      isTraceLogged: printer === "program" || (printer === "unknown" && isInProgram(thread)),
    };
    return readCrash(host.mask, (form) => uncaughtIn(formOf(lines, form), ending));
  }

  private lastWordsOf(process: LinuxProcess): PrintedLine[] {
    return (this.printed.get(process) ?? []).flatMap(({ line, atMs }) => (atMs >= this.kernel.nowMs - lastWords.ms ? line : []));
  }

  private rememberLine(thread: Thread, line: PrintedLine): void {
    const lines = this.printed.get(thread.process) ?? [];
    this.printed.set(thread.process, lines);
    if (lines.push({ line, atMs: this.kernel.nowMs }) > 2 * lastWords.lines) lines.splice(0, lastWords.lines);
    this.callsAtLastLine.set(thread.process, this.kernel.part(FailedCalls).explain(thread, true));
  }

  private fatalSignalOf(thread: Thread, status: number): Crash | undefined {
    // The handler of a fault may print a report and exit.
    const exitsInHandler = status !== 0 && this.kernel.host.life !== undefined;
    const signal = signalOf(status) || (exitsInHandler ? thread.faultInHandler : 0);
    const panic = this.panics.get(thread)?.crash;
    if (panic !== undefined && (signal === SIGABRT || status === statusOfExit(panicCode))) return panic;
    if (!crashes.includes(signal)) return undefined;
    this.onCrash?.(thread);
    const stack = this.stackAtSignal(thread, signal);
    const isAccidental = accidents.includes(signal);
    // The innermost frames of a failed assertion may be the program's crash handler, which all its assertions share.
    const assertion = isAccidental ? undefined : stack.find((one) => this.lineAbout(one) !== undefined);
    const frame = assertion ?? stack.find(({ isLibrary }) => isLibrary !== true) ?? stack[0]!;
    const about = assertion && this.lineAbout(assertion);
    const quote = (line: string): string => shortened(parseLogLine(line).text, 200);
    const message = `${nameOfSignal(signal)} in ${frame.name}`;
    const innermost = assertion ?? stack.find(isOutsideRuntime) ?? frame;
    const caller = frame.isLibrary === true ? "" : `, reached from ${frame.name}`;
    const inLibrary = innermost === frame ? undefined : `${nameOfSignal(signal)} in ${innermost.name}${caller}`;
    this.log(thread, about === undefined ? (inLibrary ?? message) : `${message}: ${quote(about.masked)}`, stack);
    const stated = isAccidental
      ? undefined
      : this.lastWordsOf(thread.process).findLast((line) => assertionMessage.test(line.unmasked));
    const isAssertion = stated !== undefined || stack.some(({ name }) => name === "__assert_fail");
    const line = about ?? stated;
    const crash = { message, description: inLibrary, sourceLine: frame.line, isAccidental, isAssertion };
    return readCrash(this.kernel.host.mask, (form) => ({ ...crash, printed: line && quote(line[form]) }));
  }

  private rememberPlace(line: PrintedLine): void {
    const place = /(?<![\w.-])[\w-]+\.[a-z]+:\d+/.exec(line.unmasked.slice(0, maxPlaceOffset))?.[0];
    if (place === undefined) return;
    this.namedPlaces.delete(place);
    this.namedPlaces.set(place, line);
    if (this.namedPlaces.size > maxNamedPlaces) this.namedPlaces.delete(this.namedPlaces.keys().next().value!);
  }

  /** The line that the program has printed about the place of this frame. */
  private lineAbout({ line, isLibrary }: StackFrame): PrintedLine | undefined {
    return line === undefined || isLibrary === true ? undefined : this.namedPlaces.get(line.replace(/^.*\//, ""));
  }

  /** A handler that passes a fault on, as that of Redis does, is left out. */
  private stackAtSignal(thread: Thread, signal: number): CallStack {
    const { lastFault } = thread.process;
    return stackOf(thread, lastFault?.signal === signal ? lastFault.rip : undefined);
  }

  private completePanic(thread: Thread, panic: Panic, line: PrintedLine): void {
    const sourceLine = panic.stack.find((frame) => frame.line !== undefined)?.line;
    const crash = { sourceLine, isAssertion: assertionMessage.test(line.unmasked) };
    panic.crash = readCrash(this.kernel.host.mask, (form) => ({ ...crash, message: `panic: ${shortened(line[form], 200)}` }))!;
    this.log(thread, panic.crash.message, panic.stack);
    if (thread.tid !== thread.process.pid)
      this.onThreadDeath(thread, { ...panic.crash, isAccidental: rustRuntimeError.test(`panic: ${line.unmasked}`) });
  }

  private onThreadDeath(thread: Thread, crash: Crash): void {
    const { life, ctx } = this.kernel.host;
    const { diskError, peerError } = this.kernel.part(FailedCalls).explain(thread, true);
    const event = `a thread of ${basename(thread.process.executable)} in ${ctx.role} died of`;
    life?.onSurvivedError({ event, crash, diskError, peerError });
  }

  /** Reports find these lines: see report/servers/failure/stack-traces.ts. */
  private log(thread: Thread, message: string, stack: CallStack): void {
    const { host } = this.kernel;
    host.ctx.logEvent(`Crash in thread ${this.kernel.part(ThreadDelays).labelOf(thread)}: ${message}`, { kind: "thread-crash" });
    for (const line of stackLines(stack)) host.log(line);
  }
}
