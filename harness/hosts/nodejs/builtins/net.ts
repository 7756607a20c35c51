/**
 * Implements node:net on the simulated network. Its sockets are Node's real streams, and carry their bytes over the connections
 * of tcp.ts.
 */

import net from "node:net";
import { Duplex } from "node:stream";
import { systemErrors } from "../../machine/linux-numbers.ts";
import type { SocketEnd } from "../../machine/network/connection.ts";
import type { Connection } from "../../machine/network/tcp.ts";
import type { Timeouts } from "../../machine/network/timeouts.ts";
import { isMutated } from "../acts.ts";
import { type AppProcess, currentProcess, type Tap } from "../app-process.ts";
import { noteFailure, noteOpener } from "../diagnostics/socket-errors.ts";
import { countWrite } from "../diagnostics/write-limits.ts";
import { findRoute } from "../network/route.ts";
import { asRequest } from "../request-context.ts";
import { checkDuration, checkFunction, checkSignal, withCode } from "./arguments.ts";
import { callable, like, ownOnDemand, standingFor, withLazy } from "./like.ts";
import { noteClosed, noteOpened } from "./parsers.ts";
import { refuse } from "./refused.ts";

/**
 * Node reports a reset or a close in a later turn of its event loop, so the promises that earlier data has settled run first. A tick that
 * a microtask queues waits for all other microtasks.
 */
function afterMicrotasks(run: () => void): void {
  queueMicrotask(() => process.nextTick(run));
}

const loopback = "127.0.0.1";
const numbers = new Map([...systemErrors].map(([errno, [code]]) => [code, errno]));

/** An error as a system call of a socket gives it: "connect ECONNREFUSED 10.0.0.1:3000". */
export function socketError(code: string, syscall: string, address?: string, port?: number | string): Error {
  const where = address === undefined ? "" : ` ${address}:${port}`;
  return Object.assign(new Error(`${syscall} ${code}${where}`), {
    errno: numbers.get(code) ?? -1,
    code,
    syscall,
    ...(address === undefined ? {} : { address, port }),
  });
}

export function unknownHost(host: string): Error {
  return Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), {
    errno: -3008,
    code: "ENOTFOUND",
    syscall: "getaddrinfo",
    hostname: host,
  });
}

function unreachableHost(address: string, port: number): Error {
  const fields = { errno: -113, code: "EHOSTUNREACH", syscall: "connect", address, port };
  return Object.assign(new Error(`connect EHOSTUNREACH ${address}:${port}`), fields);
}

/** An option of `connect` that only the simulation's own clients have. It stands for the socket options that Node.js cannot set. */
export const kernelTimeouts = Symbol("timeouts");

interface Options {
  readonly [kernelTimeouts]?: Timeouts;
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly localPort?: number;
  readonly allowHalfOpen?: boolean;
  readonly timeout?: number;
  readonly signal?: AbortSignal;
  readonly highWaterMark?: number;
  readonly noDelay?: boolean;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly pauseOnConnect?: boolean;
  readonly exclusive?: boolean;
  readonly onread?: { readonly buffer: Uint8Array | (() => Uint8Array); callback(count: number, buffer: Uint8Array): unknown };
  readonly lookup?: unknown;
}
type Listener = (...args: unknown[]) => void;
type Done = (error?: Error | null) => void;

/** Node's own reading of (port, host, listener), (path, listener) and (options, listener). */
export const readArguments = (net as unknown as { readonly _normalizeArgs: (args: unknown[]) => [Options, Listener | null] })
  ._normalizeArgs;

interface ServerParts {
  _connections: number;
  _handle: object | null;
  _emitCloseIfDrained?(): void;
  maxConnections?: number;
  allowHalfOpen?: boolean;
  pauseOnConnect?: boolean;
  keepAlive?: boolean;
  /** In seconds. */
  keepAliveInitialDelay?: number;
  emit(event: string, ...args: unknown[]): boolean;
  once(event: string, listener: Listener): unknown;
}

