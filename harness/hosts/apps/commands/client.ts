/** A client under the workload `commands`. It has one command at a time run on a node, and records how that ends. */

import type { Request } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { CommandOperation } from "../../../workloads/servers/commands.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import { ClientMachine } from "../client.ts";
import type { CommandRun } from "./command-run.ts";
import { commandTimer, type JobEnd } from "./jobs.ts";

/** As any client, it also calls the app's `ready` and `setup`, and `operate` for maintenance. */
export class CommandClient extends ClientMachine {
  private readonly commands: CommandRun;
  private readonly cluster: Cluster;

  constructor(commands: CommandRun, cluster: Cluster, ...rest: ConstructorParameters<typeof ClientMachine>) {
    super(...rest);
    this.commands = commands;
    this.cluster = cluster;
  }

  override onRequest(request: Request): void {
    if (isMaintenance(request.op)) {
      super.onRequest(request);
      return;
    }
    const onEnd = (end: JobEnd): void => {
      this.deferred.push(() => this.respond(request, end));
      this.cluster.wake(this.id, commandTimer);
    };
    this.ctx.whenApplied(() => this.commands.request(request.op as CommandOperation, onEnd));
  }

  private respond(request: Request, end: JobEnd): void {
    if (end.kind === "completed") this.client.reply(request, "ok");
    else if (end.kind === "not-started") this.client.fail(request, end.why);
    else this.client.giveUp(request, end.why);
  }
}
