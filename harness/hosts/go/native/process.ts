/**
 * A Go executable as the process of a simulated machine. It is a real process with one thread, which runs only while the simulator
 * waits for it, and whose system calls the simulator answers.
 */

import { basename } from "node:path";
import { getSystemErrorName } from "node:util";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { CallStack } from "../../../sim/servers/activity.ts";
import type { Crash } from "../../machine/crash.ts";
import { silentExit } from "../../machine/crash.ts";
import { panicIn, recoveredPanicIn } from "../../machine/go-panic.ts";
import { findIn, formOf, lastLineIn, readCrash } from "../../machine/printed.ts";
import { maxSleepMs, type Process, type ProcessHost } from "../../machine/process.ts";
import { narrowArguments } from "../../syscalls/abi/arguments.ts";
import { SIGKILL, SIGTERM } from "../../syscalls/abi/signals.ts";
import { mountAssertionSink } from "../../syscalls/assertions/sink.ts";
import { CallFiles } from "../../syscalls/call-files.ts";
import { linuxCalls } from "../../syscalls/calls.ts";
import { toleranceMs } from "../../syscalls/clock.ts";
import { continuationOf, Dispatcher, invoke, recordProgress } from "../../syscalls/dispatch.ts";
import { FailedCalls } from "../../syscalls/exits/failed-calls.ts";
import { Kernel, type KernelOptions } from "../../syscalls/kernel.ts";
import { StandardStreams } from "../../syscalls/standard-streams.ts";
import type { Blocked, Handler } from "../../syscalls/task.ts";
import { RealVolume } from "../../syscalls/tree/real-volume.ts";
import { Tree } from "../../syscalls/tree/tree.ts";
import { DelaySites, type GoSources } from "../delays/sites.ts";
import { goCalls } from "./calls.ts";
import { type Call, Channel, ChannelClosed } from "./channel.ts";
import { limitOf, maxCallsPerWakeup, reasons } from "./limits.ts";
import { GoOutput } from "./output.ts";
import { callers, callNames, callNumbers, commands, parked, signalPrintGoroutines } from "./protocol.ts";
import { type LazyStack, lazyStack } from "./stacks.ts";
import { GoTask } from "./task.ts";

/** What a machine runs. */
export interface GoProgram extends GoSources {
  /** The executable on the real disk, built for the target `simulatedLinux`. */
  readonly file: string;
}

export interface GoProcessOptions extends KernelOptions {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Real folders that it may read. */
  readonly volumes?: readonly RealVolume[];
  /** Gets the lines of the standard output. With this, the standard input is a pipe: see `write`. */
  readonly onLine?: (line: string) => void;
  /** Called for a panic that net/http has recovered. */
  readonly onRecovered?: (panic: Crash) => void;
  /** With this, a debugger may attach to the real process. It is called before any code of the program runs, and may wait for one. */
  readonly beforeMain?: (() => void) | undefined;
  /** Called once before the process ends, unless it has hit a limit. It may read the process's memory. */
  readonly beforeEnd?: ((read: (address: number, length: number) => Buffer) => void) | undefined;
}

/** Go's poller sleeps in whole milliseconds, so an idle process never wakes sooner than this for a timer. */
const minWaitMs = 1;
/**
 * A process that has not paused for longer than `pauseMs` in so many wake-ups is polling. To save CPU time, it is then woken as seldom as
 * Go's scheduler would preempt it, unless something arrives.
 */
const polling = { wakeups: 200, pauseMs: 0.11, waitMs: 10 } as const;

const stackCall = callNumbers.get("stack");

const dispatcher = new Dispatcher<GoTask>({ ...linuxCalls, ...goCalls }, callNumbers);

/** A call that has had to wait. */
interface Waiting {
  readonly blocked: Blocked;
  readonly files: CallFiles;
}

/**
 * Between two calls from its machine the process is always inside the call `pending`, which is normally "wait". Goroutines whose own
 * calls have to wait are in `parkedCalls`.
 */
export class GoProcess implements Process {
  readonly env: Readonly<Record<string, string>>;
  readonly host: ProcessHost;
  readonly program: GoProgram;
  isDead = false;
  private readonly options: GoProcessOptions;
  private readonly kernel: Kernel;
  private readonly task: GoTask;
  private readonly output: GoOutput;
  private readonly streams: StandardStreams;
  private readonly failedCalls: FailedCalls;
  private readonly sites: DelaySites;
  /** The handlers of the calls that Linux does not have, by name. */
  private readonly own = this.ownCalls();
  /** Its monotonic clock at the machine's time 0, and what its wall clock is ahead. No two processes read the same ns. */
  private readonly offsetsNs: { readonly monotonic: number; readonly wall: number };
  private channel: Channel | undefined;
  private pending: (Waiting & { readonly call: Call }) | undefined;
  /** By goroutine. One that was woken has yet to repeat its call. */
  private readonly parkedCalls = new Map<number, Waiting & { isWoken: boolean; readonly stack: LazyStack | undefined }>();
  /** The stack of the call that is being served, if the host records stacks. */
  private stack: LazyStack | undefined;
  /** Whether a command is queued that gives the process something to do. */
  private hasCommands = false;
  private delayEpoch = 0;
  private busyWakeups = 0;

