/** Helpers that the models share, for values, keys and descriptions of operations. */

import { json } from "../../text/data.ts";

/** Plain data that an object can hold. */
export type Value = unknown;

/** An operation on one of several independent objects names it by a key; without a key there is only one. */
export interface Keyed {
  readonly key?: string;
}

/** Operations on different keys are independent. */
export function byKey(input: Keyed): string {
  return input.key ?? "";
}

/** "enqueue x 3 -> ?" */
export function formatCall(
  input: Keyed & { readonly f: string },
  asked: readonly unknown[],
  output: unknown,
  hasOutput = true,
): string {
  const words = [input.f, ...(input.key === undefined ? [] : [input.key]), ...asked.map(formatValue)];
  return words.join(" ") + (hasOutput ? ` -> ${output === undefined ? "?" : formatValue(output)}` : "");
}

function formatValue(value: unknown): string {
  const text = json(value) ?? String(value);
  return text.length <= 60 ? text : `${text.slice(0, 57)}...`;
}

/** True when two values hold the same plain data. */
export function isSameData(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  return typeof a === "object" && typeof b === "object" && json(a) === json(b);
}
