/** What reports and debuggers may ask about the programs of a machine. No question changes the run. */

import type { CallStack } from "../../../sim/servers/activity.ts";
import type { WaitingGoroutines } from "../../../sim/servers/goroutines.ts";
import { Output } from "../../syscalls/output.ts";
import { isDelay } from "../delays/thread-delays.ts";
import type { ProcessTable, Thread } from "../tasks/tasks.ts";
import { Crashes } from "./crash.ts";
import { stackOf } from "./stacks.ts";
import { waitingThreads } from "./waiting-threads.ts";

const syncCalls = new Set(["fsync", "fdatasync", "msync", "sync", "syncfs"]);

export class Inspector {
  private readonly table: ProcessTable;
  /** A call may have many effects. */
  private last: { readonly call: Thread["call"]; readonly stack: CallStack } | undefined;

  constructor(table: ProcessTable) {
    this.table = table;
  }

  get threads(): readonly Thread[] {
    return this.table.threads;
  }

  /** The first thread of each process. */
  get mainThreads(): Thread[] {
    return [...this.table.processes.values()].flatMap(({ threads }) => threads.slice(0, 1));
  }

  /** See `callStack` of Process. */
  callStack(which: "current" | "waiting"): CallStack | undefined {
    const { table } = this;
    const thread = which === "current" ? table.calling : table.threads.find(isSyncing);
    if (thread === undefined || thread.hasEnded || table.hasEnded) return undefined;
    if (this.last === undefined || this.last.call !== thread.call) this.last = { call: thread.call, stack: stackOf(thread) };
    return this.last.stack;
  }

  waitingThreads(isForStory: boolean): WaitingGoroutines {
    return waitingThreads(this.table, isForStory);
  }

  /** `listener` gets a thread while it is still where it has crashed or panicked. */
  watchCrashes(listener: (thread: Thread) => void): void {
    this.table.kernel.part(Crashes).onCrash = listener;
  }
}

/** A thread that a fault delays before its sync has not begun it. */
function isSyncing({ blocked, call }: Thread): boolean {
  return blocked !== undefined && syncCalls.has(call!.entry.name) && !isDelay(blocked);
}

/** Also shows each line to `Crashes`, with the thread that prints it. */
export class WatchedOutput extends Output {
  private readonly table: ProcessTable;

  constructor(table: ProcessTable, onLine?: (line: string) => void) {
    super(table.kernel.host, onLine);
    this.table = table;
  }

  protected override print(line: string): void {
    super.print(line);
    const { calling, kernel } = this.table;
    if (calling !== undefined) kernel.part(Crashes).onLine(calling, this.lastLines.at(-1)!, this.stderr.isContinuation);
  }
}