export interface NetModule {
  readonly module: Record<string, unknown>;
  /** `listen` of every server, also those of node:http. */
  listen(this: unknown, ...args: unknown[]): unknown;
  connect(...args: unknown[]): Duplex;
}

/** The process of a socket, an agent or a response. It is hidden, as programs print those. */
export const owner = Symbol("process");

// Programs add their own members to a socket, such as `idle` or `send`, so ours have symbols as keys. `Socket.call(this)` could not copy
// private fields.
const kConnection = Symbol("connection");
const kTap = Symbol("tap");
const kWaiting = Symbol("waiting");
const kFull = Symbol("full");
const kIdle = Symbol("idle");
const kKeepAliveMs = Symbol("keepAliveMs");
const kIsReferenced = Symbol("isReferenced");
const kOnread = Symbol("onread");
const kUnread = Symbol("unread");
const kKeepsAlive = Symbol("keepsAlive");
const kSetAddresses = Symbol("setAddresses");
const kReceiver = Symbol("receiver");
const kCallOnread = Symbol("callOnread");
const kWatch = Symbol("watch");
const kAccept = Symbol("accept");
export const kPeerNode = Symbol("peerNode");
export const kHostName = Symbol("hostName");
export const kWritten = Symbol("written");
export const kSend = Symbol("send");
export const kTouch = Symbol("touch");

export class Socket extends Duplex {
  connecting = false;
  bytesRead = 0;
  timeout: number | undefined = undefined;
  remoteAddress: string | undefined = undefined;
  remotePort: number | undefined = undefined;
  remoteFamily: string | undefined = undefined;
  localAddress: string | undefined = undefined;
  localPort: number | undefined = undefined;
  server: unknown = null;
  /** The name that was given to `connect`. */
  declare readonly [kHostName]?: string;
  _server: ServerParts | null = null;
  private [kConnection]: Connection | undefined = undefined;
  private [kTap]: Tap | undefined = undefined;
  protected [kWritten] = 0;
  /** What waits for the connection. Each is called with an error if the socket is closed first. */
  private [kWaiting]: ((error?: Error) => void)[] = [];
  private [kFull]: Done | undefined = undefined;
  private [kIdle]: { cancel(): void } | undefined = undefined;
  private [kKeepAliveMs]: number | undefined = undefined;
  private [kIsReferenced] = true;
  private readonly [kOnread]: Options["onread"];
  private [kUnread]: Buffer | undefined = undefined;
  private readonly [kKeepsAlive] = (): boolean =>
    this[kConnection]?.isAwaited === true && (this[kIsReferenced] || this[kFull] !== undefined);

  declare private readonly [owner]: AppProcess;

  constructor(options: Options = {}, proc = currentProcess()!) {
    const mark = options.highWaterMark;
    super({
      allowHalfOpen: options.allowHalfOpen ?? false,
      // A socket's "close" event has an argument that a stream's lacks, so _destroy emits it.
      emitClose: false,
      autoDestroy: true,
      ...(mark === undefined ? {} : { readableHighWaterMark: mark, writableHighWaterMark: mark }),
      ...(options.signal === undefined ? {} : { signal: options.signal }),
    });
    Object.defineProperty(this, owner, { value: proc });
    this.setKeepAlive(options.keepAlive, options.keepAliveInitialDelay);
    this[kOnread] = options.onread;
    if (this[kOnread]) this.on("resume", () => this[kCallOnread](Buffer.alloc(0)));
    noteOpened(this);
  }

  /** The node at the other end, from the call of `connect` on. */
  get [kPeerNode](): string | undefined {
    return this[kConnection]?.peer;
  }
  get localFamily(): string | undefined {
    return this.remoteFamily;
  }
  get _connecting(): boolean {
    return this.connecting;
  }
  get pending(): boolean {
    return this[kConnection] === undefined || this.connecting;
  }
  get readyState(): string {
    if (this.connecting) return "opening";
    if (this[kConnection] === undefined || this.destroyed) return "closed";
    if (this.readable && this.writable) return "open";
    return this.readable ? "readOnly" : this.writable ? "writeOnly" : "closed";
  }
  get bytesWritten(): number {
    return this[kWritten] + this.writableLength;
  }
  get _bytesDispatched(): number {
    return this[kWritten];
  }
  get bufferSize(): number {
    return this.writableLength;
  }

