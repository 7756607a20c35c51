/** A machine that runs a service. Its replica is kept on the same node, so that the role's host name always leads to the primary. */

import type { Context } from "../../protocol.ts";
import type { MachineOrder } from "../../sim/servers/machine.ts";
import type { StubFaults } from "../../sim/servers/stubs.ts";
import { Machine } from "../machine/machine.ts";
import { currentProcess } from "../nodejs/app-process.ts";
import { type NodeMachineOptions, withNode } from "../nodejs/node-process.ts";
import type { RunningServer, Server } from "./service.ts";

/** How long a server refuses clients while it shuts down, and again while it starts afterwards, in ms. */
const transitionMs = { min: 10, max: 200 };

/** What the machine keeps from one process to the next. */
interface State {
  isPromoted: boolean;
  wasShutDown: boolean;
  running: RunningServer | undefined;
}

export class ServiceMachine extends Machine {
  private readonly service: State;

  constructor(ctx: Context, server: Server, options: Omit<NodeMachineOptions, "program">, faults?: StubFaults) {
    const state: State = { isPromoted: false, wasShutDown: false, running: undefined };
    const start = (): void => {
      const proc = currentProcess()!;
      const { isPromoted, wasShutDown } = state;
      [state.isPromoted, state.wasShutDown] = [false, false];
      const randomMs = (): number => transitionMs.min + (proc.host.draw() % (transitionMs.max - transitionMs.min));
      const running = server.start(proc, isPromoted, faults);
      state.running = running;
      if (running === undefined) return;
      if (wasShutDown) running.startUp(randomMs());
      proc.emit = (event) => {
        if (event !== "SIGTERM") return false;
        state.wasShutDown = true;
        running.shutDown(randomMs());
        return true;
      };
    };
    super(ctx, withNode(ctx.id, { ...options, program: { file: "", start } }));
    this.service = state;
  }

  /** The fault `fail-over` gives these orders: the first just before it kills the primary, the others with `old-primary: read-only`. */
  override onOrder(order: string, meaning?: MachineOrder): void {
    const { service } = this;
    if (order === "fail-over") service.isPromoted = true;
    else if (order === "become read-only") this.attend(() => this.process?.deliver(() => service.running?.demote()));
    else if (order === "switch to the new primary") service.running?.switchOver();
    else super.onOrder(order, meaning);
  }
}
