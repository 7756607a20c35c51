/** IDBKeyRange, and the queries that requests take. */

import { Bound, type Classes, implementationOf, method } from "./bindings.ts";
import { failure } from "./idl.ts";
import { compare, everything, fromKey, hasKeyType, isAbove, isBelow, only, type Range, toKey } from "./keys.ts";

class KeyRange extends Bound {
  readonly range: Range;

  constructor(classes: Classes, range: Range) {
    super(classes, "IDBKeyRange");
    this.range = range;
  }

  get lower(): unknown {
    return fromKey(this.range.lower);
  }
  get upper(): unknown {
    return fromKey(this.range.upper);
  }
  get lowerOpen(): boolean {
    return this.range.lowerOpen;
  }
  get upperOpen(): boolean {
    return this.range.upperOpen;
  }

  includes(value: unknown): boolean {
    const key = toKey(value);
    return !isBelow(key, this.range) && !isAbove(key, this.range);
  }
}

function between(from: unknown, to: unknown, lowerOpen: unknown, upperOpen: unknown): Range {
  const [lower, upper] = [toKey(from), toKey(to)];
  const order = compare(lower, upper);
  if (order > 0) throw failure("DataError", "The lower key is greater than the upper key.");
  if (order === 0 && (lowerOpen || upperOpen))
    throw failure("DataError", "The lower key and upper key are equal and one of the bounds is open.");
  return { lower, upper, lowerOpen: Boolean(lowerOpen), upperOpen: Boolean(upperOpen) };
}

/** Adds the static methods to a tab's IDBKeyRange. */
export function addRangeFactories(classes: Classes): void {
  const add = (name: string, required: number, make: (...args: unknown[]) => Range): boolean =>
    Reflect.set(
      classes.IDBKeyRange,
      name,
      method(name, required, (...args) => new KeyRange(classes, make(...args))),
    );
  add("only", 1, (value) => only(toKey(value)));
  add("lowerBound", 1, (value, open) => ({ ...everything, lower: toKey(value), lowerOpen: Boolean(open) }));
  add("upperBound", 1, (value, open) => ({ ...everything, upper: toKey(value), upperOpen: Boolean(open) }));
  add("bound", 2, between);
}

/** Whether an argument is meant as a key or a range, and not as options. */
export function isQuery(value: unknown): boolean {
  return value === undefined || value === null || implementationOf(value) instanceof KeyRange || hasKeyType(value);
}

/** Throws a DataError if `query` is neither a key nor a range. */
export function toRange(query: unknown): Range {
  const found = implementationOf(query);
  return found instanceof KeyRange ? found.range : only(toKey(query));
}

export function toRangeOrEverything(query: unknown): Range {
  return query === undefined || query === null ? everything : toRange(query);
}
