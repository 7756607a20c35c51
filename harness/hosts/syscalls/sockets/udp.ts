/** UDP sockets, on the machine's simulated UDP. As on Linux, what a machine sends to itself arrives within the call. See udp(7). */

import type { NodeId } from "../../../protocol.ts";
import {
  anyAddress,
  type UdpSocket as Binding,
  type Endpoint,
  localDatagrams,
  loopback,
  maxDatagramBytes,
} from "../../machine/network/udp.ts";
import { AF_INET, AF_UNSPEC, SO_REUSEADDR, SO_REUSEPORT, SOCK_DGRAM, SOL_SOCKET } from "../abi/sockets.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { hashOfName } from "../tree/volume.ts";
import {
  bestFor,
  decodeLocal,
  decodeRemote,
  encodeEndpoint,
  isOnLoopback,
  overlaps,
  sourceFor,
  unboundEndpoint,
} from "./addresses.ts";
import { isNameServer, responseTo, stoppedPeerOf } from "./dns.ts";
import { defaultHeader, describeDatagram, headerOf } from "./ip-header.ts";
import { MessageSocket } from "./message-socket.ts";
import { bothHave, type Envelope } from "./socket.ts";

export const isSame = (a: Endpoint | undefined, b: Endpoint): boolean => a?.address === b.address && a.port === b.port;

/** The stack has one socket for each port, which stands for all of these. */
interface Port {
  readonly binding: Binding;
  sockets: UdpSocket[];
}

/** Which UDP sockets have which ports. A part of the kernel. */
export class UdpPorts {
  static readonly isShared = true;
  private readonly kernel: Kernel;
  private readonly ports = new Map<number, Port>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  /** The port 0 selects a free one. */
  add(socket: UdpSocket, { address, port }: Endpoint): Binding {
    const shared = this.ports.get(port);
    if (shared === undefined) return this.open(socket, { address: isOnLoopback(address) ? loopback : anyAddress, port });
    this.checkSharing(socket, address, shared.sockets);
    shared.sockets.push(socket);
    shared.binding.local = { address: anyAddress, port };
    return shared.binding;
  }

  /** @throws Failure EADDRINUSE unless the socket may use the port of the others */
  private checkSharing(socket: UdpSocket, address: string, others: readonly UdpSocket[]): void {
    for (const other of others) {
      const mayShare = bothHave(socket, other, SO_REUSEADDR) || bothHave(socket, other, SO_REUSEPORT);
      if (overlaps(socket, address, other) && !mayShare) fail("EADDRINUSE");
    }
  }

  private open(socket: UdpSocket, local: Endpoint): Binding {
    const { host } = this.kernel;
    const own = (): Endpoint => ({ address: host.address(host.id), port });
    const binding = host.udp.bind(local, {
      accepts: (from) => this.receiverOf(from, own()) !== undefined,
      receive: (bytes, from) => this.receiverOf(from, own())?.deliver(bytes, from, own().address),
      refused: (to) => this.receiverOf(to, own())?.onRefused(to),
    });
    if (typeof binding === "string") return fail("EADDRINUSE");
    const { port } = binding.local;
    this.ports.set(port, { binding, sockets: [socket] });
    return binding;
  }

  remove(socket: UdpSocket, number: number): void {
    const port = this.ports.get(number)!;
    port.sockets = port.sockets.filter((other) => other !== socket);
    if (port.sockets.length > 0) return;
    this.ports.delete(number);
    this.kernel.host.udp.close(port.binding);
  }

  /** A connected socket comes first. With SO_REUSEPORT a hash of the sender decides, and with SO_REUSEADDR the last socket wins. */
  receiverOf(from: Endpoint, to: Endpoint): UdpSocket | undefined {
    const { secret } = this.kernel;
    const sockets = this.ports.get(to.port)?.sockets ?? [];
    const connected = sockets.filter(({ peer }) => isSame(peer, from));
    const unconnected = sockets.filter(({ peer }) => peer === undefined);
    const [exact] = bestFor(connected, to.address);
    if (exact !== undefined) return exact;
    const best = bestFor(unconnected, to.address);
    if (best.length < 2 || best[0]!.option(SOL_SOCKET, SO_REUSEPORT) === 0) return best.at(-1);
    return best[hashOfName(`${from.address} ${from.port}`, secret) % best.length];
  }
}

export class UdpSocket extends MessageSocket {
  local: Endpoint;
  peer: Endpoint | undefined;
  /** The container whose name its latest query could not resolve, because that has stopped. */
  stoppedPeer: NodeId | undefined;
  private readonly ports: UdpPorts;
  /** What the program has passed to `bind`. */
  private bound: Endpoint;
  private binding: Binding | undefined;

