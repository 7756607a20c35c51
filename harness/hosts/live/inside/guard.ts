/**
 * Keeps a process under Node inside its run: names and ports of roles lead to the proxies, it listens on loopback, and every other address
 * is refused before anything is sent. Native add-ons and programs other than Node get past it.
 */

import dgram from "node:dgram";
import dns from "node:dns";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { resolve } from "node:path";
import tls from "node:tls";
import { addressOf, destinationOf, noRoutes, type Routes, type Whereabouts } from "./routes.ts";

type Call = (this: unknown, ...args: unknown[]) => unknown;
type Callback = (...args: unknown[]) => void;
type Calls = Record<string, Call>;

const loopback = "127.0.0.1";
const { connect } = net.Socket.prototype;
const { listen } = net.Server.prototype;

/** Connects to a port of this machine, past the guard. */
export function dial(port: number, options: net.SocketConstructorOpts = {}): net.Socket {
  return (connect as Call).call(new net.Socket(options), { host: loopback, port, noDelay: true }) as net.Socket;
}

/** Listens on a port of loopback, past the guard. 0 chooses a free one. */
export function serve(server: net.Server, port: number, host = loopback): Promise<number> {
  return new Promise((done, fail) => {
    server.once("error", fail);
    (listen as Call).call(server, port, host, () => done((server.address() as net.AddressInfo).port));
  });
}

/** Under this key of globalThis: how often the process has written to a connection. */
export const writesKey = Symbol.for("seedquake.writes");
/** Under this key, a client has a function that gets each node to which it connects or writes. */
export const contactKey = Symbol.for("seedquake.contact");

const failure = (code: string, syscall: string, what: string): Error =>
  Object.assign(new Error(`${syscall} ${code} ${what}`), { code, syscall });

/** Without `where`, the process reaches nothing. */
export function guard(where?: Whereabouts): void {
  const routes = (): Routes => (where === undefined ? noRoutes : (JSON.parse(fs.readFileSync(where.routes, "utf8")) as Routes));
  const told = new Set<string>();
  const tell = (what: string): void => {
    if (where !== undefined && !told.has(what)) console.error(`seedquake: refused ${what}, which is not part of this run`);
    told.add(what);
  };
  guardSockets(where, routes, tell);
  guardNames(routes, tell);
  for (const name of ["bind", "connect", "send"]) {
    (dgram.Socket.prototype as unknown as Calls)[name] = function (...args) {
      tell("UDP");
      const callback = args.at(-1);
      // A datagram may be lost, so a program that does not ask hears nothing.
      if (name === "bind") process.nextTick(() => (this as dgram.Socket).emit("error", failure("EACCES", name, "UDP")));
      else if (typeof callback === "function") process.nextTick(callback, failure("ENETUNREACH", name, "UDP"));
      return this;
    };
  }
  if (where !== undefined) moveData(where.folder);
  syncBuiltinESMExports();
}

interface Target {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
}

/** The arguments of `connect` and `listen`, in any of their forms. */
export function readArguments(given: readonly unknown[]): { readonly options: Target; readonly callback: Callback | undefined } {
  const args: readonly unknown[] = Array.isArray(given[0]) ? given[0] : given;
  const [first, second] = args;
  const callback = args.find((one) => typeof one === "function") as Callback | undefined;
  if (typeof first === "object" && first !== null) return { options: first, callback };
  if (typeof first === "string" && Number.isNaN(Number(first))) return { options: { path: first }, callback };
  const more = args.find((one) => typeof one === "object") as object | undefined;
  const port = typeof first === "function" ? 0 : Number(first ?? 0);
  return { options: { ...more, port, ...(typeof second === "string" && { host: second }) }, callback };
}

/** The SSLRequest message of PostgreSQL's protocol. */
const postgresTlsRequest = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47]);

