/** Carries messages from node to node: over datagram links or streams, where network and faults delay, lose, copy or hold them. */

import type { CurrentRoots } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { channelNames, channelNumber, eventKind, type ScheduledEvent } from "../model/events.ts";
import type { FaultId, Heard, Lie, LinkChange, LinkGate, NetworkConditions } from "../model/fault-target.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { digestKind, linkHash, type Recorder } from "../trace/recorder.ts";
import { ByzantineFaults, type ForgedMessage } from "./byzantine-faults.ts";
import type { ConnectionNews, Outgoing, Segment, Unsent } from "./connections.ts";
import { LinkGates } from "./link-gates.ts";
import { type Fate, Network } from "./network.ts";
import { Streams } from "./streams.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
  /** All nodes, by their index. */
  readonly nodes: readonly NodeIdentity[];
  readonly conditions: NetworkConditions;
  /** How long a stream survives without traffic; undefined when servers exchange datagrams. */
  readonly streamTimeoutUs: number | undefined;
  /** Whether requests and responses bypass the network. See `ClusterOptions`. */
  readonly hasLocalRequests: boolean;
  /** Hands a message that has arrived to its receiver. */
  readonly deliver: (event: ScheduledEvent) => void;
}

export class Transport {
  /** Messages sent so far. */
  messages = 0;
  /** Undefined until a fault makes a server byzantine, or copies messages. */
  byzantine: ByzantineFaults | undefined = undefined;
  /** Sees each message when it is sent, whatever becomes of it. */
  onTransmit: ((from: string, to: string, message: unknown) => void) | undefined = undefined;
  private calmed = false;
  private readonly deps: Dependencies;
  readonly network: Network<ScheduledEvent>;
  private readonly gates: LinkGates;
  /** Undefined on datagrams. */
  private readonly streams: Streams | undefined;

  constructor(deps: Dependencies) {
    this.deps = deps;
    const { loop, random, faultEffects, nodes, conditions, streamTimeoutUs, deliver } = deps;
    const network = new Network<ScheduledEvent>(
      random.roots.network,
      nodes.map(({ id }) => id),
      conditions,
    );
    this.network = network;
    this.gates = new LinkGates({
      loop,
      faultEffects,
      network,
      drop: (event) => this.drop(event, "full"),
      // A message that was released before this one may have made a fault cut the link.
      release: (event) =>
        network.isCut(network.index(event.from!.index, event.node!.index)) ? this.arrive(event) : deliver(event),
    });
    this.streams = streamTimeoutUs === undefined ? undefined : this.createStreams(streamTimeoutUs);
    loop.on(eventKind.deliver, (event) => this.arrive(event));
    loop.on(eventKind.segment, (event) => this.streams!.due(event.subject as Segment));
  }

  /** Generates the fate of later messages from another root. */
  reroot(root: number): void {
    this.network.reroot(root);
  }

  private createStreams(timeoutUs: number): Streams {
    const { loop, recorder, faultEffects, nodes, deliver } = this.deps;
    return new Streams(
      {
        now: () => loop.nowUs,
        at: (atUs, action) => loop.call(atUs, action),
        push: (atUs, event) => loop.push(atUs, event),
        deliver,
        effect: (id) => faultEffects.count(id),
        sent: (outgoing, fate, by, why) => {
          recorder.addToDigest(
            fate === "lost" ? digestKind.lost : digestKind.send,
            linkHash(outgoing.from, outgoing.to),
            outgoing.hash,
          );
          return recorder.tracing ? this.recordSend(outgoing, fate, by, why) : 0;
        },
        scheduled: (event, { forged }) => this.byzantine!.markForged(event, forged!.by),
        lost: (event) => this.drop(event, "broken"),
      },
      this.network,
      nodes.filter(({ isClient }) => !isClient),
      timeoutUs,
    );
  }

