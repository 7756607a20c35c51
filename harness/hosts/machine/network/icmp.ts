/** ICMP between simulated machines, for `ping`. Each message is one message of the simulator, so faults affect it. See RFC 792. */

import type { NodeId } from "../../../protocol.ts";
import { type Datagram, icmpType, type Segment } from "./segment.ts";

export const icmpTypes = { echoReply: 0, echoRequest: 8 } as const;
/** The offsets in an echo request or reply. */
export const echoHeader = { type: 0, code: 1, checksum: 2, identifier: 4, bytes: 8 } as const;

/** RFC 1071. It is 0 for bytes that contain their own checksum. */
export function checksum(bytes: Buffer): number {
  let sum = 0;
  for (let i = 0; i < bytes.length; i += 2) sum += bytes[i]! * 256 + (bytes[i + 1] ?? 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return 0xffff - sum;
}

/** Corrects the checksum of an ICMP message in place. */
export function withChecksum(message: Buffer): Buffer {
  message.writeUInt16BE(0, echoHeader.checksum);
  message.writeUInt16BE(checksum(message), echoHeader.checksum);
  return message;
}

export function isIntact(message: Buffer, type: number): boolean {
  return message.length >= echoHeader.bytes && message[echoHeader.type] === type && checksum(message) === 0;
}

/** What a kernel responds. Undefined unless the message is an intact echo request. */
function echoOf(message: Buffer): Buffer | undefined {
  if (!isIntact(message, icmpTypes.echoRequest)) return undefined;
  return withChecksum(Buffer.concat([Buffer.of(icmpTypes.echoReply), message.subarray(1)]));
}

/** What the stack uses of its machine. */
export interface IcmpNetwork {
  readonly id: NodeId;
  address(id: NodeId): string;
  /** Uniform in 0..2^32-1. */
  draw(): number;
  send(to: NodeId, datagram: Datagram): void;
}

/** A machine responds to an echo request whatever its process does. */
export class IcmpStack {
  /** The sockets of the running process. Each gets every message that arrives, with its two addresses. */
  readonly receivers = new Set<(message: Buffer, from: string, to: string) => void>();
  private readonly network: IcmpNetwork;
  /** The requests that were answered while the process stood still. */
  private readonly responded = new WeakSet<Segment>();

  constructor(network: IcmpNetwork) {
    this.network = network;
  }

  send(to: NodeId, message: Buffer, n = this.network.draw()): void {
    this.network.send(to, { kind: "datagram", type: icmpType, c: 0, n, port: 0, local: 0, bytes: message.toString("latin1") });
  }

  receive(from: NodeId, datagram: Datagram): void {
    if (!this.responded.delete(datagram)) this.respond(from, datagram);
    const { network } = this;
    this.deliver(Buffer.from(datagram.bytes, "latin1"), network.address(from), network.address(network.id));
  }

  /** What a machine sends to one of its own addresses arrives at once, and so does the reply. */
  sendLocally(message: Buffer, from: string, to: string): void {
    this.deliver(message, from, to);
    const reply = echoOf(message);
    if (reply !== undefined) this.deliver(reply, to, from);
  }

  /** For any segment that arrives while the process stands still. An ICMP message is passed to `receive` later all the same. */
  receiveInKernel(from: NodeId, segment: Segment): void {
    if (segment.kind !== "datagram" || segment.type !== icmpType) return;
    this.responded.add(segment);
    this.respond(from, segment);
  }

  private deliver(message: Buffer, from: string, to: string): void {
    for (const receive of this.receivers) receive(message, from, to);
  }

  private respond(from: NodeId, { bytes, n }: Datagram): void {
    const reply = echoOf(Buffer.from(bytes, "latin1"));
    if (reply !== undefined) this.send(from, reply, n);
  }
}
