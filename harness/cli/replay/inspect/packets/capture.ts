/**
 * The packets of a run, from the trace of its cluster. Each appears when it is sent, even if it is then dropped. So every stream is complete
 * and in order, as a dissector needs it, and a comment says what the network did.
 */

import { type Datagram, icmpType, type Segment } from "../../../../hosts/machine/network/segment.ts";
import type { NodeId } from "../../../../protocol.ts";
import { type AddressChange, addressChangesIn } from "../../../../report/servers/words/addresses.ts";
import { containerOf, withContainer } from "../../../../report/servers/words/containers.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { formatUs } from "../../../../text/units.ts";
import { addressBytes, icmpPacket, portUnreachablePacket, udpPacket } from "./ip.ts";
import { encodePcapng, type Frame } from "./pcapng.ts";
import { TcpFlows, type Transmission } from "./tcp-flows.ts";

type Send = Extract<TraceRecord, { kind: "send" }>;
type Arrival = Extract<TraceRecord, { kind: "deliver" | "drop" }>;

/** A datagram that has not left its machine. */
export interface LocalDatagram {
  /** How many records the trace had when it was sent. */
  readonly after: number;
  readonly atUs: number;
  readonly packet: Buffer;
}

/** A comment needs a packet, so each event is a syslog message. The address is reserved for documentation. */
const narrator = { address: "192.0.2.1", port: 514 } as const;
const maxEventLength = 1_000;

const dropReasons = {
  down: "the receiver is down",
  cut: "the link is cut",
  broken: "the connection is broken",
  full: "the link's queue is full",
} as const;

export class Capture {
  /** How many packets `blocks` has produced, without the events. */
  packets = 0;
  private readonly trace: readonly TraceRecord[];
  private readonly local: readonly LocalDatagram[];
  /** The first of each node. */
  private readonly addresses = new Map<NodeId, string>();
  private readonly changes: readonly AddressChange[];
  /** By the number of the send's record. */
  private readonly arrivals = new Map<number, Arrival>();
  /** The description of each fault, by its id. */
  private readonly faults = new Map<string, string>();
  private readonly flows: TcpFlows;

  /** `trace`: as the simulator has recorded it, from a cluster of machines. `addressOf`: the IPv4 address of a node that keeps it. */
  constructor(trace: readonly TraceRecord[], addressOf: (node: NodeId) => string, local: readonly LocalDatagram[] = []) {
    this.trace = trace;
    this.local = local;
    this.changes = addressChangesIn(trace);
    for (const { node, previous } of this.changes) if (!this.addresses.has(node)) this.addresses.set(node, previous);
    for (const record of trace) {
      for (const node of isPacket(record) ? [record.node, record.to] : [record.node])
        if (node !== "" && !this.addresses.has(node)) this.addresses.set(node, addressOf(node));
      if (record.kind === "fault" && record.phase === "begin") this.faults.set(record.id, record.what);
      if (record.kind === "deliver" || (record.kind === "drop" && !this.arrivals.has(record.cause)))
        this.arrivals.set(record.cause, record);
    }
    this.flows = new TcpFlows(trace.flatMap((record) => this.transmissionOf(record) ?? []));
  }

  /** The pcapng file, piece by piece. Call it once. */
  blocks(): Iterable<Buffer> {
    // An address that is reused has several nodes.
    const owners = new Map<string, Set<NodeId>>();
    for (const [node, address] of [...this.addresses, ...this.changes.map((one) => [one.node, one.address] as const)])
      owners.set(address, new Set(owners.get(address)).add(node));
    const names = [...owners].map(([address, nodes]) => [addressBytes(address), [...nodes].join("-then-")] as const);
    return encodePcapng([...names, [addressBytes(narrator.address), "seedquake"]], this.frames());
  }

