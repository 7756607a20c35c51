/**
 * TCP between simulated machines, over messages that may be delayed, lost or cut off. Bytes arrive complete and in
 * order, or the connection breaks. Loss shows as delay, and a cut link as silence and then ETIMEDOUT. A machine resets
 * connections that it does not know.
 */

import type { NodeId } from "../protocol.ts";
import type { EventLoop, Task } from "./loop.ts";
import { nameTraffic } from "./telling/traffic.ts";

/**
 * A TCP segment. `c` identifies the connection: a number that the client drew, negated from server to client. `n`
 * numbers the data and `end` segments of one direction from 0. `ack` counts those received from the other direction.
 * `type` is the name in reports and searches; for data it describes the payload ("POST /notes").
 */
export type Segment = { readonly type: string; readonly c: number } & (
  | { readonly kind: "connect"; readonly port: number; readonly local: number }
  | { readonly kind: "accept" }
  | { readonly kind: "data"; readonly n: number; readonly bytes: string; readonly ack: number }
  | { readonly kind: "end"; readonly n: number; readonly ack: number }
  | { readonly kind: "ack"; readonly ack: number }
  | { readonly kind: "reset"; readonly refused?: true }
);

/** What a socket does when something happens to its connection. */
export interface SocketEnd {
  connected(): void;
  data(bytes: Buffer): void;
  ended(): void;
  /** The connection is gone. */
  failed(code: "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT", during: "connect" | "read"): void;
  /** What was sent has arrived: there is room for more. */
  drained(): void;
}

export interface Acceptor {
  accept(connection: Connection): void;
}

export interface Network {
  send(to: NodeId, segment: Segment): void;
  /** An integer in 1..2^31-1. */
  draw(): number;
}

/** How long a side retransmits before it gives up, in ms. Linux takes minutes, but a run lasts only seconds. */
export const defaultTimeoutMs = 5_000;
const firstRetryMs = 200;
const connectRetryMs = 1_000;
/** How long an acknowledgement waits for data to piggyback on. */
const ackDelayMs = 40;
/** The number of unacknowledged bytes at which the writer has to wait. */
const bufferBytes = 256 * 1024;
const mostBytes = 64 * 1024;
/** What fits into one Ethernet packet. More may reach the program in pieces. */
const packetBytes = 1_448;

interface SentSegment {
  readonly segment: Segment;
  readonly atMs: number;
  readonly bytes: number;
}

export class Connection {
  readonly peer: NodeId;
  readonly port: number;
  readonly localPort: number;
  /** The value of `c` in the segments that this side sends. */
  readonly number: number;
  end: SocketEnd | undefined;
  state: "connecting" | "open" | "closed" = "connecting";
  /** True once an HTTP response has upgraded the connection to WebSocket. */
  isUpgraded = false;
  private readonly stack: TcpStack;
  private nextOut = 0;
  private nextIn = 0;
  private readonly unacknowledged: SentSegment[] = [];
  private unacknowledgedBytes = 0;
  /** Segments that arrived out of order. */
  private readonly early = new Map<number, Segment>();
  private retry: Task | undefined;
  private retryMs = firstRetryMs;
  private waitingSinceMs = 0;
  private ackTask: Task | undefined;
  private probe: Task | undefined;
  private heardMs = 0;
  private hasEnded = false;
  private peerEnded = false;

  constructor(stack: TcpStack, peer: NodeId, port: number, localPort: number, number: number) {
    this.stack = stack;
    this.peer = peer;
    this.port = port;
    this.localPort = localPort;
    this.number = number;
  }

  /** False when the writer should wait for `drained`. */
  write(bytes: Buffer): boolean {
    if (this.state === "closed" || this.hasEnded) return true;
    this.stack.writes++;
    for (let at = 0; at < bytes.length; at += mostBytes) {
      const part = bytes.subarray(at, at + mostBytes);
      this.transmit(
        {
          kind: "data",
          type: nameTraffic(part, this),
          c: this.number,
          n: this.nextOut++,
          bytes: part.toString("latin1"),
          ack: this.nextIn,
        },
        part.length,
      );
    }
    return this.unacknowledgedBytes < bufferBytes;
  }

  /** TCP keep-alive: probes the peer with an empty segment after `afterMs` of silence. Undefined turns it off. */
  keepAlive(afterMs: number | undefined): void {
    this.probe?.cancel();
    if (afterMs === undefined || this.state === "closed") return;
    const check = (): void => {
      if (this.hasEnded) return;
      const left = this.heardMs + afterMs - this.stack.now();
      const isDue = left < 1;
      if (isDue && this.unacknowledged.length === 0)
        this.transmit({ kind: "data", type: "keep-alive", c: this.number, n: this.nextOut++, bytes: "", ack: this.nextIn }, 0);
      this.probe = this.stack.loop.after(isDue ? afterMs : left, check);
    };
    this.probe = this.stack.loop.after(afterMs, check);
  }

