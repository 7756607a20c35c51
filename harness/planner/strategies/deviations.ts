/** Single changes to a run, for other strategies: a crash at one effect, or a delayed message. */

import { atBegin } from "../../faults/crash.ts";
import type { Params, PlannedFault, Traits } from "../../faults/fault.ts";
import { isCrash } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import { handlerKind } from "../../sim/contract/handler-kinds.ts";
import { effectKind, momentOf, type Observer } from "../../sim/index.ts";
import type { FaultItem, Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { groupFaults, withFaults } from "../common/groups.ts";

/** An effect of a node, before which the node may crash. */
export interface CrashPoint {
  readonly node: NodeId;
  /** The number of the effect on this node, from 1, as moments count it. */
  readonly nth: number;
  /** Equal for points between the same two effects of the same handler, with the same kinds of effects before them. */
  readonly kind: string;
  /** A crash before the handler's next effect is equivalent: nothing is sent or written in between. */
  readonly idle: boolean;
  /** The node has sent a message whose state may not be durable: a write is unsynced, or the handler writes later. */
  readonly exposed: boolean;
  readonly atUs: number;
  /** The servers to which this handler has already sent a message. */
  readonly receivers: readonly NodeId[];
}

/** A message that was sent. */
export interface SentMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The message type. `nth` counts the sender's messages of that type. */
  readonly type: string;
  readonly nth: number;
}

/** The sender, effect number and time of a send. */
export interface SendPoint {
  readonly from: NodeId;
  readonly nth: number;
  /** The effect number of the handler's first send, where a broadcast begins. */
  readonly first: number;
  readonly atUs: number;
}

/** A message or a request that a server has handled. */
export interface Input {
  readonly node: NodeId;
  readonly handler: string;
  readonly atUs: number;
  /** Equal for inputs with the same handler and the same sequence of effects. */
  readonly kind: string;
  /** Whether it is a workload operation. Those may arrive in any order. */
  readonly isRequest: boolean;
  readonly writes: boolean;
  readonly sending: SendPoint | undefined;
  /** The crash points of its handler, in their order. */
  readonly points: readonly CrashPoint[];
}

/** Records every effect of a run, except those of the first boot, which precede all faults. */
export class Recorder {
  readonly points: CrashPoint[] = [];
  readonly sent: SentMessage[] = [];
  /** Messages and requests. */
  readonly inputs: Input[] = [];
  private readonly sendings = new Map<unknown, readonly (SendPoint & { readonly to: NodeId })[]>();
  private readonly booted = new Set<NodeId>();
  private readonly counts = new Map<NodeId, number>();
  private readonly sends = new Map<string, number>();
  /** The nodes with unsynced writes. "exposed": the node has sent a message since such a write. */
  private readonly unsynced = new Map<NodeId, "written" | "exposed">();

