/** Moments in the execution of nodes at which a fault can begin, such as "before the second send of commit" or "after a sync". */

import type { MembershipChange } from "../../protocol.ts";
import { withoutPathTokens } from "../../text/route.ts";
import type { NodeResponse } from "../contract/client-context.ts";
import { effectKind, type SkippedEffect } from "../contract/effects.ts";
import type { FaultId } from "../model/fault-target.ts";
import { acceptanceFacts } from "../model/membership.ts";
import type { StatedFact, Statement } from "../model/trace.ts";

/** What happens at a node. "effect" stands for any effect that a crash can fall before. */
export type MomentWord =
  | "send"
  | "receive"
  | "write"
  | "sync"
  | "reply"
  | "timer"
  | "fact"
  | "sql"
  | "command"
  | "effect"
  | "order"
  | "restart"
  | "start"
  | "transfer"
  | "step";

/** In place of the name of a step: the seed chooses a step, and prefers steps that the run has seldom passed. */
export const rareStep = "rare";

/** `nth` counts from 1, over all nodes that match. "when" means "after", and reads better with facts. */
export interface Moment {
  readonly place: "before" | "after" | "when";
  readonly what: MomentWord;
  /** The message's `type`, or the name of the record, log, timer, fact or order; default: any. */
  readonly name?: string;
  readonly nth: number;
}

/** A fault that waits for a moment. It fires once. */
export interface Watch {
  readonly id: FaultId;
  readonly moment: Moment;
  /** Whether this occurrence counts. Called at the moment itself, as a selector may name another node by then. */
  counts(node: string, name: string): boolean;
  then(): void;
  seen: number;
}

/** The moment of an effect; undefined for effects at which no fault can begin, such as a line for the log. */
export function momentOf(
  kind: number,
  subject: unknown,
  detail: unknown,
  channel: number,
): { what: MomentWord; name: string } | undefined {
  switch (kind) {
    case effectKind.send:
      if (channel === 2) return { what: "reply", name: (detail as { readonly kind: string }).kind };
      return { what: "send", name: channel === 1 ? "request" : typeOf(detail) };
    case effectKind.disk:
      return { what: "write", name: (subject as { readonly name: string }).name };
    case effectKind.sync:
    case effectKind.synced:
      return { what: "sync", name: "" };
    case effectKind.fact: {
      const { name, request } = subject as StatedFact;
      return { what: "fact", name: request === undefined ? name : withoutPathTokens(name) };
    }
    case effectKind.tellOperator:
      return (subject as NodeResponse).kind === "ok"
        ? { what: "fact", name: acceptanceFacts[(detail as MembershipChange).f] }
        : undefined;
    case effectKind.statement:
      return { what: (subject as Statement).language, name: (subject as Statement).verb };
    case effectKind.done:
      return { what: "reply", name: subject as string };
    case effectKind.setTimer:
      return { what: "effect", name: "" };
    case effectKind.skipped: {
      // A fault that waits for the effect begins as it would without the mutation.
      const instead = subject as SkippedEffect;
      return momentOf(instead.kind, instead.subject, instead.detail, instead.number);
    }
    default:
      return undefined;
  }
}

/** The `type` of a message; "" if the message has no type. */
export function typeOf(message: unknown): string {
  const type = typeof message === "object" && message !== null ? (message as { readonly type?: unknown }).type : undefined;
  return typeof type === "string" ? type : "";
}

export type Side = "before" | "after";

/** The watches for one kind of moment: the watches for a specific name, and the watches for any name. */
interface WatchesByName {
  readonly named: Map<string, readonly Watch[]>;
  any: readonly Watch[];
}

