/** A parsed PromQL expression, and the values that evaluating one gives. */

import type { Labels, Matcher } from "./labels.ts";

export type ValueType = "scalar" | "vector" | "matrix" | "string";

/** A range query's first time, last time and step, in milliseconds. An instant query has one time and the step 0. */
export interface QueryRange {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** In milliseconds. It depends on the query if it uses `step()` or `range()`. */
export type Duration = (query: QueryRange) => number;

/** The modifiers `offset` and `@`. */
export interface Shift {
  readonly offset?: Duration;
  readonly at?: Duration;
}

export interface Selector extends Shift {
  readonly kind: "selector";
  readonly matchers: readonly Matcher[];
  readonly range?: Duration;
}

export interface Subquery extends Shift {
  readonly kind: "subquery";
  readonly of: Expression;
  readonly range: Duration;
  readonly step: Duration | undefined;
}

export interface Matching {
  readonly on: boolean;
  readonly labels: readonly string[];
  /** The side that may have many series for one of the other. */
  readonly many?: "left" | "right";
  /** Labels that are copied from the other side. */
  readonly include: readonly string[];
}

export interface Binary {
  readonly kind: "binary";
  readonly op: string;
  readonly left: Expression;
  readonly right: Expression;
  readonly bool: boolean;
  readonly matching: Matching;
  readonly type: "scalar" | "vector";
}

export interface Aggregation {
  readonly kind: "aggregation";
  readonly op: string;
  readonly without: boolean;
  readonly labels: readonly string[];
  /** The parameter, if the operator has one, and then the vector. */
  readonly args: readonly Expression[];
}

export type Expression =
  | { readonly kind: "number"; readonly value: number }
  | { readonly kind: "string"; readonly value: string }
  | { readonly kind: "negation"; readonly of: Expression }
  | { readonly kind: "call"; readonly name: string; readonly args: readonly Expression[]; readonly type: ValueType }
  | Selector
  | Subquery
  | Binary
  | Aggregation;

/** One element of an instant vector. `dropsName`: its name is still there, but is no part of the result. */
export interface Element {
  readonly labels: Labels;
  readonly value: number;
  readonly dropsName?: boolean | undefined;
}

/** The samples of one series in a range. There is at least one. */
export interface Points {
  readonly labels: Labels;
  readonly times: readonly number[];
  readonly values: readonly number[];
  readonly dropsName?: boolean | undefined;
}

/** A range vector. Its range is (fromMs, toMs]. */
export interface Matrix {
  readonly series: readonly Points[];
  readonly fromMs: number;
  readonly toMs: number;
}

export type Vector = readonly Element[];
export type Value = number | string | Vector | Matrix;

/** An expression that Prometheus would fail to evaluate on this data. */
export class EvaluationError extends Error {
  override readonly name = "EvaluationError";
}

export function typeOf(expression: Expression): ValueType {
  switch (expression.kind) {
    case "number":
      return "scalar";
    case "string":
      return "string";
    case "negation":
      return typeOf(expression.of);
    case "selector":
      return expression.range === undefined ? "vector" : "matrix";
    case "subquery":
      return "matrix";
    case "aggregation":
      return "vector";
    default:
      return expression.type;
  }
}

export function partsOf(expression: Expression): readonly Expression[] {
  if (expression.kind === "binary") return [expression.left, expression.right];
  return "args" in expression ? expression.args : "of" in expression ? [expression.of] : [];
}

export function selectorsOf(expression: Expression): readonly Selector[] {
  return expression.kind === "selector" ? [expression] : partsOf(expression).flatMap(selectorsOf);
}

export const instantQuery = (atMs: number): QueryRange => ({ startMs: atMs, endMs: atMs, stepMs: 0 });

/** How far back its ranges and offsets reach, in milliseconds. `behind`: how far the series of a selector reach themselves. */
export function reachMs(expression: Expression, behind: (selector: Selector) => number): number {
  const query = instantQuery(0);
  const isShifted = expression.kind === "selector" || expression.kind === "subquery";
  const own = isShifted ? (expression.range?.(query) ?? 0) + (expression.offset?.(query) ?? 0) : 0;
  if (expression.kind === "selector") return own + behind(expression);
  return own + Math.max(0, ...partsOf(expression).map((part) => reachMs(part, behind)));
}