  connect(...args: unknown[]): this {
    const [options, listener] = Array.isArray(args[0]) ? (args[0] as [Options, Listener | null]) : readArguments(args);
    if (listener !== null) this.once("connect", listener);
    const name = options.host || "localhost";
    const port = Number(options.port);
    if (options.path) refuse(`a socket to the path ${options.path} is not simulated; connect to a port of localhost`);
    if (this[owner].dead) return this;
    if (this.destroyed) (this as unknown as { _undestroy(): void })._undestroy();
    this.connecting = true;
    noteOpener(this);
    Object.defineProperty(this, kHostName, { value: name, configurable: true });
    if (options.timeout) this.setTimeout(options.timeout);
    const destination = findRoute(this[owner], name, port);
    if (destination === undefined) {
      const isReleased = this[owner].host.isReleased?.(name) === true;
      this[owner].soon(() => {
        const error = isReleased ? unreachableHost(name, port) : unknownHost(name);
        if (isReleased) this[owner].failures?.onFailure({ what: "an address had become unreachable" }, error);
        else this[owner].failures?.onUnreachable(this[owner].host.resolve(name), error);
        if (!isReleased) this.emit("lookup", error, undefined, undefined, name);
        this.connecting = false;
        this.destroy(error);
      });
      return this;
    }
    const peer = destination.node;
    const address = name === "localhost" ? loopback : name.startsWith("127.") ? name : destination.address;
    this.remotePort = port;
    const end: SocketEnd = {
      connected: this[owner].inContext(() => {
        if (this.destroyed) return;
        this.connecting = false;
        this[owner].failures?.onConnect(this);
        this[kSetAddresses](peer, address, port, connection.localPort);
        this[kTouch]();
        connection.keepAlive(this[kKeepAliveMs]);
        // As in Node: a reused stream delivers nothing until it has been read once.
        if (!this.isPaused()) this.read(0);
        this.emit("connect");
        this.emit("ready");
        for (const go of this[kWaiting].splice(0)) go();
      }),
      ...this[kReceiver](address, port),
    };
    const connection = this[owner].host.tcp.connect(peer, destination.port, end, undefined, destination);
    this[kConnection] = connection;
    connection.timeouts = options[kernelTimeouts] ?? connection.timeouts;
    this[owner].failures?.onOpen(this, peer, false);
    this[kTap] = this[owner].host.instruments?.tap(this[owner], connection);
    this[owner].handles.add(this[kKeepsAlive]);
    if (net.isIP(name) === 0) process.nextTick(() => this.emit("lookup", null, address, 4, name));
    return this;
  }

  /** Attaches this socket to an incoming connection. `isDual`: the server listens for IPv6 too, and sees all addresses in that form. */
  [kAccept](connection: Connection, isDual: boolean): this {
    this[kConnection] = connection;
    this[owner].handles.add(this[kKeepsAlive]);
    const { peer } = connection;
    this[owner].failures?.onOpen(this, peer, true);
    this[kSetAddresses](
      peer,
      peer === this[owner].host.id ? loopback : this[owner].host.address(peer),
      connection.port,
      connection.localPort,
    );
    if (isDual) {
      this.remoteAddress = `::ffff:${this.remoteAddress}`;
      this.localAddress = `::ffff:${this.localAddress}`;
      this.remoteFamily = "IPv6";
    }
    connection.end = { connected: () => {}, ...this[kReceiver](this.remoteAddress!, connection.port) };
    return this;
  }

  private [kSetAddresses](peer: string, address: string, port: number, localPort: number): void {
    this.remoteAddress = address;
    this.remotePort = port;
    this.remoteFamily = "IPv4";
    this.localAddress = peer === this[owner].host.id ? address : this[owner].host.address(this[owner].host.id);
    this.localPort = localPort;
  }

