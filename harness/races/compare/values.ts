/** Finds the differences between two JSON documents. Lists have no order. Which values count as equal is the caller's decision. */

import { isRecord } from "../call.ts";
import { looksVolatile, wordsOfPage } from "../names.ts";

export type Scalar = string | number | boolean | null | undefined;

/** `field`: the path without positions in lists, such as "items.price"; "" is the whole document. */
export type ValueDifference = { readonly field: string } & (
  | {
      readonly kind: "value";
      readonly found: unknown;
      readonly expected: unknown;
      /** The item of the outermost list that has the value, as it was found. */
      readonly item?: unknown;
    }
  /** `extra` and `missing`: the items that have no counterpart. */
  | {
      readonly kind: "length";
      readonly found: number;
      readonly expected: number;
      readonly extra: readonly unknown[];
      readonly missing: readonly unknown[];
    }
);

export interface Equality {
  isIgnored(field: string): boolean;
  isOrdered(field: string): boolean;
  /** Also called for identical values, which may name different resources. */
  areEqual(field: string, found: Scalar, expected: Scalar): boolean;
}

export const strictEquality: Equality = {
  isIgnored: () => false,
  isOrdered: () => false,
  areEqual: (_, found, expected) => found === expected,
};

/** Above this many items without an equal, items are paired by position and not by likeness. */
const maxPaired = 60;

const within = (field: string, name: string): string => (field === "" ? name : `${field}.${name}`);
export const isScalar = (value: unknown): value is Scalar => value === null || typeof value !== "object";

/** JSON inside a string is compared field by field, a page by its words, and an object whose keys are ids as the list of its values. */
function normalize(value: unknown): unknown {
  if (typeof value === "string") {
    if (!/^[[{]/.test(value)) return wordsOfPage(value);
    try {
      return normalize(JSON.parse(value));
    } catch {
      return value;
    }
  }
  const keys = isRecord(value) ? Object.keys(value) : [];
  return keys.length > 0 && keys.every((key) => /^\d+$/.test(key) || looksVolatile(key)) ? Object.values(value as object) : value;
}

export function differencesBetween(
  foundValue: unknown,
  expectedValue: unknown,
  equality: Equality,
  field = "",
): ValueDifference[] {
  if (equality.isIgnored(field)) return [];
  const found = normalize(foundValue);
  const expected = normalize(expectedValue);
  const asList = (value: unknown): unknown[] | undefined =>
    Array.isArray(value) ? value : isRecord(value) && Object.keys(value).length === 0 ? [] : undefined;
  if ((Array.isArray(found) || Array.isArray(expected)) && asList(found) && asList(expected))
    return differencesOfLists(asList(found)!, asList(expected)!, equality, field);
  if (isRecord(found) && isRecord(expected)) {
    const names = [...new Set([...Object.keys(found), ...Object.keys(expected)])];
    const own = (record: typeof found, name: string): unknown => (Object.hasOwn(record, name) ? record[name] : undefined);
    return names.flatMap((name) => differencesBetween(own(found, name), own(expected, name), equality, within(field, name)));
  }
  if (isScalar(found) && isScalar(expected) && equality.areEqual(field, found, expected)) return [];
  return [{ field, kind: "value", found, expected }];
}

/** Items that are equal are paired first, and then each of the rest with the one that it differs least from. */
function differencesOfLists(
  found: readonly unknown[],
  expected: readonly unknown[],
  equality: Equality,
  field: string,
): ValueDifference[] {
  const compare = (item: unknown, other: unknown): ValueDifference[] =>
    differencesBetween(item, other, equality, field).map((one) => (one.kind === "value" ? { ...one, item } : one));
  if (equality.isOrdered(field) && found.length === expected.length)
    return found.flatMap((item, i) => compare(item, expected[i]));
  const missing = [...expected];
  const extra = found.filter((item) => {
    const at = missing.slice(0, 10 * maxPaired).findIndex((other) => compare(item, other).length === 0);
    if (at >= 0) missing.splice(at, 1);
    return at < 0;
  });
  const differences: ValueDifference[] = [];
  while (extra.length > 0 && missing.length > 0) {
    // Where the lengths differ, the items that are left over must be those without any likeness.
    const items = extra.length > missing.length ? extra.slice(0, maxPaired) : extra.slice(0, 1);
    const others = extra.length > missing.length ? missing.slice(0, 1) : missing.slice(0, maxPaired);
    const pairs = items.flatMap((item, i) => others.map((other, j) => ({ i, j, differences: compare(item, other) })));
    const best = pairs.reduce((a, b) => (b.differences.length < a.differences.length ? b : a));
    extra.splice(best.i, 1);
    missing.splice(best.j, 1);
    differences.push(...best.differences);
  }
  if (found.length === expected.length) return differences;
  return [{ field, kind: "length", found: found.length, expected: expected.length, extra, missing }, ...differences];
}

/** All scalars of a document, by their fields. */
export function scalarsOf(document: unknown, field = "", all = new Map<string, Scalar[]>()): Map<string, Scalar[]> {
  const value = normalize(document);
  if (Array.isArray(value)) for (const item of value) scalarsOf(item, field, all);
  else if (isRecord(value)) for (const [name, part] of Object.entries(value)) scalarsOf(part, within(field, name), all);
  else if (all.has(field)) all.get(field)!.push(value as Scalar);
  else all.set(field, [value as Scalar]);
  return all;
}
