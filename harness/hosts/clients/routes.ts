/** Finds out what responds on a port: another protocol, the node's own server, or another node's server through a proxy. */

import type { StatusContext } from "../common/define.ts";
import type { Target } from "./client.ts";
import { type Address, type Greeting, greet } from "./greetings.ts";
import { scoped } from "./primaries.ts";
import { isUnreachable, tlsOptionsFor } from "./tls.ts";

export type { Address, Greeting };

/** What the responding server knows about itself and the connection. */
export interface Identity {
  /** The addresses or names under which it knows itself. */
  readonly hosts?: readonly (string | undefined)[];
  /** The port on which it listens. */
  readonly port?: number | undefined;
  /** The address from which it sees the connection come. */
  readonly clientHost?: string | undefined;
  /** A text that no other server has. */
  readonly id?: string | undefined;
}

export interface Identifiable<Connection> {
  readonly greeting: Greeting;
  /** The connection is closed when the signal aborts, and never reconnects. */
  open(address: Address, signal: AbortSignal): Promise<Connection>;
  identify(connection: Connection, asked: StatusContext): Promise<Identity>;
}

/** Another node may have something on that port that never responds. */
export const otherNodeTimeoutMs = 300;

/** Returns the host of "db:5432", "[::1]:5432" or "http://db:2379". */
export const hostIn = (address: string | undefined): string | undefined =>
  address?.replace(/^\w+:\/\/|:\d+\/?$/g, "").replace(/^\[|\]$/g, "");

/** Whether an address speaks the protocol. `ready` has shown that for those of the connection string. */
export async function speaks(
  greeting: Greeting,
  target: Target,
  address: Address,
  { servers, signal }: StatusContext,
): Promise<boolean> {
  signal.throwIfAborted();
  if (servers.includes(address.host) && address.port === target.portOf(address.host)) return true;
  if (target.tls === undefined || greeting.precedesTls) return greet(greeting, address, signal);
  try {
    return await greet(greeting, address, signal, await tlsOptionsFor(target, greeting, address, signal));
  } catch (error) {
    if (signal.aborted || isUnreachable(error)) throw error;
    return false;
  }
}

/** Whether the server with this identity runs on the node through which it has responded. Undefined if nothing shows that. */
function runsOn(node: string, { hosts = [], clientHost }: Identity, asked: StatusContext): boolean | undefined {
  const nodeOf = (host: string | undefined) => (host ? asked.nodeOf(host.replace(/^::ffff:/, "")) : undefined);
  const own = hosts.map(nodeOf).filter((one) => one !== undefined && one !== asked.client);
  const caller = nodeOf(clientHost);
  if (own.includes(node)) return true;
  // A proxy may pass the client's address on, and several nodes may have one host name.
  if (own.length > 0) return caller === asked.client ? undefined : false;
  return caller === undefined ? undefined : caller === asked.client;
}

/**
 * Decides where the server with this identity is, which has responded on `asked.port` of a node. Returns the port of the node's own server,
 * or "proxy" if it has none. Undefined if two nodes lead to one server, and nothing shows which of them has it.
 */
export async function locate<Connection>(
  protocol: Identifiable<Connection>,
  target: Target,
  server: string,
  identity: Identity,
  asked: StatusContext,
): Promise<number | "proxy" | undefined> {
  async function identify(address: Address, signal: AbortSignal): Promise<Identity | undefined> {
    const own = { ...asked, signal };
    if (!(await speaks(protocol.greeting, target, address, own))) return undefined;
    return protocol.identify(await protocol.open(address, signal), own);
  }
  const attempt = (address: Address, signal: AbortSignal) =>
    scoped(signal, (until) => identify(address, until)).catch(() => undefined);

  const { port, signal } = asked;
  const isOwn = runsOn(server, identity, asked);
  const ownPort = identity.port ?? port;
  // A node may have both a proxy and a server. The proxy can lead to another node, now or after a failover.
  if (ownPort !== port) {
    const direct = await attempt({ host: server, port: ownPort }, signal);
    if (direct !== undefined && runsOn(server, direct, asked) === true) return ownPort;
  }
  if (isOwn !== undefined || identity.id === undefined) return isOwn === false ? "proxy" : port;

  // A server behind a pooler on its own node sees only the loopback address, also if a proxy is in front of that pooler.
  const others = asked.nodes().filter((node) => node !== server);
  const addresses = others.flatMap((host) => [...new Set([ownPort, port])].map((one) => ({ host, port: one })));
  const found = await Promise.all(addresses.map((address) => attempt(address, AbortSignal.timeout(otherNodeTimeoutMs))));
  const places = found.flatMap((other, i) => (other?.id === identity.id ? [runsOn(addresses[i]!.host, other!, asked)] : []));
  if (places.includes(true)) return "proxy";
  return places.includes(undefined) ? undefined : port;
}
