/** Finds out which programs a node runs in the course of a run. */

import { basename } from "node:path/posix";
import { tracing } from "../executables/debug/tracer.ts";
import { ExecutableProcess } from "../executables/process.ts";
import type { LinuxProcess, Thread } from "../executables/tasks/tasks.ts";
import { TcpSocket } from "../linux/sockets/tcp.ts";
import type { OpenRun } from "./open-run.ts";

/** Those of all programs of a node. */
export function threadsOf({ cluster, machines }: OpenRun, node: string): readonly Thread[] {
  const process = machines.get(node)?.process;
  return process instanceof ExecutableProcess && cluster.isUp(node) ? process.inspector.threads : [];
}

function hasPort({ descriptors }: LinuxProcess, port: number | undefined): boolean {
  const files = descriptors.numbers.map((fd) => descriptors.find(fd));
  return files.some((file) => file instanceof TcpSocket && file.local.port === port);
}

/** Programs are known by the file names of their executables. */
export class NodePrograms {
  readonly all = new Set<string>();
  private listener: string | undefined;
  private first: string | undefined;

  /** Call it before the boot, and `stopTracing` after the run. */
  watch(run: OpenRun, node: string): void {
    // A program may start and end within one event.
    tracing.tracer = {
      resume: (thread, isOneInstruction) => {
        if (thread.kernel.host === run.machines.get(node)) this.add(thread.process);
        return thread.memory.stub.resume(isOneInstruction);
      },
      onSignal() {},
    };
    run.cluster.beforeAdvance(() => {
      if (this.listener !== undefined) return;
      const port = run.machines.get(node)?.port;
      const owner = port === undefined ? undefined : threadsOf(run, node).find(({ process }) => hasPort(process, port));
      this.listener = owner && basename(owner.process.executable);
    });
  }

  /** The one that serves the clients, or else the last that the first process has run. */
  get main(): string | undefined {
    return this.listener ?? this.first;
  }

  private add(process: LinuxProcess): void {
    const name = basename(process.executable);
    const [first] = process.table.processes.values();
    this.all.add(name);
    if (process === first) this.first = name;
  }
}
