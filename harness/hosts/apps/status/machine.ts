/** The machine of the hidden client that asks the servers for their status. No fault strikes it, and no trace shows it. */

import type { Context, NodeId } from "../../../protocol.ts";
import type { App } from "../../common/define.ts";
import { onClientExit } from "../../containers/common/client-problems.ts";
import { Machine } from "../../machine/machine.ts";
import type { Segment } from "../../machine/network/tcp.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { type NodeMachineOptions, type NodeProcess, withNode } from "../../nodejs/node-process.ts";

/** No service or role can have this name. */
export const statusClientId = "(status)";

/** The client's process, and the app's functions in it. */
export interface ClientProcess {
  readonly proc: AppProcess;
  readonly app: App;
}

export class StatusMachine extends Machine<NodeProcess> {
  /** How many pieces of data it has received. */
  received = 0;
  private readonly waiting: ((client: ClientProcess) => void)[] = [];

  constructor(ctx: Context, options: NodeMachineOptions) {
    // The patterns of facts are for the lines of servers and of the workload's clients.
    const own = { ...options, facts: undefined, isClient: true, onExit: onClientExit, onLoaded: () => this.runWaiting() };
    super(ctx, withNode(ctx.id, own));
  }

  /** Its process starts only when there is work for it. */
  override onStart(): void {}

  /** Has the process run `work` at the machine's next timer. */
  enqueue(work: (client: ClientProcess) => void): void {
    this.waiting.push(work);
    this.deferred.push(() => (this.process === undefined ? this.boot() : this.deliver(() => this.runWaiting())));
  }

  override onMessage(from: NodeId, message: unknown): void {
    const segment = message as Segment;
    if (segment.kind === "data" && segment.bytes !== "") this.received++;
    super.onMessage(from, message);
  }

  private runWaiting(): void {
    const { process } = this;
    if (process === undefined || process.app.isLoading) return;
    const client = { proc: process.app, app: (process.exports as { readonly default: App }).default };
    for (const work of this.waiting.splice(0)) work(client);
  }
}
