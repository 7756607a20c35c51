/** An alias of a fault: the same plans, with another word, documentation and target. */

import { z } from "zod";
import type { Fault, Params } from "./fault.ts";

type Item = Readonly<Record<string, unknown>>;

export interface FaultAlias {
  readonly word: string;
  readonly doc: string;
  readonly effect: string;
  /** The schema of the fault word's value. */
  readonly target: z.ZodType;
  /** Options of the original fault that the alias lacks. */
  readonly without?: readonly string[];
}

/** Renames `fault`. Its problems, explicit items and simpler variants use the new word. */
export function aliasFault<I, P extends Params>(
  fault: Fault<I, P>,
  { word, doc, effect, target, without = [] }: FaultAlias,
): Fault<Item, P> {
  const { schema } = fault;
  if (!(schema instanceof z.ZodObject))
    throw new Error(`the schema of the fault "${fault.word}" is not a z.strictObject({ ... })`);
  const options = Object.entries(schema.shape as Record<string, z.ZodType>).filter(
    ([name]) => name !== fault.word && !without.includes(name),
  );
  const renameKey = (item: unknown, from: string, to: string): Item => {
    const { [from]: aim, ...rest } = item as Item;
    return { [to]: aim, ...rest };
  };
  const toOriginalItem = (item: Item): I => renameKey(item, word, fault.word) as I;
  const { usualForUs } = fault;
  return {
    ...fault,
    word,
    doc,
    effect,
    schema: z.strictObject({ [word]: target, ...Object.fromEntries(options) }),
    check: (item, cluster) =>
      fault
        .check(toOriginalItem(item), cluster)
        .map((problem) => ({ ...problem, path: problem.path.map((step) => (step === fault.word ? word : step)) })),
    draw: (item, cluster) => fault.draw(toOriginalItem(item), cluster),
    explicit: (params, cluster) => renameKey(fault.explicit(params, cluster), fault.word, word),
    simpler: (params, cluster) =>
      fault.simpler(params, cluster).map((variant) => (variant.fault === fault.word ? { ...variant, fault: word } : variant)),
    ...(usualForUs === undefined ? {} : { usualForUs: (item: Item) => usualForUs.call(fault, toOriginalItem(item)) }),
  } as Fault<Item, P>;
}
