/**
 * The links between nodes: generates the delay and loss of each message, and keeps what faults have changed about a link.
 *
 * The fault model: each direction of a link is separate. A message may be delayed, lost or duplicated, so messages may overtake each other. A
 * fault may also cut a link, hold its messages or limit its rate. A node's message to itself is only delayed. A link never changes or invents a
 * message, which only the faults in byzantine-faults.ts do. streams.ts builds ordered connections on top of the links.
 */

import { assertInvariant } from "../core/assert.ts";
import { finish, hashText, mix } from "../core/chance.ts";
import type { FaultId, Latency, LinkChange, NetworkConditions } from "../model/fault-target.ts";
import { applyBias } from "./bias.ts";
import { isBlocked, type LinkGate, type Queue } from "./gates.ts";
import { delayUs } from "./latency.ts";

const cut = 1;
const held = 2;
const worse = 4;
const heldByType = 8;

interface LinkFaults<M> extends Queue<M> {
  readonly cutBy: Set<FaultId>;
  readonly worseBy: Map<FaultId, LinkChange>;
  /** Faults that hold only some types of messages. Each fault has its own queue, which other messages pass. */
  readonly typeHolds: Map<FaultId, { readonly types: readonly string[]; readonly waiting: M[] }>;
  /** For a link with a limited rate: when it will have carried all messages so far. */
  readonly freeUs: Map<FaultId, number>;
}

/** A copy of a message, made by a fault. */
interface Copy {
  readonly by: FaultId;
  readonly delayUs: number;
}

/**
 * What happens to one message. `secondUs` is the delay of its duplicate, or -1. The delays mean nothing if the message is lost.
 */
export interface Fate {
  lost: boolean;
  delayUs: number;
  secondUs: number;
  /** The faults that had an effect on the message. */
  by: FaultId[] | undefined;
  /** Copies that faults make, in addition to the duplicate. */
  copies: Copy[] | undefined;
}

function addFault(fate: Fate, id: FaultId): void {
  if (fate.by === undefined) fate.by = [id];
  else if (!fate.by.includes(id)) fate.by.push(id);
}

/** The type of a message is its field `type`, or the message itself if that is a string. */
function hasType(message: unknown, types: readonly string[]): boolean {
  return types.includes(typeof message === "string" ? message : Object(message).type);
}

/** A share in parts per million as a bound for unsigned 32-bit random numbers. */
function threshold(ppm: number): number {
  return Math.floor((ppm * 4294967296) / 1_000_000);
}

/**
 * A message's fate is a hash of the seed, the names of sender and receiver, the millisecond in which it is sent, and its sequence
 * number on that link in that millisecond. So the fate stays the same when other messages or other nodes are removed.
 */
export class Network<M> {
  private readonly size: number;
  private readonly keys: Int32Array;
  private readonly hashes: readonly number[];
  private readonly lastMs: Float64Array;
  private readonly counts: Int32Array;
  private readonly flags: Uint8Array;
  /** When the last message that a slow lane has delayed arrives. That may be long after the fault has ended. */
  slowLanesEmptyUs = 0;
  private readonly faults = new Map<number, LinkFaults<M>>();
  private readonly conditions: NetworkConditions;
  /** The latency of each link whose latency differs from the rest of the network. */
  private readonly own = new Map<number, Latency>();
  private lossBelow: number;
  private duplicateBelow: number;
  private readonly fate: Fate = { lost: false, delayUs: 0, secondUs: -1, by: undefined, copies: undefined };

  constructor(root: number, names: readonly string[], conditions: NetworkConditions) {
    const size = names.length;
    this.size = size;
    this.keys = new Int32Array(size * size);
    this.lastMs = new Float64Array(size * size).fill(-1);
    this.counts = new Int32Array(size * size);
    this.flags = new Uint8Array(size * size);
    this.hashes = names.map(hashText);
    this.reroot(root);
    this.conditions = conditions;
    for (const { from, to, latency } of conditions.links ?? []) {
      const [a, b] = [names.indexOf(from), names.indexOf(to)];
      if (a >= 0 && b >= 0) this.own.set(this.index(a, b), latency);
    }
    this.lossBelow = threshold(conditions.lossPpm);
    this.duplicateBelow = threshold(conditions.duplicatePpm);
  }

  /** Generates the fate of later messages from another root. */
  reroot(root: number): void {
    const { size, hashes } = this;
    for (let from = 0; from < size; from++) {
      for (let to = 0; to < size; to++) this.keys[from * size + to] = mix(mix(root, hashes[from]!), hashes[to]!);
    }
  }

  /** From now on the network loses and duplicates nothing. Delays stay as they are. */
  calm(): void {
    this.lossBelow = 0;
    this.duplicateBelow = 0;
  }

  index(from: number, to: number): number {
    return from * this.size + to;
  }

  isCut(link: number): boolean {
    return (this.flags[link]! & cut) !== 0;
  }

  isHeld(link: number): boolean {
    return (this.flags[link]! & held) !== 0;
  }

