/** Turns simulated segments, which are numbered one by one and name no ports, into real TCP packets, which number bytes. */

import { receiveBufferBytes } from "../../../../hosts/machine/network/connection.ts";
import type { Datagram, Segment } from "../../../../hosts/machine/network/segment.ts";
import type { Endpoint } from "../../../../hosts/machine/network/udp.ts";
import { maxSegmentBytes, tcpFlag, tcpPacket } from "./ip.ts";

/** A segment between two IPv4 addresses. `n`: the number of its record in the trace. */
export interface Transmission {
  readonly n: number;
  readonly from: string;
  readonly to: string;
  readonly segment: Exclude<Segment, Datagram>;
}

/** Substitute ports count down from below those that a simulated kernel chooses. */
const substitutes = { first: 39_999, last: 1_024 } as const;
const isPort = (port: number): boolean => Number.isInteger(port) && port >= 0 && port <= 0xffff;

/** One direction of a connection. */
class Stream {
  readonly initialSeq: number;
  /** The record from which on it is used. */
  readonly since: number;
  /** By their numbers. */
  readonly segments: Segment[] = [];
  private readonly offsets = [1];
  /** How many segments were sent so far, and what their sender has last reported about the other direction. */
  sent = 0;
  acknowledged = 0;
  readBytes = 0;
  bufferBytes = receiveBufferBytes;

  constructor(initialSeq: number, since: number) {
    this.initialSeq = initialSeq;
    this.since = since;
  }

  /** The relative sequence number at which a segment begins. One that never left its machine leaves a gap of one. */
  offsetOf(n: number): number {
    const { offsets, segments } = this;
    while (offsets.length <= n) {
      const previous = segments[offsets.length - 1];
      offsets.push(offsets.at(-1)! + (previous?.kind === "data" ? previous.bytes.length : 1));
    }
    return offsets[n]!;
  }
}

interface Flow {
  client: Endpoint;
  server: Endpoint;
  readonly clientStream: Stream;
  /** A server that has forgotten the connection may accept a retransmitted `connect` as a new one. */
  readonly serverStreams: Stream[];
  /** The records of its last packet, and of its last `accept`. */
  last: number;
  lastAccept: number;
  /** Whether the client had abandoned it when the server's response arrived. Undefined until the client shows that. */
  isAbandoned?: boolean;
  isEstablished?: boolean;
  comment?: string;
}

function keyOf({ from, to, segment: { c } }: Transmission): string {
  return c > 0 ? `${from} ${to} ${c}` : `${to} ${from} ${-c}`;
}

export class TcpFlows {
  private readonly flows = new Map<string, Flow>();

  /** `all`: the segments of the whole capture. The methods must then get them in the same order. */
  constructor(all: Iterable<Transmission>) {
    for (const transmission of all) this.survey(transmission);
    this.separatePorts();
  }

  private survey(transmission: Transmission): void {
    const { n, from, to, segment } = transmission;
    const key = keyOf(transmission);
    if (!this.flows.has(key)) {
      // A kill may take back a `connect`, and not the reset that follows it. Its ports are then unknown.
      const { local, port } = segment.kind === "connect" ? segment : { local: 0, port: 0 };
      this.flows.set(key, {
        client: { address: from, port: local },
        server: { address: to, port },
        clientStream: new Stream(segment.c, n),
        serverStreams: [new Stream(segment.c + 2 ** 31, n)],
        last: n,
        lastAccept: n,
      });
    }
    const flow = this.flows.get(key)!;
    const { clientStream, serverStreams } = flow;
    flow.last = n;
    if (segment.kind === "accept") flow.lastAccept = n;
    if (segment.c > 0 && segment.kind !== "connect") flow.isAbandoned ??= segment.kind === "reset" && segment.n === undefined;
    if (segment.kind !== "data" && segment.kind !== "end") return;
    const { segments, initialSeq } = serverStreams.at(-1)!;
    // A retransmission is the same object.
    if (segment.c < 0 && segment.n === 0 && (segments[0] ?? segment) !== segment)
      serverStreams.push(new Stream(initialSeq + 2 ** 28, flow.lastAccept));
    (segment.c > 0 ? clientStream : serverStreams.at(-1)!).segments[segment.n] = segment;
  }

