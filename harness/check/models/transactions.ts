/** The sequential models of transactions, whose steps take effect all at once: on registers, and on lists that are appended to. */

import { json } from "../../text/data.ts";
import type { Model } from "../model.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { isSameData, type Value } from "./shared.ts";

/** ["read", key, the value read, null before that] or ["write", key, value] */
type MultiRegisterStep = readonly [f: "read" | "write", key: string, value: Value];
export type MultiRegisterInput = { readonly f: "txn"; readonly value: readonly MultiRegisterStep[] };

/** ["read", key, the list read, null before that] or ["append", key, value] */
export type ListAppendStep = readonly [f: "read" | "append", key: string, value: Value];
export type ListAppendInput = { readonly f: "txn"; readonly value: readonly ListAppendStep[] };

type Step = readonly [f: string, key: string, value: Value];
type Registers = Readonly<Record<string, Value>>;
type Lists = Readonly<Record<string, readonly Value[]>>;

/**
 * Registers, null at first, of which a `txn` reads and writes some at once, step by step. Its response is the list of steps with
 * the values read; a step whose value is undefined says nothing.
 */
export const multiRegister: Model<Registers, MultiRegisterInput, unknown> = {
  name: "multi-register",
  init: {},
  step: (registers, input, output) =>
    applySteps(registers, input.value, output, (after, [f, key, value], result) => {
      if (f === "write") after[key] = value;
      else if (result !== undefined && !isSameData(result, after[key] ?? null)) return false;
      return true;
    }),
  key: (registers) => fingerprint(registers) ?? "",
  readOnly: isReading,
  describe: formatSteps,
};

/** Lists, empty at first, which a `txn` reads and appends to, as in Elle's list-append tests. */
export const listAppend: Model<Lists, ListAppendInput, unknown> = {
  name: "list-append",
  init: {},
  step: (lists, input, output) =>
    applySteps(lists, input.value, output, (after, [f, key, value], result) => {
      if (f === "append") after[key] = [...(after[key] ?? []), value];
      else if (result !== undefined && !isSameData(result ?? [], after[key] ?? [])) return false;
      return true;
    }),
  key: (lists) => fingerprint(lists) ?? "",
  readOnly: isReading,
  describe: formatSteps,
};

/** What holds after all steps; undefined when one of their responses is impossible. */
function applySteps<V>(
  before: Readonly<Record<string, V>>,
  steps: readonly Step[],
  output: unknown,
  take: (after: Record<string, V>, step: Step, result: V | null | undefined) => boolean,
): Readonly<Record<string, V>> | undefined {
  const responses = Array.isArray(output) ? (output as readonly Step[]) : undefined;
  const after = { ...before };
  const isPossible = steps.every((step, i) => take(after, step, responses?.[i]?.[2] as V | null | undefined));
  return isPossible ? after : undefined;
}

function isReading({ value }: { readonly value: readonly Step[] }): boolean {
  return value.every(([f]) => f === "read");
}

/** "txn write x 1, read y -> 2" */
function formatSteps({ value }: { readonly value: readonly Step[] }, output: unknown): string {
  const responses = Array.isArray(output) ? (output as readonly Step[]) : undefined;
  const steps = value.map(([f, key, given], i) => {
    if (f !== "read") return `${f} ${key} ${json(given)}`;
    const response = responses?.[i]?.[2];
    return `read ${key} -> ${response === undefined ? "?" : abbreviateList(response)}`;
  });
  const text = `txn ${steps.join(", ")}`;
  return text.length <= 200 ? text : `${text.slice(0, 197)}...`;
}

/** Of a long list, its end says most: "[... 96 values, 97, 98]" */
function abbreviateList(response: unknown): string {
  if (!Array.isArray(response) || response.length <= 10) return json(response);
  return `[... ${response.length - 3} values, ${response
    .slice(-3)
    .map((value) => json(value))
    .join(", ")}]`;
}
