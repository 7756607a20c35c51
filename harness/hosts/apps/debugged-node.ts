/** Shows GDB one program of one node as a single process, through its forks and restarts. */

import { basename } from "node:path/posix";
import { formatUs } from "../../text/units.ts";
import { programOf } from "../executables/debug/code-files.ts";
import { stopTracing, tracing } from "../executables/debug/tracer.ts";
import { type Controller, Debuggee, type Resumption, type StopReason } from "../executables/gdb/debuggee.ts";
import type { Session } from "../executables/gdb/session.ts";
import type { AddressSpace } from "../executables/memory/address-space.ts";
import type { Thread } from "../executables/tasks/tasks.ts";
import type { Process } from "../machine/process.ts";
import { executableOf } from "./node-containers.ts";
import { containerOf, threadsOf } from "./node-programs.ts";
import type { OpenRun } from "./open-run.ts";

export interface DebuggedNodeOptions {
  readonly node: string;
  /** "" if the node is no pod. */
  readonly container: string;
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
  private wasUp = false;
  /** The process of the machine or the container at the last stop. */
  private server: Process | undefined;

  /** Call it before the boot. */
  constructor(run: OpenRun, options: DebuggedNodeOptions) {
    this.run = run;
    this.options = options;
    run.cluster.beforeAdvance(() => this.betweenEvents());
  }

  /** Stops the program now, or before its first instruction if it is not running. Call it between events. */
  attach(): void {
    this.isAttached = true;
    tracing.tracer = this.debuggee;
    this.betweenEvents();
  }

  isTraced(thread: Thread): boolean {
    const { process, memory } = thread;
    const { node, container, program } = this.options;
    const isOwn = containerOf(this.run, node, thread) === container && !process.table.hasEnded;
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
    if (this.noteRestart()) return { kind: "other" };
    return this.options.session.wantsStop ? { kind: "interrupt" } : undefined;
  }

  onStop(thread: Thread, reason: StopReason, isRunning: boolean): Resumption {
    const { session, onFirstStop } = this.options;
    if (!this.hasStopped) onFirstStop(programOf(thread.process).file.elf.contents.realPath);
    this.hasStopped = true;
    this.wasUp = true;
    this.server = this.currentServer;
    const threads = thread.process.table.threads.filter((one) => this.isTraced(one));
    const resumption = session.serve({ thread, threads, isRunning, traps: this.debuggee.traps }, reason);
    if (!session.hasEnded) return resumption;
    this.debuggee.traps.clear();
    this.isAttached = false;
    stopTracing();
    return {};
  }

  private get currentServer(): Process | undefined {
    const { node, container } = this.options;
    return executableOf(this.run.machines.get(node)?.process, container);
  }

  private betweenEvents(): void {
    if (!this.isAttached) return;
    const thread = threadsOf(this.run, this.options).find((one) => this.isTraced(one));
    const reason = thread && this.stopRequest();
    if (thread === undefined) this.noteEnd();
    else if (reason !== undefined) this.debuggee.stop(thread, reason, false);
  }

  private noteEnd(): void {
    if (!this.wasUp) return;
    this.wasUp = false;
    this.print("has ended");
  }

  /** Whether the program runs again for the first time. It then stops, or a `finish` in the old process would run to the end. */
  private noteRestart(): boolean {
    if (this.currentServer !== this.server) this.noteEnd();
    if (this.wasUp) return false;
    this.print("has started again, with the same breakpoints");
    return true;
  }

  private print(change: string): void {
    const { node, program, session } = this.options;
    session.print(`[${formatUs(this.run.cluster.nowUs)}: ${program} on ${node} ${change}]`);
  }
}