  constructor(kernel: Kernel, family: number) {
    super(kernel, family, SOCK_DGRAM);
    this.ports = kernel.part(UdpPorts);
    this.bound = unboundEndpoint(this);
    this.local = this.bound;
  }

  get localAddress(): Buffer {
    return encodeEndpoint(this.local, this.family);
  }
  override get peerAddress(): Buffer | undefined {
    return this.peer && encodeEndpoint(this.peer, this.family);
  }

  bind(encoded: Buffer): void {
    const wanted = decodeLocal(this, encoded);
    if (this.binding !== undefined) fail("EINVAL");
    this.takePort(wanted);
    this.bound = wanted;
    if (wanted.port !== 0) this.kernel.onListen();
  }

  private takePort(wanted: Endpoint): Binding {
    this.binding = this.ports.add(this, wanted);
    this.local = { address: wanted.address, port: this.binding.local.port };
    return this.binding;
  }

  /** An IPv6 socket also takes an address of IPv4, on which glibc's getaddrinfo relies. */
  private decodeDestination(encoded: Buffer): Endpoint {
    return decodeRemote(this, encoded, encoded.readUInt16LE() === AF_INET ? AF_INET : this.family);
  }

  override connect(encoded: Buffer): void {
    if (encoded.readUInt16LE() === AF_UNSPEC) {
      if (this.bound.port === 0) this.close();
      this.peer = undefined;
      this.local = this.bound;
      return;
    }
    const peer = this.decodeDestination(encoded);
    if (this.binding === undefined) this.takePort(this.bound);
    this.local = { address: sourceFor(this.kernel, this.bound.address, peer.address), port: this.local.port };
    this.peer = peer;
  }

  private destinationOf(encoded: Buffer | undefined): Endpoint {
    return encoded === undefined ? (this.peer ?? fail("EDESTADDRREQ")) : this.decodeDestination(encoded);
  }

  send(bytes: Buffer, envelope?: Envelope): number {
    const { host } = this.kernel;
    const binding = this.binding ?? this.takePort(this.bound);
    if (bytes.length > 0xffff) fail("EMSGSIZE");
    const to = this.destinationOf(envelope?.to);
    if (to.port === 0 && envelope?.to !== undefined) fail("EINVAL");
    if (bytes.length > maxDatagramBytes) fail("EMSGSIZE");
    this.reportError();
    if (this.isWriteShut) fail("EPIPE");
    if (isNameServer(to, this.kernel)) {
      this.stoppedPeer = stoppedPeerOf(bytes, this.kernel);
      if (this.stoppedPeer !== undefined) host.life?.onPeerContact();
      const response = responseTo(bytes, this.kernel);
      localDatagrams.observer?.(this.ownEndpoint(), to, bytes);
      if (response !== undefined) {
        localDatagrams.observer?.(to, this.ownEndpoint(), response);
        this.deliver(response, to, loopback);
      }
    } else if (isOnLoopback(to.address) || to.address === host.address(host.id)) this.sendLocally(bytes, to, envelope);
    else if (host.udp.send(binding, bytes, to, isSame(this.peer, to)) === "unsupported")
      this.kernel.unsupported("broadcast or multicast");
    return bytes.length;
  }

  /** With the machine's address, since that of loopback would be the same for all. */
  private ownEndpoint(port = this.local.port): Endpoint {
    const { host } = this.kernel;
    return { address: host.address(host.id), port };
  }

  private sendLocally(bytes: Buffer, to: Endpoint, envelope: Envelope | undefined): void {
    const from = { address: sourceFor(this.kernel, this.local.address, to.address), port: this.local.port };
    localDatagrams.observer?.(this.ownEndpoint(), this.ownEndpoint(to.port), bytes);
    const receiver = this.ports.receiverOf(from, to);
    if (receiver === undefined) this.onRefused(to);
    else receiver.deliver(Buffer.from(bytes), from, to.address, headerOf(this, to.address, envelope));
  }

  /** Keeps the buffer. `to`: the address that it was sent to. */
  deliver(bytes: Buffer, from: Endpoint, to: string, header = defaultHeader): void {
    const control = describeDatagram(this, to, header);
    this.arrive({ bytes, from: encodeEndpoint(from, this.family), ...(control.length > 0 && { control }) });
  }

  /** No socket has taken a datagram that it sent there. */
  onRefused(to: Endpoint): void {
    if (!isSame(this.peer, to)) return;
    this.error = "ECONNREFUSED";
    this.notify();
  }

  /** As on Linux, it takes effect even if it fails. */
  override shutdown(reading: boolean, writing: boolean): void {
    this.isReadShut ||= reading;
    this.isWriteShut ||= writing;
    this.notify();
    if (this.peer === undefined) fail("ENOTCONN");
  }

  override close(): void {
    if (this.binding !== undefined) this.ports.remove(this, this.local.port);
    this.binding = undefined;
  }
}
