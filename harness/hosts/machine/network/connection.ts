/**
 * One end of a TCP connection, as the kernel holds it: with a buffer for each direction, so that it works while the process does not.
 *
 * The network may delay, lose, duplicate and reorder segments, and the peer may have lost its state. So nothing is asserted about a segment
 * that arrives. The assertions are about what this end sends.
 */

import type { NodeId } from "../../../protocol.ts";
import { assertInvariant } from "../../../sim/core/assert.ts";
import type { EventLoop, Task } from "../loop.ts";
import type { CallPosition, Progress } from "../progress.ts";
import type { Segment } from "./segment.ts";
import { defaultTimeouts, maxRetryMs, type Timeouts } from "./timeouts.ts";
import { nameTraffic } from "./traffic.ts";

export type Failure = "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT" | "EPIPE";

/** What a socket does when something happens to its connection. Called only while the process runs. */
export interface SocketEnd {
  connected(): void;
  data(bytes: Buffer): void;
  ended(): void;
  /** The connection is gone. */
  failed(code: Failure, during: "connect" | "read" | "write"): void;
  /** The kernel has taken the rest of a write that did not fit. */
  drained(): void;
}

/** Sees the data of the connections that a machine has accepted, and the timeouts of all that its program has open. */
export interface TrafficWatcher {
  onRequest(from: NodeId): void;
  onResponse(to: NodeId): void;
  /** `linuxTimeoutMs`: how long Linux would have waited. */
  onTimeout(peer: NodeId, linuxTimeoutMs: number): void;
}

/** What a connection needs of its machine's TCP stack. */
export interface Stack {
  /** No further keep-alive probe is planned before this time, in ms. A long wait without faults sets it, to save events. */
  readonly quietUntilMs: number;
  readonly loop: EventLoop;
  readonly now: () => number;
  readonly timeoutMs: number;
  readonly progress: Progress;
  writes: number;
  responses: number;
  draw(): number;
  send(to: NodeId, segment: Segment): void;
  /** Calls `connection.notify` as soon as the process runs. */
  wake(connection: Connection): void;
  forget(connection: Connection): void;
  readonly watcher?: TrafficWatcher | undefined;
}

const keepAliveType = "keep-alive";
const firstRetryMs = 200;
/** The event loop runs a task that is due within a microsecond at once, so a timer that sets itself again must wait for longer than that. */
const minRetryMs = 0.002;
const connectRetryMs = 1_000;
/** The longest time between two probes of a reader that has stopped. */
const lastProbeMs = 3_200;
/** How long an acknowledgement waits for data to piggyback on. */
const ackDelayMs = 40;
/** Linux sizes both buffers as it goes. Together they hold about 3 MiB for a reader that has stopped. */
const sendBufferBytes = 2 * 2 ** 20;
export const receiveBufferBytes = 2 ** 20;
/** While this many segments are unacknowledged, further writes wait and are joined. */
const maxInFlight = 512;
/** The most bytes of a segment, and of a read. */
const maxBytes = 64 * 1024;
/** What fits into one Ethernet packet. More may reach the program in pieces. */
export const packetBytes = 1_448;

/** Bytes that the kernel has taken from the process, or without them the end of the stream. */
interface Written {
  readonly bytes: string | undefined;
  readonly mark: CallPosition;
}

interface Sent {
  readonly segment: Segment;
  readonly atMs: number;
  /** Absent for a probe, which is the kernel's own. */
  readonly mark: CallPosition | undefined;
}

export class Connection {
  readonly peer: NodeId;
  readonly port: number;
  readonly localPort: number;
  /** The value of `c` in the segments that this side sends. */
  readonly number: number;
  end: SocketEnd | undefined;
  state: "connecting" | "open" | "closed" = "connecting";
  /** Why it broke. The program hears of it when it next reads or writes. */
  failure: Failure | undefined;
  /** True once an HTTP response has upgraded the connection to WebSocket. */
  isUpgraded = false;
  /** Set if it stays open when the process ends, as a browser keeps that of a beacon. */
  outlivesProcess = false;
  /** Whether one of the machine's `Threads` has opened it, and will close it. */
  isOfThread = false;
  /** Set once the program has shut down both directions. Further data then breaks the connection. */
  refusesData = false;
  /** The `timeoutMs` of the stack shortens each. */
  timeouts: Timeouts = defaultTimeouts;
  private readonly stack: Stack;
  /** Whether the program has closed its socket, or has ended. */
  private isOrphan = false;
  /** Whether the program has yet to hear how its `connect` ended. */
  private isConnectPending = false;
  private wasOpen = false;

