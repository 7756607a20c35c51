/** Moments in the execution of nodes at which a fault can begin, such as "before the second send of commit" or "after a sync". */

import { effectKind, type SkippedEffect } from "../contract/effects.ts";
import type { FaultId } from "../model/world.ts";

/** What happens at a node. "effect" stands for any effect that a crash can fall before. */
export type MomentWord = "send" | "receive" | "write" | "sync" | "reply" | "timer" | "fact" | "effect";

/** `nth` counts from 1, over all nodes that match. "when" means "after", and reads better with facts. */
export interface Moment {
  readonly place: "before" | "after" | "when";
  readonly what: MomentWord;
  /** The message's `type`, or the name of the record, log, timer or fact; default: any. */
  readonly name?: string;
  readonly nth: number;
}

/** A fault that waits for a moment. It fires once. */
export interface Watch {
  readonly id: FaultId;
  readonly moment: Moment;
  /** Whether this node counts. Called at the moment itself, as a selector may name another node by then. */
  counts(node: string): boolean;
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
    case effectKind.fact:
      return { what: "fact", name: subject as string };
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

/** The `type` of a message; "" without one. */
export function typeOf(message: unknown): string {
  const type = typeof message === "object" && message !== null ? (message as { readonly type?: unknown }).type : undefined;
  return typeof type === "string" ? type : "";
}

export type Side = "before" | "after";

/** The watches for one kind of moment: those for a certain name, and those for any. */
interface WatchesByName {
  readonly named: Map<string, Watch[]>;
  any: Watch[];
}

/** All faults that wait for moments. Indexed by kind and name, as almost no event has a fault that waits for it. */
export class Watches {
  private readonly sides: Readonly<Record<Side, Map<MomentWord, WatchesByName>>> = { before: new Map(), after: new Map() };
  /** The order in which they were added, and in which they fire at the same moment. */
  private readonly turns = new Map<Watch, number>();
  private turn = 0;

  get none(): boolean {
    return this.turns.size === 0;
  }

  add(watch: Watch): void {
    const { place, what, name } = watch.moment;
    const words = this.sides[place === "before" ? "before" : "after"];
    const waiting = words.get(what) ?? { named: new Map(), any: [] };
    words.set(what, waiting);
    if (name === undefined) waiting.any = [...waiting.any, watch];
    else waiting.named.set(name, [...(waiting.named.get(name) ?? []), watch]);
    this.turns.set(watch, this.turn++);
  }

  clear(): void {
    this.turns.clear();
    for (const words of Object.values(this.sides)) words.clear();
  }

  /** Whether any fault waits for such a moment, on whatever node. */
  waits(at: Side, what: MomentWord, name: string): boolean {
    const words = this.sides[at];
    const own = words.get(what);
    if (own !== undefined && (own.any.length > 0 || own.named.has(name))) return true;
    return isEffect(what) && words.has("effect");
  }

  /** The moment has come on this node: starts the faults that wait for it. */
  trigger(node: { readonly id: string }, at: Side, what: MomentWord, name: string): void {
    if (!this.waits(at, what, name)) return;
    const words = this.sides[at];
    const own = words.get(what);
    const now: Watch[] = [];
    const ask = (watches: readonly Watch[] = []): void => {
      for (const watch of watches) if (watch.counts(node.id) && ++watch.seen === watch.moment.nth) now.push(watch);
    };
    ask(own?.any);
    ask(own?.named.get(name));
    if (isEffect(what) && what !== "effect") {
      ask(words.get("effect")?.any);
      ask(words.get("effect")?.named.get(name));
    }
    if (now.length === 0) return;
    now.sort((one, other) => this.turns.get(one)! - this.turns.get(other)!);
    for (const watch of now) this.remove(watch, words);
    for (const { then } of now) then();
  }

  private remove(watch: Watch, words: Map<MomentWord, WatchesByName>): void {
    this.turns.delete(watch);
    const { what, name } = watch.moment;
    const waiting = words.get(what)!;
    const withoutWatch = (watches: readonly Watch[]): Watch[] => watches.filter((other) => other !== watch);
    if (name === undefined) waiting.any = withoutWatch(waiting.any);
    else {
      const left = withoutWatch(waiting.named.get(name)!);
      if (left.length > 0) waiting.named.set(name, left);
      else waiting.named.delete(name);
    }
    if (waiting.any.length === 0 && waiting.named.size === 0) words.delete(what);
  }
}

/** Receiving a message and the firing of a timer are not effects: they start a handler. */
function isEffect(what: MomentWord): boolean {
  return what !== "receive" && what !== "timer";
}
