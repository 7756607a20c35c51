/** The shared implementation of faults that target nodes. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultId, FaultTarget } from "../sim/model/fault-target.ts";
import type { Cluster, Fault, Params, Problem } from "./fault.ts";
import {
  type Chosen,
  checkTarget,
  explicitTarget,
  generateTarget,
  simplerTarget,
  type Target,
  target,
  targetDoc,
  whenChosen,
  withoutNodes,
} from "./target.ts";

/** The parts of a fault that are taken over as they are. */
type Taken = "lasts" | "forFrom" | "ordinary" | "traits" | "prepare";

/**
 * What one fault of nodes adds to what all share. `Item`: its own options as a scenario writes them; `Own`: what a plan holds for them.
 * Everything but `begin` may be left out by a fault that has no options.
 */
export interface NodeFaultKind<W extends string, Item extends object, Own extends Params>
  extends Pick<Fault, "doc" | "effect">,
    Partial<Pick<Fault, Taken>> {
  readonly word: W;
  /** Describes the target in the reference: "who stops". */
  readonly whose: string;
  /** Text appended to the list of targets: "several in random order, a list in the order written". */
  readonly whoseOrder?: string;
  /** Instead of the usual schema of targets. */
  readonly target?: z.ZodType<Target>;
  /** Values of the fault word, for editors; default: any, leader, minority. */
  readonly examples?: readonly (string | readonly string[])[];
  /** Its options, each with .describe() and .optional(). */
  readonly options?: z.ZodRawShape;
  /** Checks the target, where not every node can be one. */
  checkTarget?(value: Target, cluster: Cluster): readonly Problem[];
  /** Checks the options. */
  check?(item: Item, cluster: Cluster, value: Target): readonly Problem[];
  /** Generates the target, where more is generated than which nodes; default: `generateTarget`. */
  generateTarget?(value: Target, cluster: Cluster): fc.Arbitrary<Chosen>;
  draw?(item: Item, cluster: Cluster): fc.Arbitrary<Own>;
  /** Instead of `draw`, where the options depend on the nodes. */
  generateFor?(item: NodeFaultItem<W, Item>, cluster: Cluster, chosen: Chosen): fc.Arbitrary<Own>;
  explicit?(own: Own, chosen: Chosen): Item;
  /** Milder variants for the same nodes, simplest first. */
  milder?(own: Own): readonly Own[];
  /**
   * Removes nodes that left the cluster from options that name nodes. Undefined if the fault has nothing left to do.
   */
  without?(own: Own, gone: ReadonlySet<NodeId>): Own | undefined;
  /** Restricts options that name the targets to a smaller set of targets. */
  forTargets?(own: Own, nodes: readonly NodeId[]): Own;
  usualForUs?(item: Item): fc.Arbitrary<number>;
  exact?(item: NodeFaultItem<W, Item>): NodeFaultItem<W, Item>;
  pin?: Fault<never, Chosen & Own>["pin"];
  unpin?: Fault<never, Chosen & Own>["unpin"];
  /** Called when the nodes are known: at once, or when the selector points at one. Returns what undoes it. */
  begin(world: FaultTarget, id: FaultId, nodes: readonly NodeId[], own: Own, forUs?: number): () => void;
  /** How long a selector that points at no node is waited for, in microseconds; default: until the fault ends. */
  waitUs?(forUs: number | undefined): number | undefined;
}

/** An item has its target under the fault's own word. */
export type NodeFaultItem<W extends string, Item extends object> = Item & Readonly<Record<W, Target>>;

/** Splits a plan's parameters into the target and the fault's own parameters. */
function split<Own extends Params>(params: Chosen & Own): { readonly chosen: Chosen; readonly own: Own } {
  if ("select" in params) {
    const { select, ...own } = params as { readonly select: string };
    return { chosen: { select }, own: own as unknown as Own };
  }
  const { nodes, ...own } = params as { readonly nodes: readonly NodeId[] };
  return { chosen: { nodes }, own: own as unknown as Own };
}

