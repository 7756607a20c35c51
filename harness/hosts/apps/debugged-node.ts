/** Shows GDB one program of one node as a single process, through its forks and restarts. */

import { basename } from "node:path/posix";
import { formatUs } from "../../text/units.ts";
import { programOf } from "../executables/debug/code-files.ts";
import { tracing } from "../executables/debug/tracer.ts";
import { type Controller, Debuggee, type Resumption, type StopReason } from "../executables/gdb/debuggee.ts";
import { crashSignals, type Session } from "../executables/gdb/session.ts";
import type { AddressSpace } from "../executables/memory/address-space.ts";
import { ExecutableProcess } from "../executables/process.ts";
import type { LinuxProcess, Thread } from "../executables/tasks/tasks.ts";
import { TcpSocket } from "../linux/sockets/tcp.ts";
import type { OpenRun } from "./open-run.ts";

/** Those of all programs of a node. */
function threadsOf({ cluster, machines }: OpenRun, node: string): readonly Thread[] {
  const process = machines.get(node)?.process;
  return process instanceof ExecutableProcess && cluster.isUp(node) ? process.inspector.threads : [];
}

function hasPort({ descriptors }: LinuxProcess, port: number): boolean {
  return descriptors.numbers
    .map((fd) => descriptors.find(fd))
    .some((file) => file instanceof TcpSocket && file.local.port === port);
}

/** The programs that a node runs in the course of a run, by the names of their executables. */
export class NodePrograms {
  readonly all = new Set<string>();
  private listener: string | undefined;
  private first: string | undefined;

  /** Call it before the boot. */
  watch(run: OpenRun, node: string): void {
    run.cluster.beforeAdvance(() => {
      const port = run.machines.get(node)?.port;
      const processes = [...new Set(threadsOf(run, node).map(({ process }) => process))];
      for (const process of processes) {
        this.all.add(basename(process.executable));
        if (this.listener === undefined && port !== undefined && hasPort(process, port))
          this.listener = basename(process.executable);
      }
      if (processes.length > 0) this.first = basename(processes[0]!.executable);
    });
  }

  /** The one that serves the clients, or else that of the first process. */
  get main(): string | undefined {
    return this.listener ?? this.first;
  }
}

export interface DebuggedNodeOptions {
  readonly node: string;
  /** The name of the executable. */
  readonly program: string;
  readonly session: Session;
  /** Called before the session waits for GDB. `path`: the executable as a real file, if it is one. */
  onFirstStop(path: string | undefined): void;
}

export class DebuggedNode implements Controller {
  hasStopped = false;
  private readonly run: OpenRun;
  private readonly options: DebuggedNodeOptions;
  private readonly debuggee = new Debuggee(this);
  /** Names the file whose symbols GDB has. An upgrade starts another file of the same name. */
  private file: string | undefined;
  private readonly files = new WeakMap<AddressSpace, string>();
  private isAttached = false;
  private wasUp = true;

  /** Call it before the boot. */
  constructor(run: OpenRun, options: DebuggedNodeOptions) {
    this.run = run;
    this.options = options;
    run.cluster.beforeAdvance(() => this.betweenEvents());
  }

  /** Stops the program now, or before its first instruction if it is not running. Call it between events. */
  attach(): void {
    const { debuggee } = this;
    this.isAttached = true;
    tracing.tracer = {
      resume: (thread, isOneInstruction) => debuggee.resume(thread, isOneInstruction),
      onSignal: (thread, signal) => (crashSignals.has(signal) ? debuggee.onSignal(thread, signal) : undefined),
    };
    this.betweenEvents();
  }

  detach(): void {
    this.isAttached = false;
    tracing.tracer = undefined;
  }

  isTraced({ process, kernel, memory }: Thread): boolean {
    const { node, program } = this.options;
    const isOwn = kernel.host === this.run.machines.get(node) && !process.table.hasEnded;
    if (!this.isAttached || !isOwn || basename(process.executable) !== program) return false;
    if (!this.files.has(memory)) {
      const { contents } = programOf(process).file.elf;
      this.files.set(memory, `${contents.realPath ?? process.executable} ${contents.size}`);
    }
    this.file ??= this.files.get(memory);
    return this.file === this.files.get(memory);
  }

  stopRequest(): StopReason | undefined {
    if (!this.hasStopped) return { kind: "other" };
    this.noteState(true);
    return this.options.session.wantsStop ? { kind: "interrupt" } : undefined;
  }

  onStop(thread: Thread, reason: StopReason, isRunning: boolean): Resumption {
    const { session, onFirstStop } = this.options;
    if (!this.hasStopped) onFirstStop(programOf(thread.process).file.elf.contents.realPath);
    this.hasStopped = true;
    const threads = thread.process.table.threads.filter((one) => this.isTraced(one));
    const resumption = session.serve({ thread, threads, isRunning, traps: this.debuggee.traps }, reason);
    if (!session.hasEnded) return resumption;
    this.debuggee.traps.clear();
    this.detach();
    return {};
  }

  private betweenEvents(): void {
    if (!this.isAttached) return;
    const thread = threadsOf(this.run, this.options.node).find((one) => this.isTraced(one));
    const reason = thread && this.stopRequest();
    if (thread === undefined) this.noteState(false);
    else if (reason !== undefined) this.debuggee.stop(thread, reason, false);
  }

  private noteState(isUp: boolean): void {
    const { node, program, session } = this.options;
    if (!this.hasStopped || isUp === this.wasUp) return;
    this.wasUp = isUp;
    const change = isUp ? "has started again, with the same breakpoints" : "has ended";
    session.print(`[${formatUs(this.run.cluster.nowUs)}: ${program} on ${node} ${change}]`);
  }
}