  /** Sends a message: decides what the network does to it, and schedules its arrival. */
  transmit(
    from: NodeIdentity,
    to: NodeIdentity,
    channel: number,
    message: unknown,
    hash: number,
    cause: number,
    site: string | undefined,
    forged?: ForgedMessage,
  ): void {
    if (channel !== channelNumber.message && this.deps.hasLocalRequests) {
      this.handOver({ from, to, channel, message, hash, cause, site, forged });
      return;
    }
    if (
      this.byzantine !== undefined &&
      forged === undefined &&
      this.byzantine.intercept(from, to, channel, message, hash, cause, site)
    )
      return;
    const { network, streams } = this;
    const { loop, recorder, faultEffects } = this.deps;
    if (from.id !== recorder.hidden && to.id !== recorder.hidden) {
      this.messages++;
      this.onTransmit?.(from.id, to.id, message);
    }
    const betweenServers = channel === channelNumber.message && !from.isClient && !to.isClient;
    if (streams !== undefined && betweenServers && from !== to) {
      streams.send({ from, to, channel, message, hash, cause, site, forged });
      return;
    }
    const link = network.index(from.index, to.index);
    const toItself = from === to;
    const fate = network.draw(link, loop.nowUs, !toItself, betweenServers, message);
    if (!toItself && network.isCut(link)) {
      const by = [...network.cutBy(link)];
      faultEffects.countAll(by);
      recorder.addToDigest(digestKind.cut, linkHash(from, to), hash);
      if (recorder.tracing) this.recordSend({ from, to, channel, message, hash, cause, site, forged }, "cut", by);
      return;
    }
    if (fate.by !== undefined) faultEffects.countAll(fate.by);
    if (fate.lost) {
      recorder.addToDigest(digestKind.lost, linkHash(from, to), hash);
      if (recorder.tracing) this.recordSend({ from, to, channel, message, hash, cause, site, forged }, "lost", fate.by);
      return;
    }
    recorder.addToDigest(digestKind.send, linkHash(from, to), hash);
    const { secondUs } = fate;
    const isDoubled = secondUs >= 0;
    let record = 0;
    if (recorder.tracing) {
      const typeHold = network.typeHoldOf(link, message);
      const isHeld = !isDoubled && (typeHold !== undefined || network.isHeld(link));
      const holders = isHeld ? (typeHold === undefined ? network.heldBy(link) : [typeHold]) : [];
      const blamed = new Set([...(fate.by ?? []), ...holders, ...(fate.copies ?? []).map((copy) => copy.by)]);
      const by = blamed.size === 0 ? undefined : [...blamed];
      const isCopied = isDoubled || fate.copies !== undefined;
      const became = isCopied ? "doubled" : isHeld ? "held" : "sent";
      record = this.recordSend({ from, to, channel, message, hash, cause, site, forged }, became, by);
    }
    const event: ScheduledEvent = { kind: eventKind.deliver, node: to, from, channel, subject: message, hash, cause: record };
    // A server that starts a moment later than its peers does not miss their first messages.
    const fromUs = Math.max(loop.nowUs, to.startOffsetUs ?? 0);
    loop.push(fromUs + Math.max(1, fate.delayUs), event);
    if (isDoubled) loop.push(fromUs + Math.max(1, secondUs), event);
    if (forged !== undefined) this.byzantine!.markForged(event, forged.by);
    if (fate.copies !== undefined) this.copy(event, fate.copies);
  }

  /** A local request or response travels no link, so no fault of the network can touch it. */
  private handOver(outgoing: Outgoing): void {
    const { loop, recorder } = this.deps;
    const { from, to, channel, message, hash } = outgoing;
    this.messages++;
    recorder.addToDigest(digestKind.send, linkHash(from, to), hash);
    const cause = recorder.tracing ? this.recordSend(outgoing, "sent", undefined) : 0;
    loop.push(loop.nowUs + 1, { kind: eventKind.deliver, node: to, from, channel, subject: message, hash, cause });
  }

  /**
   * Schedules the copies that a fault makes. Each copy counts as an effect when it is handled. After the heal, no copy is
   * delivered.
   */
  private copy(event: ScheduledEvent, copies: NonNullable<Fate["copies"]>): void {
    const { loop } = this.deps;
    const byzantine = this.createByzantine();
    for (const { by, delayUs } of copies) {
      loop.call(loop.nowUs + Math.max(1, delayUs), () => {
        if (this.calmed) return;
        const copy = { ...event };
        byzantine.markForged(copy, [by]);
        this.arrive(copy);
      });
    }
  }

  private createByzantine(): ByzantineFaults {
    const { loop, random, faultEffects } = this.deps;
    this.byzantine ??= new ByzantineFaults({
      loop,
      random,
      faultEffects,
      transmit: ({ from, to, message, hash, cause, site }, forged) =>
        this.transmit(from, to, channelNumber.message, message, hash, cause, site, forged),
    });
    return this.byzantine;
  }

  /** Adds the send to the trace, and returns the record's number. */
  private recordSend(
    { from, to, channel, message, cause, site, forged }: Outgoing,
    fate: "sent" | "doubled" | "lost" | "cut" | "held",
    by: readonly FaultId[] | undefined,
    why?: Unsent,
  ): number {
    const bare = { kind: "send", channel: channelNames[channel]!, to: to.id, message, fate } as const;
    const all = forged === undefined || forged.by.length === 0 ? by : [...forged.by, ...(by ?? [])];
    const { original, repeated } = forged ?? {};
    const more = {
      ...(all === undefined ? {} : { by: [...all] }),
      ...(why === undefined ? {} : { why }),
      ...(original === undefined ? {} : { meant: original }),
      ...(repeated === undefined ? {} : { again: repeated }),
    };
    return this.deps.recorder.record(from.id, cause, { ...bare, ...more }, site);
  }

  /** Whether such a message travels over a connection. */
  isOnStream(from: NodeIdentity, to: NodeIdentity, channel: number): boolean {
    return this.streams !== undefined && channel === channelNumber.message && !from.isClient && !to.isClient && from !== to;
  }

