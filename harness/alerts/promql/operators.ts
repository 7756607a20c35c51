/** PromQL's binary operators, with vector matching. */

import { type Binary, type Element, EvaluationError, type Matching, type Vector } from "./expression.ts";
import { formatLabels, type Labels, labelOf, projection, withLabels, withoutName } from "./labels.ts";

type Table<T> = Readonly<Record<string, T>>;

export const arithmetic: Table<(a: number, b: number) => number> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  // Go returns 1 where JavaScript returns NaN.
  "^": (a, b) => (a === 1 || (a === -1 && Math.abs(b) === Number.POSITIVE_INFINITY) ? 1 : a ** b),
  atan2: Math.atan2,
};

export const comparisons: Table<(a: number, b: number) => boolean> = {
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
};

type Signature = (element: Element) => string;

function having(wanted: boolean, kept: Vector, other: Vector, signature: Signature): Vector {
  const others = new Set(other.map(signature));
  return kept.filter((element) => others.has(signature(element)) === wanted);
}

export const setOperators: Table<(left: Vector, right: Vector, signature: Signature) => Vector> = {
  and: (left, right, signature) => having(true, left, right, signature),
  unless: (left, right, signature) => having(false, left, right, signature),
  or: (left, right, signature) => [...left, ...having(false, right, left, signature)],
};

export function applyBinary(binary: Binary, left: number | Vector, right: number | Vector): number | Vector {
  const { op, bool } = binary;
  const [calculate, compare] = [arithmetic[op], comparisons[op]];
  /** Undefined where a comparison filters the element out. */
  const combine = (a: number, b: number, kept: number): number | undefined =>
    calculate?.(a, b) ?? (bool ? Number(compare!(a, b)) : compare!(a, b) ? kept : undefined);
  if (typeof left !== "number" && typeof right !== "number") {
    return setOperators[op]?.(left, right, signatureOf(binary.matching)) ?? matchVectors(binary, left, right, combine);
  }
  if (typeof left === "number" && typeof right === "number") return combine(left, right, left)!;
  return ((typeof left === "number" ? right : left) as Vector).flatMap((element) => {
    const own = element.value;
    const value = typeof left === "number" ? combine(left, own, own) : combine(own, right as number, own);
    return value === undefined ? [] : [{ labels: element.labels, value, dropsName: element.dropsName || bool || !compare }];
  });
}

function signatureOf({ on, labels }: Matching): Signature {
  const project = on ? projection("only", labels) : projection("all but", ["__name__", ...labels]);
  return (element) => formatLabels(project(element.labels));
}

function matchVectors(
  { op, bool, matching }: Binary,
  left: Vector,
  right: Vector,
  combine: (a: number, b: number, kept: number) => number | undefined,
): Vector {
  if (left.length === 0 || right.length === 0) return [];
  const signature = signatureOf(matching);
  const isSwapped = matching.many === "right";
  const [many, one] = isSwapped ? [right, left] : [left, right];
  const partners = new Map<string, Element>();
  for (const element of one) {
    const key = signature(element);
    if (partners.has(key))
      throw new EvaluationError(
        `many-to-many matching: several series on the ${isSwapped ? "left" : "right"} of ${op} have ${key}`,
      );
    partners.set(key, element);
  }
  const narrow = matching.many === undefined ? projection(matching.on ? "only" : "all but", matching.labels) : undefined;
  const labelsOf = (own: Labels, other: Labels): Labels => {
    const kept = Object.hasOwn(arithmetic, op) ? withoutName(own) : own;
    if (matching.include.length === 0) return narrow?.(kept) ?? kept;
    return withLabels(kept, Object.fromEntries(matching.include.map((name) => [name, labelOf(other, name)])));
  };
  const matched = new Set<string>();
  return many.flatMap((element) => {
    const key = signature(element);
    const partner = partners.get(key);
    if (partner === undefined) return [];
    const [a, b] = isSwapped ? [partner.value, element.value] : [element.value, partner.value];
    const labels = labelsOf(element.labels, partner.labels);
    const match = matching.many === undefined ? key : `${key} ${formatLabels(labels)}`;
    if (matched.has(match))
      throw new EvaluationError(`several series match ${key} across ${op}; many-to-one needs group_left or group_right`);
    matched.add(match);
    const value = combine(a, b, a);
    return value === undefined ? [] : [{ labels, value, dropsName: bool }];
  });
}