  /** The part of a write that did not fit. It is in the memory of the process, and is lost with it. */
  private rest: Buffer | undefined;
  private readonly unsent: Written[] = [];
  private readonly unacknowledged: Sent[] = [];
  /** The bytes of `unsent` and `unacknowledged`. */
  bufferedBytes = 0;
  private sendLimit = sendBufferBytes;
  /** How many unread bytes each side holds. */
  private window = receiveBufferBytes;
  private peerWindow = receiveBufferBytes;
  private sentBytes = 0;
  private peerReadBytes = 0;
  private nextOut = 0;
  private hasEnded = false;
  private retry: Task | undefined;
  private retryMs = firstRetryMs;
  private waitingSinceMs = 0;
  private windowProbe: Task | undefined;
  private windowProbeMs = firstRetryMs;
  private probe: Task | undefined;
  /** Keep-alive probes the peer after this much silence. */
  private idleMs: number | undefined;

  private nextIn = 0;
  /** Segments that arrived out of order. */
  private readonly early = new Map<number, Segment>();
  private readonly unread: string[] = [];
  private isReading = true;
  private resumesAtFailure = false;
  private readBytes = 0;
  /** What the peer was last told. */
  private readonly told = { ack: 0, read: 0 };
  private ackTask: Task | undefined;
  private heardMs = 0;
  private peerEnded = false;
  private hasReadEnd = false;
  /** The `n` of a reset that has overtaken data. */
  private resetAt: number | undefined;

  constructor(stack: Stack, peer: NodeId, port: number, localPort: number, number: number) {
    this.stack = stack;
    this.peer = peer;
    this.port = port;
    this.localPort = localPort;
    this.number = number;
  }

  private get isAccepted(): boolean {
    return this.number < 0;
  }

  // What the process calls

  /** Whether the process waits for something here, which keeps it alive. */
  get isAwaited(): boolean {
    return this.isConnectPending || this.rest !== undefined || (this.isReading && !this.hasReadEnd);
  }

  /** The number that the next segment of data gets. */
  get nextSegment(): number {
    return this.nextOut;
  }

  /** How many bytes `write` can take without leaving a rest. */
  get room(): number {
    return this.rest === undefined ? Math.max(0, this.sendLimit - this.bufferedBytes) : 0;
  }

  /** `address`: given if the peer may have two. */
  connect(address?: string): void {
    this.isConnectPending = true;
    const segment = { kind: "connect", type: "connect", c: this.number, port: this.port, local: this.localPort } as const;
    this.transmit(address === undefined ? segment : { ...segment, address }, this.stack.progress.mark());
  }

  /** False when the send buffer is full, and the writer should wait for `drained`. */
  write(bytes: Buffer): boolean {
    if (this.state === "closed" || this.hasEnded) return true;
    this.stack.writes++;
    if (this.isAccepted) this.stack.responses++;
    if (this.isAccepted) this.stack.watcher?.onResponse(this.peer);
    this.rest = this.rest === undefined ? bytes : Buffer.concat([this.rest, bytes]);
    return this.takeRest();
  }

  /** Makes `room` smaller, as SO_SNDBUF does. */
  limitSending(bytes: number): void {
    this.sendLimit = Math.min(bytes, sendBufferBytes);
  }

  /** Makes the window smaller, as SO_RCVBUF does. */
  limitReceiving(bytes: number): void {
    const window = Math.min(bytes, receiveBufferBytes);
    if (window === this.window) return;
    this.window = window;
    this.acknowledge();
  }

  /** Leaves what arrives in the receive buffer. When that is full, the peer stops sending. */
  pause(): void {
    this.isReading = false;
  }

  /** Like `pause`, for a socket that must learn of a failure at once. It then gets the remaining data, and the failure. */
  pauseUntilFailure(): void {
    this.isReading = this.failure !== undefined;
    this.resumesAtFailure = true;
  }

  resume(): void {
    if (this.isReading) return;
    this.isReading = true;
    if (this.unread.length > 0 || this.peerEnded || this.failure !== undefined)
      this.stack.loop.after(0, () => this.stack.wake(this));
  }

