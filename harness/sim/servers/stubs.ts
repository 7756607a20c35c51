/** The effects of HTTP stubs, and the faults that make a stub respond badly to them. */

import type { NodeId } from "../../protocol.ts";

/** With `late`, `none` and 500 the request takes effect. With 429 and 503 it does not. */
export const badResponses = ["late", "none", 500, 429, 503] as const;
export type BadResponse = (typeof badResponses)[number];

/** By the name of each effect: the method and the path of its requests, as in "POST /charges". */
export type EffectRoutes = Readonly<Record<string, string>>;

/** The fields that a stub adds to the fields of the request, in the fact of an effect. */
export interface EffectSource {
  /** The server that has sent the request. */
  readonly caller?: NodeId;
  readonly idempotencyKey?: string;
}

/**
 * The name of the effect that a request such as "POST /charges/7/capture" has. A star in a route stands for one segment, and the route with
 * the fewest stars wins. A path below a route is another operation, so it does not match.
 */
export function effectOf(effects: EffectRoutes, request: string): string | undefined {
  const segmentsOf = (text: string): string[] => text.replace(/\/$/, "").split("/");
  const own = segmentsOf(request);
  const matches = (route: readonly string[]): boolean =>
    route.length === own.length && route.every((segment, i) => segment === "*" || segment === own[i]);
  const starsOf = (name: string): number => effects[name]!.split("*").length;
  const matching = Object.keys(effects).filter((name) => matches(segmentsOf(effects[name]!)));
  return matching.sort((a, b) => starsOf(a) - starsOf(b))[0];
}

export interface StubRule {
  readonly response: BadResponse;
  /** Default: all effects of the stub. */
  readonly effect?: string | undefined;
}

/** What a stub does with one request. */
export interface StubOrder {
  readonly response: BadResponse;
  /** Whether the fault still lasts. */
  lasts(): boolean;
}

/** The active faults of all stubs of a run. */
export class StubFaults {
  /** The names of all effects. A world with stubs fills this set. */
  readonly effects = new Set<string>();
  /** By stub, and by the id of the fault. */
  private readonly rules = new Map<NodeId, Map<string, StubRule>>();
  private readonly countEffect: (id: string) => void;

  constructor(countEffect: (id: string) => void) {
    this.countEffect = countEffect;
  }

  /** Undefined ends the fault. */
  set(id: string, stub: NodeId, rule: StubRule | undefined): void {
    const rules = this.rules.get(stub) ?? new Map<string, StubRule>();
    this.rules.set(stub, rules);
    if (rule === undefined) rules.delete(id);
    else rules.set(id, rule);
  }

  /** Applies the oldest fault that covers this effect, if there is one. */
  take(stub: NodeId, effect: string): StubOrder | undefined {
    const rules = this.rules.get(stub);
    for (const [id, rule] of rules ?? []) {
      if ((rule.effect ?? effect) !== effect) continue;
      this.countEffect(id);
      return { response: rule.response, lasts: () => rules!.has(id) };
    }
    return undefined;
  }
}
