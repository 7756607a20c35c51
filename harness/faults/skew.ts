/** The shared implementation of clock faults, in which each node's clock is off by its own amount. */

import * as fc from "fast-check";
import { z } from "zod";
import type { NodeId } from "../protocol.ts";
import type { FaultId, FaultTarget } from "../sim/model/fault-target.ts";
import { shrinkAmount } from "./amount.ts";
import type { Cluster, Fault, Problem } from "./fault.ts";
import {
  checkTarget,
  explicitTarget,
  findNameProblem,
  generateTarget,
  onNodes,
  patienceUs,
  simplerNodes,
  type Target,
  target,
  targetDoc,
} from "./target.ts";

/** Each node has its own amount, because clocks with the same error still agree with each other. */
export type Skew = ({ readonly each: { readonly [node: NodeId]: number } } | { readonly select: string; readonly by: number }) &
  Between;

/** Absent: the clock changes between two handlers. */
type Between = { readonly between?: "readings" };

const betweenOf = ({ between }: { readonly between?: string | undefined }): Between =>
  between === "readings" ? { between } : {};

/** A target, or amounts written out by node. */
type SkewTarget = Target | { readonly [node: string]: string };

/** How one of these faults reads, checks, generates and writes its amounts. */
interface Amounts {
  readonly word: string;
  /** The default for `by`: a range, or a description of what `generateUsual` generates. */
  readonly usual: string;
  generateUsual?(): fc.Arbitrary<number>;
  check(text: string | undefined, field: string): readonly Problem[];
  draw(text: string): fc.Arbitrary<number>;
  /** The end of a range that is nearer to an amount. */
  nearerEnd?(text: string, amount: number): number;
  format(amount: number): string;
  /** Smaller ones are not tried when shrinking. */
  readonly least: number;
}

/** What makes one fault of clocks differ from another. */
export interface SkewKind<W extends string> extends Amounts, Pick<Fault, "doc" | "effect" | "lasts" | "traits"> {
  readonly word: W;
  /** Prefixes of the shared option descriptions: "whose clocks drift", "how much faster or slower". */
  readonly whose: string;
  readonly howMuch: string;
  /** What an amount looks like. */
  readonly amount: z.ZodString;
  /** The schema of the option `between`, for a fault that has it. */
  readonly between?: z.ZodType;
  act(world: FaultTarget, id: FaultId, node: NodeId, by: number, between?: "readings"): void;
  undo(world: FaultTarget, id: FaultId, node: NodeId, by: number): void;
}

/** An item has its target under the fault's own word. */
export type SkewItem<W extends string> = { readonly by?: string | undefined; readonly between?: string | undefined } & Readonly<
  Record<W, SkewTarget>
>;

/** A fault of clocks. */
export function skewFault<const W extends string>(kind: SkewKind<W>): Fault<SkewItem<W>, Skew> {
  const { word, doc, effect, lasts, usual, amount, traits } = kind;
  const by = amount
    .describe(`${kind.howMuch}, or a range from which each node gets a random value (default ${usual})`)
    .optional();
  return {
    word,
    doc,
    effect,
    lasts,
    ...(traits && { traits }),
    schema: z.strictObject({
      [word]: skewTarget(kind.whose, amount),
      by,
      ...(kind.between && { between: kind.between }),
    }) as unknown as z.ZodType<SkewItem<W>>,
    check: (item, cluster) => checkSkew(kind, item[word], item.by, cluster),
    draw: (item, cluster) => generateSkew(kind, item[word], item.by, cluster).map((skew) => ({ ...skew, ...betweenOf(item) })),
    extreme: (item, skew) => extremeSkew(kind, item[word], item.by, skew),
    explicit(skew) {
      const { value, options } = explicitSkew(kind, skew);
      return { [word]: value, ...options, ...betweenOf(skew) } as unknown as SkewItem<W>;
    },
    simpler: (skew) => simplerSkew(kind, skew).map((less) => ({ fault: word, params: { ...less, ...betweenOf(skew) } })),
    without: withoutSkew,
    begin: (world, id, skew) =>
      onClocks(
        world,
        id,
        skew,
        (node, us) => kind.act(world, id, node, us, skew.between),
        (node, us) => kind.undo(world, id, node, us),
        lasts === "moment" ? patienceUs : undefined,
      ),
  };
}

/** The schema of the fault word's value. `amount` is the schema of a per-node amount. */
function skewTarget(what: string, amount: z.ZodString): z.ZodType<SkewTarget> {
  const error =
    "expected a node, a role, a selector, any, minority, majority, all, a list of nodes, or amounts by node such as { n1: ... }";
  return z
    .union([...target.options, z.record(z.string(), amount)], { error })
    .describe(`${what}: ${targetDoc}; or a map from nodes to amounts`)
    .meta({ examples: ["any", "all", "leader"] });
}

