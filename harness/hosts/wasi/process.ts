/** A WebAssembly module as the process of a simulated machine. It runs in a guest thread, and has files and the standard streams. */

import { DiskError } from "../../protocol.ts";
import { CannotHostError } from "../../sim/contract/violation.ts";
import { DelaySites, type GoSources } from "../go/delays/sites.ts";
import type { Crash } from "../machine/crash.ts";
import { DiskErrors } from "../machine/disk/disk-errors.ts";
import { FileError } from "../machine/disk/file-error.ts";
import { nullDevice } from "../machine/disk/file-handle.ts";
import { type Image, makeImage, type StartFiles } from "../machine/disk/image.ts";
import { printing } from "../machine/printing.ts";
import { maxSleepMs, type Process, type ProcessHost } from "../machine/process.ts";
import { crashIn, limitIn } from "./crash.ts";
import { type FileCall, FileTable } from "./file-table.ts";
import { reasons, repeatedWatchdogMs, watchdogMs } from "./limits.ts";
import type { Clocks, Ending, FileResult, ToGuest } from "./messages.ts";
import { Syncs } from "./syncs.ts";
import { exchangeWith } from "./thread.ts";
import { Usage } from "./usage.ts";

/** What a machine runs. */
export interface WasiProgram extends GoSources {
  /** The path of the module on the real disk. */
  readonly file: string;
  /** Whether a new process may use the instance of an earlier one, after its memory was reset. The module must not depend on the size of that memory. */
  readonly isRestartable: boolean;
  readonly args?: readonly string[];
  readonly env: Readonly<Record<string, unknown>>;
  /** Whether it is a Go program whose goroutines can be delayed and listed. */
  readonly hasDelayPoints: boolean;
  /** From `diskWith`. */
  readonly image: Image;
}

const workingDirectory = "/data";
/** The guest serves the reads and writes of all but the first. */
const devices = [nullDevice, "/dev/stdout", "/dev/stderr", "/dev/random", "/dev/urandom"];
const sigterm = 15;
/** How many lines of the standard error are kept to explain a crash. A fatal error of Go lists every goroutine. */
const maxErrorLines = 5_000;
/** How many lines the message of a fatal error has at most. */
const maxFatalLines = 3;

/** The files of the modules that the watchdog has ended in this thread. */
const hungModules = new Set<string>();

/** The first disk of a WebAssembly process, with these files in its working directory. */
export function diskWith(files: StartFiles): Image {
  const own = files.map(([path, bytes]) => [`${workingDirectory}/${path}`, bytes] as const);
  return makeImage([workingDirectory, "/tmp"], [...devices.map((path) => [path, Buffer.alloc(0)] as const), ...own]);
}

export interface WasiOptions {
  /** It must differ from that of every other machine in the run. */
  readonly threadIndex: number;
  /** Called before the module runs. */
  onStart(): void;
  /** A line on the standard output. */
  onLine(line: string): void;
}

export class WasiProcess implements Process {
  readonly env: Readonly<Record<string, string>>;
  /** It has no sockets. */
  readonly hasListened = false;
  readonly program: WasiProgram;
  isDead = false;
  private readonly host: ProcessHost;
  private readonly options: WasiOptions;
  private readonly fileSystem: FileTable;
  private readonly usage: Usage;
  private readonly syncs: Syncs;
  private readonly sites: DelaySites;
  /** Its goroutines, if it has died because all of them were asleep. */
  private lastGoroutines: readonly string[] | undefined;
  /** What it has written to the standard error since it was last idle. */
  private readonly errorLines: string[] = [];
  /** Text for its standard input that it has not been given yet. */
  private input = "";
  /** When it must be woken, on the machine's monotonic clock. */
  private wakeAtUs = 0;
  /** False once an error has left its thread in the middle of something else. */
  private isWaiting = false;
  private readonly diskErrors = new DiskErrors();