/** Where the watches for a kind of moment are kept. A switch instead of a map, as it runs several times for each effect. */
function slotOf(at: Moment["place"], what: MomentWord): number {
  const side = at === "before" ? 0 : 1;
  switch (what) {
    case "send":
      return side;
    case "receive":
      return side + 2;
    case "effect":
      return side + 4;
    case "fact":
      return side + 6;
    case "write":
      return side + 8;
    case "sync":
      return side + 10;
    case "reply":
      return side + 12;
    case "timer":
      return side + 14;
    case "sql":
      return side + 16;
    case "command":
      return side + 18;
    case "order":
      return side + 20;
    case "restart":
      return side + 22;
    case "start":
      return side + 24;
    case "transfer":
      return side + 26;
    case "step":
      return side + 28;
  }
}
const slotCount = 30;

/** All faults that wait for moments. Indexed by kind and name, as almost no event has a fault that waits for it. */
export class Watches {
  private readonly slots = new Array<WatchesByName | undefined>(slotCount).fill(undefined);
  /** The order in which the watches were added, and in which they fire at the same moment. */
  private readonly turns = new Map<Watch, number>();
  private turn = 0;

  get none(): boolean {
    return this.turns.size === 0;
  }

  add(watch: Watch): void {
    const { place, what, name } = watch.moment;
    const slot = slotOf(place, what);
    const waiting = this.slots[slot] ?? { named: new Map(), any: [] };
    this.slots[slot] = waiting;
    if (name === undefined) waiting.any = [...waiting.any, watch];
    else waiting.named.set(name, [...(waiting.named.get(name) ?? []), watch]);
    this.turns.set(watch, this.turn++);
  }

  clear(): void {
    this.turns.clear();
    this.slots.fill(undefined);
  }

  /**
   * The moment has come on this node: counts it, and returns the watches that have waited for this occurrence, if any. Pass them
   * to `fire`.
   */
  due(node: { readonly id: string }, at: Side, what: MomentWord, name: string): Watch[] | undefined {
    const due = countMoment(this.slots[slotOf(at, what)], node.id, name, undefined);
    return isEffect(what) && what !== "effect" ? countMoment(this.slots[slotOf(at, "effect")], node.id, name, due) : due;
  }

  /** Starts the faults of these watches. */
  fire(due: Watch[]): void {
    due.sort((one, other) => this.turns.get(one)! - this.turns.get(other)!);
    for (const watch of due) this.remove(watch);
    for (const { then } of due) then();
  }

  /** The moment has come on this node: starts the faults that wait for it. */
  trigger(node: { readonly id: string }, at: Side, what: MomentWord, name: string): void {
    const due = this.due(node, at, what, name);
    if (due !== undefined) this.fire(due);
  }

  private remove(watch: Watch): void {
    this.turns.delete(watch);
    const { place, what, name } = watch.moment;
    const slot = slotOf(place, what);
    const waiting = this.slots[slot]!;
    const withoutWatch = (watches: readonly Watch[]): Watch[] => watches.filter((other) => other !== watch);
    if (name === undefined) waiting.any = withoutWatch(waiting.any);
    else {
      const left = withoutWatch(waiting.named.get(name)!);
      if (left.length > 0) waiting.named.set(name, left);
      else waiting.named.delete(name);
    }
    if (waiting.any.length === 0 && waiting.named.size === 0) this.slots[slot] = undefined;
  }
}

/** Counts a moment for the watches that wait for it; returns `due` extended by the watches whose count is complete. */
function countMoment(
  waiting: WatchesByName | undefined,
  node: string,
  name: string,
  due: Watch[] | undefined,
): Watch[] | undefined {
  if (waiting === undefined) return due;
  const withAny = countFor(waiting.any, node, name, due);
  const named = waiting.named.get(name);
  return named === undefined ? withAny : countFor(named, node, name, withAny);
}

function countFor(watches: readonly Watch[], node: string, name: string, before: Watch[] | undefined): Watch[] | undefined {
  let due = before;
  for (const watch of watches) if (watch.counts(node, name) && ++watch.seen === watch.moment.nth) due = [...(due ?? []), watch];
  return due;
}

/** The arrival of a message or an order, the firing of a timer and a restart are not effects: they start a handler. */
function isEffect(what: MomentWord): boolean {
  return what !== "receive" && what !== "timer" && what !== "order" && what !== "restart" && what !== "transfer";
}
