/** UDP between simulated machines. Each datagram is one message of the simulator, so it may be lost, duplicated or overtaken. */

import type { NodeId } from "../../../protocol.ts";
import type { MachineEvent } from "../../../sim/model/trace.ts";
import { activity } from "../activity.ts";
import { IcmpStack } from "./icmp.ts";
import { type Datagram, datagramType, icmpType } from "./segment.ts";
import { ephemeralPortCount } from "./tcp.ts";

export const loopback = "127.0.0.1";
export const anyAddress = "0.0.0.0";
/** The largest payload that fits into an IPv4 packet. */
export const maxDatagramBytes = 65_507;

/** Whether an IPv4 address is in 127.0.0.0/8. */
export const isLoopbackAddress = (address: string): boolean => address.startsWith("127.");
const isBroadcastOrMulticast = (address: string): boolean => Number.parseInt(address, 10) >= 224 || address.endsWith(".255");

/** An IPv4 address and a port. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** A packet capture listens here for the datagrams that never leave a Linux machine, since no trace has them. */
export const localDatagrams: { observer?: ((from: Endpoint, to: Endpoint, bytes: Buffer) => void) | undefined } = {};

/** What the stack uses of its machine. */
export interface UdpNetwork {
  readonly id: NodeId;
  resolve(address: string): NodeId | undefined;
  address(id: NodeId): string;
  freePort(): number;
  /** Uniform in 0..2^32-1. */
  draw(): number;
  send(to: NodeId, datagram: Datagram): void;
  logEvent(line: string, event: MachineEvent): void;
}

export interface BindOptions {
  /** SO_REUSEADDR or SO_REUSEPORT. */
  readonly isShared?: boolean;
  /** Identifies the worker of a Node.js cluster. Sockets of different workers may have the same port. */
  readonly worker?: unknown;
  /** Called for each datagram. The stack has no queue, so a process that reads later keeps its own. */
  receive(bytes: Buffer, from: Endpoint): void;
  /** Whether it takes a datagram from there. Default: true. */
  accepts?(from: Endpoint): boolean;
  /** No socket there has taken a datagram that was sent with `wantsRefusal`. */
  refused?(to: Endpoint): void;
}

/** A bound socket. */
export interface UdpSocket extends BindOptions {
  local: Endpoint;
  /** Set by `connect`. Datagrams from any other sender are then dropped. */
  remote: Endpoint | undefined;
}

/** A machine's UDP sockets. It has at most one on each port, and all of them belong to the running process. */
export class UdpStack {
  /** It gets the datagrams that are ICMP messages. */
  readonly icmp: IcmpStack;
  private readonly network: UdpNetwork;
  private readonly sockets = new Map<number, UdpSocket>();
  /** The machines that have sent a datagram, by address. No name resolves to a client, but it can get a response. */
  private readonly senders = new Map<string, NodeId>();

  constructor(network: UdpNetwork) {
    this.network = network;
    this.icmp = new IcmpStack(network);
  }

  /** How many sockets are bound. */
  get open(): number {
    return this.sockets.size;
  }

  get ports(): number[] {
    return [...this.sockets.keys()];
  }

  /** Port 0 selects a free one. EADDRNOTAVAIL: the address is another machine's. "unsupported": Linux would let this socket share the port with another, which is not simulated. */
  bind({ address, port: asked }: Endpoint, options: BindOptions): UdpSocket | "EADDRINUSE" | "EADDRNOTAVAIL" | "unsupported" {
    const owner = isLoopbackAddress(address) || address === anyAddress ? undefined : this.network.resolve(address);
    if (owner !== undefined && owner !== this.network.id && this.network.address(owner) === address) return "EADDRNOTAVAIL";
    const other = this.sockets.get(asked);
    if (other !== undefined) {
      const mayShare = other.worker !== options.worker || (other.isShared === true && options.isShared === true);
      const overlaps = address === other.local.address || [address, other.local.address].includes(anyAddress);
      return overlaps && !mayShare ? "EADDRINUSE" : "unsupported";
    }
    if (asked === 0 && this.sockets.size >= ephemeralPortCount) return "EADDRINUSE";
    let port = asked;
    while (port === 0 || this.sockets.has(port)) port = this.network.freePort();
    const socket: UdpSocket = { ...options, local: { address, port }, remote: undefined };
    this.sockets.set(port, socket);
    if (asked !== 0)
      this.network.logEvent(`listens on UDP port ${port}${isLoopbackAddress(address) ? ", only for its own machine" : ""}`, {
        kind: "listen",
        protocol: "udp",
        port,
      });
    return socket;
  }

  /**
   * As on a real network, a datagram to an address that no machine has is lost without an error. "unsupported": the address is one for
   * broadcast or multicast.
   */
  send(
    socket: UdpSocket,
    bytes: Buffer,
    { address, port }: Endpoint,
    wantsRefusal = false,
  ): "EMSGSIZE" | "unsupported" | undefined {
    const { network } = this;
    if (bytes.length > maxDatagramBytes) return "EMSGSIZE";
    const isLoopback = isLoopbackAddress(address) || address === anyAddress;
    const to = isLoopback ? network.id : this.nodeAt(address);
    if (to === undefined) return isBroadcastOrMulticast(address) ? "unsupported" : undefined;
    if (activity !== undefined && to !== network.id) activity.usesUdp = true;
    const ends = { port, local: socket.local.port, ...(isLoopback && { isLoopback }), ...(wantsRefusal && { wantsRefusal }) };
    network.send(to, { kind: "datagram", type: datagramType, c: 0, n: network.draw(), ...ends, bytes: bytes.toString("latin1") });
    return undefined;
  }

  /** A sender may have got another address since. */
  private nodeAt(address: string): NodeId | undefined {
    const sender = this.senders.get(address);
    return sender !== undefined && this.network.address(sender) === address ? sender : this.network.resolve(address);
  }

  receive(from: NodeId, datagram: Datagram): void {
    const { network } = this;
    const { port, local, isLoopback = false } = datagram;
    const socket = this.sockets.get(port);
    const sender = { address: isLoopback ? loopback : network.address(from), port: local };
    if (datagram.type === icmpType) this.icmp.receive(from, datagram);
    else if (datagram.isRefusal === true) socket?.refused?.(sender);
    else if (socket !== undefined && takes(socket, sender, isLoopback)) {
      this.senders.set(sender.address, from);
      socket.receive(Buffer.from(datagram.bytes, "latin1"), sender);
    } else if (datagram.wantsRefusal === true) {
      const ends = { port: local, local: port };
      network.send(from, { kind: "datagram", type: datagramType, c: 0, n: network.draw(), ...ends, isRefusal: true, bytes: "" });
    }
  }

  close(socket: UdpSocket): void {
    if (this.sockets.get(socket.local.port) === socket) this.sockets.delete(socket.local.port);
  }

  /** The process is gone. */
  closeAll(): void {
    this.sockets.clear();
    this.senders.clear();
    this.icmp.receivers.clear();
  }
}

function takes(socket: UdpSocket, sender: Endpoint, isLoopback: boolean): boolean {
  const { local, remote } = socket;
  if (local.address !== anyAddress && isLoopbackAddress(local.address) !== isLoopback) return false;
  if (remote !== undefined && (remote.address !== sender.address || remote.port !== sender.port)) return false;
  return socket.accepts?.(sender) ?? true;
}
