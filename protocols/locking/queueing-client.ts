/** What the clients of locks with a queue have in common. */

import { never } from "../../harness/protocol.ts";
import { type CurrentOperation, LockClient, notAvailable } from "./client.ts";
import type { Extended, NotYours, Returned } from "./messages.ts";

export abstract class QueueingClient<ToLock, FromLock extends { readonly type: string }> extends LockClient<ToLock, FromLock> {
  /** A waiting client keeps its place in the queue only while it keeps asking. */
  protected override onSilence(current: CurrentOperation): void {
    if (this.isOutOfTime(current)) this.release(current, { kind: "fail", reason: notAvailable });
    else this.retryAcquire(current);
  }

  protected retryAcquire(current: CurrentOperation): void {
    current.sinceMs = current.asked[this.numberRequest(current)]!;
    this.sendAcquire(current);
    this.ctx.setTimer("next", this.tryMs);
  }

  /** Handles the response to a request that extends or returns the lock. */
  protected onLeaseMessage(current: CurrentOperation, message: Returned | Extended | NotYours): void {
    if (message.type === "returned") this.handleReleased(current);
    else if (message.type === "extended") this.handleExtended(current, message.nth);
    else if (message.type === "not-yours") this.handleLost(current);
    else never(message);
  }
}
