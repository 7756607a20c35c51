/** Attributes the packets of a client's machine to its operations. */

import type { NodeId } from "../../protocol.ts";
import type { Route } from "../../sim/servers/machine.ts";
import type { Segment } from "../machine/network/segment.ts";

export class Contacts {
  /** That of the client's latest operation. */
  route: Route | undefined;
  /** How many connections, datagrams and pieces of data it has sent, without retransmissions. */
  requests = 0;
  /** By connection: the highest number of a segment that was sent. A retransmission belongs to an earlier operation, or to none. */
  private readonly highestSent = new Map<number, number>();

  /** An attempt to connect counts too, since a standby may not listen. `isAmbiguous`: other code than the operation may have sent it. */
  onTransmit(to: NodeId, segment: Segment, isAmbiguous = false): void {
    if (!this.isNewRequest(segment)) return;
    this.requests++;
    if (!isAmbiguous) this.route?.onContact(to);
  }

  private isNewRequest(segment: Segment): boolean {
    if (segment.kind === "datagram") return segment.isRefusal !== true;
    if (segment.kind !== "connect" && segment.kind !== "data") return false;
    // A keep-alive probe is empty.
    if (segment.kind === "data" && segment.bytes === "") return false;
    // The first data may have waited for the connection, so it counts together with that.
    const number = segment.kind === "data" ? segment.n : 0;
    const highest = this.highestSent.get(segment.c);
    if (highest !== undefined && number <= highest) return false;
    this.highestSent.set(segment.c, number);
    return true;
  }
}