  /** Nothing more will be written. */
  finish(): void {
    if (this.state === "closed" || this.hasEnded) return;
    this.hasEnded = true;
    this.transmit({ kind: "end", type: "end", c: this.number, n: this.nextOut++, ack: this.nextIn }, 0);
  }

  /** The program has closed its socket: the rest is sent, and what still arrives is answered with a reset. */
  close(): void {
    if (this.state === "connecting") this.forget();
    this.end = undefined;
    this.finish();
    this.maybeForget();
  }

  reset(): void {
    if (this.state === "closed") return;
    this.stack.send(this.peer, { kind: "reset", type: "reset", c: this.number });
    this.forget();
  }

  connect(): void {
    this.transmit({ kind: "connect", type: "connect", c: this.number, port: this.port, local: this.localPort }, 0);
  }

  opened(): void {
    this.state = "open";
  }

  receive(segment: Segment): void {
    this.heardMs = this.stack.now();
    // Data may overtake the answer to `connect`.
    if (this.state === "connecting" && segment.kind !== "reset" && segment.kind !== "connect") this.onAccepted();
    switch (segment.kind) {
      case "reset":
        this.fail(segment.refused === true ? "ECONNREFUSED" : "ECONNRESET");
        return;
      case "ack":
        this.onAcknowledged(segment.ack);
        return;
      case "data":
      case "end":
        this.onAcknowledged(segment.ack);
        this.onSegment(segment);
    }
  }

  private onAccepted(): void {
    this.unacknowledged.length = 0;
    this.stopRetrying();
    this.state = "open";
    this.end?.connected();
  }

  private onSegment(segment: Segment & { readonly n: number }): void {
    if (this.end === undefined && segment.kind === "data" && segment.bytes !== "" && segment.n >= this.nextIn) {
      this.reset();
      return;
    }
    this.acknowledgeSoon();
    if (segment.n < this.nextIn) return;
    this.early.set(segment.n, segment);
    const parts: Buffer[] = [];
    let ends = false;
    for (let next = this.early.get(this.nextIn); next !== undefined; next = this.early.get(this.nextIn)) {
      this.early.delete(this.nextIn++);
      if (next.kind === "data") {
        if (next.bytes !== "") parts.push(Buffer.from(next.bytes, "latin1"));
        this.isUpgraded ||= next.type === "101";
      } else ends = true;
    }
    if (parts.length > 0) this.handOver(parts.length === 1 ? parts[0]! : Buffer.concat(parts));
    if (!ends) return;
    this.peerEnded = true;
    this.end?.ended();
    this.maybeForget();
  }

  /**
   * Delivers bytes, sometimes split in two. A program that treats each `data` event as one message then fails, as on a
   * real network.
   */
  private handOver(bytes: Buffer): void {
    const packets = Math.ceil(bytes.length / packetBytes);
    const cut = packets > 1 ? (this.stack.draw() % packets) * packetBytes : 0;
    if (cut > 0) this.end?.data(bytes.subarray(0, cut));
    this.end?.data(cut > 0 ? bytes.subarray(cut) : bytes);
  }

  private acknowledgeSoon(): void {
    this.ackTask ??= this.stack.loop.after(ackDelayMs, () => {
      this.ackTask = undefined;
      if (this.state !== "closed") this.stack.send(this.peer, { kind: "ack", type: "ack", c: this.number, ack: this.nextIn });
    });
  }

  private transmit(segment: Segment, bytes: number): void {
    // It carries the acknowledgement that was due.
    this.ackTask?.cancel();
    this.ackTask = undefined;
    const now = this.stack.now();
    if (this.unacknowledged.length === 0) {
      this.waitingSinceMs = now;
      this.retryMs = segment.kind === "connect" ? connectRetryMs : firstRetryMs;
    }
    this.unacknowledged.push({ segment, atMs: now, bytes });
    this.unacknowledgedBytes += bytes;
    this.stack.send(this.peer, segment);
    this.retry ??= this.stack.loop.after(this.retryMs, () => this.retryNow());
  }

  private onAcknowledged(count: number): void {
    const { unacknowledged } = this;
    let done = 0;
    let bytes = 0;
    while (done < unacknowledged.length && numberOf(unacknowledged[done]!.segment) < count)
      bytes += unacknowledged[done++]!.bytes;
    if (done === 0) return;
    unacknowledged.splice(0, done);
    const wasFull = this.unacknowledgedBytes >= bufferBytes;
    this.unacknowledgedBytes -= bytes;
    this.retryMs = firstRetryMs;
    this.waitingSinceMs = this.stack.now();
    if (wasFull && this.unacknowledgedBytes < bufferBytes) this.end?.drained();
    this.maybeForget();
  }