  private *frames(): Generator<Frame> {
    // Wireshark counts times from the first frame.
    yield eventFrame(0, "the run begins");
    let nextLocal = 0;
    for (const record of this.trace) {
      const event = describeEvent(record, this.faults);
      if (event !== undefined) yield eventFrame(record.atUs, event);
      for (const packet of this.packetsOf(record)) {
        this.packets++;
        yield { atUs: record.atUs, packet, comments: isPacket(record) ? this.commentsOn(record) : [] };
      }
      while (this.local[nextLocal]?.after === record.n) {
        this.packets++;
        yield { ...this.local[nextLocal++]!, comments: [] };
      }
    }
  }

  private addressAt(node: NodeId, n: number): string {
    return this.changes.findLast((change) => change.node === node && change.n <= n)?.address ?? this.addresses.get(node)!;
  }

  private transmissionOf(record: TraceRecord | undefined): Transmission | undefined {
    if (record === undefined || !isPacket(record) || record.message.kind === "datagram") return undefined;
    return {
      n: record.n,
      from: this.addressAt(record.node, record.n),
      to: this.addressAt(record.to, record.n),
      segment: record.message,
    };
  }

  private packetsOf(record: TraceRecord): Buffer[] {
    if (record.kind === "deliver") {
      const arrived = this.transmissionOf(this.trace[record.cause - 1]);
      return arrived?.segment.kind === "accept" ? this.flows.completeHandshake(arrived, record.n) : [];
    }
    if (!isPacket(record)) return [];
    if (record.message.kind === "datagram") return [this.datagramPacket(record, record.message)];
    return this.flows.packetsOf(this.transmissionOf(record)!);
  }

  private datagramPacket({ n, node, to: receiver }: Send, datagram: Datagram): Buffer {
    const from = { address: this.addressAt(node, n), port: datagram.local };
    const to = { address: this.addressAt(receiver, n), port: datagram.port };
    if (datagram.isRefusal === true) return portUnreachablePacket(from, to);
    return (datagram.type === icmpType ? icmpPacket : udpPacket)(from, to, Buffer.from(datagram.bytes, "latin1"));
  }

  private commentsOn(send: Send): string[] {
    const transmission = this.transmissionOf(send);
    const faults = (send.by ?? []).map((id) => `fault: ${this.faults.get(id) ?? id}`);
    const comments = [this.fateOf(send), ...faults, transmission && this.flows.commentOn(transmission)];
    return comments.filter((comment) => comment !== undefined);
  }

  /** Undefined for a packet that arrives as usual. */
  private fateOf({ n, fate, by }: Send): string | undefined {
    if (fate === "cut") return `dropped: ${dropReasons.cut}`;
    if (fate === "lost") return "dropped: packet loss";
    const arrival = this.arrivals.get(n);
    // The kernel of a paused or busy node may already have acknowledged it.
    if (arrival === undefined) return "still in transit, or waiting for a paused or busy receiver, when the capture ends";
    if (arrival.kind === "drop") return `dropped at ${formatUs(arrival.atUs)}: ${dropReasons[arrival.why]}`;
    if (fate === "doubled") return "duplicated";
    return by === undefined ? undefined : `delivered at ${formatUs(arrival.atUs)}`;
  }
}

function isPacket(record: TraceRecord): record is Send & { readonly message: Segment } {
  return record.kind === "send" && record.channel === "message";
}

function describeEvent(record: TraceRecord, faults: ReadonlyMap<string, string>): string | undefined {
  switch (record.kind) {
    case "fault":
      return `fault ${record.phase}s: ${faults.get(record.id) ?? record.what}`;
    case "heal":
      return "all faults end";
    case "crash":
      return `${record.node} goes down`;
    case "fact":
      return record.exit && `${withContainer({ node: record.node, container: containerOf(record) })} ${record.name}`;
    case "log":
      return record.event?.kind === "address" ? `${record.node} ${record.message}` : undefined;
    case "restart":
    case "pause":
    case "resume":
      return `${record.node} ${record.kind}s`;
    case "violation":
      return `${record.check} is violated: ${record.sentence}`;
    default:
      return undefined;
  }
}

function eventFrame(atUs: number, text: string): Frame {
  // The priority is user.notice.
  return { atUs, packet: udpPacket(narrator, narrator, Buffer.from(`<13>${text.slice(0, maxEventLength)}`)), comments: [text] };
}
