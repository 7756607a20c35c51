/** Any Linux executable as the process of a simulated machine, together with its threads and the processes that it starts. */

import { basename } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { CannotHostError } from "../../sim/contract/violation.ts";
import type { CallStack } from "../../sim/servers/activity.ts";
import { reasonAmong } from "../../text/log-lines.ts";
import type { Crash } from "../machine/crash.ts";
import { silentExit } from "../machine/crash.ts";
import { findIn, lastLineIn } from "../machine/printed.ts";
import type { Process, ProcessHost, Program } from "../machine/process.ts";
import { RLIMIT_NOFILE } from "../syscalls/abi/process.ts";
import { SI_USER, SIGKILL, SIGTERM } from "../syscalls/abi/signals.ts";
import { mountAssertionSink } from "../syscalls/assertions/sink.ts";
import { Descriptors } from "../syscalls/descriptors.ts";
import { FailedCalls } from "../syscalls/exits/failed-calls.ts";
import { errorNameOf } from "../syscalls/failure.ts";
import { Locks } from "../syscalls/files/locks.ts";
import { Kernel, type KernelOptions } from "../syscalls/kernel.ts";
import { LimitError } from "../syscalls/limit-error.ts";
import type { Output } from "../syscalls/output.ts";
import { StandardStreams } from "../syscalls/standard-streams.ts";
import type { RealVolume } from "../syscalls/tree/real-volume.ts";
import { Tree } from "../syscalls/tree/tree.ts";
import { Crashes, nameOfSignal } from "./debug/crash.ts";
import { Inspector, WatchedOutput } from "./debug/inspector.ts";
import { Warnings } from "./debug/stacks.ts";
import { describeStopSignal } from "./debug/stop-signal.ts";
import { Workers } from "./debug/workers.ts";
import { type FolderEntry, listFolder } from "./files/folders.ts";
import { replaceSdkLibrary } from "./files/sdk-library.ts";
import { mountStopFaults } from "./files/stop-faults.ts";
import { reasons } from "./limits.ts";
import { AddressSpace, AddressSpaces } from "./memory/address-space.ts";
import { PageCache } from "./memory/page-cache.ts";
import { type CallObserver, Runner } from "./runner.ts";
import { Scheduler } from "./scheduler.ts";
import { StubError } from "./stub/channel.ts";
import { Stub } from "./stub/stub.ts";
import { addressesIn, releaseProcessor } from "./stub/zygote.ts";
import { createGroup } from "./tape/reuse.ts";
import { type Checkpoint, resume } from "./tasks/checkpoint.ts";
import { executeFromPath } from "./tasks/exec.ts";
import { endProcess, exitCodeOf, signalOf, statusOfExit } from "./tasks/exit.ts";
import { sendSignal } from "./tasks/signals.ts";
import { Spawned, type SpawnOptions } from "./tasks/spawned.ts";
import { LinuxProcess, ProcessTable, supervisorPid, Thread } from "./tasks/tasks.ts";

export const stubFile = fileURLToPath(new URL("stub/native/stub", import.meta.url));

/** The machine seems to have been up for this long when it starts. */
const uptimeAtStartNs = 1_000e9;
/** How many of its last lines may say why a program has ended. */
const lastWordsCount = 40;

export interface ExecutableOptions extends Omit<KernelOptions, "bootNs"> {
  /** The executable or script, as the program sees it, followed by its arguments. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The real files and folders that it may read. */
  readonly volumes: readonly RealVolume[];
  /** Gets the lines of the standard output. With this, the standard input is a pipe: see `write`. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** Called when a process other than the first has crashed, unless that is judged. `name`: that of its executable. */
  readonly onChildCrash?: ((name: string, crash: Crash) => void) | undefined;
  /** Says how to make a file visible that a failed program has looked for; undefined if the real machine lacks it too. */
  readonly explainAbsent?: ((path: string) => string | undefined) | undefined;
  /** Gets sentences for the user, such as that a thread has died. */
  readonly onWarning?: ((text: string) => void) | undefined;
  readonly onCall?: CallObserver | undefined;
  /** The first process starts from here, instead of with `argv`. */
  readonly checkpoint?: Checkpoint | undefined;
}

