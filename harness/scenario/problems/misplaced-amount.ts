/** An amount in the place of a fault's target, as in `loss: 5%`: which option it belongs to. */

import type { z } from "zod";
import type { Fault } from "../../faults/fault.ts";
import { nearDurations, nearRange, nearShares } from "../../text/near-miss.ts";
import { faultSchema, ownOptions } from "../schema.ts";

/** The end of the sentence: `a target comes first; write "loss: all, share: 5%"`. Undefined when the value is no amount. */
export function misplacedAmount(fault: Fault, value: unknown): string | undefined {
  const amounts = amountsIn(value);
  if (amounts.length === 0) return undefined;
  const shape: Readonly<Record<string, z.ZodType>> = faultSchema(fault).shape;
  // A length would fit any duration, so the fault's own options come first. But the main amount of a stop is its downtime.
  const length = fault.lasts === "for" ? ["for"] : [];
  const options = fault.forFrom === "effect" ? [...length, ...ownOptions(fault)] : [...ownOptions(fault), ...length];
  const fitting = amounts.flatMap((amount) => {
    const option = options.find((key) => takesAmount(shape[key]!, amount));
    return option === undefined ? [] : [{ option, amount }];
  });
  if (fitting.length === 0) return undefined;
  const target = "direction" in shape && fault.word !== "partition" ? "all" : "any";
  const written = fitting.map(({ option, amount }) => `"${fault.word}: ${target}, ${option}: ${amount}"`);
  return `expected a target, found ${String(value)}, which is an amount; write ${written.join(" or ")}`;
}

/** 0.05 is 5% or 0.05%. A whole number is a count of servers, and so is a target. */
function amountsIn(value: unknown): readonly string[] {
  if (typeof value === "number") return Number.isInteger(value) ? [] : nearShares(value);
  if (typeof value !== "string" || !/^[-+]?\s*\d/.test(value) || /^\d+$/.test(value)) return [];
  return [...new Set([value, ...nearDurations(value), nearRange(value) ?? value, ...nearShares(value)])];
}

/** An option that takes any text at all, such as the name of a record, is none for amounts. */
function takesAmount(schema: z.ZodType, amount: string): boolean {
  return schema.safeParse(amount).success && !schema.safeParse("something").success;
}