  /** TCP keep-alive: probes the peer with an empty segment after `afterMs` of silence. Undefined turns it off. */
  keepAlive(afterMs: number | undefined): void {
    this.probe?.cancel();
    this.idleMs = afterMs;
    if (afterMs === undefined || this.state === "closed") return;
    const check = (): void => {
      if (this.hasEnded) return;
      const left = this.heardMs + afterMs - this.stack.now();
      const isDue = left < 1;
      if (isDue) this.sendProbe(keepAliveType);
      this.probe = this.stack.loop.after(Math.max(isDue ? afterMs : left, this.stack.quietUntilMs - this.stack.now()), check);
    };
    this.probe = this.stack.loop.after(afterMs, check);
  }

  /** Nothing more will be written. */
  finish(): void {
    if (this.state === "closed" || this.hasEnded) return;
    this.hasEnded = true;
    this.unsent.push({ bytes: undefined, mark: this.stack.progress.mark() });
    this.sendMore();
  }

  /**
   * The program has closed its socket, or has ended. The kernel delivers what it has taken and then the end, unless unread data is left: that,
   * and any that still arrives, gets a reset.
   */
  close(): void {
    this.end = undefined;
    this.rest = undefined;
    this.isOrphan = true;
    if (this.state === "connecting") this.forget();
    else if (this.unread.length > 0) this.reset();
    this.finish();
    this.maybeForget();
  }

  reset(): void {
    this.end = undefined;
    if (this.state === "closed") return;
    this.sendReset();
    this.forget();
  }

  private sendReset(): void {
    this.stack.send(this.peer, { kind: "reset", type: "reset", c: this.number, n: this.nextOut });
  }

  /** Takes back the writes that a killed process never reached. */
  withdraw(): void {
    const { unsent, unacknowledged, stack } = this;
    while (unsent.length > 0 && stack.progress.isAhead(unsent.at(-1)!.mark)) {
      this.bufferedBytes -= unsent.pop()!.bytes?.length ?? 0;
      this.hasEnded = false;
    }
    while (unacknowledged.length > 0 && this.isHeld(unacknowledged.at(-1)!)) {
      const { segment } = unacknowledged.pop()!;
      this.bufferedBytes -= bytesIn(segment);
      this.sentBytes -= bytesIn(segment);
      this.nextOut = Math.max(0, numberOf(segment));
      this.hasEnded = false;
    }
    if (this.state === "closed") return;
    let queuedBytes = 0;
    for (const { bytes } of unsent) queuedBytes += bytes?.length ?? 0;
    for (const { segment } of unacknowledged) queuedBytes += bytesIn(segment);
    assertInvariant(queuedBytes === this.bufferedBytes, "a send buffer counts exactly its unsent and unacknowledged bytes");
  }

  /** Tells the process what has happened since it last ran. */
  notify(): void {
    if (this.state === "connecting") return;
    if (this.isConnectPending) {
      this.isConnectPending = false;
      if (this.wasOpen) this.end?.connected();
      else this.report("connect");
    }
    this.sendMore();
    // Waking the writer for every few bytes would cut its data into crumbs.
    const hasRoom = this.state === "open" && sendBufferBytes - this.bufferedBytes >= maxBytes;
    if (this.rest !== undefined && hasRoom && this.takeRest()) this.end?.drained();
    if (this.resumesAtFailure && this.failure !== undefined) this.isReading = true;
    while (this.end !== undefined && this.isReading && this.unread.length > 0) this.read();
    if (this.isReading && this.unread.length === 0 && !this.hasReadEnd) {
      this.hasReadEnd = this.peerEnded;
      if (this.peerEnded) this.end?.ended();
      else this.report("read");
    }
    if (this.rest !== undefined) this.report("write");
  }

  private report(during: "connect" | "read" | "write"): void {
    const { end, failure } = this;
    if (failure === undefined) return;
    this.end = undefined;
    this.rest = undefined;
    end?.failed(failure, during);
  }

