/** A simulated machine that runs one WebAssembly process. A subclass connects the process's standard input and output. */

import { epochMs } from "../alerts/monitoring/settings.ts";
import type { SourceRoots } from "../go/panic.ts";
import type { Crash } from "../machine/crash.ts";
import { type FileCall, FileSystem, nullDevice } from "../machine/disk/file-system.ts";
import { FileError, Files } from "../machine/disk/files.ts";
import { makeImage } from "../machine/disk/image.ts";
import { remainsOf } from "../machine/disk/power-cut.ts";
import { type Context, DiskError, type NodeId } from "../protocol.ts";
import { leaveHandler } from "../sim/contract/guards.ts";
import type { MachineContext, MachineNode, MachineOrder } from "../sim/contract/machine.ts";
import { CannotHostError } from "../sim/contract/violation.ts";
import { shortened } from "../text/data.ts";
import { crashIn, limitIn } from "./crash.ts";
import { reasons, repeatedWatchdogMs, watchdogMs } from "./limits.ts";
import type { Clocks, Ending, FileResult, ToGuest } from "./messages.ts";
import { exchangeWith } from "./thread.ts";

/** What a machine runs. */
export interface WasiProgram {
  /** The path of the module on the real disk. */
  readonly file: string;
  /** Whether a new process may use the instance of an earlier one, after its memory was reset. The module must not depend on the size of that memory. */
  readonly isRestartable: boolean;
  readonly env: Readonly<Record<string, unknown>>;
  readonly sourceRoots: SourceRoots;
}

const workingDirectory = "/data";
const emptyDisk = makeImage([workingDirectory, "/tmp"], [[nullDevice, Buffer.alloc(0)]]);
const sigterm = 15;
/** A process that a disk fault has ended is started again after this long, as a supervisor would do. */
const restartMs = { min: 500, max: 1_000 };
/** A process may still write for this long after a disk error, while it shuts down. */
const shutdownMs = 10;
/** How many lines of the standard error are kept to explain a crash. A fatal error of Go lists every goroutine. */
const maxErrorLines = 5_000;
/** The timer that wakes the process. As in an app, it has no name that reports could show. */
const wakeTimer = "";
const restartTimer = "restart";

/** The files of the modules that the watchdog has ended in this thread. */
const hungModules = new Set<string>();

interface Process {
  readonly program: WasiProgram;
  readonly fileSystem: FileSystem;
  /** What it has written to the standard error since it was last idle. */
  readonly errorLines: string[];
  /** Text for its standard input that it has not been given yet. */
  input: string;
  /** When it must be woken, on the machine's monotonic clock. */
  wakeAtUs: number;
  isTerminating: boolean;
  /** When a fault last made one of its file calls fail, unless it has recovered since. A program may exit after such an error. */
  diskErrorAtMs: number | undefined;
}

export abstract class WasiMachine implements MachineNode {
  readonly remainsOf = remainsOf;
  protected readonly ctx: MachineContext;
  private readonly files: Files;
  private readonly threadIndex: number;
  private process: Process | undefined;
  /** When the wake timer is due. */
  private timerAtUs = Number.POSITIVE_INFINITY;

  /** `threadIndex` must differ from that of every other machine in the run. */
  constructor(ctx: Context, threadIndex: number) {
    this.ctx = ctx as MachineContext;
    this.threadIndex = threadIndex;
    const wallMs = (): number => epochMs + ctx.now();
    this.files = new Files(this.ctx.drive(), "/", wallMs, emptyDisk, false, () => this.randomWord());
  }

  /** Called at each start of a process, because an upgrade may have changed the program. */
  protected abstract readonly program: () => WasiProgram;
  protected abstract onProcessStart(): void;
  protected abstract onProcessEnd(): void;
  /** A line on the standard output. */
  protected abstract onLine(line: string): void;
  /** The process has exited without a crash, although nothing made it. */
  protected abstract onExit(code: number): void;
  abstract onMessage(from: NodeId, message: unknown): void;