/** A fault of nodes. */
export function nodeFault<const W extends string, Item extends object = object, Own extends Params = Params>(
  kind: NodeFaultKind<W, Item, Own>,
): Fault<NodeFaultItem<W, Item>, Chosen & Own> {
  const { word, doc, effect, whose, lasts = "for", forFrom, ordinary, traits, prepare, pin, unpin } = kind;
  const examples = kind.examples ?? ["any", "leader", "minority"];
  const order = kind.whoseOrder === undefined ? "" : `; ${kind.whoseOrder}`;
  const aimed = kind.target ?? target.describe(`${whose}: ${targetDoc}${order}`).meta({ examples: examples as string[] });
  const generateTargets = kind.generateTarget ?? generateTarget;
  const withTarget = (chosen: Chosen, own: Own): Chosen & Own => ({
    ...chosen,
    ...(kind.forTargets !== undefined && "nodes" in chosen ? kind.forTargets(own, chosen.nodes) : own),
  });
  return {
    word,
    doc,
    effect,
    lasts,
    ...(forFrom && { forFrom }),
    ...(ordinary && { ordinary }),
    ...(traits && { traits }),
    ...(prepare && { prepare }),
    ...(pin && { pin }),
    ...(unpin && { unpin }),
    ...(kind.exact && { exact: (item: NodeFaultItem<W, Item>) => kind.exact!(item) }),
    ...(kind.usualForUs && { usualForUs: (item: NodeFaultItem<W, Item>) => kind.usualForUs!(item) }),
    schema: z.strictObject({ [word]: aimed, ...kind.options }) as unknown as z.ZodType<NodeFaultItem<W, Item>>,
    check: (item, cluster) => [
      ...(kind.checkTarget?.(item[word], cluster) ?? checkTarget(item[word], cluster, [word])),
      ...(kind.check?.(item, cluster, item[word]) ?? []),
    ],
    draw(item, cluster) {
      const arbitrary = generateTargets(item[word], cluster);
      if (kind.generateFor !== undefined)
        return arbitrary.chain((chosen) => kind.generateFor!(item, cluster, chosen).map((own) => ({ ...chosen, ...own })));
      if (kind.draw === undefined) return arbitrary as fc.Arbitrary<Chosen & Own>;
      return fc.tuple(arbitrary, kind.draw(item, cluster)).map(([chosen, own]) => ({ ...chosen, ...own }));
    },
    explicit(params) {
      const { chosen, own } = split(params);
      return { [word]: explicitTarget(chosen), ...kind.explicit?.(own, chosen) } as unknown as NodeFaultItem<W, Item>;
    },
    simpler(params) {
      const { chosen, own } = split(params);
      const fewer = simplerTarget(chosen).map((some) => withTarget(some, own));
      const milder = (kind.milder?.(own) ?? []).map((less) => ({ ...chosen, ...less }));
      return [...fewer, ...milder].map((less) => ({ fault: word, params: less }));
    },
    without(params, gone) {
      const { chosen, own } = split(params);
      const left = withoutNodes(chosen, gone);
      const still = kind.without === undefined ? own : kind.without(own, gone);
      return left && still && withTarget(left, still);
    },
    begin(world, id, params, forUs) {
      const { chosen, own } = split(params);
      return whenChosen(world, id, chosen, (nodes) => kind.begin(world, id, nodes, own, forUs), kind.waitUs?.(forUs));
    },
  };
}

/** Acts on each of the nodes; what is returned undoes it for each. */
export function onEach(nodes: readonly NodeId[], act: (node: NodeId) => void, undo: (node: NodeId) => void): () => void {
  for (const node of nodes) act(node);
  return () => {
    for (const node of nodes) undo(node);
  };
}

/** Like `onEach`, for instantaneous faults, which have nothing to undo. */
export function applyToEach(nodes: readonly NodeId[], act: (node: NodeId) => void): () => void {
  for (const node of nodes) act(node);
  return () => {};
}

/** Generates the target's nodes in random order. An explicit list keeps its order. */
export function generateInOrder(value: Target, cluster: Cluster): fc.Arbitrary<Chosen> {
  return generateTarget(value, cluster).chain((chosen): fc.Arbitrary<Chosen> => {
    if ("select" in chosen) return fc.constant(chosen);
    if (Array.isArray(value)) return fc.constant({ nodes: value as string[] });
    return generatePermutation(chosen.nodes).map((nodes) => ({ nodes }));
  });
}

export function generatePermutation(nodes: readonly NodeId[]): fc.Arbitrary<NodeId[]> {
  return fc.shuffledSubarray([...nodes], { minLength: nodes.length, maxLength: nodes.length });
}