  private [kReceiver](address: string, port: number) {
    const take = (bytes: Buffer): void => {
      this.bytesRead += bytes.length;
      this[owner].failures?.onData(this);
      this[kTouch]();
      if (this[kOnread]) this[kCallOnread](bytes);
      else if (!this.push(bytes)) this[kConnection]?.pause();
    };
    const takeDirectly = this[owner].inContext(take);
    const takeFor = this[owner].inContext((request: string | undefined, bytes: Buffer) => asRequest(request, () => take(bytes)));
    const end = (): void => {
      noteFailure(this[owner], this);
      if (!this.writableEnded) this[owner].failures?.onEnd(this);
      this.push(null);
      // As Node does: an end is noticed although nobody reads.
      if (this.readableLength === 0) this.read(0);
    };
    return {
      data: (bytes: Buffer) => {
        if (this[kTap] === undefined) takeDirectly(bytes);
        else this[kTap].receive(bytes, (request) => this.destroyed || takeFor(request, bytes));
      },
      ended: () => (this[kTap] === undefined ? end() : this[kTap].receive(Buffer.alloc(0), () => this.destroyed || end())),
      failed: (code: string, during: string) => {
        const refused = this.connecting;
        this.connecting = false;
        this[kConnection] = undefined;
        const error = refused ? socketError(code, "connect", address, port) : socketError(code, during);
        this[owner].failures?.onBreak(this, error);
        if (during === "read") afterMicrotasks(() => this.destroy(error));
        else this.destroy(error);
      },
      drained: () => {
        const full = this[kFull];
        this[kFull] = undefined;
        full?.();
      },
    };
  }

  /** With the option `onread`, data goes to its callback instead of the stream. The callback pauses the socket by returning false. */
  private [kCallOnread](bytes: Buffer): void {
    const { buffer: given, callback } = this[kOnread]!;
    let rest = this[kUnread] === undefined ? bytes : Buffer.concat([this[kUnread], bytes]);
    while (rest.length > 0 && !this.isPaused()) {
      const buffer = typeof given === "function" ? given() : given;
      const count = rest.copy(buffer);
      rest = rest.subarray(count);
      if (callback.call(this, count, buffer) === false) this.pause();
    }
    this[kUnread] = rest.length === 0 ? undefined : rest;
    if (this.isPaused()) this[kConnection]?.pause();
    else this._read();
  }

  override _read(): void {
    if (!this[owner].dead) this[kConnection]?.resume();
  }

  /** As in Node, a socket that has ended because its peer did fails a write with EPIPE. */
  override write(...args: unknown[]): boolean {
    countWrite(this[owner]);
    if (this.allowHalfOpen || !this.readableEnded || !this.writableEnded) return super.write(...(args as [string]));
    const error = Object.assign(new Error("This socket has been ended by the other party"), { code: "EPIPE" });
    this[owner].failures?.onBreak(this, error);
    const done = args.at(-1);
    if (typeof done === "function") process.nextTick(done, error);
    this.destroy(error);
    return false;
  }

  override _write(chunk: Buffer | string, encoding: BufferEncoding, done: Done): void {
    this[kSend]([typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk], done);
  }

  override _writev(chunks: { chunk: Buffer | string; encoding: BufferEncoding }[], done: Done): void {
    this[kSend](
      chunks.map(({ chunk, encoding }) => (typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk)),
      done,
    );
  }

  protected [kSend](chunks: Buffer[], done: Done): void {
    if (this.connecting) {
      this[kWaiting].push((error) => (error === undefined ? this[kSend](chunks, done) : done(error)));
      return;
    }
    if (this[kConnection] === undefined || this[kConnection].failure !== undefined || this[owner].dead) {
      const error = socketError(this[kConnection]?.failure ?? "EPIPE", "write");
      this[owner].failures?.onBreak(this, error);
      done(error);
      return;
    }
    const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    this[kTouch]();
    this[kWritten] += bytes.length;
    this[owner].failures?.onSend(this);
    // An HTTP response is mutated separately, as a "reply".
    const isResponse = this.server !== null && Reflect.get(this, "_httpMessage") != null;
    const [connection, tap] = [this[kConnection], this[kTap]];
    let hasRoom = true;
    const write = (): void => {
      hasRoom = (!isResponse && isMutated(this[owner], "send")) || connection.write(bytes);
    };
    if (tap === undefined) write();
    else tap.send(bytes, write);
    if (hasRoom) done();
    else this[kFull] = done;
  }

