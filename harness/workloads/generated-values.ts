/**
 * Generates and shrinks operations that have fast-check arbitraries among their values. fast-check can shrink most values only with the
 * context of their generation, which is no plain data. So a plan keeps a seed and the steps of shrinking so far, from which both follow.
 */

import * as fc from "fast-check";
import { stream } from "../sim/index.ts";
import { randomFrom } from "./random.ts";
import type { Op } from "./workload.ts";

/** A value, in which an arbitrary may stand for the whole or for any part. */
export type WithArbitraries<T> =
  T | fc.Arbitrary<T> | (T extends object ? { readonly [K in keyof T]: WithArbitraries<T[K]> } : never);

/** One value in this many is small or extreme, such as the empty string or the largest integer. */
const biasFactor = 4;
/** The search for the simplest value ends here, in case an arbitrary shrinks without end. */
const maxSteps = 1_000;

/** It may come from another copy of fast-check, whose classes are not ours. */
function isArbitrary(value: unknown): value is fc.Arbitrary<unknown> {
  const { generate, shrink } = Object(value) as Partial<fc.Arbitrary<unknown>>;
  return typeof generate === "function" && typeof shrink === "function";
}

/** Undefined if the value contains no arbitrary. */
export function arbitraryOf(value: unknown): fc.Arbitrary<unknown> | undefined {
  if (isArbitrary(value)) return value;
  if (typeof value !== "object" || value === null) return undefined;
  const parts = Object.entries(value).map(([name, part]) => ({ name, part, arbitrary: arbitraryOf(part) }));
  if (parts.every(({ arbitrary }) => arbitrary === undefined)) return undefined;
  return fc
    .tuple(...parts.map(({ part, arbitrary }) => arbitrary ?? fc.constant(part)))
    .map((values) => (Array.isArray(value) ? values : Object.fromEntries(parts.map(({ name }, i) => [name, values[i]]))));
}

/** The values of one arbitrary. `what` names it in errors. */
export class GeneratedOperation {
  private readonly arbitrary: fc.Arbitrary<unknown>;
  private readonly what: string;

  constructor(arbitrary: fc.Arbitrary<unknown>, what: string) {
    this.arbitrary = arbitrary;
    this.what = what;
  }

  /** @throws if the arbitrary generates something that a counterexample cannot store */
  generate(seed: number): Op {
    return this.toOp(this.valueAt(seed, []));
  }

  /** What fast-check tries next, in its order. `path` has the index of each candidate that was accepted so far. */
  *shrink(seed: number, path: readonly number[]): Generator<Op> {
    const { value, context } = this.valueAt(seed, path);
    for (const candidate of this.arbitrary.shrink(value, context)) yield this.toOp(candidate);
  }

  /** The value at which shrinking ends if every candidate is accepted. */
  simplest(): Op {
    let current = this.valueAt(1, []);
    for (let step = 0; step < maxSteps; step++) {
      const next = this.arbitrary.shrink(current.value, current.context).getNthOrLast(0);
      if (next === null) break;
      current = next;
    }
    return this.toOp(current);
  }

  private valueAt(seed: number, path: readonly number[]): fc.Value<unknown> {
    const first = this.arbitrary.generate(randomFrom(stream(seed)), biasFactor);
    return path.reduce((at, index) => this.arbitrary.shrink(at.value, at.context).getNthOrLast(index)!, first);
  }

  private toOp({ value }: fc.Value<unknown>): Op {
    const problem =
      typeof Object(value).f === "string" ? findNonJson(value, "op") : `${fc.stringify(value)}, which has no name in f`;
    if (problem === undefined) return JSON.parse(JSON.stringify(value)) as Op;
    throw new Error(
      `${this.what}: expected JSON values (null, booleans, finite numbers, strings, arrays, plain objects), but an arbitrary generated ${problem}; restrict it, or convert its values with .map()`,
    );
  }
}

/** "NaN at op.value". A field that is undefined counts as absent. */
function findNonJson(value: unknown, path: string): string | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)) return undefined;
  const isPlain = typeof value === "object" && [Object.prototype, null].includes(Object.getPrototypeOf(value));
  if (!isPlain && !Array.isArray(value)) return `${fc.stringify(value)} at ${path}`;
  const parts = Array.isArray(value) ? [...value.entries()] : Object.entries(value!).filter(([, part]) => part !== undefined);
  return parts.map(([name, part]) => findNonJson(part, `${path}.${name}`)).find((problem) => problem !== undefined);
}
