/**
 * Ids from a counter in memory, in a file or in Redis. No variation can shift those, so two overlapping requests that take them in another
 * order, or leave a gap, must be recognized from the values themselves.
 */

import { type Call, isRead, isSuccess, referencesIn } from "../call.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import type { Difference } from "./generated-values.ts";
import { rowsOf } from "./tables.ts";
import { type Scalar, scalarsOf } from "./values.ts";

/** A write got `found` in one execution, and `expected` in the other, in the field whose last name is `name`. */
interface Renaming {
  readonly name: string;
  readonly found: string;
  readonly expected: string;
  /** Only the status 201 speaks for it, so it holds only for the items of a list. */
  readonly isWeak: boolean;
}

const nameOf = (field: string): string => field.slice(field.lastIndexOf(".") + 1);
/** "orderNo" and "order_no" are, and so are "orderId" and "id". */
function areAlike(...names: [string, string]): boolean {
  const [one = "", other = ""] = names.map((name) => `_${name.replace(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase()}`);
  return one.endsWith(other) || other.endsWith(one);
}
const sorted = (values: readonly Scalar[] = []): string => JSON.stringify(values.map(String).sort());
const areDistinct = (values: readonly Scalar[]): boolean => new Set(values).size === values.length;

/** `calls`: the requests by their ids, with their references. `mayHaveGaps`: a request was lost or refused, and may have used up an id. */
export function renumberingOf(
  found: Execution,
  expected: Execution,
  calls: ReadonlyMap<string, Call>,
  mayHaveGaps: boolean,
): (difference: Difference) => boolean {
  let renamings: readonly Renaming[] | undefined;
  const scalars = new Map<object | undefined, Map<string, Scalar[]>>();
  const valuesAt = (execution: Execution, difference: Difference): Scalar[] => {
    const response = difference.store === undefined ? responseTo(execution, difference.id) : undefined;
    const table = difference.store === undefined ? undefined : execution.state?.tables[difference.source];
    const owner = response ?? table;
    if (!scalars.has(owner)) scalars.set(owner, scalarsOf(table === undefined ? response?.body : rowsOf(table)));
    return scalars.get(owner)!.get(difference.field) ?? [];
  };
  return (difference) => {
    // Equal values differ only as references, which the rows that they lead to decide.
    if (difference.kind !== "value" || difference.found === difference.expected) return false;
    const own = valuesAt(found, difference);
    // The same distinct values, given to other items.
    const mayBePermuted = difference.store !== "sql" && own.length > 1 && areDistinct(own);
    if (mayBePermuted && sorted(own) === sorted(valuesAt(expected, difference))) return true;
    renamings ??= renamingsOf(found, expected, calls, mayHaveGaps);
    const usable = renamings.filter(({ isWeak }) => !isWeak || difference.item !== undefined);
    const [parts, otherParts] = [difference.found, difference.expected].map((value) => String(value).split(/(\W+)/)) as [
      string[],
      string[],
    ];
    const isWhole = parts.length === 1;
    const isRenamed = (part: string, i: number): boolean =>
      part === otherParts[i] ||
      usable.some(
        (one) =>
          one.found === part &&
          one.expected === otherParts[i] &&
          (!isWhole ||
            areAlike(one.name, nameOf(difference.field)) ||
            (difference.store === "command" && difference.field === "key")),
      );
    return (
      areDistinct(own) &&
      typeof difference.found === typeof difference.expected &&
      parts.length === otherParts.length &&
      parts.every(isRenamed)
    );
  };
}

function renamingsOf(found: Execution, expected: Execution, calls: ReadonlyMap<string, Call>, mayHaveGaps: boolean): Renaming[] {
  const inPaths = [...calls.values()].flatMap(({ f, url }) => referencesIn({ f, url }));
  const used = new Set(inPaths.map(([id, place]) => `${calls.get(id)?.f} ${place.replace(/\.\d+/g, "").slice(1)}`));
  const byPlace = new Map<
    string,
    { readonly field: string; readonly found: Scalar; readonly expected: Scalar; readonly status: number }[]
  >();
  for (const [id, call] of calls) {
    const own = responseTo(found, id);
    const other = responseTo(expected, id);
    if (isRead(call) || !isSuccess(own) || !isSuccess(other)) continue;
    const others = scalarsOf(other!.body);
    for (const [field, [value, ...more]] of scalarsOf(own!.body)) {
      if (more.length > 0 || others.get(field)?.length !== 1) continue;
      const place = `${call.f} ${field}`;
      byPlace.set(place, [
        ...(byPlace.get(place) ?? []),
        { field, found: value, expected: others.get(field)![0], status: own!.status },
      ]);
    }
  }
  return [...byPlace].flatMap(([place, pairs]) => {
    const own = pairs.map((pair) => pair.found);
    const others = pairs.map((pair) => pair.expected);
    if (!areDistinct(own) || !areDistinct(others)) return [];
    const isSure = used.has(place) || sorted(own) === sorted(others);
    return pairs
      .filter(({ status }) => isSure || (mayHaveGaps && status === 201))
      .map((pair) => ({ name: nameOf(pair.field), found: String(pair.found), expected: String(pair.expected), isWeak: !isSure }));
  });
}
