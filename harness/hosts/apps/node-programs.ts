/** Finds out which programs a node runs in the course of a run. */

import { basename } from "node:path/posix";
import { tracing } from "../executables/debug/tracer.ts";
import type { LinuxProcess, Thread } from "../executables/tasks/tasks.ts";
import { TcpSocket } from "../syscalls/sockets/tcp.ts";
import { executableOf, type NodeContainer } from "./node-containers.ts";
import type { OpenRun } from "./open-run.ts";

/** Those of all programs of a node, or of one container of a pod. */
export function threadsOf({ cluster, machines }: OpenRun, { node, container }: NodeContainer): readonly Thread[] {
  return (cluster.isUp(node) && executableOf(machines.get(node)?.process, container)?.inspector.threads) || [];
}

/** Each start of a container has a kernel of its own. */
const containers = new WeakMap<Thread["kernel"], string>();

/** The container in which a thread runs, or "" if the node is no pod. Undefined if it is not on the node's present machine. */
export function containerOf({ machines }: OpenRun, node: string, { kernel }: Thread): string | undefined {
  const machine = machines.get(node);
  if (kernel.host === machine) return "";
  const group = machine?.process?.containers;
  if (group === undefined || kernel.host.tcp !== machine!.tcp) return undefined;
  if (containers.has(kernel)) return containers.get(kernel);
  const name = group.names.find((one) => executableOf(machine!.process, one)?.inspector.threads[0]?.kernel === kernel);
  if (name !== undefined) containers.set(kernel, name);
  return name;
}

function hasPort({ descriptors }: LinuxProcess, port: number | undefined): boolean {
  const files = descriptors.numbers.map((fd) => descriptors.find(fd));
  return files.some((file) => file instanceof TcpSocket && file.local.port === port);
}

/** Programs are known by the file names of their executables. */
export class ContainerPrograms {
  readonly all = new Set<string>();
  listener: string | undefined;
  private first: string | undefined;

  /** The one that serves the clients, or else the last that the first process has run. */
  get main(): string | undefined {
    return this.listener ?? this.first;
  }

  add(process: LinuxProcess): void {
    const name = basename(process.executable);
    const [first] = process.table.processes.values();
    this.all.add(name);
    if (process === first) this.first = name;
  }
}

export class NodePrograms {
  /** The containers of a pod, the main one first. Empty for any other node. */
  containers: readonly string[] = [];
  /** Whether the node only stands for a Service. */
  isProxy = false;
  private readonly byContainer = new Map<string, ContainerPrograms>();

  /** Call it before the boot, and `stopTracing` after the run. */
  watch(run: OpenRun, node: string): void {
    // A program may start and end within one event.
    tracing.tracer = {
      resume: (thread, isOneInstruction) => {
        const container = containerOf(run, node, thread);
        if (container !== undefined) this.of(container).add(thread.process);
        return thread.memory.stub.resume(isOneInstruction);
      },
      onSignal() {},
    };
    run.cluster.beforeAdvance(() => {
      const machine = run.machines.get(node);
      const { process, port } = machine ?? {};
      this.containers = process?.containers?.names ?? this.containers;
      this.isProxy ||= process?.isProxy === true;
      if (port === undefined) return;
      for (const container of process?.containers?.names ?? [""]) {
        const programs = this.of(container);
        if (programs.listener !== undefined) continue;
        const owner = threadsOf(run, { node, container }).find((thread) => hasPort(thread.process, port));
        programs.listener = owner && basename(owner.process.executable);
      }
    });
  }

  /** `container`: "" if the node is no pod. */
  of(container: string): ContainerPrograms {
    if (!this.byContainer.has(container)) this.byContainer.set(container, new ContainerPrograms());
    return this.byContainer.get(container)!;
  }
}
