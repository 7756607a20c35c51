/**
 * Delivers messages over a connection in order, and retransmits the messages that the network loses, until nothing has arrived
 * for too long.
 */

import type { ScheduledEvent } from "../model/events.ts";
import type { FaultId } from "../model/fault-target.ts";
import {
  addSegment,
  type Connection,
  deliveryOf,
  noFaults,
  type Outgoing,
  type Pair,
  type Segment,
  type StreamHost,
} from "./connections.ts";
import type { Network } from "./network.ts";

/** How long a lost message waits until it is sent again; doubled with each attempt. */
const retryUs = 200_000;

interface Dependencies {
  readonly host: StreamHost;
  readonly network: Network<ScheduledEvent>;
  readonly timeoutUs: number;
  /** Nothing has arrived over this connection for `timeoutUs`. */
  readonly timeOut: (connection: Connection, by: readonly FaultId[]) => void;
}

export class StreamDelivery {
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  send(pair: Pair, outgoing: Outgoing): void {
    const { host, network } = this.deps;
    const side = pair.ends[0].node === outgoing.from ? 0 : 1;
    const connection = pair.ends[side].known;
    if (connection === undefined || !connection.alive) {
      const by = connection === undefined ? noFaults : connection.killedBy;
      for (const id of by) host.effect(id);
      host.sent(outgoing, "lost", by.length === 0 ? undefined : by, connection === undefined ? "unconnected" : "half-open");
      return;
    }
    if (pair.stalledSinceUs >= 0) {
      const by = this.countCuts(pair);
      this.add(connection, side, outgoing, host.sent(outgoing, "held", by)).state = "waiting";
      return;
    }
    const link = pair.links[side];
    const { lost, delayUs, by } = network.draw(link, host.now(), true, false, outgoing.message);
    for (const id of by ?? noFaults) host.effect(id);
    // A message that the ordinary network loses is retransmitted without a trace record. A loss through a fault is recorded.
    const isLate = network.isHeld(link) || network.typeHoldOf(link, outgoing.message) !== undefined || (lost && by !== undefined);
    this.travel(this.add(connection, side, outgoing, host.sent(outgoing, isLate ? "held" : "sent", by)), lost, delayUs, by);
  }

  private add(connection: Connection, side: 0 | 1, outgoing: Outgoing, cause: number): Segment {
    const { host } = this.deps;
    const event = deliveryOf(outgoing, cause);
    if (outgoing.forged !== undefined) host.scheduled(event, outgoing);
    return addSegment(connection, side, event, host.now());
  }

  /** A segment's event came out of the queue: it arrives, or is sent again. */
  due(segment: Segment): void {
    const { host, network } = this.deps;
    const { connection, side, event } = segment;
    const { pair } = connection;
    if (!connection.alive || (segment.dueUs >= 0 && segment.dueUs !== host.now())) return;
    if (pair.stalledSinceUs >= 0) {
      this.countCuts(pair);
      segment.state = "waiting";
      return;
    }
    if (segment.state === "lost") {
      this.resend(segment);
      return;
    }
    const link = pair.links[side];
    const typeHold = network.typeHoldOf(link, segment.message.subject);
    if (typeHold !== undefined) {
      host.effect(typeHold);
      segment.dueUs = -1;
      network.waitFor(typeHold, link, event);
      return;
    }
    if (network.isHeld(link)) {
      for (const id of network.heldBy(link)) host.effect(id);
      segment.dueUs = -1;
      network.wait(link, event);
      return;
    }
    segment.state = "arrived";
    const lane = connection.lanes[side];
    // A delivered message may close the connection.
    while (connection.alive && lane[0]?.state === "arrived") host.deliver(lane.shift()!.message);
  }

  private resend(segment: Segment): void {
    const { host, network } = this.deps;
    const { connection, side } = segment;
    const { lost, delayUs, by } = network.draw(connection.pair.links[side], host.now(), true, false, segment.message.subject);
    for (const id of by ?? noFaults) host.effect(id);
    this.travel(segment, lost, delayUs, by);
  }

  private travel(segment: Segment, lost: boolean, delayUs: number, by: readonly FaultId[] | undefined): void {
    const { host, timeoutUs, timeOut } = this.deps;
    const nowUs = host.now();
    if (!lost) {
      segment.state = "on its way";
      this.schedule(segment, nowUs + Math.max(1, delayUs));
      return;
    }
    segment.state = "lost";
    const nextUs = nowUs + retryUs * 2 ** segment.tries++;
    const lastUs = segment.sinceUs + timeoutUs;
    if (nextUs < lastUs) {
      this.schedule(segment, nextUs);
      return;
    }
    const { tries } = segment;
    host.at(lastUs, () => {
      if (segment.state === "lost" && segment.tries === tries) timeOut(segment.connection, by ?? noFaults);
    });
  }

  private schedule(segment: Segment, atUs: number): void {
    segment.dueUs = atUs;
    this.deps.host.push(atUs, segment.event);
  }

  /** Sends all messages in this state again, as if for the first time. */
  resendAll(connection: Connection | undefined, state: "waiting" | "lost"): void {
    for (const lane of connection?.lanes ?? []) {
      for (const segment of lane) {
        if (segment.state !== state) continue;
        segment.sinceUs = this.deps.host.now();
        segment.tries = 0;
        this.resend(segment);
      }
    }
  }

  /** Counts an effect of each fault that cuts a link of this pair, and returns those faults. */
  countCuts({ links }: Pair): readonly FaultId[] {
    const { host, network } = this.deps;
    const by = [...new Set([...network.cutBy(links[0]), ...network.cutBy(links[1])])];
    for (const id of by) host.effect(id);
    return by;
  }
}
