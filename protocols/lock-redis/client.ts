/** The client of a lock in a single Redis server. */

import { type NodeId, never } from "../../harness/protocol.ts";
import { type CurrentOperation, LockClient, type Owner } from "../locking/index.ts";
import type { FromRedis, ToRedis } from "./messages.ts";

/** `To`: further messages that the client of another deployment sends. */
export class RedisClient<To = never> extends LockClient<ToRedis | To, FromRedis> {
  protected override sendAcquire({ owner, leaseMs }: CurrentOperation): void {
    this.ctx.send(this.redis(), { type: "set-nx", owner, leaseMs });
  }

  protected override sendExtend(current: CurrentOperation): void {
    const { owner, leaseMs } = current;
    this.ctx.send(this.redis(), { type: "extend-if-mine", owner, leaseMs, nth: this.numberRequest(current) });
  }

  /** Also used for a grant that arrived too late. */
  protected override sendReleaseFor(owner: Owner): void {
    this.ctx.send(this.redis(), { type: "delete-if-mine", owner });
  }

  protected override onLockMessage(_from: NodeId, message: FromRedis): void {
    const { current } = this;
    if (current?.owner !== message.owner) {
      if (message.type === "granted") this.sendReleaseFor(message.owner);
      return;
    }
    switch (message.type) {
      case "granted":
        if (current.phase === "asking") this.handleGranted(current, message);
        // A holder that released on a duplicate of its grant would go on without the lock.
        else if (current.phase !== "holding" && current.phase !== "writing") this.sendReleaseFor(message.owner);
        break;
      case "taken":
        if (current.phase === "asking") this.wait(current);
        break;
      case "released":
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

  protected redis(): NodeId {
    return this.ctx.nodes("redis")[0]!;
  }
}
