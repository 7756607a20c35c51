/**
 * Follows the connections that the process opens. A foreign peer is anything but seedquake's databases and the servers of this thread.
 * A test's request that writes to one is not repeated, and during attempts nothing is sent to one. In a sealed run, no
 * connection is ever made to one, unless it is a server of another process of the tests.
 */

import { Socket as UdpSocket } from "node:dgram";
import type { ClientRequest } from "node:http";
import { isIP, type Server, Socket } from "node:net";
import { resolve } from "node:path";
import { stopTimeFor } from "../clock.ts";
import { areCallsBlocked, attemptRequest, currentRequest, type RequestContext, runAs } from "../context.ts";
import { setImmediate, wrap } from "../hooks.ts";
import { reportUse, settings } from "../link.ts";
import { recordSite } from "../sites.ts";
import { recordRefusal, refusal } from "./calls.ts";
import { isSealed, isServerOfTests, recordBlocked } from "./seal.ts";

interface Peer {
  /** "host:port", or the path of a Unix socket. */
  readonly name: string;
  kind: "database" | "own" | "foreign";
  /** The request that has last written to it. */
  user?: RequestContext | undefined;
}

type Target = { readonly host?: string; readonly port?: number | string; readonly path?: string | null };
type Done = (error?: Error) => void;

export const ownServers = new Set<Server>();
const peers = new WeakMap<Socket, Peer>();
const open = new Set<Socket>();
const watchers = new Set<Set<Peer>>();

const isLoopback = (host: string): boolean => /^(?:localhost|(?:::ffff:)?127\.0\.0\.1|::1?|0\.0\.0\.0)$/i.test(host);

/** The arguments of `connect`, in any of their forms. */
function targetOf(given: readonly unknown[]): Target {
  const [first, second] = Array.isArray(given[0]) ? (given[0] as unknown[]) : given;
  if (typeof first === "object" && first !== null) return first;
  if (typeof first === "string" && Number.isNaN(Number(first))) return { path: first };
  return { port: Number(first), ...(typeof second === "string" && { host: second }) };
}

/** A host name with one of our ports counts as ours until its lookup shows otherwise. Nothing is sent before that. */
function peerOf({ host: given, port, path }: Target): Peer {
  const addresses = [...ownServers].map((server) => server.address());
  if (path) {
    const isOwn = addresses.some((address) => typeof address === "string" && resolve(address) === resolve(path));
    return { name: path, kind: settings.socketPaths.includes(resolve(path)) ? "database" : isOwn ? "own" : "foreign" };
  }
  const host = given || "localhost";
  const name = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  if (isIP(host) !== 0 && !isLoopback(host)) return { name, kind: "foreign" };
  const isOwn = addresses.some((address) => typeof address === "object" && address?.port === Number(port));
  return { name, kind: settings.ports.includes(Number(port)) ? "database" : isOwn ? "own" : "foreign" };
}

/** As in `peerOf`, a host name counts as local until its lookup shows otherwise. */
function isBlockedBySeal({ host, port, path }: Target): boolean {
  // jest asks Watchman for the project's files.
  if (!isSealed || /\/watchman\/[^/]+-state\/sock$/.test(path ?? "")) return false;
  return (!path && isIP(host ?? "") !== 0 && !isLoopback(host!)) || !isServerOfTests(path || Number(port));
}

/** A TLS socket may wrap one that is connected already. */
const peerBehind = (socket: Socket): Peer | undefined => peers.get(socket) ?? peers.get(Reflect.get(socket, "_parent") as Socket);

const httpRequestOn = (socket: Socket): ClientRequest | null => Reflect.get(socket, "_httpMessage") as ClientRequest | null;

function refuseConnection(socket: Socket, { name }: Peer): Socket {
  const owner = attemptRequest();
  // What is written meanwhile waits for the connection, as usual.
  Object.assign(socket, { connecting: true });
  setImmediate(() => {
    recordRefusal(owner, name, httpRequestOn(socket));
    socket.destroy(refusal(name));
  });
  return socket;
}

/** An HTTP/2 session writes to its socket in native code, so its requests are guarded instead. */
function guardSession(socket: Socket, peer: Peer): void {
  const values = Object.getOwnPropertySymbols(socket).map((key) => Reflect.get(socket, key) as object | undefined);
  const session = values.find((value) => value?.constructor?.name === "ClientHttp2Session");
  if (session === undefined || Object.hasOwn(session, "request")) return;
  wrap(session, "request", (_, __, call) => {
    for (const used of watchers) used.add(peer);
    if (!areCallsBlocked()) return call();
    recordRefusal(attemptRequest(), peer.name);
    throw refusal(peer.name);
  });
}