  onStart(): void {
    this.startProcess();
  }

  onTimer(name: string): void {
    if (name === restartTimer) this.startProcess();
    else this.timerAtUs = Number.POSITIVE_INFINITY;
    this.resume();
  }

  onOrder(_order: string, meaning?: MachineOrder): void {
    if (meaning === "start") this.startProcess();
    else if (meaning === "terminate") this.terminate();
    else if (typeof meaning === "object" && "killAfter" in meaning) this.kill(meaning.killAfter);
  }

  /** The state of the process is hidden in its memory. */
  inspect(): unknown {
    return {};
  }

  /** Adds text to the standard input. The process sees it at the next `resume`. */
  protected write(text: string): void {
    if (this.process !== undefined) this.process.input += text;
  }

  /** Lets the process run for as long as it has input or a timer that is due. Every handler must end with this call. */
  protected resume(): void {
    for (let { process } = this; process !== undefined; { process } = this) {
      const clocks = this.clocks();
      if (process.input === "" && process.wakeAtUs > clocks.monotonicUs) {
        this.setWakeTimer(process.wakeAtUs, clocks.monotonicUs);
        return;
      }
      const { input } = process;
      process.input = "";
      this.run(process, { kind: "resume", clocks, input, signal: undefined });
    }
  }

  /** A timer that fires too early costs less than replacing the timer after every message. */
  private setWakeTimer(atUs: number, nowUs: number): void {
    if (atUs >= this.timerAtUs || atUs === Number.MAX_SAFE_INTEGER) return;
    // Programs use timeouts of centuries to mean "never", which the simulator's timers cannot hold.
    this.timerAtUs = Math.min(atUs, nowUs + 86_400e6);
    this.ctx.setTimer(wakeTimer, (this.timerAtUs - nowUs) / 1_000);
  }

  private startProcess(): void {
    if (this.process !== undefined) return;
    const program = this.program();
    const process: Process = {
      program,
      fileSystem: new FileSystem(this.files),
      errorLines: [],
      input: "",
      wakeAtUs: 0,
      isTerminating: false,
      diskErrorAtMs: undefined,
    };
    this.process = process;
    this.onProcessStart();
    const variables = { PWD: workingDirectory, HOME: workingDirectory, HOSTNAME: this.ctx.id, ...program.env };
    const env = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const seed = [this.ctx.id, this.randomWord(), this.randomWord()].join(" ");
    this.run(process, {
      kind: "start",
      file: program.file,
      isRestartable: program.isRestartable,
      env,
      seed,
      clocks: this.clocks(),
    });
    this.resume();
  }

  /** Sends the message to the process, and serves the process until it waits or ends. */
  private run(process: Process, first: ToGuest): void {
    // The traps for ambient time and randomness apply only to protocols, and starting a thread would spring them.
    leaveHandler();
    const timeoutMs = hungModules.has(process.program.file) ? repeatedWatchdogMs : watchdogMs;
    for (let message = first; ; ) {
      const { lines, state } = exchangeWith(this.threadIndex, message, timeoutMs);
      for (const [descriptor, line] of lines) {
        if (descriptor === 1) this.onLine(line);
        else this.logError(process, line);
      }
      if (state.kind === "wait") {
        process.wakeAtUs = state.untilUs;
        if (state.isIdle) process.errorLines.length = 0;
        return;
      }
      if (state.kind !== "file") {
        this.ended(process, state);
        return;
      }
      message = this.callFileSystem(process, state);
    }
  }

  private logError({ errorLines }: Process, line: string): void {
    if (errorLines.push(line) > 2 * maxErrorLines) errorLines.splice(0, maxErrorLines);
    this.ctx.log(line.replaceAll("\t", "  "));
  }

