/** The TCP and UDP sockets of format 4. */

import type { NodeId } from "../../../protocol.ts";
import { anyAddress, type Endpoint, loopback, maxDatagramBytes } from "../../machine/network/udp.ts";
import { AF_INET6 } from "../abi/sockets.ts";
import { fail } from "../failure.ts";
import { addressRecordsOf, nameServer, responseTo } from "../sockets/dns.ts";
import type { Envelope } from "../sockets/socket.ts";
import { type PortUser, type Route, TcpPorts } from "../sockets/tcp-ports.ts";
import { isSame, UdpPorts, UdpSocket } from "../sockets/udp.ts";
import { LenientTcpSocket } from "./format-5.ts";

const unbound: Endpoint = { address: anyAddress, port: 0 };
const maxUnreadDatagrams = 1_024;

/** :: and ::1 are other names of 0.0.0.0 and 127.0.0.1. */
const aliases = new Map([
  ["00000000000000000000000000000000", "00000000000000000000ffff00000000"],
  ["00000000000000000000000000000001", "00000000000000000000ffff7f000001"],
]);

function withoutAlias(encoded: Buffer): Buffer {
  const mapped = encoded.readUInt16LE() === AF_INET6 ? aliases.get(encoded.toString("hex", 8, 24)) : undefined;
  return mapped === undefined ? encoded : Buffer.concat([encoded.subarray(0, 8), Buffer.from(mapped, "hex")]);
}

/** Only a listener occupies a port, and the first that fits gets every connection. */
export class SimpleTcpPorts extends TcpPorts {
  override freePort(): number {
    return this.kernel.host.tcp.freePort();
  }

  protected override excludes(owner: PortUser, socket: PortUser): boolean {
    return owner.isListening && owner.family === socket.family;
  }

  protected override candidates(port: number, _peer: NodeId, { to }: Route): readonly PortUser[] {
    const listeners = this.listeners.get(port)!;
    return [listeners.find(({ local }) => local.address === to || local.address === anyAddress) ?? listeners[0]!];
  }
}

/** A connection ignores the address and the options that were set before it, and has fewer events. */
export class SimpleTcpSocket extends LenientTcpSocket {
  override local = unbound;
  protected override bound = unbound;

  override bind(encoded: Buffer): void {
    super.bind(withoutAlias(encoded));
  }

  protected override beginConnect(encoded: Buffer): never {
    return super.beginConnect(withoutAlias(encoded), unbound);
  }

  protected override inheritOptions(): void {}

  protected override configureConnection(): void {}

  protected override afterSend(wasShort: boolean): void {
    if (wasShort) this.waitForRoom();
  }

  protected override get mayBeReset(): boolean {
    return false;
  }

  override shutdown(reading: boolean, writing: boolean): void {
    if (!this.isConnected) fail("ENOTCONN");
    super.shutdown(reading, writing);
  }
}

/** A port has one socket, which gets the datagrams for all addresses. */
export class SimpleUdpPorts extends UdpPorts {
  protected override checkSharing(socket: UdpSocket, address: string, others: readonly UdpSocket[]): void {
    super.checkSharing(socket, address, others);
    this.kernel.unsupported("several UDP sockets on one port");
  }

  override receiverOf(from: Endpoint, to: Endpoint): UdpSocket | undefined {
    return this.ports.get(to.port)?.sockets.find(({ peer }) => peer === undefined || isSame(peer, from));
  }
}

/** A datagram to the machine itself crosses the network, none is refused, and there are no reverse look-ups. */
export class SimpleUdpSocket extends UdpSocket {
  override local = unbound;
  protected override bound = unbound;

  protected override get isFull(): boolean {
    return this.unread.length >= maxUnreadDatagrams;
  }

  override bind(encoded: Buffer): void {
    super.bind(withoutAlias(encoded));
  }

  protected override decodeDestination(encoded: Buffer): Endpoint {
    return super.decodeDestination(withoutAlias(encoded));
  }

  override send(bytes: Buffer, envelope?: Envelope): number {
    const { host } = this.kernel;
    const to = this.destinationOf(envelope?.to);
    const binding = this.binding ?? this.takePort(this.bound);
    if (bytes.length > maxDatagramBytes) fail("EMSGSIZE");
    if (isSame(nameServer, to)) {
      const response = responseTo(bytes, this.kernel, addressRecordsOf);
      if (response !== undefined) this.deliver(response, nameServer, loopback);
    } else if (host.udp.send(binding, bytes, to, false) === "unsupported") this.kernel.unsupported("broadcast or multicast");
    return bytes.length;
  }

  override shutdown(): void {}
}