  readonly observer: Observer = (
    node,
    handler,
    { count, kinds, subjects, details, numbers },
    { atUs, subject, kind: called },
  ) => {
    if (called === handlerKind.start && !this.booted.has(node.id)) {
      this.booted.add(node.id);
      return;
    }
    const moments = Array.from({ length: count }, (_, i) => momentOf(kinds[i]!, subjects[i], details[i], numbers[i]!));
    const names = moments.map((moment) => (moment === undefined ? "" : `${moment.what} ${moment.name}`));
    const last = (is: (i: number) => boolean): number => names.findLastIndex((name, i) => name !== "" && is(i));
    const lastLasting = last((i) => kinds[i] !== effectKind.setTimer);
    const lastWrite = last((i) => kinds[i] === effectKind.disk || kinds[i] === effectKind.sync);
    const receivers: NodeId[] = [];
    let hasSent = false;
    let previous = "";
    const done = new Set<string>();
    let first: number | undefined;
    const points: CrashPoint[] = [];
    if (!node.isClient && (called === handlerKind.request || called === handlerKind.message)) {
      const did = names.filter((name, i) => name !== "" && name !== names[i - 1]);
      const sending = this.sendings.get(subject)?.findLast(({ to }) => to === node.id);
      const kind = `${handler}\n${did.join("\n")}`;
      this.inputs.push({
        node: node.id,
        handler,
        atUs,
        kind,
        isRequest: handler === "request",
        writes: lastWrite >= 0,
        sending,
        points,
      });
    }
    for (let i = 0; i < count; i++) {
      if (names[i] === "") continue;
      const nth = (this.counts.get(node.id) ?? 0) + 1;
      this.counts.set(node.id, nth);
      const idle = kinds[i] === effectKind.setTimer && i < lastLasting;
      const exposed = (hasSent && i <= lastWrite) || this.unsynced.get(node.id) === "exposed";
      const kind = [handler, ...done, "", previous, names[i]].join("\n");
      const point = { node: node.id, nth, kind, idle, exposed, atUs, receivers: [...receivers] };
      points.push(point);
      if (!node.isClient) this.points.push(point);
      previous = names[i]!;
      done.add(previous);
      if (kinds[i] === effectKind.disk && !this.unsynced.has(node.id)) this.unsynced.set(node.id, "written");
      if (kinds[i] === effectKind.sync) this.unsynced.delete(node.id);
      if (kinds[i] !== effectKind.send) continue;
      hasSent = true;
      if (this.unsynced.has(node.id)) this.unsynced.set(node.id, "exposed");
      first ??= nth;
      const sending = { from: node.id, to: (subjects[i] as { readonly id: NodeId }).id, nth, first, atUs };
      this.sendings.set(details[i], [...(this.sendings.get(details[i]) ?? []), sending]);
      // Channel 0 is between servers.
      if (numbers[i] !== 0) continue;
      const { id: to } = subjects[i] as { readonly id: NodeId };
      if (to !== node.id) receivers.push(to);
      const type = moments[i]!.name;
      const key = `${node.id}\n${type}`;
      const sequence = (this.sends.get(key) ?? 0) + 1;
      this.sends.set(key, sequence);
      this.sent.push({ from: node.id, to, type, nth: sequence });
    }
  };
}

/** Generates a crash of this node from one of the items, if possible. It never wipes the disk or specifies its own crash point. */
function crashOf({ source }: PlanContext, items: readonly FaultItem[], node: NodeId, chance: Chance): GeneratedFault | undefined {
  for (const item of items) {
    for (let i = 0; i < 40; i++) {
      const generated = source.params(chance.next, item.id);
      const nodes = generated["nodes"];
      if (!Array.isArray(nodes)) break;
      const params = nodes.length === 1 && nodes[0] === node ? atBegin(generated) : undefined;
      if (params === undefined) continue;
      return { fault: item.fault, params, ...durationField(source.lasting(chance.next, item.id)) };
    }
  }
  return undefined;
}

export type GeneratedFault = Pick<PlannedFault, "fault" | "params" | "forUs">;

function durationField(forUs: number | undefined): Pick<PlannedFault, "forUs"> {
  return forUs === undefined ? {} : { forUs };
}

/** The fault items that may crash a node at any time. */
function crashItems(context: PlanContext): readonly FaultItem[] {
  return findRepeatingItems(context, isCrash);
}

/** The fault items by which messages on a link may wait at any time. */
export function holds(context: PlanContext): readonly FaultItem[] {
  return findRepeatingItems(context, ({ holdsLinks }) => holdsLinks === true);
}

/** The repeating fault items whose traits satisfy `does`. */
export function findRepeatingItems({ scenario, traits }: PlanContext, does: (traits: Traits) => boolean): readonly FaultItem[] {
  return scenario.faults.filter(({ fault, when }) => "every" in when && does(traits(fault)));
}

/** Crashes the node just before this effect. */
export function crashAt(context: PlanContext, point: CrashPoint, id: string, chance: Chance): PlannedFault | undefined {
  const generated = crashOf(context, crashItems(context), point.node, chance);
  return generated === undefined ? undefined : { id, ...triggerBefore(point), ...generated };
}

