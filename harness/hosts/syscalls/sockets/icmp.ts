/** The two kinds of socket with which `ping` sends echo requests. See icmp(7) and raw(7). */

import { checksum, echoHeader, icmpTypes, isIntact, withChecksum } from "../../machine/network/icmp.ts";
import { anyAddress, type Endpoint } from "../../machine/network/udp.ts";
import { AF_INET, AF_UNSPEC, ICMP_FILTER, IPPROTO_ICMP, SOCK_DGRAM, SOCK_RAW, SOL_RAW } from "../abi/sockets.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { decodeLocal, decodeRemote, encodeEndpoint, sourceFor } from "./addresses.ts";
import { octetsOf } from "./interfaces.ts";
import { defaultHeader, describeDatagram } from "./ip-header.ts";
import { MessageSocket } from "./message-socket.ts";
import { routeTo } from "./routes.ts";
import type { Envelope } from "./socket.ts";

const ipHeader = { length: 2, checksum: 10, bytes: 20 } as const;
const maxMessageBytes = 0xffff - ipHeader.bytes;

/** The sockets that have an identifier. Several may be bound to the same, and the last then gets the replies. A part of the kernel. */
class PingPorts {
  readonly sockets = new Set<PingSocket>();

  ownerOf(port: number): PingSocket | undefined {
    return [...this.sockets].findLast(({ local }) => local.port === port);
  }
}

/** A message is lost if no machine has the address, or if its container has stopped. */
function transmit(kernel: Kernel, message: Buffer, from: string, to: string): void {
  const { host, container } = kernel;
  const { type } = routeTo(kernel, to);
  if (type === "broadcast" || type === "multicast") kernel.unsupported("broadcast or multicast");
  const node = type === "local" ? host.id : host.resolve(to);
  if (node === undefined) return;
  if (type === "local") host.udp.icmp.sendLocally(message, from, to);
  else if (container?.isStopped?.(node) === true) host.life?.onPeerContact();
  else host.udp.icmp.send(node, message);
}

abstract class IcmpSocket extends MessageSocket {
  local: Endpoint = { address: anyAddress, port: 0 };
  protected peer: Endpoint | undefined;
  private readonly receiver = (message: Buffer, from: string, to: string): void => this.offer(message, from, to);

  constructor(kernel: Kernel, type: number) {
    super(kernel, AF_INET, type);
    kernel.host.udp.icmp.receivers.add(this.receiver);
  }

  /** The message that it sends for these bytes. It must be a copy. */
  protected abstract encode(bytes: Buffer): Buffer;
  /** What the program reads of a message. Undefined if it is not for this socket. */
  protected abstract decode(message: Buffer, from: string, to: string): Buffer | undefined;

  override get protocol(): number {
    return IPPROTO_ICMP;
  }
  get localAddress(): Buffer {
    return encodeEndpoint(this.local, AF_INET);
  }
  override get peerAddress(): Buffer | undefined {
    return this.peer && encodeEndpoint(this.peer, AF_INET);
  }

  override connect(encoded: Buffer): void {
    this.peer = encoded.readUInt16LE() === AF_UNSPEC ? undefined : decodeRemote(this, encoded);
    if (this.peer !== undefined)
      this.local = { ...this.local, address: sourceFor(this.kernel, this.local.address, this.peer.address) };
  }

  send(bytes: Buffer, envelope?: Envelope): number {
    if (bytes.length > maxMessageBytes) fail("EMSGSIZE");
    const message = this.encode(bytes);
    const to = envelope?.to === undefined ? (this.peer ?? fail("EDESTADDRREQ")) : decodeRemote(this, envelope.to);
    transmit(this.kernel, message, sourceFor(this.kernel, this.local.address, to.address), to.address);
    return bytes.length;
  }

  private offer(message: Buffer, from: string, to: string): void {
    const { address } = this.local;
    const bytes = address === anyAddress || address === to ? this.decode(message, from, to) : undefined;
    if (bytes === undefined) return;
    const control = describeDatagram(this, to, defaultHeader);
    this.arrive({ bytes, from: encodeEndpoint({ address: from, port: 0 }, AF_INET), ...(control.length > 0 && { control }) });
  }

  override close(): void {
    this.kernel.host.udp.icmp.receivers.delete(this.receiver);
  }
}

/** It sends only echo requests, in which its port is the identifier, and gets only the replies to those. */
export class PingSocket extends IcmpSocket {
  private readonly ports = this.kernel.part(PingPorts);

  constructor(kernel: Kernel) {
    super(kernel, SOCK_DGRAM);
  }

  bind(encoded: Buffer): void {
    const wanted = decodeLocal(this, encoded);
    if (this.local.port !== 0) fail("EINVAL");
    this.local = wanted;
    this.takePort();
  }

  override connect(encoded: Buffer): void {
    super.connect(encoded);
    this.takePort();
  }

  protected encode(bytes: Buffer): Buffer {
    if (bytes.length < echoHeader.bytes || bytes[echoHeader.type] !== icmpTypes.echoRequest || bytes[echoHeader.code] !== 0)
      fail("EINVAL");
    this.takePort();
    const message = Buffer.from(bytes);
    message.writeUInt16BE(this.local.port, echoHeader.identifier);
    return withChecksum(message);
  }

  protected decode(message: Buffer): Buffer | undefined {
    if (!isIntact(message, icmpTypes.echoReply)) return undefined;
    return this.ports.ownerOf(message.readUInt16BE(echoHeader.identifier)) === this ? message : undefined;
  }

  override close(): void {
    super.close();
    this.ports.sockets.delete(this);
  }

  private takePort(): void {
    while (this.local.port === 0) {
      const port = this.kernel.host.draw() & 0xffff;
      if (this.ports.ownerOf(port) === undefined) this.local = { ...this.local, port };
    }
    this.ports.sockets.add(this);
  }
}

/** It sends any ICMP message, and gets all that arrive, each with its IP header. */
export class RawIcmpSocket extends IcmpSocket {
  constructor(kernel: Kernel) {
    super(kernel, SOCK_RAW);
    this.local = { address: anyAddress, port: IPPROTO_ICMP };
  }

  bind(encoded: Buffer): void {
    this.local = { ...this.local, address: decodeLocal(this, encoded).address };
  }

  protected encode(bytes: Buffer): Buffer {
    return Buffer.from(bytes);
  }

  protected decode(message: Buffer, from: string, to: string): Buffer | undefined {
    if (message.length < echoHeader.bytes || (this.peer !== undefined && this.peer.address !== from)) return undefined;
    const type = message[echoHeader.type]!;
    if (type < 32 && (this.option(SOL_RAW, ICMP_FILTER) & (1 << type)) !== 0) return undefined;
    // Version 4, without options.
    const start = Buffer.of(0x45, 0, 0, 0, 0, 0, 0, 0, defaultHeader.hopLimit, IPPROTO_ICMP, 0, 0);
    const packet = Buffer.concat([start, octetsOf(from), octetsOf(to), message]);
    packet.writeUInt16BE(packet.length, ipHeader.length);
    packet.writeUInt16BE(checksum(packet.subarray(0, ipHeader.bytes)), ipHeader.checksum);
    return packet;
  }
}
