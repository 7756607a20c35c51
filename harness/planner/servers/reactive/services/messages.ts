/** Records the data that the services of a stack exchange. It knows no protocol. */

import type { NodeId } from "../../../../protocol.ts";
import type { Link, Service } from "../../../../worlds/servers/services.ts";
import type { Stage } from "../../../../worlds/servers/stage.ts";

/** It has the fields of a TCP segment or a datagram. `c` is negative from server to client. */
export interface Packet {
  readonly kind: string;
  readonly c: number;
  readonly n?: number;
  readonly ack?: number;
  readonly bytes?: string;
}

export interface Message {
  /** It was first sent at this time, in µs. */
  readonly atUs: number;
  readonly isReply: boolean;
  /** Each number counts as one byte, so that counters and times do not change it. */
  readonly size: number;
  /** It is true if it accepts a new connection. */
  readonly opens: boolean;
}

export interface LinkLog extends Link {
  /** They are in the order of their times. */
  readonly messages: Message[];
}

/** It is one direction of a connection. */
interface Stream {
  /** The receiver has acknowledged so many segments. */
  ack: number;
  readonly pending: Map<number, Message>;
}

export const isSameLink = (a: Link, b: Link): boolean => a.from === b.from && a.to === b.to;

/** Data counts once, when it is acknowledged. So failing attempts leave no entry. */
export class MessageLog {
  readonly links: LinkLog[] = [];
  private readonly names = new Map<NodeId, string>();
  private readonly streams = new Map<string, Stream>();

  /** It listens beside the stage's present listener. */
  constructor(stage: Stage, services: readonly Service[]) {
    for (const { name, nodes } of services) for (const node of nodes) this.names.set(node, name);
    const { listener } = stage;
    stage.listener = {
      onReturn: (operation) => listener?.onReturn(operation),
      onSend: (from, to, packet) => {
        listener?.onSend(from, to, packet);
        this.onSend(from, to, packet as Packet, stage.nowUs);
      },
    };
  }

  messagesOf(link: Link): Message[] {
    return this.links.find((one) => isSameLink(one, link))?.messages ?? [];
  }

  private onSend(sender: NodeId, receiver: NodeId, packet: Packet, atUs: number): void {
    const from = this.names.get(sender);
    const to = this.names.get(receiver);
    if (from === undefined || to === undefined || from === to) return;
    const { kind, c, n = 0, ack, bytes = "" } = packet;
    const isReply = c < 0;
    const link = isReply ? { from: to, to: from } : { from, to };
    const message = { atUs, isReply, size: bytes.replace(/\d+/g, "0").length, opens: kind === "accept" };
    if (ack !== undefined) this.acknowledge(link, this.streamOf(receiver, sender, -c), ack);
    if (kind === "accept" || (kind === "datagram" && bytes !== "")) this.add(link, message);
    if (kind !== "data" || bytes === "") return;
    const stream = this.streamOf(sender, receiver, c);
    if (n >= stream.ack && !stream.pending.has(n)) stream.pending.set(n, message);
  }

  private streamOf(sender: NodeId, receiver: NodeId, connection: number): Stream {
    const key = `${sender} ${receiver} ${connection}`;
    if (!this.streams.has(key)) this.streams.set(key, { ack: 0, pending: new Map() });
    return this.streams.get(key)!;
  }

  private acknowledge(link: Link, stream: Stream, ack: number): void {
    stream.ack = Math.max(stream.ack, ack);
    for (const [n, message] of stream.pending) {
      if (n >= ack) continue;
      stream.pending.delete(n);
      this.add(link, message);
    }
  }

  private add(link: Link, message: Message): void {
    const messages = this.messagesOf(link);
    if (messages.length === 0) this.links.push({ ...link, messages });
    messages.splice(messages.findLastIndex(({ atUs }) => atUs <= message.atUs) + 1, 0, message);
  }
}