/** A client that connects and sends nothing gets no reply. */
const maxStartMs = 20_000;
const startedDatabases = new Set<string>();

/** seedquake starts a database at the first connection, so the tests' timeouts stand still until its first reply. */
function awaitStart(socket: Socket, { name }: Peer): void {
  if (startedDatabases.has(name) || areCallsBlocked()) return;
  startedDatabases.add(name);
  // mocha sets its timer only after the test's function has returned a promise, and so after the call of `connect`.
  socket.once("connect", () => {
    const resume = stopTimeFor(maxStartMs);
    const unwrap = wrap(socket, "push", (_, __, call) => {
      unwrap();
      resume();
      return call();
    });
    socket.once("close", resume);
  });
}

export function guardSockets(): void {
  const followed = new WeakSet<Socket>();
  wrap<Socket>(Socket.prototype, "connect", (socket, args, call) => {
    const peer = peerOf(targetOf(args));
    if (/(?:docker|podman)[^/]*\.sock$|:237[56]$/.test(peer.name)) reportUse("containers");
    if (peer.kind === "foreign" && areCallsBlocked()) return refuseConnection(socket, peer);
    for (const used of watchers) used.add(peer);
    if (peer.kind === "foreign" && isBlockedBySeal(targetOf(args))) {
      recordBlocked(peer.name);
      return refuseConnection(socket, peer);
    }
    if (peer.kind === "database") awaitStart(socket, peer);
    peers.set(socket, peer);
    peer.user = currentRequest();
    open.add(socket);
    if (!followed.has(socket)) follow(socket);
    followed.add(socket);
    // A pooled connection outlives its request, whose context its callbacks would otherwise keep.
    return runAs(undefined, call);
  });
  for (const name of ["_write", "_writev"])
    wrap<Socket>(Socket.prototype, name, (socket, args, call) => {
      const peer = peerBehind(socket);
      if (peer === undefined || socket.connecting) return call();
      if (peer.kind === "foreign" && areCallsBlocked()) {
        recordRefusal(attemptRequest(), peer.name, httpRequestOn(socket));
        return (args.at(-1) as Done)(refusal(peer.name, "ECONNRESET"));
      }
      if (peer.kind === "database") recordSite();
      peer.user = currentRequest() ?? (socket.bytesRead === 0 ? peer.user : undefined);
      for (const used of watchers) used.add(peer);
      return call();
    });
  // A datagram may be lost, so it is dropped without an error.
  wrap(UdpSocket.prototype, "send", (_, args, call) => {
    if (!areCallsBlocked() && !isSealed) return call();
    recordBlocked("UDP");
    const done = args.at(-1);
    return void (typeof done === "function" && setImmediate(() => done(null, 0)));
  });
}

function follow(socket: Socket): void {
  socket.on("close", () => open.delete(socket));
  socket.on("lookup", (error: Error | null, address: string) => {
    const peer = peers.get(socket)!;
    if ((peer.kind === "foreign" && !isSealed) || (!error && isLoopback(address))) return;
    peer.kind = "foreign";
    if (!isSealed && !areCallsBlocked() && peer.user?.isAttempt !== true) return;
    recordBlocked(peer.name);
    recordRefusal(attemptRequest(), peer.name, httpRequestOn(socket));
    socket.destroy(refusal(peer.name));
  });
}

/** Returns a function that stops watching, and returns the foreign peers that anything in the thread has used meanwhile. */
export function watchPeers(): () => string[] {
  const guardSessions = (): void => {
    for (const socket of open) if (peers.get(socket)!.kind === "foreign") guardSession(socket, peers.get(socket)!);
  };
  const used = new Set<Peer>();
  watchers.add(used);
  guardSessions();
  return () => {
    watchers.delete(used);
    guardSessions();
    return [...new Set([...used].filter(({ kind }) => kind === "foreign").map(({ name }) => name))];
  };
}

/** The request in progress for which the app has called one of its own servers over this accepted connection. */
export function callerOf({ remotePort }: Socket): RequestContext | undefined {
  for (const socket of open) {
    const { kind, user } = peers.get(socket)!;
    if (kind === "own" && socket.localPort === remotePort && (user?.isAttempt === true || user?.hasResponded === false))
      return user;
  }
  return undefined;
}