/** The machine's process is the first one. All others end with it, as in a container. */
export class ExecutableProcess implements Process {
  readonly env: Readonly<Record<string, string>>;
  readonly inspector: Inspector;
  readonly scheduler: Scheduler;
  private readonly host: ProcessHost;
  private readonly options: ExecutableOptions;
  private readonly kernel: Kernel;
  private readonly table: ProcessTable;
  private readonly runner: Runner;
  private readonly output: Output;
  private readonly workers: Workers;
  private readonly group = createGroup(stubFile);
  private readonly descriptors = new Descriptors();
  private readonly streams: StandardStreams;
  /** The latest paths that it has looked for and not found. */
  private readonly absentPaths: { readonly path: string; readonly atMs: number }[] = [];
  private readonly spawned = new WeakMap<LinuxProcess, Spawned>();
  private first: LinuxProcess | undefined;

  constructor(host: ProcessHost, options: ExecutableOptions) {
    this.host = host;
    this.options = options;
    // No two machines read the same nanoseconds.
    this.kernel = new Kernel(host, { ...options, bootNs: uptimeAtStartNs + (host.draw() % 1e9) });
    this.table = new ProcessTable(this.kernel, {
      createSpace: () => new AddressSpace(this.kernel, new Stub(this.group, addressesIn(stubFile))),
      onExit: (process, status, thread) => this.onExit(process, status, thread),
    });
    this.runner = new Runner(this.kernel, options.onCall);
    this.scheduler = new Scheduler(this.table, this.runner);
    this.workers = new Workers(this.table);
    this.inspector = new Inspector(this.table);
    this.kernel.part(Warnings).onWarning = options.onWarning;
    this.output = new WatchedOutput(this.table, options.onLine);
    this.streams = new StandardStreams(
      this.descriptors,
      this.output,
      options.onLine !== undefined || options.container?.hasInput === true,
    );
    const tree = this.kernel.part(Tree);
    for (const volume of options.volumes) tree.mount(volume.at, volume);
    const stopFaults = options.container && mountStopFaults(this.kernel);
    this.env = { ...options.env, ...mountAssertionSink(this.kernel), ...stopFaults };
    tree.onAbsent = (path) => {
      if (this.absentPaths.push({ path, atMs: this.kernel.nowMs }) > 400) this.absentPaths.splice(0, 200);
    };
  }

  get hasListened(): boolean {
    return this.kernel.hasListened;
  }
  get isDead(): boolean {
    return this.table.hasEnded;
  }
  get programChanges(): number {
    return this.table.programChanges;
  }
  get locks(): Locks {
    return this.kernel.part(Locks);
  }
  get nextMs(): number | undefined {
    return this.scheduler.nextMs;
  }

  start(): void {
    this.guarded(() => {
      this.first = this.createProcess(this.descriptors);
      const failure = this.load(this.first, this.options.argv);
      if (failure !== undefined)
        throw new CannotHostError(`${this.host.id} cannot execute ${this.options.argv[0]}: ${failure.why}`);
    });
  }

  /** Starts a further program by default with the environment, directory and user of the first. Call it inside a handler of the machine. */
  spawn(options: SpawnOptions): Pick<Spawned, "kill" | "openRequest" | "waits"> {
    return this.guarded(() => {
      const descriptors = new Descriptors();
      const output = new WatchedOutput(this.table);
      output.isQuiet = options.isQuiet === true;
      if (options.streams === undefined) new StandardStreams(descriptors, output, false);
      for (const stream of options.streams ?? []) descriptors.add(stream);
      const process = this.createProcess(descriptors);
      const spawned = new Spawned(process, output, options);
      this.spawned.set(process, spawned);
      this.workers.spawnedSessions.add(process.sessionId);
      process.directory = options.directory ?? process.directory;
      process.credentials = options.credentials ?? process.credentials;
      // Outside a container, only test commands get that program.
      const variables = Object.entries({ ...this.env, ...mountStopFaults(this.kernel), ...options.env }).filter(
        ([, value]) => value !== null,
      );
      const failure = this.load(process, options.argv, Object.fromEntries(variables) as Record<string, string>);
      if (failure === undefined) return spawned;
      if (failure.code === "EIO") spawned.diskError = "execve failed with EIO";
      else spawned.startProblem = `cannot be executed: ${failure.why}`;
      endProcess(process.mainThread, statusOfExit(failure.code === "ENOENT" ? 127 : 126));
      return spawned;
    });
  }