  constructor(host: ProcessHost, program: GoProgram, options: GoProcessOptions) {
    this.host = host;
    this.program = program;
    this.options = options;
    // Hashing and arithmetic would otherwise depend on the instructions that the processor has.
    const GODEBUG = [options.env["GODEBUG"], "cpu.all=off"].filter(Boolean).join();
    this.kernel = new Kernel(host, options);
    this.env = { ...options.env, GODEBUG, ...mountAssertionSink(this.kernel) };
    this.failedCalls = this.kernel.part(FailedCalls);
    this.offsetsNs = { monotonic: 1e9 + (host.draw() % 1e9), wall: host.draw() % 100_000 };
    this.output = new GoOutput(host, options.onLine);
    this.sites = new DelaySites(host.ctx, program);
    const executable = `/usr/local/bin/${basename(program.importPath.replace(/\/v\d+$/, ""))}`;
    for (const volume of options.volumes ?? []) this.kernel.part(Tree).mount(volume.at, volume);
    this.kernel.part(Tree).mount(executable, new RealVolume(executable, program.file));
    this.task = new GoTask(this.kernel, {
      pid: 100 + (host.draw() % 4_000_000),
      executable,
      argv: [executable, ...options.args],
      environment: Object.entries(this.env).map(([name, value]) => `${name}=${value}`),
      channel: () => this.channel!,
      signal: (number) => (number === SIGKILL ? this.exit(128 + SIGKILL) : this.signal(number)),
    });
    this.streams = new StandardStreams(this.task.descriptors, this.output, options.onLine !== undefined);
  }

  get hasListened(): boolean {
    return this.kernel.hasListened;
  }

  private get nowMs(): number {
    return this.kernel.nowMs;
  }

  /** The id of the real process. */
  get realPid(): number | undefined {
    return this.channel?.pid;
  }

  // What the machine calls

  get nextMs(): number | undefined {
    let next = this.pending?.blocked.untilMs ?? Number.POSITIVE_INFINITY;
    next = Math.min(next, this.kernel.clock.nextTimerMs + toleranceMs);
    for (const { blocked, isWoken } of this.parkedCalls.values()) if (!isWoken) next = Math.min(next, blocked.untilMs ?? next);
    return next === Number.POSITIVE_INFINITY ? undefined : Math.min(next, this.nowMs + maxSleepMs);
  }

  start(): void {
    try {
      this.channel = new Channel(this.program.file, this.task.argv, this.env);
    } catch (error) {
      this.refuse(`cannot be started: ${(error as Error).message}`);
    }
    this.kernel.update();
    this.run(undefined);
  }

  deliver(work: () => void): void {
    work();
  }

  runDue(): boolean {
    const { pending } = this;
    if (pending === undefined) return false;
    this.kernel.update();
    this.wakeGoroutines();
    if (!this.isOver(pending.blocked)) return false;
    this.pending = undefined;
    this.run(pending);
    return true;
  }

  /** The runtime ends a process that does not handle the signal. */
  terminate(): boolean {
    this.signal(SIGTERM);
    return true;
  }

  kill(): void {
    if (this.pending !== undefined) this.showMemory();
    if (!this.isDead) this.channel?.close();
    this.isDead = true;
    this.pending = undefined;
  }

  callStack(which: "current" | "waiting"): CallStack | undefined {
    if (which === "current") return this.stack?.();
    // Sockets wait in the poller, so a parked call is one of the disk.
    return [...this.parkedCalls.values()].find(({ stack }) => stack !== undefined)?.stack?.();
  }

  /** The process must be waiting for a response. */
  private showMemory(): void {
    try {
      this.options.beforeEnd?.((address, length) => this.channel!.readAll(address, length));
    } catch (error) {
      if (!(error instanceof ChannelClosed)) throw error;
    }
  }

  /** Adds text to the standard input. The process reads it in the next `runDue`. */
  write(text: string): void {
    this.streams.write(text);
  }

