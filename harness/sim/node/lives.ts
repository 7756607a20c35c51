/**
 * Records the lives of the servers in a run with local requests, and holds what the run's world knows about the servers as
 * replicas.
 */

import type { NodeId } from "../../protocol.ts";
import type { EventLoop } from "../core/loop.ts";
import type { FaultId } from "../model/fault-target.ts";
import type { DiscardedWrite, LifeChange, LifeEvent, LifeNote } from "../model/lives.ts";
import type { NodeIdentity } from "../model/node-identity.ts";

type ThrottleReason = "hidden" | "slow" | "clock" | `disk ${FaultId}`;

export class Lives {
  /** In the order of time. */
  readonly events: LifeEvent[] = [];
  readonly discarded: DiscardedWrite[] = [];
  /**
   * Returns the group of servers that share their storage with this server, such as the tabs of a browser's profile. A world with
   * such groups replaces this function.
   */
  profileOf: (node: NodeId) => string | undefined = () => undefined;
  /**
   * Whether a server is meant to stay unavailable after the heal, like a closed tab. Its profile must keep another server. A
   * world may replace this function.
   */
  staysClosed: (node: NodeId) => boolean = () => false;
  /**
   * Closes all replicas in an orderly way, and opens them again. A world may supply this function. It is called outside any
   * handler, and may run the cluster. It must not return before the old processes have ended or stopped taking requests.
   */
  reopen: (() => void) | undefined = undefined;
  private readonly loop: EventLoop;
  private readonly throttles = new Map<NodeId, Set<ThrottleReason>>();
  private readonly fullBy = new Map<NodeId, Set<FaultId>>();

  constructor(loop: EventLoop) {
    this.loop = loop;
  }

  record({ id, isClient }: NodeIdentity, change: LifeChange): void {
    if (!isClient) this.events.push({ node: id, atUs: this.loop.nowUs, change });
  }

  /** A node is throttled as long as it has at least one throttle reason. */
  setThrottled(node: NodeIdentity, reason: ThrottleReason, isThrottled: boolean): void {
    const reasons = this.throttles.get(node.id) ?? new Set();
    this.throttles.set(node.id, reasons);
    const wasThrottled = reasons.size > 0;
    if (isThrottled) reasons.add(reason);
    else reasons.delete(reason);
    if (wasThrottled !== reasons.size > 0) this.record(node, wasThrottled ? "unthrottled" : "throttled");
  }

  /** A node's disk is full as long as any fault fills it. */
  setFull(node: NodeIdentity, fault: FaultId, isFull: boolean): void {
    const faults = this.fullBy.get(node.id) ?? new Set();
    this.fullBy.set(node.id, faults);
    if (isFull && faults.add(fault).size === 1) this.record(node, "full");
    if (!isFull && faults.delete(fault) && faults.size === 0) this.record(node, "freed");
  }

  note(node: NodeIdentity, note: LifeNote): void {
    if (note === "hidden" || note === "shown") this.setThrottled(node, "hidden", note === "hidden");
    else this.record(node, note);
  }
}
