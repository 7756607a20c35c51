/**
 * TCP between simulated machines, over messages that may be delayed, lost or cut off. Bytes arrive complete and in
 * order, or the connection breaks. Loss shows as delay, and a cut link as silence and then ETIMEDOUT. A machine resets
 * connections that it does not know.
 */

import type { NodeId } from "../../../protocol.ts";
import type { EventLoop } from "../loop.ts";
import { type CallPosition, Progress } from "../progress.ts";
import type { Destination } from "./addressing.ts";
import { Connection, type SocketEnd, type Stack, type TrafficWatcher } from "./connection.ts";
import type { Segment } from "./segment.ts";

export type { Connection, Segment, SocketEnd, TrafficWatcher };

/** "drop": the backlog is full, so the client tries again later. */
export type Admission = "accept" | "refuse" | "drop";

export interface Acceptor {
  /** Asked even while the process stands still, so it must change nothing. `waiting`: how many it has admitted and not got yet. */
  admit?(peer: NodeId, peerPort: number, waiting: number): Admission;
  accept(connection: Connection): void;
}

type Listeners = Map<number | string, Acceptor>;

export interface Network {
  send(to: NodeId, segment: Segment): void;
  /** An integer in 1..2^31-1. */
  draw(): number;
}

/** How long a side retransmits before it gives up, in ms, unless the scenario has `stream-timeout`. Linux takes minutes, but a run lasts only seconds. */
export const defaultTimeoutMs = 5_000;

const ephemeralPorts = { first: 40_000, last: 65_535 } as const;
export const ephemeralPortCount = ephemeralPorts.last - ephemeralPorts.first + 1;

/** A machine's TCP stack. It survives the end of a process, but not a crash of the machine. */
export class TcpStack implements Stack {
  readonly loop: EventLoop;
  readonly now: () => number;
  readonly timeoutMs: number;
  readonly progress: Progress;
  quietUntilMs = 0;
  /** How often programs have written to a connection. */
  writes = 0;
  /** How many of those writes went to a connection that they had accepted. */
  responses = 0;
  /** Ports that lead to the first listener, unless they have one of their own. */
  forwarded: readonly number[] = [];
  watcher: TrafficWatcher | undefined;
  /** The ports that the kernel has chosen, since no program asked for a particular one. */
  readonly chosenPorts = new Set<number>();
  private readonly network: Network;
  private listeners: Listeners = new Map();
  /** The ports of an earlier address, on which an old pod runs beside its replacement. */
  private former: { readonly address: string; readonly listeners: Listeners } | undefined;
  private readonly connections = new Map<string, Connection>();
  private readonly lost = new Set<string>();
  /** Connections that the kernel has accepted, and the process not yet. */
  private readonly unaccepted = new Map<Connection, Listeners>();
  /** Connections with pending events for a process that stands still. */
  private readonly pending = new Set<Connection>();
  /** The resets of the last handler. Nothing sends them again, so a kill that interrupts the handler must. */
  private resets: { readonly to: NodeId; readonly segment: Segment; readonly mark: CallPosition }[] = [];
  private nextPort: number = ephemeralPorts.first;
  private hasUsedAllPorts = false;
  /** The connections that this machine has begun, by their local port. */
  private readonly outgoing = new Map<number, Connection>();

  constructor(
    network: Network,
    loop: EventLoop,
    now: () => number,
    timeoutMs = defaultTimeoutMs,
    progress = new Progress({ recorded: 0 }),
  ) {
    this.progress = progress;
    this.network = network;
    this.loop = loop;
    this.now = now;
    this.timeoutMs = timeoutMs;
  }

  draw(): number {
    return this.network.draw();
  }

