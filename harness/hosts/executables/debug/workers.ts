/**
 * Tells the workers of a server from the commands that its start script merely tries. A script may poll with a command that fails in any
 * way until a peer is ready, so a programming error counts only in a process that is no such attempt.
 */

import type { Kernel } from "../../syscalls/kernel.ts";
import type { LinuxProcess, ProcessTable, Thread } from "../tasks/tasks.ts";

/** An attempt ends sooner. */
const minWorkerMs = 1_000;
/** How long the start of a server without a port may take. */
const portlessStartMs = 60_000;

/** What the earlier starts of a node have shown. */
interface History {
  readonly hasListened: boolean;
  /** The command lines of its workers. */
  readonly commands: Set<string>;
}

/** The latest start of each node, by its `LifeOfProcess`, which outlives a power cut. */
const latest = new WeakMap<object, Workers>();

const commandOf = ({ executable, argv }: LinuxProcess): string => JSON.stringify([executable, argv]);

/** The workers of one start of a node. */
export class Workers {
  /** The sessions of test commands and health checks, whose exit code is their verdict. */
  readonly spawnedSessions = new Set<number>();
  private readonly table: ProcessTable;
  private readonly kernel: Kernel;
  private readonly history: History;
  private readonly startedMs: number;

  constructor(table: ProcessTable) {
    this.table = table;
    this.kernel = table.kernel;
    const { host } = this.kernel;
    this.startedMs = host.elapsed();
    this.history = (host.life && latest.get(host.life)?.summary()) ?? { hasListened: false, commands: new Set() };
    if (host.life !== undefined) latest.set(host.life, this);
  }

  /** Whether a process other than the first belongs to the running server. */
  includes(process: LinuxProcess): boolean {
    const { hasListened, nowMs } = this.kernel;
    if (this.spawnedSessions.has(process.sessionId)) return false;
    // A start that never ends in an open port fails the recovery.
    if (hasListened || this.history.hasListened) return hasListened;
    return (
      this.isLongLived(process) || this.history.commands.has(commandOf(process)) || nowMs - this.startedMs >= portlessStartMs
    );
  }

  private isLongLived({ startedNs }: LinuxProcess): boolean {
    return this.kernel.clock.monotonicNs - startedNs >= minWorkerMs * 1e6;
  }

  /** The clock of a kernel stops at its last event, so a process that had planned to sleep on counts as long-lived too. */
  private summary(): History {
    const { commands, hasListened } = this.history;
    const isAsleep = ({ blocked }: Thread): boolean =>
      blocked !== undefined && (blocked.untilMs ?? Number.POSITIVE_INFINITY) > this.kernel.nowMs + minWorkerMs / 2;
    for (const process of this.table.processes.values())
      if (process.exitStatus === undefined && (this.isLongLived(process) || process.threads.every(isAsleep)))
        commands.add(commandOf(process));
    return { commands, hasListened: hasListened || this.kernel.hasListened };
  }
}