  /**
   * Generates a message's fate. `loses` is false for messages from a node to itself, and `doubles` is false on a client's
   * connection, which never duplicates messages. The next call overwrites the result.
   */
  draw(link: number, nowUs: number, loses: boolean, doubles: boolean, message?: unknown): Fate {
    const { fate } = this;
    const ms = Math.floor(nowUs / 1000);
    if (this.lastMs[link] !== ms) {
      // An unknown link has no entry, so it fails this comparison too.
      assertInvariant(ms > this.lastMs[link]!, "messages enter an existing link in the order of time");
      this.lastMs[link] = ms;
      this.counts[link] = 0;
    }
    const key = mix(mix(this.keys[link]!, ms), this.counts[link]!++);
    fate.lost = false;
    fate.secondUs = -1;
    fate.by = undefined;
    fate.copies = undefined;
    const latency = this.latency(link);
    fate.delayUs = delayUs(latency, finish(mix(key, 1)));
    if (loses) {
      if (this.lossBelow > 0 && finish(mix(key, 2)) < this.lossBelow) fate.lost = true;
      else if (doubles && this.duplicateBelow > 0 && finish(mix(key, 3)) < this.duplicateBelow) {
        fate.secondUs = delayUs(latency, finish(mix(key, 4)));
      }
      if ((this.flags[link]! & worse) !== 0) {
        this.applyFaults(link, key, doubles, nowUs, message);
        // A user's fault may add a fraction of a microsecond.
        fate.delayUs = Math.ceil(fate.delayUs);
        fate.secondUs = Math.ceil(fate.secondUs);
      }
    }
    return fate;
  }

  private latency(link: number): Latency {
    return this.own.size === 0 ? this.conditions.latency : (this.own.get(link) ?? this.conditions.latency);
  }

  /** A random number for something on a link that is not a message, keyed by the link, the millisecond and the purpose. */
  chance(link: number, nowUs: number, purpose: string): number {
    return finish(mix(mix(this.keys[link]!, Math.floor(nowUs / 1000)), hashText(purpose)));
  }

  /** The delay of something on a link that is not a message. */
  delay(link: number, nowUs: number, purpose: string): number {
    return Math.max(1, delayUs(this.latency(link), this.chance(link, nowUs, purpose)));
  }

  private applyFaults(link: number, key: number, doubles: boolean, nowUs: number, message: unknown): void {
    const { fate } = this;
    const { worseBy, freeUs } = this.faults.get(link)!;
    for (const [id, { toward }] of worseBy) {
      if (toward === undefined || fate.lost) continue;
      const latency = this.latency(link);
      const side = finish(mix(mix(key, hashText(id)), 6));
      fate.delayUs = delayUs(latency, applyBias(finish(mix(key, 1)), toward, side));
      addFault(fate, id);
    }
    for (const [id, change] of worseBy) {
      if (fate.lost) return;
      if (change.types !== undefined && !hasType(message, change.types)) continue;
      const own = mix(key, hashText(id));
      if (change.lossPpm !== undefined && finish(mix(own, 1)) < threshold(change.lossPpm)) {
        fate.lost = true;
        fate.by = [id];
      } else if (doubles && change.duplicatePpm !== undefined && finish(mix(own, 3)) < threshold(change.duplicatePpm)) {
        if (change.copies !== undefined) {
          fate.copies ??= [];
          for (let i = 0; i < change.copies.count; i++) {
            fate.copies.push({ by: id, delayUs: change.copies.lateUs + delayUs(this.latency(link), finish(mix(own, 16 + i))) });
          }
          continue;
        }
        if (fate.secondUs < 0) fate.secondUs = delayUs(this.latency(link), finish(mix(own, 4)));
        addFault(fate, id);
      }
    }
    if (fate.lost) return;
    for (const [id, { slowLane, rate, types }] of worseBy) {
      if (types !== undefined && !hasType(message, types)) continue;
      if (slowLane !== undefined && finish(mix(mix(key, hashText(id)), 6)) < threshold(slowLane.ppm)) {
        fate.delayUs += slowLane.extraUs;
        this.slowLanesEmptyUs = Math.max(this.slowLanesEmptyUs, nowUs + fate.delayUs);
        addFault(fate, id);
      }
      if (rate === undefined) continue;
      const eachUs = Math.ceil(1_000_000 / rate.perSecond);
      const waitsUs = Math.max(0, (freeUs.get(id) ?? 0) - nowUs);
      if (waitsUs > 0) addFault(fate, id);
      if (rate.queue !== undefined && waitsUs > rate.queue * eachUs) {
        fate.lost = true;
        fate.by = [id];
        return;
      }
      freeUs.set(id, nowUs + waitsUs + eachUs);
      fate.delayUs += waitsUs;
    }
    // This comes last, because it is now known whether there is a duplicate. Both the message and the duplicate are delayed.
    for (const [id, { extraLatency, types }] of worseBy) {
      if (extraLatency === undefined || (types !== undefined && !hasType(message, types))) continue;
      const own = mix(key, hashText(id));
      fate.delayUs += delayUs(extraLatency, finish(mix(own, 2)));
      if (fate.secondUs >= 0) fate.secondUs += delayUs(extraLatency, finish(mix(own, 5)));
      addFault(fate, id);
    }
  }