  /** The next port that is not in use. If all are, connections share one, since their numbers tell them apart. */
  freePort(isBound?: (port: number) => boolean): number {
    for (let tries = 1; ; tries++) {
      if (this.nextPort > ephemeralPorts.last) {
        this.nextPort = ephemeralPorts.first;
        this.hasUsedAllPorts = true;
      }
      const port = this.nextPort++;
      const isInUse = isBound?.(port) === true || (this.hasUsedAllPorts && (this.outgoing.has(port) || this.listeners.has(port)));
      if (isInUse && tries < ephemeralPortCount) continue;
      this.chosenPorts.add(port);
      return port;
    }
  }

  /** False when the port is taken. */
  listen(port: number | string, listener: Acceptor, address?: string): boolean {
    const listeners = this.listenersAt(address);
    if (listeners.has(port)) return false;
    listeners.set(port, listener);
    return true;
  }

  /** The present listeners now get only the connections that state this address, and all ports are free again. */
  retireListeners(address: string): void {
    this.former = { address, listeners: this.listeners };
    this.listeners = new Map();
  }

  private listenersAt(address: string | undefined): Listeners {
    const { former } = this;
    return former !== undefined && former.address === address ? former.listeners : this.listeners;
  }

  /** The ports on which the process listens, in the order in which it began to. */
  get ports(): number[] {
    return [...this.listeners.keys()].filter((port) => typeof port === "number");
  }

  get listenerCount(): number {
    return this.listeners.size;
  }

  listens(port: number): boolean {
    return this.listeners.has(port);
  }

  unlisten(port: number | string, address?: string): void {
    const listeners = this.listenersAt(address);
    listeners.delete(port);
    for (const [connection, own] of this.unaccepted) if (connection.localPort === port && own === listeners) connection.reset();
  }

  connect(peer: NodeId, port: number, end: SocketEnd, localPort = this.freePort(), route?: Destination): Connection {
    const connection = new Connection(this, peer, port, localPort, this.network.draw());
    if (route?.isLost) this.lost.add(keyOf(peer, connection.number));
    this.outgoing.set(localPort, connection);
    connection.end = end;
    this.connections.set(keyOf(peer, connection.number), connection);
    connection.connect(route?.isPinned ? route.address : undefined);
    return connection;
  }

  /** From now on nothing arrives that the chosen connections send, because one of their addresses is gone. */
  loseConnections(isChosen: (connection: Connection) => boolean): void {
    for (const [key, connection] of this.connections) if (isChosen(connection)) this.lost.add(key);
  }

  send(to: NodeId, segment: Segment): void {
    if (this.lost.size > 0 && this.lost.has(keyOf(to, segment.c))) return;
    if (segment.kind === "reset" && !this.progress.isStopped) {
      const mark = this.progress.mark();
      if (this.resets[0]?.mark.handler !== mark.handler) this.resets = [];
      this.resets.push({ to, segment, mark });
    }
    this.network.send(to, segment);
  }

  receive(from: NodeId, segment: Segment): void {
    const known = this.connections.get(keyOf(from, -segment.c));
    if (segment.kind !== "connect") {
      if (known !== undefined) {
        known.receive(segment);
        this.wake(known);
      } else if (segment.kind === "data" || segment.kind === "end" || segment.kind === "accept")
        this.send(from, { kind: "reset", type: "reset", c: -segment.c });
      return;
    }
    if (known !== undefined) {
      // A repeated `connect`: the `accept` was lost.
      this.send(from, { kind: "accept", type: "accept", c: -segment.c });
      return;
    }
    const isForwarded = !this.listeners.has(segment.port) && this.forwarded.includes(segment.port as number);
    const [port = segment.port] = isForwarded ? this.listeners.keys() : [];
    const listeners = this.listenersAt(segment.address);
    const admission = this.admit(from, segment.local, port, listeners.get(port));
    if (admission === "drop") return;
    if (admission === "refuse") {
      this.send(from, { kind: "reset", type: "refused", c: -segment.c, refused: true });
      return;
    }
    const connection = new Connection(this, from, segment.local, port as number, -segment.c);
    this.connections.set(keyOf(from, connection.number), connection);
    connection.opened();
    this.send(from, { kind: "accept", type: "accept", c: -segment.c });
    this.unaccepted.set(connection, listeners);
    this.wake(connection);
  }