  /** Calls `run` inside a handler of the machine after `ms`, unless the first process has ended by then. Call it inside a handler. */
  after(ms: number, run: () => void): void {
    const { clock } = this.kernel;
    clock.update();
    clock.addTimer({ dueMs: clock.nowMs + ms, run });
  }

  /** The entries of a folder as its programs see them; none if there is no such folder. Call it inside a handler, after `start`. */
  list(folder: string): FolderEntry[] {
    return listFolder(this.first!.mainThread, folder);
  }

  deliver(work: () => void): void {
    work();
  }

  runDue(): boolean {
    if (this.isDead) return false;
    return this.guarded(() => this.scheduler.run());
  }

  terminate(): boolean {
    this.kernel.missing.outlive(this.host.elapsed());
    sendSignal(this.first!, { number: this.options.container?.stopSignal ?? SIGTERM, code: SI_USER, pid: supervisorPid });
    return this.first!.fatalSignal === undefined;
  }

  kill(): void {
    if (this.table.hasEnded) return;
    this.table.hasEnded = true;
    this.group.close();
    for (const { stub } of this.kernel.part(AddressSpaces).all) stub.close();
    this.kernel.part(PageCache).close();
    releaseProcessor();
  }

  /** Ends the first process as SIGKILL does, so that the machine hears of its exit. Call it inside a handler. */
  forceExit(): void {
    this.first!.fatalSignal ??= { number: SIGKILL, code: SI_USER, pid: supervisorPid };
  }

  /** After `kill`, on a machine whose other containers go on: closes the files and sockets of its processes. Call it inside a handler. */
  closeFiles(): void {
    for (const { callFiles } of this.table.threads) callFiles.release();
    for (const { descriptors } of this.table.processes.values()) descriptors.closeAll();
  }

  callStack(which: "current" | "waiting"): CallStack | undefined {
    return this.inspector.callStack(which);
  }

  /** What became of its container's stop signal, in words. Undefined if that was not sent. It also works after `kill`. */
  describeStop(): string | undefined {
    return describeStopSignal(this.serverProcesses(), this.options.container?.stopSignal ?? SIGTERM);
  }

  /** Test commands and health checks are no part of the server. */
  private serverProcesses(): LinuxProcess[] {
    const isSpawned = (one: LinuxProcess | undefined): boolean =>
      one !== undefined && (this.spawned.has(one) || isSpawned(one.parent));
    return [...this.table.processes.values()].filter((one) => one.exitStatus === undefined && !isSpawned(one));
  }

  programs(): Program[] {
    return this.serverProcesses().map((one) => {
      const isForked = one !== this.first && !one.hasExecuted;
      // A fork that starts programs is a part of a script, such as a loop that ends when it has promoted a replica.
      const isIncidental = one.mayServeConnection || (isForked && one.hasStartedProgram);
      return { name: basename(one.executable), isForked, isIncidental };
    });
  }

  /** Adds text to the standard input. The process reads it in the next `runDue`. */
  write(text: string): void {
    this.streams.write(text);
  }

  /** A process without a parent and without a program. */
  private createProcess(descriptors: Descriptors): LinuxProcess {
    this.kernel.clock.update();
    const process = new LinuxProcess(this.table, this.table.hooks.createSpace(), descriptors);
    const openFiles = this.options.container?.openFiles;
    if (openFiles !== undefined) {
      process.limits.set(RLIMIT_NOFILE, openFiles);
      descriptors.limit = openFiles[0];
    }
    return process;
  }