  /** The stacks of its waiting goroutines, as delays/runtime/points.go prints them. Only for a run that is over, since it ends the process. */
  printGoroutines(): readonly string[] {
    if (this.pending === undefined || callNames.get(this.pending.call.number) !== "wait") return [];
    const channel = this.channel!;
    let text = "";
    this.showMemory();
    this.pending = undefined;
    this.signal(signalPrintGoroutines);
    channel.respond(0);
    try {
      // No handler is running, so the process may do nothing but print.
      for (let call = channel.receive(); callNames.get(call.number) === "runtimeOutput"; call = channel.receive())
        text += call.data;
    } catch (error) {
      if (!(error instanceof ChannelClosed)) throw error;
    }
    this.kill();
    return text.split("\n");
  }

  /** See `ownCalls` in protocol.ts. */
  private ownCalls(): Readonly<Record<string, Handler>> {
    const textAt = (at: number, length: number): string => this.task.memory.read(at, length).toString();
    return {
      start: () => {
        this.channel!.enqueue(commands.configure, this.kernel.cpus, Number(this.host.recordsStacks === true));
        return Number(this.options.beforeMain !== undefined);
      },
      stack: () => {
        this.stack = lazyStack(this.task.data.toString(), this.program);
      },
      runtimeOutput: () => this.output.onRuntimeOutput(this.task.data),
      recovered: () => this.options.onRecovered?.(recoveredPanicIn(this.task.data.toString(), this.program.sourceRoots)),
      filterInstalled: (_task, error) =>
        error === 0 ? this.options.beforeMain?.() : this.refuse(reasons.filter(getSystemErrorName(-error))),
      wait: (_task, deadlineNs) => this.wait(deadlineNs),
      site: (_task, id, line, operation) => this.sites.add(id, this.task.data.toString(), line, operation),
      delay: (_task, id, passes) => this.sites.delayAt(id, passes, this.stack),
      outOfMemory: () => this.refuse(reasons.memory),
      stuck: (_task, at, length) => this.refuse(reasons.stuck(textAt(at, length))),
      consumed: ({ descriptors }, fd, count) => void descriptors.get(fd).read(count),
      page: (_task, address) => this.task.mappings.store(address, this.task.data),
      exit_group: (_task, code) => {
        this.showMemory();
        this.exit(code & 0xff);
      },
    };
  }

  private wait(deadlineNs: number): Blocked {
    const { nowMs } = this;
    const deadlineMs = Math.ceil((deadlineNs - this.offsetsNs.monotonic) / 1_000) / 1_000;
    // A deadline that has passed is the end of a time slice. Such a process is busy, and does not wait for anything.
    if (deadlineNs < 0 || deadlineMs > nowMs + minWaitMs || this.parkedCalls.size > 0) this.output.onWait();
    if (deadlineNs < 0 || deadlineMs > nowMs + minWaitMs) this.failedCalls.onWait(this.task);
    this.busyWakeups = deadlineNs >= 0 && deadlineMs <= nowMs + polling.pauseMs ? this.busyWakeups + 1 : 0;
    const shortestWaitMs = this.busyWakeups > polling.wakeups ? polling.waitMs : minWaitMs;
    return {
      isOver: () => this.task.cache.hasEvents || this.hasCommands,
      untilMs: deadlineNs < 0 ? undefined : Math.max(deadlineMs + toleranceMs, nowMs + shortestWaitMs),
      finish: () => 0,
    };
  }

  private signal(number: number): void {
    this.channel!.enqueue(commands.signal, number);
    this.hasCommands = true;
  }

  private refuse(reason: string): never {
    this.kill();
    throw new CannotHostError(`${this.host.id} ${reason}`);
  }

  private exit(code: number): void {
    const { lastLines } = this.output;
    this.output.flush();
    const crash =
      code === 0 ? undefined : readCrash(this.host.mask, (form) => panicIn(formOf(lastLines, form), this.program.sourceRoots));
    // A quiet server's last lines may be warnings from its start, which do not explain a later panic.
    const lastWords = crash === undefined ? lastLines : this.output.newLines;
    const explain = (lines: string[]) => limitOf(lines) ?? this.kernel.missing.explainDeath(this.nowMs, lines);
    const limit = code === 0 ? undefined : findIn(lastWords, explain);
    if (limit !== undefined) this.refuse(limit);
    const last = code === 0 ? {} : lastLineIn(lastLines, (lines) => lines.at(-1) ?? silentExit(code));
    this.host.exited(this, { code, crash, ...last, ...this.failedCalls.explain(this.task, crash !== undefined) });
  }

  // Serving calls