  private admit(peer: NodeId, peerPort: number, port: number | string, listener: Acceptor | undefined): Admission {
    if (listener === undefined) return "refuse";
    let waiting = 0;
    for (const { localPort } of this.unaccepted.keys()) if (localPort === port) waiting++;
    return listener.admit?.(peer, peerPort, waiting) ?? "accept";
  }

  wake(connection: Connection): void {
    if (this.progress.isStopped) {
      this.pending.add(connection);
      return;
    }
    this.pending.delete(connection);
    const listeners = this.unaccepted.get(connection);
    if (this.unaccepted.delete(connection)) listeners!.get(connection.localPort)?.accept(connection);
    connection.notify();
  }

  /** The connection with the oldest pending event for the process; with `about`, only the one that this segment came on. */
  nextPending(about?: { readonly from: NodeId; readonly segment: Segment }): Connection | undefined {
    for (const one of this.pending)
      if (about === undefined || (one.peer === about.from && one.number === -about.segment.c)) return one;
    return undefined;
  }

  /** Takes back what a killed process never reached, and returns what must be sent in its place. */
  withdraw(): () => void {
    for (const connection of this.connections.values()) connection.withdraw();
    const unsent = this.resets.filter(({ mark }) => this.progress.isAhead(mark));
    return () => {
      for (const { to, segment } of unsent) this.send(to, segment);
    };
  }

  /** The process is gone, and the kernel closes its sockets. */
  closeAll(): void {
    this.listeners.clear();
    this.former = undefined;
    for (const connection of [...this.connections.values()]) {
      if (connection.outlivesProcess || connection.isOfThread) continue;
      if (this.unaccepted.has(connection)) connection.reset();
      else connection.close();
    }
    this.unaccepted.clear();
    for (const connection of this.pending) if (!connection.isOfThread) this.pending.delete(connection);
  }

  /**
   * Breaks the connections with a peer and returns their number. This end gets a reset; so does the peer if `notifiesPeer` is
   * set. Of the data in `inTransit`, a part may still arrive, which `onCut` is told.
   */
  breakWith(
    peer: NodeId,
    notifiesPeer: boolean,
    inTransit: readonly Segment[] = [],
    onCut?: (bytes: number, of: number) => void,
  ): number {
    const broken = [...this.connections.values()].filter((connection) => connection.peer === peer);
    for (const connection of broken) {
      if (notifiesPeer) this.send(peer, { kind: "reset", type: "reset", c: connection.number });
      const cut = connection.receivePart(inTransit.filter(({ c }) => c === -connection.number));
      if (cut !== undefined) onCut?.(cut.bytes, cut.of);
      connection.receive({ kind: "reset", type: "reset", c: -connection.number });
      this.wake(connection);
    }
    return broken.length;
  }

  forget(connection: Connection): void {
    this.connections.delete(keyOf(connection.peer, connection.number));
    if (this.outgoing.get(connection.localPort) === connection) this.outgoing.delete(connection.localPort);
  }

  /** Returns the connections of its programs that their peers have forgotten. `own` is this machine. See `Connection.failsAtMs`. */
  halfOpen(own: NodeId, stackOf: (peer: NodeId) => TcpStack | undefined): { peer: NodeId; failsAtMs: number }[] {
    return [...this.connections].flatMap(([key, connection]) => {
      const { peer, number } = connection;
      const isForgotten = stackOf(peer)?.connections.has(keyOf(own, -number)) === false;
      const failsAtMs = isForgotten ? connection.failsAtMs(this.lost.has(key)) : undefined;
      return failsAtMs === undefined ? [] : { peer, failsAtMs };
    });
  }

  get pendingCount(): number {
    return this.pending.size;
  }

  get open(): number {
    return this.connections.size;
  }
}

function keyOf(peer: NodeId, number: number): string {
  return `${peer} ${number}`;
}