  cutBy(link: number): Iterable<FaultId> {
    return this.faults.get(link)?.cutBy ?? [];
  }

  /** The faults that let no message through. */
  heldBy(link: number): Iterable<FaultId> {
    const faults = this.faults.get(link);
    if (faults === undefined) return [];
    if (faults.gates.size === 0) return faults.heldBy;
    return [...faults.heldBy, ...[...faults.gates].filter(([, { kind }]) => kind === "jam").map(([id]) => id)];
  }

  /** Whether a held link has only shuffles, and none of them is for this type of message. */
  bypassesShuffles(link: number, message: unknown): boolean {
    const { heldBy, gates } = this.faults.get(link)!;
    const ignores = (gate: LinkGate): boolean =>
      gate.kind === "shuffle" && gate.types !== undefined && !hasType(message, gate.types);
    return heldBy.size === 0 && gates.size > 0 && [...gates.values()].every(ignores);
  }

  /** The first fault that holds messages of this message's type. */
  typeHoldOf(link: number, message: unknown): FaultId | undefined {
    if ((this.flags[link]! & heldByType) === 0) return undefined;
    for (const [id, { types }] of this.faults.get(link)!.typeHolds) if (hasType(message, types)) return id;
    return undefined;
  }

  /** Keeps a message for the fault that `typeHoldOf` has returned. */
  waitFor(id: FaultId, link: number, message: M): void {
    this.faults.get(link)!.typeHolds.get(id)!.waiting.push(message);
  }

  /** Undefined ends this fault's hold. Returns the messages that the fault held, in order of arrival. */
  setTypeHold(id: FaultId, link: number, types: readonly string[] | undefined): readonly M[] {
    const { typeHolds } = this.faultsOf(link);
    const waiting = typeHolds.get(id)?.waiting ?? [];
    if (types === undefined) typeHolds.delete(id);
    else typeHolds.set(id, { types, waiting });
    this.flag(link, heldByType, typeHolds.size > 0);
    return types === undefined ? waiting : [];
  }

  /** The queue at the end of a link that is or was held. */
  queue(link: number): Queue<M> {
    return this.faults.get(link)!;
  }

  /** Keeps a message that arrived on a held link. */
  wait(link: number, message: M): void {
    this.faults.get(link)!.waiting.push(message);
  }

  setCut(id: FaultId, link: number, on: boolean): void {
    const faults = this.faultsOf(link);
    if (on) faults.cutBy.add(id);
    else faults.cutBy.delete(id);
    this.flag(link, cut, faults.cutBy.size > 0);
  }

  /** Returns the messages that waited, in order of arrival, if no fault holds the link any more. */
  setHeld(id: FaultId, link: number, on: boolean): readonly M[] {
    const faults = this.faultsOf(link);
    if (on) faults.heldBy.add(id);
    else faults.heldBy.delete(id);
    return this.takeReleased(link, faults);
  }

  /** Returns the messages that waited, like `setHeld`. */
  setGate(id: FaultId, link: number, gate: LinkGate | undefined): readonly M[] {
    const faults = this.faultsOf(link);
    if (gate !== undefined) faults.gates.set(id, gate);
    else faults.gates.delete(id);
    return this.takeReleased(link, faults);
  }

  private takeReleased(link: number, faults: LinkFaults<M>): readonly M[] {
    this.flag(link, held, faults.heldBy.size > 0 || faults.gates.size > 0);
    return isBlocked(faults) ? [] : faults.waiting.splice(0);
  }

  setWorse(id: FaultId, link: number, change: LinkChange | undefined): void {
    const faults = this.faultsOf(link);
    if (change !== undefined) faults.worseBy.set(id, change);
    else {
      faults.worseBy.delete(id);
      faults.freeUs.delete(id);
    }
    this.flag(link, worse, faults.worseBy.size > 0);
  }

  /** Ends all faults of all links. Returns the links with messages that waited. */
  healAll(): readonly { readonly link: number; readonly waiting: readonly M[] }[] {
    const released: { link: number; waiting: readonly M[] }[] = [];
    for (const [link, faults] of this.faults) {
      for (const { waiting } of faults.typeHolds.values()) released.push({ link, waiting });
      if (faults.waiting.length > 0) released.push({ link, waiting: faults.waiting.splice(0) });
      this.flags[link] = 0;
    }
    this.faults.clear();
    return released;
  }

  private faultsOf(link: number): LinkFaults<M> {
    let faults = this.faults.get(link);
    if (faults === undefined) {
      faults = {
        heldBy: new Set(),
        typeHolds: new Map(),
        gates: new Map(),
        waiting: [],
        cutBy: new Set(),
        worseBy: new Map(),
        freeUs: new Map(),
      };
      this.faults.set(link, faults);
    }
    return faults;
  }

  private flag(link: number, bit: number, on: boolean): void {
    this.flags[link] = on ? this.flags[link]! | bit : this.flags[link]! & ~bit;
  }
}
