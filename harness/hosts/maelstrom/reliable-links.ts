/**
 * Assigns each message of one process to a connection.
 *
 * The node of a program learns of a connection before the program does: the notice is a line on its standard input, and timers may run
 * before that is read. A message belongs to the connection that the program knew when it sent it. Before the program knows any, that is
 * the first one, for which the message waits.
 *
 * For example, a node is paused while its connection breaks and a second one opens. When it continues, an overdue timer sends "update",
 * and only then does `onConnect` send "hello". The update belongs to the first connection and is lost, so the peer gets "hello" first.
 */

import type { NodeId } from "../../protocol.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";

interface Link {
  /** How many connections have been opened, and of how many the program has read. */
  opened: number;
  acknowledged: number;
  isOpen: boolean;
  readonly waiting: unknown[];
}

export class ReliableLinks {
  private readonly ctx: MachineContext;
  private readonly isToldOfConnections: boolean;
  private readonly links = new Map<NodeId, Link>();

  /** A program that is not told of its connections always sends over the current one. */
  constructor(ctx: MachineContext, isToldOfConnections: boolean) {
    this.ctx = ctx;
    this.isToldOfConnections = isToldOfConnections;
  }

  send(peer: NodeId, message: unknown): void {
    const { ctx } = this;
    const link = this.linkTo(peer);
    if (peer === ctx.id) ctx.send(peer, message);
    else if (link.opened === 0) link.waiting.push(message);
    // Without a connection, the stream records the loss.
    else if (!link.isOpen || this.isKnown(link)) ctx.send(peer, message);
    else ctx.log(`a message to ${peer} is lost, because it was sent before onConnect reported the new connection`);
  }

  onConnect(peer: NodeId): void {
    const link = this.linkTo(peer);
    link.opened++;
    link.isOpen = true;
    for (const message of link.waiting.splice(0)) this.ctx.send(peer, message);
  }

  /** The program has read the notice of one more connection. */
  onAcknowledged(peer: NodeId): void {
    this.linkTo(peer).acknowledged++;
  }

  onDisconnect(peer: NodeId): void {
    this.linkTo(peer).isOpen = false;
  }

  private isKnown({ opened, acknowledged }: Link): boolean {
    return !this.isToldOfConnections || opened === Math.max(1, acknowledged);
  }

  private linkTo(peer: NodeId): Link {
    let link = this.links.get(peer);
    if (link === undefined) {
      link = { opened: 0, acknowledged: 0, isOpen: false, waiting: [] };
      this.links.set(peer, link);
    }
    return link;
  }
}
