/** Turns the response to a read into the state of a replica, and finds where two states differ. */

import { show } from "../anomaly.ts";
import type { EditsRecording } from "./recording.ts";

export interface ReplicaState {
  /** In any order. */
  readonly items: readonly unknown[];
  /** What must be equal at all replicas, in its order. */
  readonly rest: unknown;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === "object" && value !== null;

/** The state, or else a clause that says what was expected. */
export function stateOf(
  output: unknown,
  { hasItems, hasCustomEdits }: Pick<EditsRecording, "hasItems" | "hasCustomEdits">,
): ReplicaState | string {
  if (!hasItems) return output === null ? "expected the state that its custom edits change" : { items: [], rest: output };
  const { items, ...rest } = Array.isArray(output) ? { items: output } : isObject(output) ? output : { items: undefined };
  if (hasCustomEdits && (!Array.isArray(items) || Object.keys(rest).length === 0))
    return "expected { items, state }, with the list of items and the state that its custom edits change";
  if (Array.isArray(items)) return { items, rest };
  return "expected a list of the items; if it has only custom edits, write mix: { custom: 1 }";
}

export interface Difference {
  /** Such as "state.text", or "" for the whole values. */
  readonly path: string;
  /** Each side in words. */
  readonly one: string;
  readonly other: string;
}

/** The first difference between two values of plain data. The order of an object's keys does not count. */
export function findDifference(one: unknown, other: unknown, path = ""): Difference | undefined {
  if (one === other) return undefined;
  if (typeof one === "string" && typeof other === "string") return { path, ...excerpts(one, other) };
  if (!isObject(one) || !isObject(other) || Array.isArray(one) !== Array.isArray(other))
    return { path, one: show(one), other: show(other) };
  const own = (object: typeof one, key: string): unknown => (Object.hasOwn(object, key) ? object[key] : undefined);
  for (const key of new Set([...Object.keys(one), ...Object.keys(other)])) {
    const inner = Array.isArray(one) ? `${path}[${key}]` : `${path}${path === "" ? "" : "."}${key}`;
    const found = findDifference(own(one, key), own(other, key), inner);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** So many equal characters are shown before the first that differs. */
const context = 15;

function excerpts(one: string, other: string): Omit<Difference, "path"> {
  let equal = 0;
  while (equal < one.length && one[equal] === other[equal]) equal++;
  const cut = (text: string): string => show(equal > 2 * context ? `...${text.slice(equal - context)}` : text);
  return { one: cut(one), other: cut(other) };
}
