/** Encodes IPv4 packets with TCP (RFC 9293), UDP (RFC 768) and ICMP (RFC 792). */

import { checksum, withChecksum } from "../../../../hosts/machine/network/icmp.ts";
import type { Endpoint } from "../../../../hosts/machine/network/udp.ts";

export const tcpFlag = { fin: 1, syn: 2, rst: 4, psh: 8, ack: 16 } as const;
/** The most data in one segment: what the largest packet leaves after both headers. */
export const maxSegmentBytes = 65_495;

const protocol = { icmp: 1, tcp: 6, udp: 17 } as const;
const ipHeaderBytes = 20;
const udpHeaderBytes = 8;
const windowShift = 5;
/** The maximum segment size, a no-op, and the window scale. */
const synOptions = Buffer.of(2, 4, maxSegmentBytes >> 8, maxSegmentBytes & 255, 1, 3, 3, windowShift);

export interface TcpHeader {
  readonly flags: number;
  /** Both are taken modulo 2^32. */
  readonly seq: number;
  readonly ack: number;
  /** In bytes, below 2 MiB. */
  readonly window: number;
}

export function addressBytes(address: string): Buffer {
  return Buffer.from(address.split(".").map(Number));
}

function ipPacket(from: Endpoint, to: Endpoint, type: number, payload: Buffer): Buffer {
  // Version 4, "don't fragment", and a TTL of 64.
  const start = Buffer.of(0x45, 0, 0, 0, 0, 0, 0x40, 0, 64, type, 0, 0);
  const packet = Buffer.concat([start, addressBytes(from.address), addressBytes(to.address), payload]);
  packet.writeUInt16BE(packet.length, 2);
  packet.writeUInt16BE(checksum(packet.subarray(0, ipHeaderBytes)), 10);
  return packet;
}

/** Fills in the ports of a TCP or UDP header, and returns the checksum. */
function addressAndSum(from: Endpoint, to: Endpoint, type: number, payload: Buffer): number {
  payload.writeUInt16BE(from.port, 0);
  payload.writeUInt16BE(to.port, 2);
  const rest = Buffer.of(0, type, payload.length >> 8, payload.length & 255);
  return checksum(Buffer.concat([addressBytes(from.address), addressBytes(to.address), rest, payload]));
}

export function tcpPacket(from: Endpoint, to: Endpoint, header: TcpHeader, data: Buffer = Buffer.alloc(0)): Buffer {
  const isSyn = (header.flags & tcpFlag.syn) !== 0;
  const segment = Buffer.concat([Buffer.alloc(20), ...(isSyn ? [synOptions] : []), data]);
  segment.writeUInt32BE(header.seq >>> 0, 4);
  segment.writeUInt32BE(header.ack >>> 0, 8);
  segment[12] = ((segment.length - data.length) / 4) << 4;
  segment[13] = header.flags;
  segment.writeUInt16BE(isSyn ? 0xffff : Math.ceil(header.window / 2 ** windowShift), 14);
  segment.writeUInt16BE(addressAndSum(from, to, protocol.tcp, segment), 16);
  return ipPacket(from, to, protocol.tcp, segment);
}

export function udpPacket(from: Endpoint, to: Endpoint, data: Buffer): Buffer {
  const datagram = Buffer.concat([Buffer.alloc(udpHeaderBytes), data]);
  datagram.writeUInt16BE(datagram.length, 4);
  // Zero would mean that there is no checksum.
  datagram.writeUInt16BE(addressAndSum(from, to, protocol.udp, datagram) || 0xffff, 6);
  return ipPacket(from, to, protocol.udp, datagram);
}

export function icmpPacket(from: Endpoint, to: Endpoint, message: Buffer): Buffer {
  return ipPacket(from, to, protocol.icmp, message);
}

/** `from` has no socket for a datagram that `to` has sent. */
export function portUnreachablePacket(from: Endpoint, to: Endpoint): Buffer {
  const message = Buffer.concat([Buffer.of(3, 3, 0, 0, 0, 0, 0, 0), udpPacket(to, from, Buffer.alloc(0))]);
  return icmpPacket(from, to, withChecksum(message));
}
