/** The sequential models of sets: with removal, and grow-only. */

import type { Model } from "../model.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { byKey, formatCall, type Keyed, type Value } from "./shared.ts";

export type GrowOnlySetInput = Keyed & ({ readonly f: "add"; readonly value: Value } | { readonly f: "read" });
export type SetInput = GrowOnlySetInput | (Keyed & { readonly f: "remove" | "contains"; readonly value: Value });

/**
 * A set. `add` and `remove` may return whether they changed anything (any response but true and false says nothing), `contains`
 * returns true or false, `read` all elements in any order.
 */
export const set: Model<ReadonlySet<string>, SetInput, unknown> = {
  name: "set",
  init: new Set(),
  step: stepSet,
  key: (state) => [...state].sort().join(),
  partition: byKey,
  readOnly: isReadOnly,
  describe: describeSetOperation,
};

/** A set that only grows: `add`, and `read` of all elements in any order. */
export const growOnlySet: Model<ReadonlySet<string>, GrowOnlySetInput, unknown> = {
  name: "g-set",
  init: new Set(),
  step: stepSet,
  key: (state) => [...state].sort().join(),
  partition: byKey,
  readOnly: isReadOnly,
  describe: describeSetOperation,
};

function stepSet(state: ReadonlySet<string>, input: SetInput, output: unknown): ReadonlySet<string> | undefined {
  if (input.f === "read") return output === undefined || matchesState(state, output) ? state : undefined;
  const element = nameOf(input.value);
  const present = state.has(element);
  const response = typeof output === "boolean" ? output : undefined;
  switch (input.f) {
    case "contains":
      return response === undefined || response === present ? state : undefined;
    case "add":
      if (response === present) return undefined;
      return present ? state : new Set([...state, element]);
    case "remove":
      if (response === !present) return undefined;
      return present ? new Set([...state].filter((other) => other !== element)) : state;
  }
}

function matchesState(state: ReadonlySet<string>, output: unknown): boolean {
  return Array.isArray(output) && output.length === state.size && hasSameElements(new Set(output.map(nameOf)), state);
}

/** The name of an element: equal for equal elements only. */
export function nameOf(element: Value): string {
  return fingerprint(element) ?? String(element);
}

function isReadOnly(input: SetInput, output?: unknown): boolean {
  return input.f === "read" || input.f === "contains" || output === false;
}

function describeSetOperation(input: SetInput, output: unknown): string {
  return input.f === "read"
    ? formatCall(input, [], output)
    : formatCall(input, [input.value], output, typeof output === "boolean");
}

function hasSameElements(some: ReadonlySet<string>, state: ReadonlySet<string>): boolean {
  return some.size === state.size && some.isSubsetOf(state);
}
