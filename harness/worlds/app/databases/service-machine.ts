/** A machine that runs a service. Its replica is kept on the same node, so that the role's host name always leads to the primary. */

import type { Context } from "../../../protocol.ts";
import type { MachineOrder } from "../../../sim/contract/machine.ts";
import { currentProcess } from "../app-process.ts";
import type { Segment } from "../kernel/tcp.ts";
import { Machine, type MachineOptions } from "../machine.ts";
import type { Server } from "./service.ts";

export class ServiceMachine extends Machine {
  private readonly next: { isPromoted: boolean };

  constructor(ctx: Context<Segment>, server: Server, options: Omit<MachineOptions, "program">) {
    const next = { isPromoted: false };
    const start = (): void => {
      const { isPromoted } = next;
      next.isPromoted = false;
      server.start(currentProcess()!, isPromoted);
    };
    super(ctx, { ...options, program: { file: "", start } });
    this.next = next;
  }

  /** The fault `fail-over` gives this order just before it kills the primary. */
  override onOrder(order: string, meaning?: MachineOrder): void {
    if (order === "fail-over") this.next.isPromoted = true;
    else super.onOrder(order, meaning);
  }
}
