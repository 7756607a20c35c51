/**
 * A Maelstrom node in any language. It is a real process whose standard input and output are connected to the cluster's network.
 */

import type { Context, MembershipChange, NodeId, Request } from "../../protocol.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import { ProcessNode } from "../live/nodes.ts";
import type { ExitNews } from "../live/orders.ts";
import type { Remote } from "../live/remote.ts";
import { recordFact } from "./facts.ts";
import { mayNodeExit } from "./simulated-node.ts";
import { moduleLine, type Shared, Wire } from "./wire.ts";

export class RealNode extends ProcessNode {
  readonly wire: Wire;

  constructor(ctx: Context, remote: Remote, shared: Shared) {
    super(ctx, remote);
    this.wire = new Wire(ctx as MachineContext, shared, (line) => remote.order({ kind: "write", node: ctx.id, line }));
  }

  onStart(): void {
    this.wire.started();
  }

  override onMessage(from: NodeId, message: unknown): void {
    this.wire.receive(from, message);
  }

  onRequest(request: Request): void {
    this.wire.request(request);
  }

  onConnect(peer: NodeId): void {
    this.wire.connectionChanged("connect", peer);
  }

  onDisconnect(peer: NodeId): void {
    this.wire.connectionChanged("disconnect", peer);
  }

  onMembershipChange(request: Request<MembershipChange>): void {
    this.wire.requestChange(request);
  }

  override onTimer(name: string, data?: unknown): void {
    if (!this.wire.onTimer(name, data)) super.onTimer(name);
  }

  protected override heard(line: string): void {
    if (!this.wire.usesModule || line.startsWith(moduleLine)) this.wire.heard(line);
    else if (line !== "") this.print(line);
  }

  protected override print(line: string): void {
    super.print(line);
    recordFact(this.ctx as MachineContext, line);
  }

  protected override start(): void {
    super.start();
    this.wire.started();
  }

  protected override stopped(): void {
    super.stopped();
    this.wire.stopped();
  }

  protected override judge({ code }: ExitNews, isTerminating: boolean): void {
    if (!mayNodeExit({ code }, isTerminating)) this.wire.exited(code);
  }

  /** A node that has exited by itself is not started again. */
  protected override quit(): void {}
}
