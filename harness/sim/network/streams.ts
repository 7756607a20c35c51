/**
 * Streams: one connection between each pair of servers. Its messages arrive in order and exactly once, until it closes.
 *
 * A connection closes when nothing gets through for as long as its timeout (a cut link, or a message that is lost on every
 * attempt), when one end crashes, or when a fault closes it. An end that has not learned of the closing is half-open: the
 * messages that it sends are lost, until its keep-alive detects the closing after the same timeout. The two servers reconnect
 * when both ends are free. With an infinite timeout, a half-open end detects the closing when a cut link is repaired.
 */

import { assertInvariant } from "../core/assert.ts";
import { below } from "../core/chance.ts";
import { eventKind, type ScheduledEvent } from "../model/events.ts";
import type { FaultId, Heard } from "../model/fault-target.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import {
  type Break,
  type Connection,
  type ConnectionNews,
  canConnect,
  type End,
  noFaults,
  type Outgoing,
  openConnection,
  type Pair,
  type Segment,
  type StreamHost,
} from "./connections.ts";
import type { Network } from "./network.ts";
import { StreamDelivery } from "./stream-delivery.ts";

/** How long an end receives nothing before it abandons a connection. */
export const defaultStreamTimeoutUs = 3_000_000;
/** How long two unconnected servers wait before they connect. The link's delay is added. */
const backOffUs = 100_000;

export class Streams {
  private readonly host: StreamHost;
  private readonly network: Network<ScheduledEvent>;
  private readonly timeoutUs: number;
  private readonly delivery: StreamDelivery;
  /** By the indexes of both ends, in either order. */
  private readonly pairs: (Pair | undefined)[] = [];
  private readonly all: Pair[] = [];
  private readonly size: number;

  constructor(host: StreamHost, network: Network<ScheduledEvent>, servers: readonly NodeIdentity[], timeoutUs: number) {
    this.host = host;
    this.network = network;
    this.timeoutUs = timeoutUs;
    this.delivery = new StreamDelivery({ host, network, timeoutUs, timeOut: (connection, by) => this.timeOut(connection, by) });
    this.size = servers.length;
    for (const [i, a] of servers.entries()) {
      for (const b of servers.slice(i + 1)) {
        const pair: Pair = {
          ends: [
            { node: a, attached: undefined, known: undefined, process: 0 },
            { node: b, attached: undefined, known: undefined, process: 0 },
          ],
          links: [network.index(a.index, b.index), network.index(b.index, a.index)],
          stalledSinceUs: -1,
          connecting: false,
          connections: 0,
        };
        this.all.push(pair);
        this.pairs[a.index * this.size + b.index] = pair;
        this.pairs[b.index * this.size + a.index] = pair;
      }
    }
  }

  send(outgoing: Outgoing): void {
    const pair = this.pairOf(outgoing.from, outgoing.to);
    assertInvariant(pair !== undefined, "a stream connects two different servers");
    this.delivery.send(pair, outgoing);
  }

  /** A segment's event came out of the queue. */
  due(segment: Segment): void {
    this.delivery.due(segment);
  }

  // What happens to links and nodes

  /** A fault cut a link, or repaired it. */
  linkChanged(a: NodeIdentity, b: NodeIdentity): void {
    const pair = this.pairOf(a, b);
    if (pair === undefined) return;
    const isStalled = this.network.isCut(pair.links[0]) || this.network.isCut(pair.links[1]);
    if (isStalled === pair.stalledSinceUs >= 0) return;
    if (!isStalled) {
      pair.stalledSinceUs = -1;
      if (!this.timesOut) this.resetHalfOpen(pair);
      this.continue(pair, "waiting");
      return;
    }
    const sinceUs = this.host.now();
    pair.stalledSinceUs = sinceUs;
    if (!this.timesOut) return;
    this.host.at(sinceUs + this.timeoutUs, () => {
      const connection = openConnection(pair);
      if (pair.stalledSinceUs === sinceUs && connection !== undefined) this.timeOut(connection, this.delivery.countCuts(pair));
    });
  }

  private get timesOut(): boolean {
    return Number.isFinite(this.timeoutUs);
  }

  private continue(pair: Pair, state: "waiting" | "lost"): void {
    this.delivery.resendAll(openConnection(pair), state);
    this.connectSoon(pair);
  }

  nodeStarted(node: NodeIdentity): void {
    for (const pair of this.all) if (pair.ends[0].node === node || pair.ends[1].node === node) this.connectSoon(pair);
  }

  /**
   * The node's process has ended, through the faults `by` or by itself, and its machine closes its connections. The other ends
   * learn of it immediately if the link works, and otherwise from their keep-alive.
   */
  nodeCrashed(node: NodeIdentity, by: readonly FaultId[], record: number): void {
    const { host, network } = this;
    for (const pair of this.all) {
      const side = pair.ends[0].node === node ? 0 : 1;
      const own = pair.ends[side];
      if (own.node !== node) continue;
      const connection = own.attached;
      own.attached = undefined;
      own.known = undefined;
      own.process++;
      if (connection === undefined || !connection.alive) continue;
      const other = pair.ends[1 - side]!;
      const link = pair.links[side];
      this.close(connection, by);
      connection.killedIn = record;
      host.at(host.now() + network.delay(link, host.now(), "reset"), () => {
        for (const cut of network.cutBy(link)) host.effect(cut);
        if (!network.isCut(link) && !(network.isHeld(link) && this.timesOut)) this.notifyClosed(other, connection, "crash", by);
      });
      this.keepAlive(other, connection, by);
    }
  }