  override _final(done: Done): void {
    if (this.connecting) {
      this[kWaiting].push((error) => error === undefined && this._final(done));
      return;
    }
    if (!this[owner].dead) {
      this[kTap]?.flush();
      this[kConnection]?.finish();
    }
    done();
  }

  override _destroy(error: Error | null, done: Done): void {
    noteFailure(this[owner], this);
    this[owner].failures?.onClose(this, error);
    this.connecting = false;
    this[kIdle]?.cancel();
    const [connection, full] = [this[kConnection], this[kFull]];
    this[kConnection] = undefined;
    this[kFull] = undefined;
    const waiting = this[kWaiting].splice(0);
    this[owner].handles.delete(this[kKeepsAlive]);
    if (!this[owner].dead) {
      this[kTap]?.flush();
      connection?.close();
    }
    full?.(error);
    done(error);
    afterMicrotasks(() => {
      this.emit("close", error !== null);
      for (const fail of waiting)
        fail(withCode("ERR_SOCKET_CLOSED_BEFORE_CONNECTION", new Error("Socket closed before the connection was established")));
      noteClosed(this);
    });
    const server = this._server;
    if (server === null) return;
    this._server = null;
    server._connections--;
    server._emitCloseIfDrained?.();
  }

  protected [kTouch](): void {
    if (this.timeout !== undefined && this.timeout > 0) this[kWatch]();
  }

  private [kWatch](): void {
    this[kIdle]?.cancel();
    this[kIdle] = this[owner]
      .after(this.timeout ?? 0, () => {
        this[kIdle] = undefined;
        this[owner].failures?.onTimeout(this);
        this.emit("timeout");
      })
      .unref();
  }

  setTimeout(ms: number, listener?: Listener): this {
    if (this.destroyed) return this;
    checkDuration("msecs", ms);
    if (listener !== undefined) checkFunction("callback", listener);
    this.timeout = ms;
    this[kIdle]?.cancel();
    this[kIdle] = undefined;
    if (ms > 0) this[kWatch]();
    if (listener !== undefined) {
      if (ms > 0) this.once("timeout", listener);
      else this.removeListener("timeout", listener);
    }
    return this;
  }

  setNoDelay(): this {
    return this;
  }
  setKeepAlive(enable = false, delayMs = 0): this {
    // Linux counts it in seconds, and takes two hours where it is 0.
    this[kKeepAliveMs] = enable ? Math.floor(delayMs / 1_000) * 1_000 || 7_200_000 : undefined;
    if (!this.connecting && !this[owner].dead) this[kConnection]?.keepAlive(this[kKeepAliveMs]);
    return this;
  }
  ref(): this {
    this[kIsReferenced] = true;
    return this;
  }
  unref(): this {
    this[kIsReferenced] = false;
    return this;
  }
  address(): object {
    return this.localAddress === undefined ? {} : { address: this.localAddress, port: this.localPort, family: this.localFamily };
  }
  resetAndDestroy(): this {
    if (!this[owner].dead) this[kConnection]?.reset();
    this[kConnection] = undefined;
    return this.destroy();
  }
  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once("finish", () => this.destroy());
  }
}

function failToListen(proc: AppProcess, server: ServerParts, address: string, port: number): void {
  noteFailure(proc, server);
  process.nextTick(() => server.emit("error", socketError("EADDRINUSE", "listen", address, port)));
}