  /**
   * Delivers bytes, sometimes split in two. A program that treats each `data` event as one message then fails, as on a
   * real network.
   */
  private read(): void {
    const { unread } = this;
    let count = 1;
    for (let size = unread[0]!.length; count < unread.length && size + unread[count]!.length <= maxBytes; count++)
      size += unread[count]!.length;
    const bytes = Buffer.from(unread.splice(0, count).join(""), "latin1");
    this.readBytes += bytes.length;
    if (this.readBytes - this.told.read >= this.window / 4) this.acknowledge();
    const packets = Math.ceil(bytes.length / packetBytes);
    const cut = packets > 1 ? (this.stack.draw() % packets) * packetBytes : 0;
    if (cut > 0) this.end?.data(bytes.subarray(0, cut));
    this.end?.data(cut > 0 ? bytes.subarray(cut) : bytes);
  }

  // Sending

  /** Copies as much of `rest` into the send buffer as fits. True if that is all of it. */
  private takeRest(): boolean {
    let rest = this.rest!;
    while (rest.length > 0 && this.bufferedBytes < sendBufferBytes) {
      const bytes = rest.toString("latin1", 0, Math.min(maxBytes, sendBufferBytes - this.bufferedBytes));
      rest = rest.subarray(bytes.length);
      this.bufferedBytes += bytes.length;
      this.unsent.push({ bytes, mark: this.stack.progress.mark() });
      this.sendMore();
    }
    this.rest = rest.length === 0 ? undefined : rest;
    return rest.length === 0;
  }

  /** Sends what the peer has room for. */
  private sendMore(): void {
    const { unsent, number: c, stack } = this;
    while (unsent.length > 0 && this.unacknowledged.length < maxInFlight && !stack.progress.isAhead(unsent[0]!.mark)) {
      let { bytes, mark } = unsent[0]!;
      if (bytes === undefined) {
        unsent.shift();
        this.transmit({ kind: "end", type: "end", c, n: this.nextOut++, ack: this.nextIn }, mark);
        return;
      }
      if (this.sentBytes - this.peerReadBytes >= this.peerWindow) {
        this.probeWindow();
        return;
      }
      let count = 1;
      for (let next = unsent[1]; next?.bytes !== undefined; next = unsent[++count]) {
        if (bytes.length + next.bytes.length > maxBytes || stack.progress.isAhead(next.mark)) break;
        bytes += next.bytes;
        mark = next.mark;
      }
      unsent.splice(0, count);
      this.sentBytes += bytes.length;
      this.windowProbeMs = firstRetryMs;
      const type = nameTraffic(bytes, this);
      const segment = { kind: "data", type, c, n: this.nextOut++, bytes, ack: this.nextIn } as const;
      const wantsAck = this.sendLimit < sendBufferBytes && this.bufferedBytes >= this.sendLimit / 2;
      this.transmit(wantsAck ? { ...segment, wantsAck } : segment, mark);
    }
  }

  /** Asks a full peer again and again whether it has room, as its word may be lost. A peer that responds is waited for forever. */
  private probeWindow(): void {
    this.windowProbe ??= this.stack.loop.after(this.windowProbeMs, () => {
      this.windowProbe = undefined;
      this.windowProbeMs = Math.min(lastProbeMs, 2 * this.windowProbeMs);
      if (this.unsent.length > 0) this.sendProbe("window probe");
      this.sendMore();
    });
  }

  private sendProbe(type: string): void {
    if (this.unacknowledged.length === 0)
      this.transmit({ kind: "data", type, c: this.number, n: this.nextOut++, bytes: "", ack: this.nextIn }, undefined);
  }

  private transmit(segment: Segment, mark: CallPosition | undefined): void {
    assertInvariant(this.state !== "closed", "a closed connection sends no data");
    const previous = this.unacknowledged.at(-1);
    const isNext = previous === undefined || numberOf(segment) === numberOf(previous.segment) + 1;
    assertInvariant(isNext, "the segments of a connection are numbered in the order of sending");
    // It carries the acknowledgement that was due.
    this.ackTask?.cancel();
    this.ackTask = undefined;
    this.told.ack = this.nextIn;
    const now = this.stack.now();
    if (this.unacknowledged.length === 0) {
      this.waitingSinceMs = now;
      this.retryMs = segment.kind === "connect" ? connectRetryMs : firstRetryMs;
    }
    this.unacknowledged.push({ segment, atMs: now, mark });
    this.stack.send(this.peer, segment);
    if (this.retry === undefined) this.retryAfter(this.retryMs);
  }

  private isHeld({ mark }: Sent): boolean {
    return mark !== undefined && this.stack.progress.isAhead(mark);
  }

