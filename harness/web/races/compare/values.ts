/** Finds the differences between two JSON documents. Lists have no order. Which values count as equal is the caller's decision. */

import { looksVolatile } from "../../../text/volatile.ts";
import { isRecord } from "../call.ts";
import { wordsOfPage } from "../names.ts";

export type ComparedScalar = string | number | boolean | null | undefined;

/** `field`: the path without positions in lists, such as "items.price"; "" is the whole document. */
export type ValueDifference = { readonly field: string } & (
  | {
      readonly kind: "value";
      readonly found: unknown;
      readonly expected: unknown;
      /** The item of the outermost list that has the value, as it was found. */
      readonly item?: unknown;
      /** The value is in an object that is compared as a map from ids to values. */
      readonly isInMap?: true;
      /** Present if two keys of such an object differ: its other keys, which are the names of fields. */
      readonly fixedKeys?: readonly string[];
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
  areEqual(field: string, found: ComparedScalar, expected: ComparedScalar): boolean;
  /** If some keys of the objects at this field are generated: the keys that are not. */
  fixedKeysOf?(field: string, found: Fields, expected: Fields): readonly string[] | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

export const strictEquality: Equality = {
  isIgnored: () => false,
  isOrdered: () => false,
  areEqual: (_, found, expected) => found === expected,
};

/** Above this many items without an equal, items are paired by position and not by likeness. */
const maxPaired = 60;

const within = (field: string, name: string): string => (field === "" ? name : `${field}.${name}`);
export const isScalar = (value: unknown): value is ComparedScalar => value === null || typeof value !== "object";

/** The field that stands for the keys of the map at `field`. The paths of the map's values leave those keys out. */
export const keysIn = (field: string): string => within(field, "(key)");

/** JSON inside a string is compared field by field, and a page by its words. */
function normalize(value: unknown): unknown {
  if (typeof value !== "string") return value;
  if (!/^[[{]/.test(value)) return wordsOfPage(value);
  try {
    return normalize(JSON.parse(value));
  } catch {
    return value;
  }
}

/** Whether all its keys look like ids. This only saves a repetition, since such keys are compared like any other value. */
const isMap = (value: unknown): value is Fields =>
  isRecord(value) && Object.keys(value).every((key) => /^\d+$/.test(key) || looksVolatile(key));

export function differencesBetween(
  foundValue: unknown,
  expectedValue: unknown,
  equality: Equality,
  field = "",
): ValueDifference[] {
  if (equality.isIgnored(field)) return [];
  const found = normalize(foundValue);
  const expected = normalize(expectedValue);
  if (isRecord(found) && isRecord(expected)) return differencesOfRecords(found, expected, equality, field);
  // PHP writes a list with a gap as an object, and an empty object as a list.
  const [items, others] = [found, expected].map((value) =>
    Array.isArray(value) ? value : isMap(value) ? Object.values(value) : undefined,
  );
  if (items !== undefined && others !== undefined) {
    const compare = (item: unknown, other: unknown): ValueDifference[] =>
      differencesBetween(item, other, equality, field).map((one) => (one.kind === "value" ? { ...one, item } : one));
    return equality.isOrdered(field) && items.length === others.length
      ? items.flatMap((item, i) => compare(item, others[i]))
      : differencesOfLists(items, others, compare, field);
  }
  if (isScalar(found) && isScalar(expected) && equality.areEqual(field, found, expected)) return [];
  return [{ field, kind: "value", found, expected }];
}

/** Fields are compared by their names. The entries under ids are compared as a list, with the key as one more value of each. */
function differencesOfRecords(found: Fields, expected: Fields, equality: Equality, field: string): ValueDifference[] {
  const fixedKeys = isMap(found) && isMap(expected) ? [] : equality.fixedKeysOf?.(field, found, expected);
  const own = (record: Fields, name: string): unknown => (Object.hasOwn(record, name) ? record[name] : undefined);
  const names = fixedKeys ?? [...new Set([...Object.keys(found), ...Object.keys(expected)])];
  const inFields = names.flatMap((name) =>
    differencesBetween(own(found, name), own(expected, name), equality, within(field, name)),
  );
  if (fixedKeys === undefined) return inFields;
  const entriesOf = (record: Fields): [string, unknown][] => Object.entries(record).filter(([key]) => !fixedKeys.includes(key));
  const compare = ([key, item]: [string, unknown], [otherKey, other]: [string, unknown]): ValueDifference[] => [
    ...differencesBetween(item, other, equality, field).map((one) =>
      one.kind === "value" ? { ...one, item, isInMap: true as const } : one,
    ),
    ...(equality.isIgnored(keysIn(field)) || equality.areEqual(keysIn(field), key, otherKey)
      ? []
      : [{ field: keysIn(field), kind: "value", found: key, expected: otherKey, item, isInMap: true, fixedKeys } as const]),
  ];
  return [...inFields, ...differencesOfLists(entriesOf(found), entriesOf(expected), compare, field)];
}

/** Items that are equal are paired first, and then each of the rest with the one that it differs least from. */
function differencesOfLists<Item>(
  found: readonly Item[],
  expected: readonly Item[],
  compare: (item: Item, other: Item) => ValueDifference[],
  field: string,
): ValueDifference[] {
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
export function scalarsOf(
  document: unknown,
  field = "",
  all = new Map<string, ComparedScalar[]>(),
): Map<string, ComparedScalar[]> {
  const value = normalize(document);
  if (Array.isArray(value) || isMap(value)) for (const item of Object.values(value)) scalarsOf(item, field, all);
  else if (isRecord(value)) for (const [name, part] of Object.entries(value)) scalarsOf(part, within(field, name), all);
  else if (all.has(field)) all.get(field)!.push(value as ComparedScalar);
  else all.set(field, [value as ComparedScalar]);
  return all;
}

/** A scalar of a document, or a key of a map in it. */
export interface Leaf {
  readonly field: string;
  readonly value: ComparedScalar;
  /** It belongs to an item of a list or of a map. */
  readonly isInList: boolean;
}

export function leavesOf(document: unknown, field = "", isInList = false): Leaf[] {
  const value = normalize(document);
  if (Array.isArray(value)) return value.flatMap((item) => leavesOf(item, field, true));
  if (!isRecord(value)) return [{ field, value: value as ComparedScalar, isInList }];
  const hasIds = isMap(value as unknown);
  return Object.entries(value).flatMap(([key, part]) =>
    hasIds
      ? [{ field: keysIn(field), value: key, isInList: true }, ...leavesOf(part, field, true)]
      : leavesOf(part, within(field, key), isInList),
  );
}
