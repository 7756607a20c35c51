/** Reads the state of a cluster from its traffic. It knows no protocol, and sees only who sends how much to whom. */

import type { NodeId } from "../../../protocol.ts";

/** The messages that a server sends at one moment. */
export interface Round {
  readonly from: NodeId;
  readonly to: NodeId;
  /** How many rounds its sender has had in this reaction, with this one. */
  readonly nth: number;
}

/** The fields of a TCP segment or a datagram. Any other message is that of a protocol. */
interface Packet {
  readonly kind?: string;
  readonly type?: string;
  readonly c?: number;
  readonly n?: number;
  readonly bytes?: string;
}

const maxRoundsBeforePause = 8;

export class Traffic {
  /** The latest burst of messages that began with an unusual one, or after a silence. */
  reaction: Round[] = [];
  /** How many rounds all reactions have had. */
  roundCount = 0;
  /** The servers whose messages are no part of a reaction, since they do not arrive. */
  ignored: readonly NodeId[] = [];
  /** A kind of message is unusual on a link that has not carried it for this long, in µs. */
  unusualUs = Number.POSITIVE_INFINITY;
  /** The longest usual time from a message to its reply, in µs. */
  pauseUs = 10_000;
  /** By server: its messages to other servers, and half of those to clients. */
  readonly sends = new Map<NodeId, number>();
  /** By sender and receiver, with a space between them: the messages from one server to another. */
  readonly sendsOnLinks = new Map<string, number>();
  /** By server: when another one last sent it data, in µs. */
  readonly addressedUs = new Map<NodeId, number>();
  /** By client: the server to which it has sent last. */
  readonly contacts = new Map<NodeId, NodeId>();
  /** Every server that a client has sent to. */
  readonly entries = new Set<NodeId>();
  private readonly clients: readonly NodeId[];
  private readonly usesTcp: boolean;
  private readonly lastSeenUs = new Map<string, number>();
  private readonly nextSegments = new Map<number, number>();
  private lastSendUs = 0;
  private reactionUs = Number.NEGATIVE_INFINITY;

  constructor(clients: readonly NodeId[], usesTcp: boolean) {
    this.clients = clients;
    this.usesTcp = usesTcp;
  }

  onSend(from: NodeId, to: NodeId, message: unknown, nowUs: number): void {
    const packet = Object(message) as Packet;
    if (from === to) return;
    if (this.clients.includes(from)) {
      if (this.usesTcp && packet.kind !== "connect" && !packet.bytes) return;
      this.contacts.set(from, to);
      this.entries.add(to);
      return;
    }
    const kind = this.kindOf(packet);
    if (kind === undefined) return;
    const isResponse = this.clients.includes(to);
    this.sends.set(from, (this.sends.get(from) ?? 0) + (isResponse ? 0.5 : 1));
    if (isResponse) return;
    this.addressedUs.set(to, nowUs);
    const link = `${from} ${to}`;
    this.sendsOnLinks.set(link, (this.sendsOnLinks.get(link) ?? 0) + 1);
    // A follower that calls an election may send no other lengths than before, but it is not replying.
    const isReply = nowUs - (this.lastSeenUs.get(`${to} ${from}`) ?? Number.NEGATIVE_INFINITY) < 2 * this.pauseUs;
    this.lastSeenUs.set(link, nowUs);
    const key = `${link} ${kind} ${isReply}`;
    const isUnusual = nowUs - (this.lastSeenUs.get(key) ?? Number.NEGATIVE_INFINITY) > this.unusualUs;
    this.lastSeenUs.set(key, nowUs);
    if (!this.ignored.includes(from) && !this.ignored.includes(to)) this.addToReaction(from, to, isUnusual, nowUs);
  }

  /** Forgets the current reaction. */
  reset(): void {
    this.reaction = [];
    this.reactionUs = Number.NEGATIVE_INFINITY;
  }

  private addToReaction(from: NodeId, to: NodeId, isUnusual: boolean, nowUs: number): void {
    const gapUs = nowUs - this.reactionUs;
    const endsSilence = nowUs - this.lastSendUs > this.unusualUs / 2;
    this.lastSendUs = nowUs;
    if (gapUs === 0 && this.reaction.at(-1)!.from === from) return;
    if (gapUs > this.pauseUs) {
      // A slow sync may hold up a short reaction, unless another server begins its own meanwhile.
      const isRecent = gapUs <= this.unusualUs / 2 && this.reaction.length < maxRoundsBeforePause;
      const continues = isRecent && (!isUnusual || from === this.reaction[0]?.from);
      if (!continues && !isUnusual && !endsSilence) return;
      if (!continues) this.reaction = [];
    }
    this.reaction.push({ from, to, nth: 1 + this.reaction.filter((round) => round.from === from).length });
    this.reactionUs = nowUs;
    this.roundCount++;
  }

  /** The type of a protocol's message, or the length of a packet. Undefined for what a kernel sends by itself, such as a retransmission. */
  private kindOf({ kind, type = "", c = 0, n = 0, bytes }: Packet): string | number | undefined {
    if (!this.usesTcp) return type;
    if (!bytes || (kind === "data" && n < (this.nextSegments.get(c) ?? 0))) return undefined;
    if (kind === "data") this.nextSegments.set(c, n + 1);
    return bytes.length;
  }
}