  /** Gives a new process its program. Returns the error if that fails. */
  private load(
    process: LinuxProcess,
    argv: readonly string[],
    env = this.env,
  ): { readonly code: string; readonly why: string } | undefined {
    const thread = new Thread(process, process.pid, "");
    try {
      if (process === this.first) replaceSdkLibrary(thread);
      if (process === this.first && this.options.checkpoint !== undefined) resume(thread, this.options.checkpoint);
      else executeFromPath(thread, argv, env);
    } catch (error) {
      const code = errorNameOf(error);
      if (code === undefined) throw error;
      const absent = code === "ENOENT" ? this.absentPaths.at(-1)?.path : undefined;
      return { code, why: absent === undefined ? code : (this.options.explainAbsent?.(absent) ?? `there is no ${absent}`) };
    }
    thread.hasNewContext = false;
    return undefined;
  }

  /** After any exception the stubs may be in the middle of a message, so nothing can go on. */
  private guarded<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      this.kill();
      // A container cannot be run with --live.
      if (error instanceof LimitError && this.kernel.container !== undefined) throw new CannotHostError(error.limit);
      throw error instanceof StubError ? new CannotHostError(`${this.host.id} ${reasons.stub(error.message)}`) : error;
    }
  }

  private onExit(process: LinuxProcess, status: number, thread: Thread): void {
    const signal = signalOf(status);
    const code = exitCodeOf(status);
    const crashes = this.kernel.part(Crashes);
    const spawned = this.spawned.get(process);
    const crash = crashes.crashOf(thread, status, process === this.first || spawned !== undefined, this.workers);
    const calls = crashes.callsBefore(crash) ?? this.kernel.part(FailedCalls).explain(thread, crash !== undefined);
    if (spawned !== undefined) {
      const { output, startProblem, diskError = calls.diskError, options } = spawned;
      output.flush();
      const last = lastLineIn(output.lastLines, (lines) => startProblem ?? reasonAmong(lines));
      const limit = code === 0 ? undefined : (startProblem ?? this.limitReached(output));
      // An exception or a panic is a usual way for a check to fail.
      if (options.belongsToContainer && crash?.isAccidental === true && crash.isException !== true && limit === undefined)
        this.host.life?.onChildCrash(basename(process.executable), { code, crash, ...last, ...calls });
      options.onExit({ code, crash, ...last, limit, ...calls, diskError });
      return;
    }
    if (process !== this.first) {
      if (crash === undefined) return;
      this.host.log(`its process ${thread.name} (${process.pid}) dies of ${crash.message}`);
      const { life } = this.host;
      // A parent may try a feature in a child, and do without it.
      if (life === undefined || this.limitReached() !== undefined) this.options.onChildCrash?.(process.executable, crash);
      else life.onChildCrash(basename(process.executable), { code, crash, ...crashes.lastLineOf(process), ...calls });
      return;
    }
    this.output.flush();
    const limit = code === 0 ? this.leftDaemon() : this.limitReached();
    if (limit !== undefined) throw new CannotHostError(`${this.host.id} ${limit}`);
    const ending = signal === 0 ? silentExit(code) : nameOfSignal(signal);
    const last = code === 0 ? {} : lastLineIn(this.output.lastLines, (lines) => reasonAmong(lines) ?? ending);
    this.kill();
    this.host.exited(this, { code, crash, ...last, ...calls });
  }

  /** A process that obeys a stop signal need not end its children first. */
  private leftDaemon(): string | undefined {
    if (this.host.isTerminating === true) return undefined;
    const others = [...this.table.processes.values()].filter((one) => one !== this.first && one.exitStatus === undefined);
    return this.host.isFirstStart && !this.hasListened && others.length > 0 ? reasons.daemon : undefined;
  }

  /** What the simulation lacks that the program may have died of. */
  private limitReached(output: Output = this.output): string | undefined {
    const lastWords = output.lastLines.slice(-lastWordsCount);
    const { missing, nowMs, container } = this.kernel;
    for (const { path, atMs } of this.absentPaths.toReversed()) {
      if (atMs <= missing.outlivedMs) break;
      const name = path.slice(path.lastIndexOf("/") + 1);
      const remedy = lastWords.some((line) => line.unmasked.includes(name)) ? this.options.explainAbsent?.(path) : undefined;
      if (remedy !== undefined) return `has ended, and ${remedy}`;
    }
    return findIn(lastWords, (lines) => missing.explainDeath(nowMs, lines, container === undefined));
  }
}