export function makeNet(proc: AppProcess): NetModule {
  const { host } = proc;
  const { tcp } = host;

  const sockets = ownOnDemand(Socket, () =>
    standingFor(
      Socket,
      class extends Socket {
        constructor(options?: Options) {
          super(options, proc);
        }
      },
    ),
  );
  const newSocket = (options: Options): Socket => new (sockets.current())(options, proc);

  const listen = function (this: unknown, ...args: unknown[]): unknown {
    const server = noteOpener(this as ServerParts & { _pipeName?: string; _unref?: boolean });
    const [options, listener] = readArguments(args);
    if (server._handle !== null)
      throw withCode("ERR_SERVER_ALREADY_LISTEN", new Error("Listen method has been called more than once without closing."));
    checkSignal(options.signal);
    // A listener that comes first is read as the port.
    const asked = typeof args[0] === "function" ? 0 : Number(options.port ?? 0);
    if (!options.path && !(Number.isInteger(asked) && asked >= 0 && asked < 65_536))
      throw withCode("ERR_SOCKET_BAD_PORT", new RangeError(`options.port should be >= 0 and < 65536. Received ${options.port}.`));
    if (listener !== null) server.once("listening", listener);
    if (options.path) refuse(`a server at the path ${options.path} is not simulated; let it listen on a port`);
    if (proc.dead) return server;
    const port = Number(options.port) || tcp.freePort();
    const accept = (connection: Connection): void => {
      if (server.maxConnections !== undefined && server._connections >= server.maxConnections) {
        connection.close();
        server.emit("drop", {
          remoteAddress: host.address(connection.peer),
          remotePort: connection.port,
          remoteFamily: "IPv4",
          localAddress: host.address(host.id),
          localPort: port,
          localFamily: "IPv4",
        });
        return;
      }
      const socket = newSocket({ allowHalfOpen: server.allowHalfOpen ?? false })[kAccept](
        connection,
        (options.host ?? "::") === "::",
      );
      socket.setKeepAlive(server.keepAlive, (server.keepAliveInitialDelay ?? 0) * 1_000);
      if (server.pauseOnConnect === true) {
        connection.pause();
        socket.pause();
      }
      socket.server = server;
      socket._server = server;
      server._connections++;
      server.emit("connection", socket);
    };
    const acceptAsSender = (one: Connection) => host.instruments!.asSender(one, () => accept(one));
    if (!tcp.listen(port, { accept: host.instruments === undefined ? accept : acceptAsSender })) {
      failToListen(proc, server, options.host ?? "::", port);
      return server;
    }
    options.signal?.addEventListener("abort", () => (this as net.Server).close(), { once: true });
    if (options.signal?.aborted === true) process.nextTick(() => (this as net.Server).close());
    host.log(`listens on port ${port}`, { kind: "listen", protocol: "tcp", port });
    proc.hasListened = true;
    // Node notes an `unref` before `listen` in this field.
    let isReferenced = server._unref !== true;
    const keepsAlive = (): boolean => isReferenced;
    proc.handles.add(keepsAlive);
    server._handle = {
      close(done?: () => void) {
        proc.handles.delete(keepsAlive);
        if (!proc.dead) tcp.unlisten(port);
        if (done !== undefined) process.nextTick(done);
      },
      getsockname(out: object) {
        Object.assign(out, { address: options.host ?? "::", port, family: options.host === undefined ? "IPv6" : "IPv4" });
        return 0;
      },
      ref() {
        isReferenced = true;
      },
      unref() {
        isReferenced = false;
      },
      hasRef: keepsAlive,
    };
    process.nextTick(() => {
      if (server._handle === null) return;
      server.emit("listening");
      proc.onListening(port);
    });
    return server;
  };

  class Server extends net.Server {
    override listen(...args: unknown[]): this {
      return listen.apply(this, args) as this;
    }
  }

  const connect = (...args: unknown[]): Socket => {
    const [options, listener] = readArguments(args);
    const socket = newSocket(options);
    return socket.connect([options, listener]);
  };
  const module = like(net, {
    Server: callable(standingFor(net.Server, Server)),
    connect,
    createConnection: connect,
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as Server,
  });
  const ownSocket = (): unknown => callable(sockets.own());
  return { module: withLazy(module, { Socket: ownSocket, Stream: ownSocket }), listen, connect };
}