  constructor(host: ProcessHost, program: WasiProgram, options: WasiOptions) {
    this.host = host;
    this.program = program;
    this.options = options;
    this.syncs = new Syncs(host);
    this.sites = new DelaySites(host.ctx, program);
    this.fileSystem = new FileTable(host.files, (entry) => this.syncs.begin(entry));
    this.usage = new Usage(host.id);
    const variables = { PWD: workingDirectory, HOME: workingDirectory, HOSTNAME: host.id, ...program.env };
    this.env = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, `${value}`]));
  }

  get nextMs(): number | undefined {
    if (this.wakeAtUs === Number.MAX_SAFE_INTEGER) return undefined;
    return Math.min(this.wakeAtUs, this.clocks().monotonicUs + maxSleepMs * 1_000) / 1_000;
  }

  /** Adds text to the standard input. The process reads it in the next `runDue`. */
  write(text: string): void {
    this.input += text;
  }

  start(): void {
    const { host } = this;
    const { file, isRestartable, args = [] } = this.program;
    this.options.onStart();
    const env = Object.entries(this.env).map(([name, value]) => `${name}=${value}`);
    const seed = [host.id, host.draw(), host.draw()].join(" ");
    this.run({ kind: "start", file, isRestartable, args, env, seed, clocks: this.clocks(), delayEpoch: this.sites.epoch });
  }

  deliver(work: () => void): void {
    work();
  }

  runDue(): boolean {
    const { input } = this;
    const clocks = this.clocks();
    if (input === "" && this.wakeAtUs > clocks.monotonicUs) return false;
    this.input = "";
    this.run({ kind: "resume", clocks, input, signal: undefined, delayEpoch: this.sites.epoch });
    return true;
  }

  /** The guest ends a process that does not handle the signal. */
  terminate(): boolean {
    this.run({ kind: "resume", clocks: this.clocks(), input: "", signal: sigterm, delayEpoch: this.sites.epoch });
    return true;
  }

  /** The guest thread keeps waiting, and discards the process when it gets the next one. */
  kill(): void {
    this.isDead = true;
  }

  /** The stacks of its waiting goroutines, as points.go prints them. Only for a run that is over, since it ends the process. */
  printGoroutines(): readonly string[] {
    if (this.isDead || !this.isWaiting || !this.program.hasDelayPoints) return this.lastGoroutines ?? [];
    this.isDead = true;
    return exchangeWith(this.options.threadIndex, { kind: "stop-and-print" }, repeatedWatchdogMs).goroutines ?? [];
  }

  /** Sends the message to the process, and serves the process until it waits or ends. */
  private run(first: ToGuest): void {
    const timeoutMs = hungModules.has(this.program.file) ? repeatedWatchdogMs : watchdogMs;
    this.isWaiting = false;
    for (let message = first; ;) {
      const { lines, sites = [], goroutines, state, bytes } = exchangeWith(this.options.threadIndex, message, timeoutMs);
      printing.onProgress();
      for (const site of sites) this.sites.add(...site);
      this.lastGoroutines ??= goroutines;
      for (const [descriptor, line] of lines) {
        this.usage.printed(descriptor, line);
        if (descriptor === 1) this.options.onLine(line);
        else this.logError(line);
      }
      if (state.kind === "wait") {
        this.isWaiting = true;
        this.wakeAtUs = state.untilUs;
        if (state.isIdle) this.becameIdle();
        return;
      }
      if (state.kind === "file") message = { ...this.callFileSystem(state, bytes), sync: this.syncs.takeBegun() };
      else if (state.kind === "delay") message = { kind: "result", value: this.sites.delayAt(state.site, state.passes) };
      else if (state.kind === "finish-sync") message = { kind: "result", value: this.syncs.finish(state.id) };
      else {
        this.ended(state);
        return;
      }
    }
  }

  private becameIdle(): void {
    this.usage.becameIdle();
    // Go's runtime sleeps between the message of a fatal error and its stack trace.
    if (!this.errorLines.slice(-maxFatalLines).some((line) => line.startsWith("fatal error: "))) this.errorLines.length = 0;
  }

  private logError(line: string): void {
    const { errorLines } = this;
    if (errorLines.push(line) > 2 * maxErrorLines) errorLines.splice(0, maxErrorLines);
    this.host.log(line.replaceAll("\t", "  "));
  }

  private callFileSystem({ method, args }: FileCall, bytes: Buffer | undefined): FileResult {
    try {
      if (bytes !== undefined) this.usage.wrote(bytes.length);
      const all = bytes === undefined ? args : args.with(1, bytes);
      const value: unknown = Reflect.apply(this.fileSystem[method], this.fileSystem, all);
      if (method === "write" || method === "sync") this.diskErrors.onSuccess(this.host.elapsed());
      if (!Buffer.isBuffer(value)) return { kind: "result", value };
      this.usage.read(value.length);
      return { kind: "result", bytes: value };
    } catch (error) {
      if (!(error instanceof FileError || error instanceof DiskError)) throw error;
      const code = error instanceof FileError ? error.code : error.kind === "full" ? "ENOSPC" : "EIO";
      if (code === "EIO" || code === "ENOSPC") this.diskErrors.onFailure(this.host.elapsed());
      return { kind: "result", error: code };
    }
  }

  /** @throws CannotHostError if the process has reached a limit of the simulation */
  private ended(ending: Ending): void {
    const { host } = this;
    const hasFailed = ending.kind === "trap" || (ending.kind === "exit" && ending.code !== 0);
    const lastWords = hasFailed ? this.errorLines : [];
    if (ending.kind === "hang") {
      hungModules.add(this.program.file);
      throw new CannotHostError(`${host.id} ${reasons.endless(ending.functionName)}`);
    }
    const limit = ending.kind === "unsupported" ? ending.reason : limitIn(lastWords);
    if (limit !== undefined) throw new CannotHostError(`${host.id} ${limit}`);
    const crash = crashIn(lastWords, this.program.sourceRoots) ?? trapIn(ending);
    const code = ending.kind === "exit" ? ending.code : 1;
    const followsDiskError = this.diskErrors.isPending;
    host.exited(this, { code, crash, followsDiskError, ...(followsDiskError && { diskError: "a disk error" }) });
  }

  private clocks(): Clocks {
    const { ctx, epochMs } = this.host;
    return { monotonicUs: Math.round(ctx.elapsed() * 1_000), wallUs: epochMs * 1_000 + Math.round(ctx.now() * 1_000) };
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
