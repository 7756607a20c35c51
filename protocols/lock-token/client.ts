/**
 * The client of the token lock: asks the coordinator repeatedly until its turn has come. Any server can refer it to the
 * coordinator. It may have waited for longer than its lease, so it does not count the lease from its first request: the grant
 * names the latest request known to the coordinator.
 */

import type { NodeId } from "../../harness/protocol.ts";
import { type CurrentOperation, type Owner, QueueingClient } from "../locking/index.ts";
import type { Elsewhere, FromClient, ToClient } from "./messages.ts";

export class TokenClient extends QueueingClient<FromClient, ToClient> {
  private coordinator: NodeId | undefined;
  /** Whether the supposed coordinator has answered since the last request. */
  private answered = false;

  protected override sendAcquire(current: CurrentOperation): void {
    const { owner, leaseMs } = current;
    this.sendTo({ type: "want", owner, leaseMs, nth: current.asked.length - 1 });
  }

  protected override retryAcquire(current: CurrentOperation): void {
    if (!this.answered) this.coordinator = undefined;
    super.retryAcquire(current);
  }

  protected override sendExtend(current: CurrentOperation): void {
    this.sendTo({ type: "extend", owner: current.owner, nth: this.numberRequest(current) });
  }

  protected override sendReleaseFor(owner: Owner): void {
    this.sendTo({ type: "return", owner });
  }

  private sendTo(message: FromClient): void {
    this.coordinator ??= this.ctx.random.pick(this.ctx.nodes("server"));
    this.answered = false;
    this.ctx.send(this.coordinator, message);
  }

  protected override onLockMessage(from: NodeId, message: ToClient): void {
    if (from === this.coordinator) this.answered = true;
    const { current } = this;
    if (current?.owner !== message.owner) {
      if (message.type === "granted") this.sendReleaseFor(message.owner);
      return;
    }
    switch (message.type) {
      case "granted":
        if (current.phase === "asking") this.handleGranted(current, message);
        else if (current.phase === "waiting" || current.phase === "releasing") this.sendReleaseFor(message.owner);
        break;
      case "queued":
        break;
      case "elsewhere":
        this.onElsewhere(from, message);
        break;
      default:
        this.onLeaseMessage(current, message);
    }
  }

  /** The next request goes there. */
  private onElsewhere(from: NodeId, { coordinator }: Elsewhere): void {
    if (from !== this.coordinator) return;
    this.coordinator = coordinator;
    this.answered = coordinator !== undefined;
  }
}