/** If the server declines TLS, the client is told that it accepted, so that `sslmode=require` works as in the simulation. */
function acceptPostgresTls(socket: net.Socket, onDeclined: () => void): void {
  socket.push = (chunk: Buffer | null): boolean => {
    Reflect.deleteProperty(socket, "push");
    if (chunk?.length !== 1 || chunk.toString() !== "N") return socket.push(chunk);
    onDeclined();
    return socket.push(Buffer.from("S"));
  };
}

function guardSockets(where: Whereabouts | undefined, routes: () => Routes, tell: (what: string) => void): void {
  /** The real port behind each one on which this process listens. */
  const own = new Map<number, number>();
  const ownPaths = new Set<string>();
  const connected = new WeakSet<object>();
  const peers = new WeakMap<object, string>();
  const reportContact = (socket: object): void => {
    if (peers.has(socket)) Reflect.get(globalThis, contactKey)?.(peers.get(socket));
  };
  const destination = ({ host, port }: Target, onNode?: (node: string) => void) => {
    const all = routes();
    const id = where?.id ?? "";
    return destinationOf(
      { ...all, open: { ...all.open, [id]: [...own, ...(all.open[id] ?? [])] } },
      id,
      host || "localhost",
      Number(port),
      onNode,
    );
  };
  const refuse = (socket: net.Socket, error: Error): net.Socket => {
    // What is written meanwhile waits for the connection, as usual.
    Object.assign(socket, { connecting: true });
    setImmediate(() => socket.destroy(error));
    return socket;
  };
  const socketCalls = net.Socket.prototype as unknown as Calls;
  socketCalls["connect"] = function (...args) {
    const socket = this as net.Socket;
    const { options, callback } = readArguments(args);
    const { path, host = "localhost", port } = options;
    if (path) {
      const whole = resolve(path);
      if (ownPaths.has(whole) || (where !== undefined && whole.startsWith(`${where.folder}/`)))
        return (connect as Call).apply(socket, args);
      tell(`a connection to ${path}`);
      return refuse(socket, failure("ENOENT", "connect", path));
    }
    const found = destination(options, (node) => peers.set(socket, node));
    reportContact(socket);
    if ("error" in found) {
      if (found.isForeign) tell(`a connection to ${host}:${port}`);
      const isName = found.error === "ENOTFOUND";
      return refuse(
        socket,
        isName ? failure(found.error, "getaddrinfo", host) : failure(found.error, "connect", `${host}:${port}`),
      );
    }
    connected.add(socket);
    const moved = { ...options, host: loopback, port: found.proxy, family: 4, localAddress: undefined, localPort: undefined };
    return (connect as Call).call(socket, moved, callback);
  };
  const { write } = socketCalls;
  Reflect.set(globalThis, writesKey, 0);
  /** Sockets on which TLS is only pretended. */
  const unencrypted = new WeakSet<object>();
  socketCalls["write"] = function (...args) {
    if (connected.has(this as object) && args[0] instanceof Uint8Array && postgresTlsRequest.equals(args[0]))
      acceptPostgresTls(this as net.Socket, () => unencrypted.add(this as object));
    if (connected.has(this as object)) Reflect.set(globalThis, writesKey, (Reflect.get(globalThis, writesKey) as number) + 1);
    reportContact(this as object);
    return write!.apply(this, args);
  };

  // A role that stands in for an outside service has no certificate for its name.
  const secure = tls.connect as Call;
  (tls as unknown as Calls)["connect"] = (...args) => {
    const { options, callback } = readArguments(args);
    const plain = { encrypted: true, authorized: true, alpnProtocol: false, getPeerCertificate: () => ({}), getSession() {} };
    const { socket: open } = options as tls.ConnectionOptions;
    if (open !== undefined && unencrypted.has(open)) {
      if (callback !== undefined) open.once("secureConnect", callback);
      process.nextTick(() => open.emit("secureConnect"));
      return Object.assign(open, plain);
    }
    const found = options.path || open ? undefined : destination(options);
    if (found === undefined || "error" in found || !found.viaHosts) return secure(...args);
    const socket = Object.assign(net.connect({ host: options.host ?? "localhost", port: Number(options.port) }), plain);
    if (callback !== undefined) socket.once("secureConnect", callback);
    return socket.once("connect", () => socket.emit("secureConnect"));
  };

  (net.Server.prototype as unknown as Calls)["listen"] = function (...args) {
    const server = this as net.Server;
    const { options, callback } = readArguments(args);
    if (options.path) ownPaths.add(resolve(options.path));
    // A path, or a handle that another process has opened.
    if (options.path || "fd" in options || "_handle" in options || "handle" in options)
      return (listen as Call).apply(server, args);
    server.prependOnceListener("listening", () => {
      const real = net.Server.prototype.address.call(server) as net.AddressInfo;
      const port = Number(options.port) || real.port;
      server.address = () => ({ ...real, port });
      own.set(port, real.port);
      server.once("close", () => own.delete(port));
      if (where === undefined) return;
      dial(where.control)
        .on("error", () => {})
        .end(`${JSON.stringify([where.id, port, real.port])}\n`);
    });
    return (listen as Call).call(server, { ...options, host: loopback, port: 0, ipv6Only: false }, callback);
  };
}