  /** A fault closes the connection between two nodes, if there is one. */
  disconnect(id: FaultId, first: NodeIdentity, second: NodeIdentity, heard: Heard): void {
    const pair = this.pairOf(first, second);
    const connection = pair === undefined ? undefined : openConnection(pair);
    if (pair === undefined || connection === undefined) return;
    this.host.effect(id);
    this.close(connection, [id]);
    for (const end of pair.ends) {
      if (heard === "both" || (heard === "one" && end.node === first)) {
        this.host.at(this.host.now(), () => this.notifyClosed(end, connection, "fault", [id]));
      } else this.keepAlive(end, connection, [id]);
    }
  }

  /**
   * Every link works and every node runs again: retransmits the lost messages, and tells half-open ends that their connection is
   * closed.
   */
  heal(): void {
    for (const pair of this.all) {
      if (pair.stalledSinceUs >= 0) this.linkChanged(pair.ends[0].node, pair.ends[1].node);
      this.resetHalfOpen(pair);
      this.continue(pair, "lost");
    }
  }

  private resetHalfOpen(pair: Pair): void {
    const { host, network } = this;
    for (const [side, end] of pair.ends.entries()) {
      const connection = end.attached;
      if (connection === undefined || connection.alive) continue;
      const soonUs = host.now() + network.delay(pair.links[1 - side]!, host.now(), "reset");
      host.at(soonUs, () => this.notifyClosed(end, connection, "time-out", connection.killedBy));
    }
  }

  /**
   * The node's handler now learns that a connection was opened or closed. From now on it sends over the new connection, or has no
   * connection.
   */
  connectionHandled({ end, connection, closed }: ConnectionNews): void {
    end.known = closed === undefined ? connection : undefined;
  }

  // How connections open and close

  private connectSoon(pair: Pair): void {
    if (pair.connecting || !canConnect(pair)) return;
    const { host, network } = this;
    pair.connecting = true;
    host.at(host.now() + backOffUs + network.delay(pair.links[0], host.now(), "connect"), () => {
      pair.connecting = false;
      if (canConnect(pair)) this.connect(pair);
    });
  }

  private connect(pair: Pair): void {
    const connection: Connection = {
      pair,
      number: ++pair.connections,
      alive: true,
      killedBy: noFaults,
      killedIn: 0,
      lanes: [[], []],
    };
    for (const end of pair.ends) end.attached = connection;
    const first = below(this.network.chance(pair.links[0], this.host.now(), "first"), 2);
    this.notify(pair.ends[first]!, connection, undefined, noFaults);
    this.notify(pair.ends[1 - first]!, connection, undefined, noFaults);
  }

  /** Nothing was received for too long: both ends notice it, each by its own clock. */
  private timeOut(connection: Connection, by: readonly FaultId[]): void {
    if (!connection.alive) return;
    this.close(connection, by);
    for (const end of connection.pair.ends) {
      this.host.at(this.host.now() + this.lag(end, connection), () => this.notifyClosed(end, connection, "time-out", by));
    }
  }

  /** The end receives nothing from now on, and notices that after the timeout. */
  private keepAlive(end: End, connection: Connection, by: readonly FaultId[]): void {
    if (!this.timesOut) return;
    const sinceUs = connection.pair.stalledSinceUs >= 0 ? connection.pair.stalledSinceUs : this.host.now();
    this.host.at(sinceUs + this.timeoutUs + this.lag(end, connection), () => this.notifyClosed(end, connection, "time-out", by));
  }

  /** The last message that an end received had travelled for a while, so two ends do not time out at the same moment. */
  private lag(end: End, { pair }: Connection): number {
    return this.network.delay(pair.links[pair.ends[0] === end ? 1 : 0], this.host.now(), "keep-alive");
  }

  private close(connection: Connection, by: readonly FaultId[]): void {
    assertInvariant(connection.alive, "a connection is closed only once");
    connection.alive = false;
    connection.killedBy = by;
    for (const lane of connection.lanes) for (const { message } of lane.splice(0)) this.host.lost(message);
  }

  private notifyClosed(end: End, connection: Connection, closed: Break, by: readonly FaultId[]): void {
    if (end.attached !== connection) return;
    end.attached = undefined;
    this.notify(end, connection, closed, by);
    this.connectSoon(connection.pair);
  }

  /** Schedules an event, as the cause may be a handler of this very node. */
  private notify(end: End, connection: Connection, closed: Break | undefined, by: readonly FaultId[]): void {
    const { ends } = connection.pair;
    const peer = ends[0] === end ? ends[1] : ends[0];
    const subject: ConnectionNews = { end, connection, closed, by, process: end.process };
    this.host.push(this.host.now(), {
      kind: eventKind.connection,
      node: end.node,
      from: peer.node,
      channel: 0,
      subject,
      hash: connection.number,
      cause: closed === undefined ? 0 : connection.killedIn,
    });
  }

  private pairOf(a: NodeIdentity, b: NodeIdentity): Pair | undefined {
    return a.isClient || b.isClient ? undefined : this.pairs[a.index * this.size + b.index];
  }
}
