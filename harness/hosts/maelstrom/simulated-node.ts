/** A Maelstrom node in the simulator: a machine whose process has its standard input and output connected to the cluster's network. */

import type { Context, MembershipChange, NodeId, Request } from "../../protocol.ts";
import type { MachineContext, MachineNode, MachineOrder } from "../../sim/servers/machine.ts";
import { judgeExit } from "../machine/exit-rule.ts";
import { Machine } from "../machine/machine.ts";
import type { MachineOptions } from "../machine/options.ts";
import type { Exit, Process } from "../machine/process.ts";
import { recordFact } from "./facts.ts";
import { type Shared, Wire } from "./wire.ts";

/** How a language's process is connected to the wire. */
export interface NodeRuntime<P extends Process> {
  /** Its process must call `started` and `heard` of the wire. */
  machineOptions(wire: Wire): MachineOptions<P>;
  /** Adds text to the standard input. */
  write(process: P, text: string): void;
  /** The state that a program with `seedquake/node` shows. */
  inspect?(process: P): object | undefined;
}

export class SimulatedNode<P extends Process> implements MachineNode {
  readonly wire: Wire;
  /** The process that was started last, which may have ended. */
  latestProcess: P | undefined;
  readonly diskCrash: MachineNode["diskCrash"];
  readonly remainsOf: MachineNode["remainsOf"];
  private readonly machine: Machine<P>;
  private readonly runtime: NodeRuntime<P>;

  constructor(ctx: Context, shared: Shared, runtime: NodeRuntime<P>) {
    this.runtime = runtime;
    this.wire = new Wire(ctx as MachineContext, shared, (line) => {
      const { process } = this.machine;
      if (process !== undefined) runtime.write(process, `${line}\n`);
    });
    this.machine = new Machine(ctx, {
      ...runtime.machineOptions(this.wire),
      onProcess: (_node, process) => {
        this.latestProcess = process as P;
      },
      onPrint: (line) => recordFact(ctx as MachineContext, line),
      onStop: () => this.wire.stopped(),
      packetRefusal: `${ctx.id} sends data over a socket, but a simulated program has only its standard input and output; test it as an app instead`,
    });
    this.diskCrash = this.machine.diskCrash;
    this.remainsOf = this.machine.remainsOf;
  }

  get mayBeBusy(): boolean {
    return this.machine.mayBeBusy;
  }

  onStart(): void {
    this.machine.onStart();
  }

  onMessage(from: NodeId, message: unknown): void {
    this.machine.attend(() => this.wire.receive(from, message));
  }

  onRequest(request: Request): void {
    this.machine.attend(() => this.wire.request(request));
  }

  onConnect(peer: NodeId): void {
    this.machine.attend(() => this.wire.connectionChanged("connect", peer));
  }

  onDisconnect(peer: NodeId): void {
    this.machine.attend(() => this.wire.connectionChanged("disconnect", peer));
  }

  onMembershipChange(request: Request<MembershipChange>): void {
    this.machine.attend(() => this.wire.requestChange(request));
  }

  onTimer(name: string, data?: unknown): void {
    if (this.machine.hasTimer(name)) this.machine.onTimer(name);
    else this.machine.attend(() => void this.wire.onTimer(name, data));
  }

  onOrder(order: string, meaning?: MachineOrder): void {
    this.machine.onOrder(order, meaning);
  }

  /** Its messages are not packets, so they wait for the process. */
  onKernel(applied: number): void {
    this.machine.onKernel(applied);
  }

  inspect(): unknown {
    const { process } = this.machine;
    if (!this.wire.usesModule) return this.machine.inspect();
    return (process && this.runtime.inspect?.(process)) ?? {};
  }
}

/** A node must keep reading its input, so it may end only after SIGTERM or a disk error. */
export function mayNodeExit(exit: Exit, isTerminating: boolean): boolean {
  return judgeExit(exit, { isCalm: false, mustKeepRunning: true, isTerminating }).kind !== "violation";
}