  /**
   * After a power cut a machine uses the same ports again, while its peer may still retransmit on the old connection. Wireshark would mix
   * the two up, so the new one is shown with another port.
   */
  private separatePorts(): void {
    const usedUntil = new Map<string, number>();
    for (const flow of this.flows.values()) {
      const { client, server, clientStream, last } = flow;
      const serverPort = isPort(server.port) ? server.port : 0;
      const pairOf = (port: number): string => `${client.address}:${port} ${server.address}:${serverPort}`;
      const isFree = (port: number): boolean => isPort(port) && (usedUntil.get(pairOf(port)) ?? 0) < clientStream.since;
      let { port } = client;
      for (let next: number = substitutes.first; !isFree(port) && next >= substitutes.last; next--) port = next;
      usedUntil.set(pairOf(port), last);
      if (port === client.port && serverPort === server.port) continue;
      flow.client = { ...client, port };
      flow.server = { ...server, port: serverPort };
      flow.comment = `the real ports are ${client.port} and ${server.port}, which cannot identify this connection in a capture`;
    }
  }

  /** What the reader should know about the connection that a segment begins. */
  commentOn(transmission: Transmission): string | undefined {
    return transmission.segment.kind === "connect" ? this.flows.get(keyOf(transmission))!.comment : undefined;
  }

  /** An `accept` has arrived at the record `n`. Returns the last packet of the handshake, which the simulation does without. */
  completeHandshake(accept: Transmission, n: number): Buffer[] {
    const flow = this.flows.get(keyOf(accept))!;
    if (flow.isEstablished === true || flow.isAbandoned === true) return [];
    const segment = { kind: "ack", type: "ack", c: -accept.segment.c, ack: 0 } as const;
    return this.packetsOf({ n, from: accept.to, to: accept.from, segment });
  }

  /** More than one if the data does not fit into an IP packet. */
  packetsOf(transmission: Transmission): Buffer[] {
    const { n, segment } = transmission;
    const flow = this.flows.get(keyOf(transmission))!;
    const serverStream = flow.serverStreams.findLast(({ since }) => since <= n)!;
    const isFromClient = segment.c > 0;
    const [from, to] = isFromClient ? [flow.client, flow.server] : [flow.server, flow.client];
    const [own, peer] = isFromClient ? [flow.clientStream, serverStream] : [serverStream, flow.clientStream];
    if (isFromClient && segment.kind !== "connect") flow.isEstablished = true;
    noteProgress(own, segment);

    const ackOffset = peer.offsetOf("ack" in segment ? segment.ack : segment.kind === "accept" ? 0 : own.acknowledged);
    const unreadBytes = Math.max(0, ackOffset - 1 - own.readBytes);
    const window = segment.kind === "reset" ? 0 : Math.max(0, own.bufferBytes - unreadBytes);
    const packet = (flags: number, offset: number, data?: Buffer): Buffer => {
      const ack = (flags & tcpFlag.ack) === 0 ? 0 : peer.initialSeq + ackOffset;
      return tcpPacket(from, to, { flags, seq: own.initialSeq + offset, ack, window }, data);
    };
    const { syn, ack, fin, rst, psh } = tcpFlag;
    switch (segment.kind) {
      case "connect":
        return [packet(syn, 0)];
      case "accept":
        return [packet(syn | ack, 0)];
      case "ack":
        return [packet(ack, own.offsetOf(own.sent))];
      case "end":
        return [packet(fin | ack, own.offsetOf(segment.n))];
      case "reset":
        return [packet(segment.refused === true || segment.n !== undefined ? rst | ack : rst, own.offsetOf(own.sent))];
      case "data": {
        const offset = own.offsetOf(segment.n);
        // As on Linux, a probe repeats the last sequence number.
        if (segment.bytes === "") return [packet(ack, offset - 1)];
        const data = Buffer.from(segment.bytes, "latin1");
        const packets: Buffer[] = [];
        for (let at = 0; at < data.length; at += maxSegmentBytes)
          packets.push(packet(psh | ack, offset + at, data.subarray(at, at + maxSegmentBytes)));
        return packets;
      }
    }
  }
}

function noteProgress(stream: Stream, segment: Segment): void {
  if ("ack" in segment) stream.acknowledged = Math.max(stream.acknowledged, segment.ack);
  if (segment.kind === "data" || segment.kind === "end") stream.sent = Math.max(stream.sent, segment.n + 1);
  if (segment.kind !== "ack") return;
  stream.readBytes = segment.read ?? stream.readBytes;
  stream.bufferBytes = segment.window ?? receiveBufferBytes;
}