  /** Whether a fault cuts or holds the messages in this direction. */
  isBlocked(from: { readonly index: number }, to: { readonly index: number }): boolean {
    const link = this.network.index(from.index, to.index);
    return this.network.isCut(link) || this.network.isHeld(link);
  }

  /** A message has travelled its link: it is delivered, unless a fault has cut the link meanwhile or holds its messages. */
  arrive(event: ScheduledEvent): void {
    const { network, deps } = this;
    const node = event.node!;
    const from = event.from!;
    if (from !== node && (event.channel === channelNumber.message || !deps.hasLocalRequests)) {
      const link = network.index(from.index, node.index);
      if (network.isCut(link)) {
        deps.faultEffects.countAll(network.cutBy(link));
        this.drop(event, "cut");
        return;
      }
      const typeHold = network.typeHoldOf(link, event.subject);
      if (typeHold !== undefined) {
        deps.faultEffects.count(typeHold);
        network.waitFor(typeHold, link, event);
        return;
      }
      if (network.isHeld(link) && !network.bypassesShuffles(link, event.subject)) {
        deps.faultEffects.countAll(network.heldBy(link));
        network.wait(link, event);
        this.gates.onQueued(link);
        return;
      }
    }
    deps.deliver(event);
  }

  /** Records that a message is lost at its receiver's end. */
  drop(event: ScheduledEvent, why: "cut" | "down" | "broken" | "full"): void {
    const { loop, recorder } = this.deps;
    loop.events++;
    const node = event.node!;
    recorder.addToDigest(digestKind.drop, node.key, event.hash);
    if (!recorder.tracing) return;
    const channel = channelNames[event.channel]!;
    recorder.record(node.id, event.cause, { kind: "drop", channel, from: event.from!.id, message: event.subject, why });
  }

  // What nodes do

  nodeStarted(node: NodeIdentity): void {
    this.streams?.nodeStarted(node);
  }

  /** `cause`: the crash's record in the trace. */
  nodeCrashed(node: NodeIdentity, by: FaultId, cause: number): void {
    this.streams?.nodeCrashed(node, [by], cause);
  }

  /** Closes the connections of a node that stays up, whose process has ended by itself. New connections are then opened. */
  resetConnections(node: NodeIdentity): void {
    this.streams?.nodeCrashed(node, [], 0);
    this.streams?.nodeStarted(node);
  }

  /** The node's handler learns now that a connection was opened or closed. */
  connectionHandled(news: ConnectionNews): void {
    this.streams!.connectionHandled(news);
  }

  // What faults do

  setCut(id: FaultId, from: NodeIdentity, to: NodeIdentity, isCut: boolean): void {
    this.network.setCut(id, this.link(from, to), isCut);
    this.streams?.linkChanged(from, to);
  }

  hold(id: FaultId, from: NodeIdentity, to: NodeIdentity, types?: readonly string[]): void {
    if (types === undefined) this.network.setHeld(id, this.link(from, to), true);
    else this.network.setTypeHold(id, this.link(from, to), types);
  }

  release(id: FaultId, from: NodeIdentity, to: NodeIdentity): void {
    this.deliverSoon(this.network.setTypeHold(id, this.link(from, to), undefined));
    this.deliverSoon(this.network.setHeld(id, this.link(from, to), false));
  }

  /** Undefined removes this fault's gate. */
  setGate(id: FaultId, from: NodeIdentity, to: NodeIdentity, gate: LinkGate | undefined): void {
    this.deliverSoon(this.network.setGate(id, this.link(from, to), gate));
  }

  /** Undefined ends this fault's lie. */
  setLie(id: FaultId, node: NodeIdentity, lie: Lie | undefined): void {
    this.createByzantine().set(id, node, lie);
  }

  /** Undefined ends this fault's change. */
  setWorse(id: FaultId, from: NodeIdentity, to: NodeIdentity, change: LinkChange | undefined): void {
    this.network.setWorse(id, this.link(from, to), change);
  }

  disconnect(id: FaultId, first: NodeIdentity, second: NodeIdentity, heard: Heard): void {
    this.streams?.disconnect(id, first, second, heard);
  }

  /** From now on no message is lost or copied by chance, and no server is byzantine. */
  calm(): void {
    this.calmed = true;
    this.byzantine?.heal();
    this.network.calm();
  }

  /** Ends every link fault, and delivers what waited. */
  healLinks(): void {
    for (const { waiting } of this.network.healAll()) this.deliverSoon(waiting);
  }

  /**
   * To be called when every node runs again: streams retransmit the lost messages, and half-open ends learn that their connection
   * is closed.
   */
  healStreams(): void {
    this.streams?.heal();
  }

  private deliverSoon(waiting: readonly ScheduledEvent[]): void {
    const { loop } = this.deps;
    for (const event of waiting) loop.push(loop.nowUs, event);
  }

  private link(from: NodeIdentity, to: NodeIdentity): number {
    return this.network.index(from.index, to.index);
  }
}
