/**
 * node:tls and node:https. A connection to a Linux server is really encrypted, by ../tls/. Between simulated Node.js processes the bytes
 * travel as they are, every peer counts as trusted, and certificates are not read.
 */

import { EventEmitter } from "node:events";
import type fs from "node:fs";
import type http from "node:http";
import https from "node:https";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import type { AppProcess } from "../app-process.ts";
import { type ConnectOptions, Connector } from "../tls/connector.ts";
import { TlsSocket } from "../tls/socket.ts";
import type { HttpModule } from "./http.ts";
import { callable, like, withLazy } from "./like.ts";
import { kHostName, kPeerNode, type NetModule, Socket as NetSocket, readArguments, socketError } from "./net.ts";
import { endRun } from "./refused.ts";

type Listener = (...args: unknown[]) => void;
type Socket = Duplex & { readonly connecting?: boolean };

interface Options extends ConnectOptions {
  /** A connection that is open already, as after STARTTLS. */
  readonly socket?: Socket;
  readonly isServer?: boolean;
  /** In ms. */
  readonly timeout?: number;
}

const nothing = (): undefined => undefined;

/** What a TLSSocket has beyond a plain one. */
const ofTlsSocket = {
  encrypted: true,
  authorized: true,
  authorizationError: null,
  getProtocol: () => "TLSv1.3",
  getCipher: () => ({ name: "TLS_AES_256_GCM_SHA384", standardName: "TLS_AES_256_GCM_SHA384", version: "TLSv1.3" }),
  getPeerCertificate: () => ({}),
  getCertificate: () => ({}),
  getPeerX509Certificate: nothing,
  getSession: nothing,
  setSession: nothing,
  setServername: nothing,
  disableRenegotiation: nothing,
  isSessionReused: () => false,
};

const ofTlsServer = { addContext: nothing, setSecureContext: nothing, setTicketKeys: nothing };

/** No server here speaks HTTP/2, so a client that offers both gets HTTP/1.1. */
function secure<T extends object>(socket: T, { servername, ALPNProtocols: offered }: Options = {}): T {
  const alpnProtocol = Array.isArray(offered) && offered.includes("http/1.1") ? "http/1.1" : false;
  return Object.assign(socket, ofTlsSocket, { servername: servername ?? false, alpnProtocol });
}

function serveSecurely(server: EventEmitter): void {
  Object.assign(server, ofTlsServer);
  server.prependListener("connection", (socket: object) => secure(socket));
  server.on("connection", (socket: object) => server.emit("secureConnection", socket));
}

export interface TlsModule {
  readonly module: Record<string, unknown>;
  connect(...args: unknown[]): Socket;
  /** Whether a connection with these options is really encrypted. */
  encrypts(options: Options): boolean;
}

/**
 * An executable expects a real handshake. The exception is a server that calls an outside service: the role with that name in its `hosts`
 * stands in for it, and serves plain text.
 */
export function encrypts({ host }: AppProcess, { socket, servername, host: name, port }: Options): boolean {
  const hasRealTls = (peer: string | undefined, by: string | undefined): boolean =>
    peer !== undefined && host.hasRealTls?.(peer, host.isClient ? undefined : by) === true;
  if (socket == null) return hasRealTls(host.resolve(name || "localhost", Number(port)), name || "localhost");
  if (!(socket instanceof NetSocket)) return false;
  return hasRealTls(socket[kPeerNode], servername) && hasRealTls(socket[kPeerNode], socket[kHostName]);
}

/** Keeps a connection that has begun as a plain one from sending plain text to an executable. */
function checkPeerLater(proc: AppProcess, socket: Socket, options: Options = {}): void {
  if (!(socket instanceof NetSocket) || !socket.pending) return;
  const hadPeer = socket[kPeerNode] !== undefined;
  socket.prependOnceListener("connect", () => {
    if (!encrypts(proc, { ...options, socket })) return;
    // The executable had not started when the program called `connect`.
    if (hadPeer) socket.destroy(socketError("ECONNREFUSED", "connect", socket.remoteAddress, socket.remotePort));
    else
      endRun(
        proc,
        `${proc.host.id} began TLS on a socket before it connected that to ${socket[kPeerNode]}, which is not simulated; call \`connect\` first, or use \`tls.connect\` with a host and a port`,
      );
  });
}