function checkSkew(amounts: Amounts, value: SkewTarget, by: string | undefined, cluster: Cluster): readonly Problem[] {
  const { word } = amounts;
  if (!isByNode(value)) return [...checkTarget(value, cluster, [word]), ...amounts.check(by, "by")];
  const nodes = Object.keys(value);
  const bad = nodes.length === 0 ? "no node is named; write one, as in { n1: ... }" : findNameProblem(nodes, cluster);
  const problems: Problem[] = bad === undefined ? [] : [{ path: [word], code: "unknown-name", message: bad }];
  if (by !== undefined)
    problems.push({
      path: ["by"],
      code: "either-or",
      message: '"by" applies only to a target, and here each node has its own amount; remove one of the two',
    });
  return [
    ...problems,
    ...nodes.flatMap((node) =>
      amounts.check(value[node], node).map((problem) => ({ ...problem, path: [word, ...problem.path] })),
    ),
  ];
}

function generateSkew(amounts: Amounts, value: SkewTarget, by: string | undefined, cluster: Cluster): fc.Arbitrary<Skew> {
  if (isByNode(value)) {
    return fc
      .record(Object.fromEntries(Object.entries(value).map(([node, text]) => [node, amounts.draw(text)])), {
        noNullPrototype: true,
      })
      .map((each) => ({ each }));
  }
  const max = cluster.servers.length + cluster.clients.length;
  const arbitrary = fc.array(
    by === undefined && amounts.generateUsual !== undefined ? amounts.generateUsual() : amounts.draw(by ?? amounts.usual),
    { minLength: max, maxLength: max, size: "max" },
  );
  return fc.tuple(generateTarget(value, cluster), arbitrary).map(([chosen, list]): Skew => {
    if ("select" in chosen) return { select: chosen.select, by: list[0]! };
    return { each: Object.fromEntries(chosen.nodes.map((node, i) => [node, list[i]!])) };
  });
}

function extremeSkew({ nearerEnd, usual }: Amounts, value: SkewTarget, by: string | undefined, skew: Skew): Skew {
  if (nearerEnd === undefined) return skew;
  if ("select" in skew) return { ...skew, by: nearerEnd(by ?? usual, skew.by) };
  const rangeOf = (node: NodeId): string => (isByNode(value) ? value[node]! : (by ?? usual));
  const each = Object.entries(skew.each).map(([node, amount]) => [node, nearerEnd(rangeOf(node), amount)]);
  return { ...skew, each: Object.fromEntries(each) };
}

function explicitSkew(
  amounts: Amounts,
  skew: Skew,
): { readonly value: string | string[] | Record<string, string>; readonly options: { readonly by?: string } } {
  if ("select" in skew) return { value: skew.select, options: { by: amounts.format(skew.by) } };
  const nodes = Object.keys(skew.each);
  if (nodes.length === 1) return { value: explicitTarget({ nodes }), options: { by: amounts.format(skew.each[nodes[0]!]!) } };
  return { value: Object.fromEntries(nodes.map((node) => [node, amounts.format(skew.each[node]!)])), options: {} };
}

/** Fewer clocks, then clocks that are less wrong. */
function simplerSkew({ least }: Amounts, skew: Skew): readonly Skew[] {
  if ("select" in skew) return shrinkAmount(skew.by, least).map((by) => ({ ...skew, by }));
  const nodes = Object.keys(skew.each);
  const fewer = simplerNodes(nodes).map((some) => pickNodes(skew.each, some));
  const smallerEach = nodes.flatMap((node) => shrinkAmount(skew.each[node]!, least).map((by) => ({ ...skew.each, [node]: by })));
  return [...fewer, ...smallerEach].map((each) => ({ each }));
}

function withoutSkew(skew: Skew, gone: ReadonlySet<NodeId>): Skew | undefined {
  if ("select" in skew) return skew;
  const left = Object.keys(skew.each).filter((node) => !gone.has(node));
  return left.length === 0 ? undefined : { ...skew, each: pickNodes(skew.each, left) };
}

/** Calls `act` for each clock, now or once the selector resolves. Returns an undo function. */
function onClocks(
  world: FaultTarget,
  id: string,
  skew: Skew,
  act: (node: NodeId, by: number) => void,
  undo: (node: NodeId, by: number) => void,
  waitUs?: number,
): () => void {
  const chosen = "select" in skew ? { select: skew.select } : { nodes: Object.keys(skew.each) };
  const amountOf = (node: NodeId): number => ("select" in skew ? skew.by : skew.each[node]!);
  return onNodes(
    world,
    id,
    chosen,
    (node) => act(node, amountOf(node)),
    (node) => undo(node, amountOf(node)),
    waitUs,
  );
}

function isByNode(value: SkewTarget): value is { readonly [node: string]: string } {
  return typeof value === "object" && !Array.isArray(value);
}

function pickNodes(each: { readonly [node: NodeId]: number }, nodes: readonly NodeId[]): { readonly [node: NodeId]: number } {
  return Object.fromEntries(nodes.map((node) => [node, each[node]!]));
}
