/** The client of the ticket lock: takes a ticket, then asks repeatedly whether it has been called. */

import type { NodeId } from "../../harness/protocol.ts";
import { type CurrentOperation, type Owner, QueueingClient } from "../locking/index.ts";
import type { ToClient, ToServer } from "./messages.ts";

export class TicketClient extends QueueingClient<ToServer, ToClient> {
  protected override sendAcquire({ owner, leaseMs, asked }: CurrentOperation): void {
    this.ctx.send(this.server(), { type: "take", owner, leaseMs, nth: asked.length - 1 });
  }

  protected override sendExtend(current: CurrentOperation): void {
    this.ctx.send(this.server(), {
      type: "extend",
      owner: current.owner,
      ticket: current.token!,
      nth: this.numberRequest(current),
    });
  }

  protected override sendReleaseFor(owner: Owner): void {
    this.ctx.send(this.server(), { type: "return", owner });
  }

  protected override onLockMessage(_from: NodeId, message: ToClient): void {
    const { current } = this;
    if (current?.owner !== message.owner) {
      // The answer to a late take request: no operation waits for this ticket.
      if (message.type === "called" || message.type === "wait") this.sendReleaseFor(message.owner);
      return;
    }
    switch (message.type) {
      case "wait":
        if (current.phase === "waiting") this.sendReleaseFor(message.owner);
        break;
      case "called":
        if (current.phase === "asking") this.handleGranted(current, { ...message, token: message.ticket });
        else if (current.phase === "waiting" || current.phase === "releasing") this.sendReleaseFor(message.owner);
        break;
      default:
        this.onLeaseMessage(current, message);
    }
  }

  private server(): NodeId {
    return this.ctx.nodes("server")[0]!;
  }
}