export function makeTls(proc: AppProcess, net: NetModule, files: () => unknown): TlsModule {
  const PlainServer = net.module["Server"] as new (options?: object) => EventEmitter;
  const connector = new Connector(proc, files as () => typeof fs);

  const connectEncrypted = (options: Options): Socket => {
    const forPlain = { ...options, timeout: undefined, signal: undefined, onread: undefined };
    const socket = connector.connect(options, () => (options.socket ?? net.connect(forPlain)) as NetSocket, true);
    return options.timeout && options.socket == null ? socket.setTimeout(options.timeout) : socket;
  };

  const connect = (...args: unknown[]): Socket => {
    const [address, listener] = readArguments(args);
    const more = args.slice(1).find((one) => typeof one === "object") as Options | undefined;
    const options: Options = { ...address, ...more };
    const isEncrypted = encrypts(proc, options);
    const socket: Socket = isEncrypted ? connectEncrypted(options) : secure(options.socket ?? net.connect(options), options);
    if (listener !== null) socket.once("secureConnect", listener);
    if (isEncrypted) return socket;
    checkPeerLater(proc, socket, options);
    const shake = (): void =>
      process.nextTick(() => {
        for (const event of ["secure", "secureConnect"]) if (!socket.destroyed) socket.emit(event);
      });
    if (socket.connecting === true || options.socket === undefined) socket.once("connect", shake);
    else shake();
    return socket;
  };

  class Server extends PlainServer {
    constructor(options?: object | Listener, listener = options) {
      super(typeof options === "object" ? options : {});
      serveSecurely(this);
      if (typeof listener === "function") this.on("secureConnection", listener as Listener);
    }
  }

  const module = like(tls, {
    connect,
    Server: callable(Server),
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as Server,
    createSecureContext: (options?: Options) => connector.createSecureContext(options),
    // The peer of a plain connection has an empty certificate.
    checkServerIdentity: (name: string, certificate?: tls.PeerCertificate) =>
      certificate?.raw === undefined ? undefined : tls.checkServerIdentity(name, certificate),
    // The real ones read the machine's certificates, and change them for the whole thread.
    getCACertificates: () => [],
    setDefaultCACertificates(certificates: Options["ca"]) {
      connector.defaultAuthorities = certificates;
    },
  });
  // Most packages load this module and never use the class, which would give all sockets of the process a class of their own.
  withLazy(module, { TLSSocket: () => makeSocketClass(proc, net, connector) });
  return { module, connect, encrypts: (options) => encrypts(proc, options) };
}

function makeSocketClass(proc: AppProcess, net: NetModule, connector: Connector): unknown {
  const PlainSocket = net.module["Socket"] as new (options?: object) => Socket;
  /** Given a connection that stays plain, it returns that one. got gives it another stream when it is loaded, only to look at the handle. */
  function TLSSocket(socket?: Socket, options?: Options): Socket {
    if (!(socket instanceof PlainSocket))
      return Object.assign(secure(new PlainSocket(), options), { _handle: { _parentWrap: {} } });
    if (options?.isServer !== true) {
      if (encrypts(proc, { ...options, socket })) return connector.connect({ ...options }, () => socket as NetSocket, false);
      checkPeerLater(proc, socket, options);
    }
    process.nextTick(() => socket.emit("secure"));
    return secure(socket, options);
  }
  TLSSocket.prototype = PlainSocket.prototype;
  Object.defineProperty(TLSSocket, Symbol.hasInstance, {
    value: (one: unknown) => one instanceof TlsSocket || (one instanceof PlainSocket && "encrypted" in one),
  });
  return TLSSocket;
}

function makeAgentClass(plain: HttpModule, { connect, encrypts: isEncrypted }: TlsModule): typeof http.Agent {
  const PlainAgent = plain.module["Agent"] as typeof http.Agent;
  return class Agent extends PlainAgent {
    constructor(options?: http.AgentOptions) {
      super(options);
      Object.assign(this, { defaultPort: 443, protocol: "https:" });
    }
    override createConnection(options: object): Duplex {
      return connect(options);
    }
    /** An encrypted connection is reused only by requests with the same certificates and checks. */
    override getName(options: http.ClientRequestArgs = {}): string {
      return isEncrypted(options as Options) ? https.Agent.prototype.getName.call(this, options) : super.getName(options);
    }
  };
}

export function makeHttps(plain: HttpModule, tlsModule: TlsModule): Record<string, unknown> {
  const PlainServer = plain.module["Server"] as typeof http.Server;

  class Server extends PlainServer {
    constructor(...args: []) {
      super(...args);
      serveSecurely(this);
    }
  }
  // In Node it is no http.Server. OpenTelemetry wraps `emit` of both classes, and would unwrap an inherited one first.
  Object.defineProperty(Server.prototype, "emit", { value: EventEmitter.prototype.emit, writable: true, configurable: true });

  const request = (...args: unknown[]): http.ClientRequest => plain.requestWith(module["globalAgent"], args);
  const module: Record<string, unknown> = {
    Server: callable(Server),
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as Server,
    request,
    get: (...args: unknown[]) => request(...args).end(),
  };
  let Agent: typeof http.Agent | undefined;
  const agentClass = (): typeof http.Agent => (Agent ??= makeAgentClass(plain, tlsModule));
  return withLazy(module, {
    Agent: () => callable(agentClass()),
    globalAgent: () => new (agentClass())({ keepAlive: true, scheduling: "lifo", timeout: 5_000 }),
  });
}