  private retryNow(): void {
    this.retry = undefined;
    const first = this.unacknowledged[0];
    if (first === undefined || this.state === "closed") return;
    const now = this.stack.now();
    if (now - this.waitingSinceMs >= this.stack.timeoutMs) {
      this.fail("ETIMEDOUT");
      return;
    }
    // The timer may have been set for an older segment that has since been acknowledged.
    const waited = now - Math.max(first.atMs, this.waitingSinceMs);
    if (waited + 0.001 < this.retryMs) {
      this.retry = this.stack.loop.after(this.retryMs - waited, () => this.retryNow());
      return;
    }
    for (const { segment } of this.unacknowledged) this.stack.send(this.peer, segment);
    this.retryMs *= 2;
    const left = this.waitingSinceMs + this.stack.timeoutMs - now;
    this.retry = this.stack.loop.after(Math.min(this.retryMs, left), () => this.retryNow());
  }

  private fail(code: "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT"): void {
    const { end, state } = this;
    this.forget();
    end?.failed(code, state === "connecting" ? "connect" : "read");
  }

  private maybeForget(): void {
    if (this.end !== undefined || !this.hasEnded || this.unacknowledged.length > 0 || !this.peerEnded) return;
    // Without the last acknowledgement the peer would send its end again, and get a reset.
    if (this.ackTask !== undefined) this.stack.send(this.peer, { kind: "ack", type: "ack", c: this.number, ack: this.nextIn });
    this.forget();
  }

  private stopRetrying(): void {
    this.retry?.cancel();
    this.retry = undefined;
  }

  private forget(): void {
    this.state = "closed";
    this.end = undefined;
    this.stopRetrying();
    this.probe?.cancel();
    this.ackTask?.cancel();
    this.ackTask = undefined;
    this.unacknowledged.length = 0;
    this.early.clear();
    this.stack.forget(this);
  }
}

function numberOf(segment: Segment): number {
  return segment.kind === "data" || segment.kind === "end" ? segment.n : -1;
}

/** A machine's TCP stack. It survives the end of a process, but not a crash of the machine. */
export class TcpStack {
  readonly loop: EventLoop;
  readonly now: () => number;
  readonly timeoutMs: number;
  /** How often programs have written to a connection. */
  writes = 0;
  private readonly network: Network;
  private readonly listeners = new Map<number | string, Acceptor>();
  private readonly connections = new Map<string, Connection>();
  private nextPort = 40_000;

  constructor(network: Network, loop: EventLoop, now: () => number, timeoutMs = defaultTimeoutMs) {
    this.network = network;
    this.loop = loop;
    this.now = now;
    this.timeoutMs = timeoutMs;
  }

  draw(): number {
    return this.network.draw();
  }

  freePort(): number {
    return this.nextPort++;
  }

  /** False when the port is taken. */
  listen(port: number | string, listener: Acceptor): boolean {
    if (this.listeners.has(port)) return false;
    this.listeners.set(port, listener);
    return true;
  }

  unlisten(port: number | string): void {
    this.listeners.delete(port);
  }

  connect(peer: NodeId, port: number, end: SocketEnd): Connection {
    const connection = new Connection(this, peer, port, this.freePort(), this.network.draw());
    connection.end = end;
    this.connections.set(keyOf(peer, connection.number), connection);
    connection.connect();
    return connection;
  }

  send(to: NodeId, segment: Segment): void {
    this.network.send(to, segment);
  }

  receive(from: NodeId, segment: Segment): void {
    const known = this.connections.get(keyOf(from, -segment.c));
    if (segment.kind !== "connect") {
      if (known !== undefined) known.receive(segment);
      else if (segment.kind === "data" || segment.kind === "end" || segment.kind === "accept")
        this.send(from, { kind: "reset", type: "reset", c: -segment.c });
      return;
    }
    if (known !== undefined) {
      // A repeated `connect`: the `accept` was lost.
      this.send(from, { kind: "accept", type: "accept", c: -segment.c });
      return;
    }
    const listener = this.listeners.get(segment.port);
    if (listener === undefined) {
      this.send(from, { kind: "reset", type: "refused", c: -segment.c, refused: true });
      return;
    }
    const connection = new Connection(this, from, segment.local, segment.port, -segment.c);
    this.connections.set(keyOf(from, connection.number), connection);
    connection.opened();
    this.send(from, { kind: "accept", type: "accept", c: -segment.c });
    listener.accept(connection);
  }

  /** The process is gone, and its sockets with it: every peer gets a reset. */
  closeAll(): void {
    this.listeners.clear();
    for (const connection of [...this.connections.values()]) connection.reset();
  }

  /**
   * Breaks the connections with a peer and returns their number. This end gets a reset; so does the peer if `notifiesPeer` is
   * set.
   */
  breakWith(peer: NodeId, notifiesPeer: boolean): number {
    const broken = [...this.connections.values()].filter((connection) => connection.peer === peer);
    for (const connection of broken) {
      if (notifiesPeer) this.send(peer, { kind: "reset", type: "reset", c: connection.number });
      connection.receive({ kind: "reset", type: "reset", c: -connection.number });
    }
    return broken.length;
  }

  forget(connection: Connection): void {
    this.connections.delete(keyOf(connection.peer, connection.number));
  }

  get open(): number {
    return this.connections.size;
  }
}

function keyOf(peer: NodeId, number: number): string {
  return `${peer} ${number}`;
}
