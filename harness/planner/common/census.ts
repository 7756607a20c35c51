/** Counts what the planning runs of a scenario do: how often each kind of effect occurs, by handler and node. */

import type { PlannedMoment } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import { handlerKind, messageTypeOf } from "../../sim/contract/handler-kinds.ts";
import { type Effects, effectKind, isPersisting, type MomentWord, momentOf, type Observer } from "../../sim/index.ts";
import type { Chance } from "./chance.ts";

/** A kind of event: a named effect, a message arriving, or a timer firing. */
export interface Kind {
  readonly what: MomentWord;
  readonly name: string;
  /** How often it occurred in all planning runs together, by node. */
  readonly at: Map<NodeId, number>;
}

/** A position inside a handler, after a given number of its effects. */
export interface Cut {
  readonly handler: string;
  readonly after: number;
  /**
   * Whether the handler also writes or sends. This decides whether a crash that waits for such a handler may happen
   * here.
   */
  readonly persists: boolean;
  readonly sends: boolean;
  readonly at: Map<NodeId, number>;
}

export interface EventCounts {
  /** The number of planning runs. */
  readonly runs: number;
  readonly kinds: readonly Kind[];
  readonly cuts: readonly Cut[];
  /** The longest time for which a server set a timer. */
  readonly longestTimerUs: number;
}

/** Cut positions beyond this number of effects are counted as this position. */
const maxPlaces = 12;

export class Census {
  private readonly kinds = new Map<string, Kind>();
  private readonly cuts = new Map<string, Cut>();
  private runs = 0;
  private longestTimerUs = 0;

  /** Starts counting another run. */
  begin(): Observer {
    this.runs++;
    return (node, handler, effects, { atUs, kind, subject }) => {
      if (!node.isClient) this.timers(effects, atUs);
      this.handler(node.id, kind, subject);
      this.effects(node.id, handler, effects);
    };
  }

  /**
   * Records the longest timer. Due times are on the node's stopwatch, which is close to true time until the node
   * restarts.
   */
  private timers({ count, kinds, numbers }: Effects, atUs: number): void {
    for (let i = 0; i < count; i++) {
      if (kinds[i] === effectKind.setTimer) this.longestTimerUs = Math.max(this.longestTimerUs, numbers[i]! - atUs);
    }
  }

  private handler(node: NodeId, kind: number, subject: unknown): void {
    const type = kind === handlerKind.message ? messageTypeOf(subject) : undefined;
    if (type !== undefined) this.count("receive", type, node);
    else if (kind === handlerKind.timer) this.count("timer", String(subject), node);
    else if (kind === handlerKind.request) this.count("receive", "request", node);
    else if (kind === handlerKind.answer) this.count("receive", "answer", node);
  }

  private effects(node: NodeId, handler: string, { count, kinds, subjects, details, numbers }: Effects): void {
    let persists = false;
    let sends = false;
    for (let i = 0; i < count; i++) {
      if (isPersisting(kinds[i]!)) persists = true;
      if (kinds[i] === effectKind.send) sends = true;
      const moment = momentOf(kinds[i]!, subjects[i], details[i], numbers[i]!);
      if (moment !== undefined && moment.what !== "effect") this.count(moment.what, moment.name, node);
    }
    for (let after = 1; after < count; after++) {
      const far = Math.min(after, maxPlaces);
      const key = `${handler}\n${far}\n${persists}${sends}`;
      const cut = this.cuts.get(key) ?? { handler, after: far, persists, sends, at: new Map<NodeId, number>() };
      cut.at.set(node, (cut.at.get(node) ?? 0) + 1);
      this.cuts.set(key, cut);
    }
  }

  private count(what: MomentWord, name: string, node: NodeId): void {
    const key = `${what}\n${name}`;
    const kind = this.kinds.get(key) ?? { what, name, at: new Map<NodeId, number>() };
    kind.at.set(node, (kind.at.get(node) ?? 0) + 1);
    this.kinds.set(key, kind);
  }

  counts(): EventCounts {
    return { runs: this.runs, kinds: sortValues(this.kinds), cuts: sortValues(this.cuts), longestTimerUs: this.longestTimerUs };
  }
}

function sortValues<T>(map: ReadonlyMap<string, T>): T[] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
}

/** Generates one occurrence of this kind of event, up to its average count in a planning run. */
export function generateMoment(
  place: PlannedMoment["place"],
  { what, name, at: counts }: Kind,
  by: NodeId | undefined,
  runs: number,
  chance: Chance,
): PlannedMoment {
  const usual = by === undefined ? Math.max(...counts.values()) : (counts.get(by) ?? 1);
  const nth = chance.between(1, Math.max(1, Math.round(usual / runs)));
  return { place, what, ...(name === "" ? {} : { name }), ...(by === undefined ? {} : { by }), nth };
}