  private onAcknowledged(count: number): void {
    const { unacknowledged } = this;
    let done = 0;
    while (done < unacknowledged.length && numberOf(unacknowledged[done]!.segment) < count)
      this.bufferedBytes -= bytesIn(unacknowledged[done++]!.segment);
    if (done === 0) return;
    assertInvariant(this.bufferedBytes >= 0, "no more bytes are acknowledged than were sent");
    unacknowledged.splice(0, done);
    this.retryMs = firstRetryMs;
    this.waitingSinceMs = this.stack.now();
  }

  private retryAfter(ms: number): void {
    const task = this.stack.loop.after(Math.max(ms, minRetryMs), () => {
      // A process that stopped in the middle of a handler may have kept this timer from being set. The peer is not to blame for that time.
      const lateMs = this.stack.now() - task.dueMs;
      if (lateMs > 1) this.waitingSinceMs = Math.min(this.stack.now(), this.waitingSinceMs + lateMs);
      this.retryNow();
    });
    this.retry = task;
  }

  /**
   * Returns when the kernel will find out that the peer has forgotten the connection, in ms, which is infinite if it never will.
   * It is undefined if no program has the connection. `isLost`: the peer's address is gone, so that nothing answers with a reset.
   */
  failsAtMs(isLost: boolean): number | undefined {
    if (this.state === "closed" || this.isOrphan) return undefined;
    if (this.unacknowledged.length > 0) return isLost ? this.waitingSinceMs + this.timeoutMs : this.retry?.dueMs;
    if (this.idleMs === undefined || this.hasEnded) return Number.POSITIVE_INFINITY;
    const probeMs = Math.max(this.probe?.dueMs ?? 0, this.heardMs + this.idleMs);
    return probeMs + (isLost ? Math.min(this.stack.timeoutMs, this.timeouts.keepAliveMs) : 0);
  }

  /** How long Linux would wait for the acknowledgement that is due. */
  private get linuxTimeoutMs(): number {
    if (this.state === "connecting") return this.timeouts.connectMs;
    return this.unacknowledged.at(-1)?.segment.type === keepAliveType ? this.timeouts.keepAliveMs : this.timeouts.dataMs;
  }

  private get timeoutMs(): number {
    return Math.min(this.stack.timeoutMs, this.linuxTimeoutMs);
  }

  private retryNow(): void {
    this.retry = undefined;
    const first = this.unacknowledged[0];
    if (first === undefined || this.state === "closed") return;
    const now = this.stack.now();
    if (this.isHeld(first)) this.waitingSinceMs = now;
    if (now - this.waitingSinceMs >= this.timeoutMs) {
      if (!this.isOrphan) this.stack.watcher?.onTimeout(this.peer, this.linuxTimeoutMs);
      this.fail("ETIMEDOUT");
      return;
    }
    // The timer may have been set for an older segment that has since been acknowledged.
    const waited = now - Math.max(first.atMs, this.waitingSinceMs);
    if (waited + 0.001 < this.retryMs) {
      this.retryAfter(this.retryMs - waited);
      return;
    }
    for (const sent of this.unacknowledged) if (!this.isHeld(sent)) this.stack.send(this.peer, sent.segment);
    this.retryMs = Math.min(2 * this.retryMs, maxRetryMs);
    this.retryAfter(Math.min(this.retryMs, this.waitingSinceMs + this.timeoutMs - now));
  }

  // Receiving

  opened(): void {
    this.state = "open";
    this.wasOpen = true;
  }

  /** Takes a segment into the kernel. The process hears of it through `notify`. */
  receive(segment: Segment): void {
    this.heardMs = this.stack.now();
    if (segment.kind === "reset") {
      this.onReset(segment.refused === true, segment.n);
      return;
    }
    // Data may overtake the response to `connect`.
    if (this.state === "connecting") {
      this.unacknowledged.length = 0;
      this.stopRetrying();
      this.opened();
    }
    if (segment.kind === "connect" || segment.kind === "accept" || segment.kind === "datagram") return;
    this.onAcknowledged(segment.ack);
    if (segment.kind === "ack") {
      this.peerReadBytes = Math.max(this.peerReadBytes, segment.read ?? 0);
      this.peerWindow = segment.window ?? receiveBufferBytes;
    } else this.onSegment(segment);
    this.sendMore();
    this.maybeForget();
  }