  private isOver({ isOver, untilMs }: Blocked): boolean {
    return (untilMs !== undefined && untilMs <= this.nowMs + toleranceMs) || isOver();
  }

  private wakeGoroutines(): void {
    for (const [goroutine, call] of this.parkedCalls) {
      if (call.isWoken || !this.isOver(call.blocked)) continue;
      const { finish } = call.blocked;
      if (finish === undefined) call.isWoken = true;
      else this.parkedCalls.delete(goroutine);
      this.stack = call.stack;
      this.wake(goroutine, finish?.() ?? parked);
      if (finish !== undefined) call.files.release();
      this.stack = undefined;
    }
  }

  private wake(goroutine: number, result: number): void {
    this.channel!.enqueue(commands.wake, goroutine, result);
    this.hasCommands = true;
  }

  /** Serves the process until it waits or ends. `resumed`: the call in which it has waited. */
  private run(resumed: GoProcess["pending"]): void {
    const channel = this.channel!;
    this.sendSurroundings();
    try {
      let call = resumed?.call ?? channel.receive();
      let responses = 0;
      for (let waiting: Waiting | undefined = resumed; ; call = channel.receive(), waiting = this.takeParked(call)) {
        const files = waiting?.files ?? new CallFiles();
        const result = this.handle(call, waiting && continuationOf(waiting.blocked), files);
        const { stack } = this;
        if (call.number !== stackCall) this.stack = undefined;
        if (this.isDead) return;
        if (call.caller % 2 === callers.async) {
          const goroutine = call.caller - callers.async;
          if (typeof result !== "number") this.parkedCalls.set(goroutine, { blocked: result, files, isWoken: false, stack });
          else if (goroutine !== 0) this.wake(goroutine, result);
          continue;
        }
        if (++responses > maxCallsPerWakeup) this.refuse(reasons.busy(callNames.get(call.number)));
        if (this.parkedCalls.size > 0) this.wakeGoroutines();
        if (typeof result !== "number" && call.caller === callers.blocks) {
          this.pending = {
            call: call.data.length === 0 ? call : { ...call, data: Buffer.from(call.data) },
            blocked: result,
            files,
          };
          return;
        }
        if (typeof result !== "number") this.parkedCalls.set(call.caller, { blocked: result, files, isWoken: false, stack });
        this.task.cache.report(this.describe, this.isAwaited);
        this.hasCommands = false;
        channel.respond(typeof result === "number" ? result : parked);
      }
    } catch (error) {
      throw error instanceof ChannelClosed ? this.refuse(reasons.gone(this.program.importPath)) : error;
    }
  }

  /**
   * Tells the process the time, and whether faults now delay its goroutines. Its random numbers are seeded at each wake-up, so that they
   * depend on the time and not on how many it has used before, and the removal of one operation leaves most of a run as it was.
   */
  private sendSurroundings(): void {
    const { ctx } = this.host;
    const monotonicNs = Math.round(this.nowMs * 1_000) * 1_000 + this.offsetsNs.monotonic;
    const wallNs = Math.round(ctx.now() * 1_000) * 1_000 + this.offsetsNs.wall;
    this.channel!.enqueue(commands.clock, monotonicNs, this.kernel.clock.epochSeconds, wallNs - monotonicNs);
    this.channel!.enqueue(commands.seed, this.kernel.secret, monotonicNs, this.host.draw());
    const { epoch } = this.sites;
    if (epoch !== this.delayEpoch) this.channel!.enqueue(commands.delays, epoch);
    this.delayEpoch = epoch;
  }

  private readonly describe = (fd: number, flags: number, writableBytes: number, unread?: Buffer): void =>
    this.channel!.enqueue(commands.describe, fd, flags + 256 * (unread?.length ?? 0), writableBytes, unread);

  private readonly isAwaited = (fd: number): boolean => {
    for (const { files } of this.parkedCalls.values()) if (files.held(fd) !== undefined) return true;
    return false;
  };

  private takeParked({ caller }: Call): Waiting | undefined {
    if (caller <= callers.async) return undefined;
    const call = this.parkedCalls.get(caller);
    this.parkedCalls.delete(caller);
    return call;
  }

  /** The result, or a negated error number. */
  private handle({ number, args, data }: Call, continuation: Handler | undefined, files: CallFiles): number | Blocked {
    const { name, pattern, handler } = dispatcher.entryOf(number);
    this.task.data = data;
    const result = invoke(continuation ?? this.own[name] ?? handler, this.task, narrowArguments(pattern, args), files);
    if (this.own[name] === undefined || name === "wait") recordProgress(this.task, name, args, result);
    this.failedCalls.onResult(this.task, name, args, result);
    return result;
  }
}