  private callFileSystem(process: Process, { method, args }: FileCall): FileResult {
    try {
      const value: unknown = Reflect.apply(process.fileSystem[method], process.fileSystem, args);
      const { diskErrorAtMs } = process;
      // A process that writes again at a later time has chosen to continue after the error.
      if (
        diskErrorAtMs !== undefined &&
        (method === "write" || method === "sync") &&
        this.ctx.elapsed() > diskErrorAtMs + shutdownMs
      )
        process.diskErrorAtMs = undefined;
      return { kind: "result", value };
    } catch (error) {
      if (!(error instanceof FileError || error instanceof DiskError)) throw error;
      const code = error instanceof FileError ? error.code : error.kind === "full" ? "ENOSPC" : "EIO";
      if (code === "EIO" || code === "ENOSPC") process.diskErrorAtMs = this.ctx.elapsed();
      return { kind: "result", error: code };
    }
  }

  /** @throws CannotHostError if the process has reached a limit of the simulation */
  private ended(process: Process, ending: Ending): void {
    const { ctx } = this;
    const hasFailed = ending.kind === "trap" || (ending.kind === "exit" && ending.code !== 0);
    const lastWords = hasFailed ? process.errorLines : [];
    if (ending.kind === "hang") {
      hungModules.add(process.program.file);
      throw new CannotHostError(`${ctx.id} ${reasons.endless(ending.functionName)}`);
    }
    const limit = ending.kind === "unsupported" ? ending.reason : limitIn(lastWords);
    if (limit !== undefined) throw new CannotHostError(`${ctx.id} ${limit}`);
    const crash = crashIn(lastWords, process.program.sourceRoots) ?? trapIn(ending);
    const isExcused = process.diskErrorAtMs !== undefined && crash?.isAccidental !== true;
    this.endProcess();
    if (crash !== undefined && !isExcused) this.reportCrash(crash);
    else if (process.isTerminating) ctx.terminated();
    else if (isExcused) {
      ctx.fact("exits after a disk error");
      ctx.setTimer(restartTimer, ctx.random.integer(restartMs.min, restartMs.max));
    } else if (ending.kind === "exit") this.onExit(ending.code);
  }

  private reportCrash({ message, sourceLine }: Crash): void {
    const node = this.ctx.id;
    const error = shortened(message, 300);
    this.ctx.breach({
      sentence: `${node} died of ${error}`,
      code: "handler-threw",
      data: { node, handler: "message", error },
      ...(sourceLine !== undefined && { where: sourceLine }),
    });
  }

  private terminate(): void {
    const { process, ctx } = this;
    if (process === undefined) {
      ctx.cancelTimer(restartTimer);
      ctx.terminated();
      return;
    }
    process.isTerminating = true;
    this.run(process, { kind: "resume", clocks: this.clocks(), input: "", signal: sigterm });
    this.resume();
  }

  /** A kill may fall after `applied` effects of the last handler. Its later writes, messages and timer then never happen. */
  private kill(applied: number): void {
    if (applied < Number.POSITIVE_INFINITY) this.files.forget();
    this.timerAtUs = Number.POSITIVE_INFINITY;
    this.ctx.cancelTimer(restartTimer);
    this.endProcess();
  }

  /** The guest thread keeps waiting, and discards the process when it gets the next one. */
  private endProcess(): void {
    this.process = undefined;
    this.files.evict();
    this.onProcessEnd();
  }

  private clocks(): Clocks {
    const { ctx } = this;
    return { monotonicUs: Math.round(ctx.elapsed() * 1_000), wallUs: epochMs * 1_000 + Math.round(ctx.now() * 1_000) };
  }

  private randomWord(): number {
    return Math.floor(this.ctx.random.real() * 2 ** 32);
  }
}

function trapIn(ending: Ending): Crash | undefined {
  if (ending.kind !== "trap") return undefined;
  const place = ending.functionName === undefined ? "" : ` in ${ending.functionName}`;
  // In C, abort() is the trap "unreachable", and an overflow of the small default stack is an access out of bounds.
  const hint = ending.message.includes("out of bounds") ? "; if its stack is too small, link it with -z stack-size=8388608" : "";
  return {
    message: `trap: ${ending.message}${place}${hint}`,
    sourceLine: undefined,
    isAccidental: ending.message !== "unreachable",
  };
}
