/** Byzantine servers: they send different receivers different messages, change fields, and send old messages again. */

import { type CurrentRoots, finish, hashText, mix } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { channelNumber, type ScheduledEvent } from "../model/events.ts";
import type { FaultId, Lie } from "../model/fault-target.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { linkHash } from "../trace/recorder.ts";
import { falsifyMessage } from "./falsify.ts";

/** What a fault did to a message that a node sends. */
export interface ForgedMessage {
  readonly by: readonly FaultId[];
  /** What the node's handler had sent, when the fault changed it. */
  readonly original?: unknown;
  /** Set if the message was sent before. */
  readonly repeated?: true;
}

/** A message that a byzantine server's handler sent. */
interface SentMessage {
  readonly from: NodeIdentity;
  readonly to: NodeIdentity;
  readonly message: unknown;
  readonly hash: number;
  readonly cause: number;
  readonly site: string | undefined;
}

interface Dependencies {
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
  readonly faultEffects: FaultEffects;
  /** Sends a message that has passed this class. */
  readonly transmit: (message: SentMessage, forged: ForgedMessage) => void;
}

/** How many bits of a number may change: an equivocating server is off by one, a corrupted message by anything. */
const bits = { equivocate: 1, corrupt: 16 } as const;
const unchanged: ForgedMessage = { by: [] };

export class ByzantineFaults {
  private readonly deps: Dependencies;
  private readonly byzantine = new Map<NodeIdentity, Map<FaultId, Lie>>();
  private sent: SentMessage[] = [];
  private readonly forged = new WeakMap<ScheduledEvent, readonly FaultId[]>();

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  set(id: FaultId, node: NodeIdentity, lie: Lie | undefined): void {
    if (node.isClient) return;
    const lies = this.byzantine.get(node) ?? new Map<FaultId, Lie>();
    if (lie !== undefined) lies.set(id, lie);
    else lies.delete(id);
    if (lies.size > 0) this.byzantine.set(node, lies);
    else this.byzantine.delete(node);
  }

  heal(): void {
    this.byzantine.clear();
  }

  /**
   * Takes over a message that a byzantine server sends; false for other nodes. The message is transmitted at the end of this
   * moment, when it is known which other servers were sent the same message.
   */
  intercept(
    from: NodeIdentity,
    to: NodeIdentity,
    channel: number,
    message: unknown,
    hash: number,
    cause: number,
    site: string | undefined,
  ): boolean {
    if (channel !== channelNumber.message || from === to || !this.byzantine.has(from)) return false;
    const { loop } = this.deps;
    if (this.sent.length === 0) loop.call(loop.nowUs, () => this.transmitAll());
    this.sent.push({ from, to, message, hash, cause, site });
    return true;
  }

  /** A message is being handled: counts the faults that forged it. */
  countHandled(event: ScheduledEvent): void {
    const by = this.forged.get(event);
    if (by !== undefined) this.deps.faultEffects.countAll(by);
  }

  markForged(event: ScheduledEvent, by: readonly FaultId[]): void {
    if (by.length > 0) this.forged.set(event, by);
  }

  private transmitAll(): void {
    const { sent } = this;
    this.sent = [];
    for (const one of sent) this.transmit(one, sent);
  }

  private transmit(one: SentMessage, all: readonly SentMessage[]): void {
    const by: FaultId[] = [];
    let { message, hash } = one;
    for (const [id, lie] of this.byzantine.get(one.from) ?? []) {
      if (lie.kind === "replay") {
        if (this.randomFor(id, one) < threshold(lie.ppm)) this.replay(id, one, lie.afterUs);
        continue;
      }
      const random =
        lie.kind === "corrupt" ? this.randomForCorruption(id, lie.ppm, one) : this.randomForEquivocation(id, lie.to, one, all);
      const changed = random === undefined ? undefined : falsifyMessage(message, random, bits[lie.kind], lie.field);
      if (changed === undefined) continue;
      ({ message, hash } = changed);
      by.push(id);
    }
    this.deps.transmit({ ...one, message, hash }, by.length === 0 ? unchanged : { by, original: one.message });
  }

  /** One random number for all receivers in `group`, so that the same message is changed in the same way for each of them. */
  private randomForEquivocation(
    id: FaultId,
    group: readonly string[],
    { from, to, hash }: SentMessage,
    all: readonly SentMessage[],
  ): number | undefined {
    if (!group.includes(to.id)) return undefined;
    const others = all.some((other) => other.from === from && other.hash === hash && !group.includes(other.to.id));
    return others ? finish(mix(this.root(id), hash)) : undefined;
  }

  private randomForCorruption(id: FaultId, ppm: number, one: SentMessage): number | undefined {
    return this.randomFor(id, one) < threshold(ppm) ? finish(mix(this.randomFor(id, one), 1)) : undefined;
  }

  private replay(id: FaultId, one: SentMessage, afterUs: number): void {
    const { loop, transmit } = this.deps;
    loop.call(loop.nowUs + afterUs, () => {
      if (this.byzantine.get(one.from)?.has(id) === true) transmit(one, { by: [id], repeated: true });
    });
  }

  private root(id: FaultId): number {
    return mix(this.deps.random.roots.faults, hashText(id));
  }

  /** Keyed by the message, its link and the millisecond. */
  private randomFor(id: FaultId, { from, to, hash }: SentMessage): number {
    const ms = Math.floor(this.deps.loop.nowUs / 1000);
    return finish(mix(mix(mix(this.root(id), linkHash(from, to)), ms), hash));
  }
}

/** A share in parts per million as a bound for unsigned 32-bit random numbers. */
function threshold(ppm: number): number {
  return Math.floor((ppm * 4294967296) / 1_000_000);
}
