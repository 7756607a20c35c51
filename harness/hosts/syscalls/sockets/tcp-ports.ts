/** Which TCP sockets have which ports, and which listener gets a connection. */

import type { NodeId } from "../../../protocol.ts";
import type { Admission, Connection } from "../../machine/network/tcp.ts";
import type { Endpoint } from "../../machine/network/udp.ts";
import { SO_REUSEADDR, SO_REUSEPORT } from "../abi/sockets.ts";
import type { Kernel } from "../kernel.ts";
import { bestFor, type InternetSocket, overlaps } from "./addresses.ts";
import { bothHave } from "./socket.ts";

/** The two addresses of a connection, as its client has them. */
export interface Route {
  readonly from: string;
  readonly to: string;
}

export interface PortUser extends InternetSocket {
  /** How many more connections it can hold before the program accepts one. */
  readonly backlogRoom: number;
  takeConnection(connection: Connection, route: Route): void;
}

/** A part of the kernel. */
export class TcpPorts {
  static readonly isShared = true;
  private readonly kernel: Kernel;
  /** The sockets that were bound or accepted. A port that `connect` has chosen keeps nobody from binding it. */
  private readonly users = new Map<number, Set<PortUser>>();
  /** The stack has one listener for each port, which stands for all of these. */
  private readonly listeners = new Map<number, PortUser[]>();
  /** Of the machine's connections to itself, by the port of the client. */
  private readonly routes = new Map<number, Route>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  freePort(): number {
    return this.kernel.host.tcp.freePort((port) => this.users.has(port));
  }

  add(socket: PortUser): void {
    const { port } = socket.local;
    this.users.set(port, (this.users.get(port) ?? new Set<PortUser>()).add(socket));
  }

  remove(socket: PortUser): void {
    const { port } = socket.local;
    const users = this.users.get(port);
    users?.delete(socket);
    if (users?.size === 0) this.users.delete(port);
  }

  /** Whether another socket keeps this one from binding to the endpoint, or from listening on it. */
  isTaken(socket: PortUser, { address, port }: Endpoint): boolean {
    for (const other of this.users.get(port) ?? []) {
      if (other === socket || !overlaps(socket, address, other)) continue;
      if (!bothHave(socket, other, SO_REUSEPORT) && this.excludes(other, socket)) return true;
    }
    return false;
  }

  /** Whether `owner` keeps a socket without SO_REUSEPORT from using its address. */
  private excludes(owner: PortUser, socket: PortUser): boolean {
    return owner.isListening || !bothHave(owner, socket, SO_REUSEADDR);
  }

  listen(socket: PortUser): void {
    const { port } = socket.local;
    this.listeners.set(port, [...(this.listeners.get(port) ?? []), socket]);
    const { host } = this.kernel;
    host.tcp.listen(
      port,
      {
        admit: (peer, peerPort, waiting) => this.admit(port, peer, peerPort, waiting),
        accept: (connection) => this.accept(port, connection),
      },
      host.address(host.id),
    );
  }

  unlisten(socket: PortUser): void {
    const { port } = socket.local;
    const others = this.listeners.get(port)!.filter((other) => other !== socket);
    this.listeners.set(port, others);
    if (others.length > 0) return;
    this.listeners.delete(port);
    const { host } = this.kernel;
    host.tcp.unlisten(port, host.address(host.id));
  }

  /** The machine connects to itself from this port. */
  addRoute(port: number, route: Route): void {
    this.routes.set(port, route);
  }

  private routeOf(peer: NodeId, peerPort: number): Route {
    const { host } = this.kernel;
    const own = peer === host.id ? this.routes.get(peerPort) : undefined;
    return own ?? { from: host.address(peer), to: host.address(host.id) };
  }

  /** A server that listens only on loopback works with --live, so other machines reach it here too. */
  private candidates(port: number, peer: NodeId, { to }: Route): readonly PortUser[] {
    const listeners = this.listeners.get(port)!;
    const best = bestFor(listeners, to);
    return best.length > 0 || peer === this.kernel.host.id ? best : listeners;
  }

  private admit(port: number, peer: NodeId, peerPort: number, waiting: number): Admission {
    const candidates = this.candidates(port, peer, this.routeOf(peer, peerPort));
    if (candidates.length === 0) return "refuse";
    const room = candidates.reduce((sum, { backlogRoom }) => sum + Math.max(0, backlogRoom), 0);
    return room > waiting ? "accept" : "drop";
  }

  private accept(port: number, connection: Connection): void {
    const route = this.routeOf(connection.peer, connection.port);
    const candidates = this.candidates(port, connection.peer, route);
    const withRoom = candidates.filter(({ backlogRoom }) => backlogRoom > 0);
    const listener = withRoom[this.kernel.choose(withRoom.length)] ?? candidates[0];
    if (listener === undefined) connection.reset();
    else listener.takeConnection(connection, route);
  }
}
