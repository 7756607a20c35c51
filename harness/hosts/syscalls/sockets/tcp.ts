/** TCP sockets, on the machine's simulated TCP. See tcp(7). */

import type { NodeId } from "../../../protocol.ts";
import { packetBytes } from "../../machine/network/connection.ts";
import type { Connection, SocketEnd } from "../../machine/network/tcp.ts";
import { timeoutsOf } from "../../machine/network/timeouts.ts";
import { type Endpoint, loopback } from "../../machine/network/udp.ts";
import type { Process } from "../../machine/process.ts";
import { POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from "../abi/files.ts";
import {
  AF_UNSPEC,
  IPPROTO_TCP,
  MSG_PEEK,
  SO_KEEPALIVE,
  SO_LINGER,
  SO_RCVBUF,
  SO_SNDBUF,
  SOCK_STREAM,
  SOL_SOCKET,
  TCP_CLOSE,
  TCP_CLOSE_WAIT,
  TCP_ESTABLISHED,
  TCP_FIN_WAIT2,
  TCP_KEEPCNT,
  TCP_KEEPIDLE,
  TCP_KEEPINTVL,
  TCP_LISTEN,
  TCP_SYN_SENT,
  TCP_SYNCNT,
  TCP_USER_TIMEOUT,
} from "../abi/sockets.ts";
import { type ErrorName, fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { decodeLocal, decodeRemote, encodeEndpoint, isIpv6, isOnLoopback, sourceFor, unboundEndpoint } from "./addresses.ts";
import { optionKey, type Received, Socket } from "./socket.ts";
import { TcpInput } from "./tcp-input.ts";
import { type PortUser, type Route, TcpPorts } from "./tcp-ports.ts";

/** With this many unread bytes, further ones stay in the connection, whose window then closes. */
const defaultMaxUnreadBytes = 256 * 1024;
/** A writer is woken only when this much fits, so that its data is not cut into small segments. */
const defaultMinRoomBytes = 64 * 1024;
/** Smaller buffers would cost many messages. */
const minBufferBytes = 64 * 1024;
/** Linux begins with a send buffer of about this size. On one in `odds` connections, no write without blocking takes more. */
const shortWrites = { odds: 8, bytes: 32 * packetBytes } as const;
const defaultIdleSeconds = 7_200;
/** struct tcp_info: its size, and the offsets of the fields that have a value. */
const infoLayout = { bytes: 232, rto: 8, sendMss: 16, receiveMss: 20, unacked: 24, sacked: 28, rtt: 68, window: 80 } as const;

/** The sockets whose connection may change without telling them. A part of the kernel. */
class PolledSockets {
  readonly sockets = new Set<TcpSocket>();

  constructor(kernel: Kernel) {
    kernel.pollers.add(() => {
      for (const socket of this.sockets) socket.poll();
    });
  }
}

export class TcpSocket extends Socket implements SocketEnd, PortUser {
  local: Endpoint;
  /** The node at the other end of its latest connection, and the process that ran there when that began. */
  remote: { readonly node: NodeId; readonly process?: Pick<Process, "isDead"> | undefined } | undefined;
  private readonly ports: TcpPorts;
  private readonly polled: Set<TcpSocket>;
  private readonly input: TcpInput;
  private state: "new" | "listening" | "connecting" | "connected" | "failed" = "new";
  /** What the program has passed to `bind`. */
  private bound: Endpoint;
  private peer: Endpoint | undefined;
  private connection: Connection | undefined;
  private readonly unaccepted: TcpSocket[] = [];
  private backlog = 0;
  /** Whether `connect` has yet to return how it ended. */
  private isConnectPending = false;
  private waitsForRoom = false;
  private hasPeerEnded = false;
  private isReadShut = false;
  private isWriteShut = false;
  private maxUnreadBytes = defaultMaxUnreadBytes;
  private minRoomBytes = defaultMinRoomBytes;
  private maxWriteBytes = Number.POSITIVE_INFINITY;

  constructor(kernel: Kernel, family: number) {
    super(kernel, family, SOCK_STREAM);
    this.ports = kernel.part(TcpPorts);
    this.polled = kernel.part(PolledSockets).sockets;
    this.input = new TcpInput(kernel, () => this.notify(POLLIN));
    this.bound = unboundEndpoint(this);
    this.local = this.bound;
  }

  // Its state

  override get isReadable(): boolean {
    if (this.state === "listening") return this.unaccepted.length > 0;
    return this.input.unread.length > 0 || this.hasEnded || this.state === "new";
  }
  override get isWritable(): boolean {
    if (this.state !== "connected") return this.state === "failed" || this.state === "new";
    return this.connection!.state === "closed" || this.connection!.room >= this.minRoomBytes || this.isWriteShut;
  }
  get hasFailed(): boolean {
    return this.state === "failed";
  }
  private get hasEnded(): boolean {
    return this.isReadShut || this.state === "failed";
  }
  override get isConnected(): boolean {
    this.noticeReset();
    return this.state === "connected" && !(this.hasPeerEnded && this.isWriteShut);
  }
  override get isListening(): boolean {
    return this.state === "listening";
  }
  override get events(): number {
    this.noticeReset();
    const { state } = this;
    let events = this.isWritable ? POLLOUT : 0;
    if (this.isReadable && state !== "new") events |= POLLIN;
    if (this.error !== undefined) events |= POLLERR;
    if (this.hasEnded) events |= POLLRDHUP;
    if (state === "new" || state === "failed" || (this.isReadShut && this.isWriteShut)) events |= POLLHUP;
    return events;
  }
  override get writableBytes(): number {
    // Once the peer has ended, a reset comes without an event.
    const isOpen = this.state === "connected" && !this.isWriteShut && !this.hasPeerEnded && this.connection!.state === "open";
    return isOpen ? Math.min(this.connection!.room, this.maxWriteBytes) : 0;
  }
  override get unreadBytes(): number {
    return this.isListening ? fail("EINVAL") : this.input.unread.length;
  }
  override get unsentBytes(): number {
    if (this.isListening) fail("EINVAL");
    return this.connection?.state === "open" ? this.connection.bufferedBytes : 0;
  }
  override peekAll(max: number): Buffer | undefined {
    const { unread } = this.input;
    return unread.length > 0 && unread.length <= max && !this.hasEnded ? unread.peek(unread.length) : undefined;
  }
  get localAddress(): Buffer {
    return encodeEndpoint(this.local, this.family);
  }
  override get peerAddress(): Buffer | undefined {
    return this.peer && encodeEndpoint(this.peer, this.family);
  }
  get backlogRoom(): number {
    return this.backlog + 1 - this.unaccepted.length;
  }

  /** TCP_LISTEN and so on. */
  get linuxState(): number {
    if (this.state === "listening") return TCP_LISTEN;
    if (this.state === "connecting") return TCP_SYN_SENT;
    if (!this.isConnected) return TCP_CLOSE;
    if (this.hasPeerEnded) return TCP_CLOSE_WAIT;
    return this.isWriteShut ? TCP_FIN_WAIT2 : TCP_ESTABLISHED;
  }

  /** struct tcp_info. For a listener, two fields have the length and the limit of its queue. */
  describe(): Buffer {
    const info = Buffer.alloc(infoLayout.bytes);
    info[0] = this.linuxState;
    if (this.isListening) {
      info.writeUInt32LE(this.unaccepted.length, infoLayout.unacked);
      info.writeUInt32LE(this.backlog, infoLayout.sacked);
      return info;
    }
    info.writeUInt32LE(200_000, infoLayout.rto);
    info.writeUInt32LE(packetBytes, infoLayout.sendMss);
    info.writeUInt32LE(packetBytes, infoLayout.receiveMss);
    info.writeUInt32LE(1_000, infoLayout.rtt);
    info.writeUInt32LE(10, infoLayout.window);
    return info;
  }

  // Listening

  bind(encoded: Buffer): void {
    const wanted = decodeLocal(this, encoded);
    if (this.local.port !== 0 || this.state !== "new") fail("EINVAL");
    if (this.ports.isTaken(this, wanted)) fail("EADDRINUSE");
    this.bound = wanted;
    this.takePort();
  }

  private takePort(): void {
    this.local = { address: this.bound.address, port: this.bound.port || this.ports.freePort() };
    this.ports.add(this);
  }

  override listen(backlog: number): void {
    this.backlog = backlog;
    if (this.state === "listening") return;
    if (this.state !== "new") fail("EINVAL");
    if (this.local.port === 0) this.takePort();
    if (this.ports.isTaken(this, this.local)) fail("EADDRINUSE");
    this.ports.listen(this);
    this.state = "listening";
    this.kernel.onListen();
  }

  takeConnection(connection: Connection, { from, to }: Route): void {
    const socket = new TcpSocket(this.kernel, this.family);
    socket.connection = connection;
    socket.bound = this.local;
    socket.local = { address: to, port: connection.localPort };
    socket.peer = { address: from, port: connection.port };
    socket.inheritOptions(this);
    this.ports.add(socket);
    connection.end = socket;
    socket.connected();
    this.unaccepted.push(socket);
    this.notify(POLLIN);
  }

  private inheritOptions(listener: TcpSocket): void {
    for (const [key, value] of listener.options) this.options.set(key, value);
  }

  override accept(): Socket {
    if (this.state !== "listening") fail("EINVAL");
    return this.unaccepted.shift() ?? fail("EAGAIN");
  }

  private stopListening(): void {
    for (const socket of this.unaccepted.splice(0)) {
      socket.connection!.reset();
      socket.close();
    }
    this.ports.unlisten(this);
  }

  // Connecting

  override connect(encoded: Buffer): void {
    if (encoded.readUInt16LE() === AF_UNSPEC) this.abort();
    else if (this.isConnectPending) this.finishConnect();
    else this.beginConnect(encoded);
  }

  private beginConnect(encoded: Buffer): never {
    if (this.state !== "new") fail("EISCONN");
    const { local } = this;
    const { host } = this.kernel;
    const peer = decodeRemote(this, encoded);
    const destination = host.route(isIpv6(peer.address) ? loopback : peer.address, peer.port) ?? fail("EHOSTUNREACH");
    const { node } = destination;
    const address = sourceFor(this.kernel, local.address, peer.address);
    if (local.port === 0) this.ports.remove(this);
    this.local = { address, port: local.port || this.ports.freePort() };
    this.peer = peer;
    this.remote = { node };
    this.state = "connecting";
    this.error = undefined;
    this.isConnectPending = true;
    if (node === host.id)
      this.ports.addRoute(this.local.port, {
        from: address,
        to: isOnLoopback(peer.address) ? peer.address : destination.address,
      });
    this.connection = host.tcp.connect(node, destination.port, this, this.local.port, destination);
    this.applyTimeouts();
    return fail("EINPROGRESS");
  }

  /** After a failure, the socket can connect again. */
  private finishConnect(): void {
    if (this.state === "connecting") fail("EALREADY");
    this.isConnectPending = false;
    if (this.isConnected) return;
    const error = this.takeError() ?? "ECONNABORTED";
    this.disconnect();
    fail(error);
  }

  /** Ends whatever the socket does, with a reset. */
  private abort(): void {
    if (this.state === "listening") this.stopListening();
    if (this.state === "connecting" || this.isConnected) this.error = "ECONNRESET";
    this.disconnect();
    this.notify();
  }

  private disconnect(): void {
    this.connection?.reset();
    this.connection = undefined;
    this.polled.delete(this);
    this.input.clear();
    this.state = "new";
    this.isConnectPending = false;
    this.waitsForRoom = false;
    this.hasPeerEnded = false;
    this.isReadShut = false;
    this.isWriteShut = false;
    if (this.bound.port === 0) this.ports.remove(this);
    this.local = this.bound;
  }

  // Sending and receiving

  send(bytes: Buffer): number {
    const { connection } = this;
    if (this.state === "connecting") fail("EAGAIN");
    this.reportError();
    if (this.state !== "connected" || this.isWriteShut || connection!.state === "closed") fail("EPIPE");
    const count = Math.min(bytes.length, connection!.room, this.isNonBlocking ? this.maxWriteBytes : bytes.length);
    if (count > 0) this.kernel.host.files.steps?.onSend();
    if (count > 0) connection!.write(bytes.subarray(0, count));
    this.afterSend(count < bytes.length);
    return count > 0 || bytes.length === 0 ? count : fail("EAGAIN");
  }

  /** A write that has sent something leaves the error for the next call. */
  override resumeWrite(hasWritten: boolean): void {
    if (hasWritten && (this.isWriteShut || this.connection?.state !== "open")) fail("EPIPE");
  }

  private afterSend(wasShort: boolean): void {
    if (wasShort || !this.isWritable) this.waitForRoom();
    // After a write that the seed has cut short, there is room at once.
    if (wasShort && this.isWritable) this.poll();
  }

  private waitForRoom(): void {
    this.waitsForRoom = true;
    this.polled.add(this);
  }

  receive(length: number, flags: number): Received {
    const { unread } = this.input;
    if (unread.length === 0 && !this.hasPeerEnded) {
      this.reportError();
      if (this.state === "new" || this.state === "listening") fail("ENOTCONN");
      if (!this.hasEnded) fail("EAGAIN");
    }
    const bytes = (flags & MSG_PEEK) === 0 ? unread.take(length) : unread.peek(length);
    if (this.input.length < this.maxUnreadBytes) this.connection!.resume();
    return { bytes };
  }

  override takeError(): ErrorName | undefined {
    this.noticeReset();
    return super.takeError();
  }

  /** A connection reports no failure after the end of its stream. */
  private noticeReset(): void {
    const failure = this.connection?.failure;
    if (this.state !== "connected" || !this.hasPeerEnded || failure === undefined) return;
    this.state = "failed";
    if (!this.isWriteShut) this.error = failure;
  }

  /** Whether a reset may come that the connection does not report. */
  private get mayBeReset(): boolean {
    return this.hasPeerEnded;
  }

  /** Tells those who wait what the connection does not report: room to write, and a reset after the end of its stream. */
  poll(): void {
    if (this.waitsForRoom && this.isWritable) {
      this.waitsForRoom = false;
      this.notify(POLLOUT);
    }
    const { mayBeReset } = this;
    const isReset = mayBeReset && this.connection!.failure !== undefined;
    if (isReset) this.notify();
    if (isReset || (!this.waitsForRoom && !mayBeReset)) this.polled.delete(this);
  }

  private applyTimeouts(): void {
    if (this.connection === undefined) return;
    this.connection.timeouts = timeoutsOf({
      userTimeoutMs: this.option(IPPROTO_TCP, TCP_USER_TIMEOUT),
      connectRetries: this.option(IPPROTO_TCP, TCP_SYNCNT),
      idleMs: this.idleMs,
      probeIntervalMs: 1_000 * this.option(IPPROTO_TCP, TCP_KEEPINTVL),
      probes: this.option(IPPROTO_TCP, TCP_KEEPCNT),
    });
  }

  /** The silence after which keep-alive probes the peer. */
  private get idleMs(): number {
    return 1_000 * (this.option(IPPROTO_TCP, TCP_KEEPIDLE) || defaultIdleSeconds);
  }

  override applyOptions(): void {
    this.applyTimeouts();
    if (this.state !== "connected") return;
    const connection = this.connection!;
    connection.keepAlive(this.option(SOL_SOCKET, SO_KEEPALIVE) === 0 ? undefined : this.idleMs);
    const receiveBytes = this.bufferBytes(SO_RCVBUF);
    if (receiveBytes !== undefined) {
      // Half of it is here, and half in the connection.
      this.maxUnreadBytes = Math.max(receiveBytes, minBufferBytes) / 2;
      connection.limitReceiving(this.maxUnreadBytes);
    }
    const sendBytes = this.bufferBytes(SO_SNDBUF);
    if (sendBytes === undefined) return;
    const limit = Math.max(sendBytes, minBufferBytes);
    connection.limitSending(limit);
    this.minRoomBytes = Math.min(defaultMinRoomBytes, Math.floor(limit / 3));
    if (!this.isWritable) this.waitForRoom();
    this.refresh();
  }

  // The end

  override shutdown(reading: boolean, writing: boolean): void {
    if (this.state === "listening" || this.state === "connecting") {
      if (reading || this.state === "connecting") this.abort();
      return;
    }
    if (!this.isConnected) fail("ENOTCONN");
    this.isConnectPending = false;
    if (reading) this.input.flush();
    this.isReadShut ||= reading;
    this.isWriteShut ||= writing;
    if (writing) this.connection!.finish();
    if (this.isReadShut && this.isWriteShut) this.refuseData();
    this.notify();
  }

  private refuseData(): void {
    this.connection!.refusesData = true;
  }

  override close(): void {
    const lingering = this.options.get(optionKey(SOL_SOCKET, SO_LINGER));
    const isAborted = lingering?.length === 8 && lingering.readInt32LE() !== 0 && lingering.readInt32LE(4) === 0;
    if (this.input.length > 0 || isAborted) this.connection?.reset();
    else this.connection?.close();
    if (this.state === "listening") this.stopListening();
    this.input.clear();
    this.polled.delete(this);
    this.ports.remove(this);
  }

  // What the connection reports

  connected(): void {
    const { peer } = this.connection!;
    this.remote = { node: peer, process: this.kernel.host.life?.processOf(peer) };
    this.state = "connected";
    this.configureConnection();
    this.notify();
  }

  private configureConnection(): void {
    this.applyOptions();
    if (this.kernel.choose(shortWrites.odds) === 1) this.maxWriteBytes = shortWrites.bytes;
  }

  data(bytes: Buffer): void {
    // A packet on loopback has 64 KiB.
    this.input.add(bytes, this.connection!.peer !== this.kernel.host.id && !this.isReadShut);
    if (this.input.length >= this.maxUnreadBytes) this.pause(this.connection!);
  }

  private pause(connection: Connection): void {
    connection.pauseUntilFailure();
  }

  ended(): void {
    this.input.flush();
    this.hasPeerEnded = true;
    this.isReadShut = true;
    if (this.mayBeReset) this.polled.add(this);
    this.notify();
  }

  failed(code: Parameters<SocketEnd["failed"]>[0]): void {
    this.input.flush();
    this.state = "failed";
    this.error = code;
    this.notify();
  }

  /** A write never exceeds the connection's room. */
  drained(): void {}
}
