/** The faults in which a server lies: who lies, whether the protocol tolerates it, and when it stops. */

import type * as fc from "fast-check";
import { z } from "zod";
import type { Byzantine } from "../protocol.ts";
import type { Lie } from "../sim/model/fault-target.ts";
import { type Beyond, beyondOf } from "./durable.ts";
import type { Cluster, Fault, Params, Problem } from "./fault.ts";
import { type NodeFaultKind, nodeFault, onEach } from "./node-fault.ts";
import { type Chosen, checkServers } from "./target.ts";

const beyondOption = {
  beyond: z
    .boolean({ error: "expected true or false" })
    .describe(
      "what happens if the protocol does not claim to tolerate this fault. true: it is injected anyway, and the report says so; false (default): the item is rejected",
    )
    .optional(),
};

/** For faults that change a field. */
export const fieldOption = {
  field: z
    .string({ error: "expected the name of a field, such as value" })
    .describe("the name of the message field to change, at any depth (default: a random field, but never the type)")
    .meta({ examples: ["value", "term"] })
    .optional(),
};

/** What makes one of these faults differ from the others. `Item`: its own options; `Own`: what is sampled from them. */
export interface LyingKind<W extends string, Item extends object, Own extends Params>
  extends Pick<NodeFaultKind<W, Item, Own>, "word" | "doc" | "effect" | "whose" | "without"> {
  /** What the protocol must tolerate for this. */
  readonly byzantine: Byzantine;
  /** Its own options, each with .describe() and .optional(). */
  readonly options: z.ZodRawShape;
  check(item: Item, cluster: Cluster): readonly Problem[];
  draw(item: Item, cluster: Cluster, liars: Chosen): fc.Arbitrary<Own>;
  explicit(own: Own): Item;
  milder(own: Own): readonly Own[];
  lie(own: Own): Lie;
}

type LyingItem<Item extends object> = Item & { readonly beyond?: boolean | undefined };

function ownOf<Own extends Params>({ beyond: _, ...own }: Own & Beyond): Own {
  return own as unknown as Own;
}

export function lyingFault<const W extends string, Item extends object, Own extends Params>(
  kind: LyingKind<W, Item, Own>,
): Fault {
  const { word, doc, effect, whose, byzantine } = kind;
  return nodeFault<W, LyingItem<Item>, Own & Beyond>({
    word,
    doc,
    effect,
    whose,
    traits: { byzantine },
    examples: ["any", "leader", "n1"],
    options: { ...kind.options, ...beyondOption },
    checkTarget: (value, cluster) => checkServers(value, cluster, word, "the requests of clients are never forged"),
    check: (item, cluster) => [...kind.check(item, cluster), ...notTolerated(item.beyond, cluster, word, byzantine)],
    generateFor: (item, cluster, liars) => kind.draw(item, cluster, liars).map((own) => ({ ...own, ...beyondOf(item) })),
    explicit: (params) => ({ ...kind.explicit(ownOf<Own>(params)), ...beyondOf(params) }),
    milder: (params) => kind.milder(ownOf<Own>(params)).map((less) => ({ ...less, ...beyondOf(params) })),
    without(params, gone) {
      const left = kind.without === undefined ? params : kind.without(ownOf<Own>(params), gone);
      return left && { ...left, ...beyondOf(params) };
    },
    begin: (world, id, nodes, params) =>
      onEach(
        nodes,
        (node) => world.lie(id, node, kind.lie(ownOf<Own>(params))),
        (node) => world.stopLying(id, node),
      ),
  }) as Fault;
}

function notTolerated(
  beyond: boolean | undefined,
  { byzantine: tolerated }: Cluster,
  word: string,
  byzantine: Byzantine,
): readonly Problem[] {
  if (beyond === true || tolerated === undefined || tolerated.includes(byzantine)) return [];
  const claims = tolerated.length === 0 ? "no Byzantine faults" : `only ${tolerated.join(" and ")}`;
  const message = `this protocol does not claim to tolerate ${word} (it tolerates ${claims}); remove the item, or write "beyond: true" to inject it anyway`;
  return [{ path: [word], code: "beyond-claims", message }];
}