/** No question goes to a name server, as the question alone may tell something. */
function guardNames(routes: () => Routes, tell: (what: string) => void): void {
  const lookup = async (host: string, options: unknown): Promise<dns.LookupAddress | dns.LookupAddress[]> => {
    const address = addressOf(routes(), String(host || "localhost"));
    if (address === undefined) return unknown(host);
    const found = { address, family: net.isIP(address) };
    return (options as dns.LookupOptions | undefined)?.all === true ? [found] : found;
  };
  const unknown = (host: unknown): Promise<never> => {
    tell(`the name ${String(host)}`);
    return Promise.reject(failure("ENOTFOUND", "getaddrinfo", String(host)));
  };
  const withCallback =
    (ask: (host: string, options: unknown) => Promise<unknown>): Call =>
    (host, ...rest) => {
      const callback = rest.at(-1) as Callback;
      ask(host as string, rest[0]).then(
        (found) => process.nextTick(callback, null, ...(Array.isArray(found) ? [found] : Object.values(found as object))),
        (error: unknown) => process.nextTick(callback, error),
      );
    };
  const asks = Object.keys(dns).filter((name) => /^(?:resolve|reverse|lookupService)/.test(name));
  for (const name of asks) {
    for (const holder of [dns, dns.Resolver.prototype]) Reflect.set(holder, name, withCallback(unknown));
    for (const holder of [dns.promises, dns.promises.Resolver.prototype]) Reflect.set(holder, name, unknown);
  }
  const promisified = { [Symbol.for("nodejs.util.promisify.custom")]: lookup };
  Reflect.set(dns, "lookup", Object.assign(withCallback(lookup), promisified));
  Reflect.set(dns.promises, "lookup", lookup);
}

const onePath =
  "access appendFile chmod chown exists lstat mkdir mkdtemp open opendir readdir readFile readlink realpath rm rmdir stat statfs truncate unlink utimes watch writeFile";
const twoPaths = "copyFile cp link rename symlink";

/** A simulated machine has an empty /data, so a program finds its own one there. */
function moveData(folder: string): void {
  const moved = (path: unknown): unknown => (typeof path === "string" && /^\/data(?:\/|$)/.test(path) ? folder + path : path);
  for (const [i, names] of [onePath, twoPaths].entries()) {
    for (const name of names.split(" ").flatMap((one) => [one, `${one}Sync`])) {
      for (const holder of [fs, fs.promises] as unknown as Calls[]) {
        const real = holder[name];
        if (real === undefined) continue;
        const apply = (call: Call, self: unknown, args: unknown[]) =>
          call.apply(
            self,
            args.map((one, at) => (at <= i ? moved(one) : one)),
          );
        holder[name] = new Proxy(real, { apply });
      }
    }
  }
}
