/** The client of the ticket lock: takes a ticket, then asks repeatedly whether it has been called. */

import { type NodeId, never } from "../../harness/protocol.ts";
import { type CurrentOperation, LockClient, notAvailable, type Owner } from "../locking/index.ts";
import type { ToClient, ToServer } from "./messages.ts";

export class TicketClient extends LockClient<ToServer, ToClient> {
  protected override sendAcquire({ owner, leaseMs, asked }: CurrentOperation): void {
    this.ctx.send(this.server(), { type: "take", owner, leaseMs, nth: asked.length - 1 });
  }

  /** Keeps asking, because the server skips tickets whose clients are silent. */
  protected override onSilence(current: CurrentOperation): void {
    if (this.isOutOfTime(current)) {
      this.release(current, { kind: "fail", reason: notAvailable });
      return;
    }
    current.sinceMs = current.asked[this.numberRequest(current)]!;
    this.sendAcquire(current);
    this.ctx.setTimer("next", this.tryMs);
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
      case "returned":
        this.handleReleased(current);
        break;
      case "extended":
        this.handleExtended(current, message.nth);
        break;
      case "not-yours":
        this.handleLost(current);
        break;
      default:
        never(message);
    }
  }

  private server(): NodeId {
    return this.ctx.nodes("server")[0]!;
  }
}