  /**
   * The connection is about to break with these segments in transit. In half of the cases their first bytes still arrive, as a proxy may
   * have forwarded any part of them. Returns how many, or undefined if none did.
   */
  receivePart(inTransit: readonly Segment[]): { readonly bytes: number; readonly of: number } | undefined {
    const segments = new Map([...this.early, ...inTransit.map((segment) => [numberOf(segment), segment] as const)]);
    let bytes = "";
    for (let n = this.nextIn, next = segments.get(n); next?.kind === "data"; next = segments.get(++n)) bytes += next.bytes;
    if (this.state !== "open" || this.isOrphan || bytes.length < 2 || this.stack.draw() % 2 === 0) return undefined;
    const count = 1 + (this.stack.draw() % (bytes.length - 1));
    this.unread.push(bytes.slice(0, count));
    return { bytes: count, of: bytes.length };
  }

  /** A reset follows the data that was sent before it. If that is lost, nobody sends it again. */
  private onReset(isRefusal: boolean, n = 0): void {
    if (isRefusal) this.broke("ECONNREFUSED");
    else if (n <= this.nextIn) this.broke(this.peerEnded ? "EPIPE" : "ECONNRESET");
    else if (this.resetAt === undefined) {
      this.resetAt = n;
      this.stack.loop.after(firstRetryMs, () => this.fail("ECONNRESET"));
    }
  }

  private onSegment(segment: Segment & { readonly n: number }): void {
    if ((this.isOrphan || this.refusesData) && bytesIn(segment) > 0 && segment.n >= this.nextIn) {
      this.sendReset();
      this.broke("ECONNRESET");
      return;
    }
    this.ackTask ??= this.stack.loop.after(ackDelayMs, () => this.acknowledge());
    if (segment.n < this.nextIn) return;
    if (this.isAccepted && bytesIn(segment) > 0) this.stack.watcher?.onRequest(this.peer);
    this.early.set(segment.n, segment);
    for (let next = this.early.get(this.nextIn); next !== undefined; next = this.early.get(this.nextIn)) {
      this.early.delete(this.nextIn++);
      if (next.kind === "data") {
        if (next.bytes !== "") this.unread.push(next.bytes);
        this.isUpgraded ||= next.type === "101";
      } else this.peerEnded = true;
    }
    if (this.resetAt !== undefined) this.onReset(false, this.resetAt);
    else if (this.nextIn - this.told.ack >= maxInFlight / 2 || "wantsAck" in segment) this.acknowledge();
  }

  private acknowledge(): void {
    this.ackTask?.cancel();
    this.ackTask = undefined;
    if (this.state === "closed" || this.resetAt !== undefined) return;
    this.told.ack = this.nextIn;
    this.told.read = this.readBytes;
    const segment = { kind: "ack", type: "ack", c: this.number, ...this.told } as const;
    this.stack.send(this.peer, this.window < receiveBufferBytes ? { ...segment, window: this.window } : segment);
  }

  // The end

  private broke(code: Failure): void {
    if (this.state === "closed") return;
    this.failure = code;
    this.forget();
  }

  private fail(code: Failure): void {
    this.broke(code);
    this.stack.wake(this);
  }

  private maybeForget(): void {
    const isSent = this.hasEnded && this.unsent.length === 0 && this.unacknowledged.length === 0;
    if (this.state === "closed" || !this.isOrphan || !isSent || !this.peerEnded) return;
    // Without the last acknowledgement the peer would send its end again, and get a reset.
    if (this.ackTask !== undefined) this.acknowledge();
    this.forget();
  }

  private stopRetrying(): void {
    this.retry?.cancel();
    this.retry = undefined;
  }

  private forget(): void {
    this.state = "closed";
    this.stopRetrying();
    for (const task of [this.probe, this.windowProbe, this.ackTask]) task?.cancel();
    this.ackTask = undefined;
    this.unsent.length = 0;
    this.unacknowledged.length = 0;
    this.early.clear();
    this.stack.forget(this);
  }
}

function numberOf(segment: Segment): number {
  return segment.kind === "data" || segment.kind === "end" ? segment.n : -1;
}

function bytesIn(segment: Segment): number {
  return segment.kind === "data" ? segment.bytes.length : 0;
}