/** Like `crashAt`, with a short downtime, so that the other nodes make little progress meanwhile. */
export function briefCrashAt(context: PlanContext, point: CrashPoint, id: string, chance: Chance): PlannedFault | undefined {
  const generated = briefest(context, point.node, chance);
  return generated === undefined ? undefined : { id, ...triggerBefore(point), ...generated };
}

/** Generates several crashes of the node and returns the shortest. */
export function briefest(context: PlanContext, node: NodeId, chance: Chance): GeneratedFault | undefined {
  let best: GeneratedFault | undefined;
  for (let i = 0; i < briefSamples; i++) {
    const generated = crashOf(context, chance.shuffled(crashItems(context)), node, chance);
    if (best === undefined || (generated?.forUs ?? Infinity) < (best.forUs ?? Infinity)) best = generated ?? best;
  }
  return best;
}

const briefSamples = 4;

/** `isLate`: faults that delay messages. `isAway`: faults that make a node unreachable for a while in any way. */
const isLate = ({ delaysMessages }: Traits): boolean => delaysMessages === true;
const isAway = (traits: Traits): boolean => isLate(traits) || isCrash(traits) || traits.isolatesNode === true;

/**
 * Generates a second fault from the scenario that begins at this point. Prefers one that separates the crashing node from a receiver
 * of its messages.
 */
export function generateCompanionFault(context: PlanContext, point: CrashPoint, chance: Chance): PlannedFault | undefined {
  // Lost state shows best if the message is still in flight when its sender has restarted.
  const items = findRepeatingItems(context, chance.odds(point.exposed ? 80 : 50) ? isLate : isAway);
  const { source } = context;
  let any: PlannedFault | undefined;
  for (const item of chance.shuffled(items)) {
    for (let i = 0; i < 10; i++) {
      const { where: _, ...params } = source.params(chance.next, item.id);
      if (params["disk"] === "wipe" || isOnly(params, point.node)) continue;
      const length = durationField(source.lasting(chance.next, item.id));
      const fault: PlannedFault = { id: companionId(item.id), ...triggerBefore(point), fault: item.fault, ...length, params };
      if (point.receivers.some((node) => separatesNodes(params, node, point.node))) return fault;
      any ??= fault;
    }
  }
  return any;
}

/** The fault counts as occurrence 0 of its item, before the planned ones. */
function companionId(item: string): string {
  return `${item}.0`;
}

function isOnly({ nodes }: Params, node: NodeId): boolean {
  return Array.isArray(nodes) && nodes.length === 1 && nodes[0] === node;
}

/** Whether the fault separates the two nodes. */
function separatesNodes(params: Params, one: NodeId, other: NodeId): boolean {
  const { nodes, groups } = params;
  if (Array.isArray(nodes)) return nodes.includes(one) && !nodes.includes(other);
  if (!Array.isArray(groups)) return false;
  const side = (node: NodeId): number => (groups as readonly (readonly NodeId[])[]).findIndex((group) => group.includes(node));
  return side(one) !== side(other);
}

/** The trigger for a fault that begins just before this effect. */
export function triggerBefore({ node, nth }: Pick<CrashPoint, "node" | "nth">): Pick<PlannedFault, "atUs" | "moment"> {
  return { atUs: 0, moment: { place: "before", what: "effect", by: node, nth } };
}

/** The plan without the crashes that come repeatedly. */
export function withoutCrashes(context: PlanContext, plan: Plan): Plan {
  const { groups, rest } = groupFaults(context, plan);
  const others = groups.filter(({ item }) => !isCrash(context.traits(item.fault)));
  return withFaults(plan, [...rest, ...others.flatMap(({ faults }) => faults)]);
}

/** The plan without its repeating faults. */
export function withoutRepeated(context: PlanContext, plan: Plan): Plan {
  return { ...plan, faults: groupFaults(context, plan).rest };
}
