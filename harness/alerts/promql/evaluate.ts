/** Evaluates PromQL on float samples as Prometheus 3 does. */

import { aggregate } from "./aggregations.ts";
import {
  type Element,
  EvaluationError,
  type Expression,
  instantQuery,
  type Matrix,
  type QueryRange,
  type Selector,
  type Shift,
  type Subquery,
  type Value,
  type Vector,
} from "./expression.ts";
import { functions } from "./functions.ts";
import { formatLabels, type Labels, noLabels, withoutName } from "./labels.ts";
import { applyBinary } from "./operators.ts";
import { countUntil, type Store } from "./store.ts";

/** Of one subquery at one time. */
const maxSteps = 200_000;

export interface EvaluatorOptions {
  /** The step of a subquery that states none, in milliseconds. Default: a minute. */
  readonly stepMs?: number;
  /** An instant selector takes the newest sample that is younger than this, in milliseconds. Default: five minutes. */
  readonly lookbackMs?: number;
  /** Prometheus' feature `promql-delayed-name-removal`, which is off by default and on in its own tests. */
  readonly delaysNameRemoval?: boolean;
}

export class Evaluator {
  /** No sample before this time will be added any more, so earlier steps of subqueries are evaluated once. */
  settledMs = Number.NEGATIVE_INFINITY;
  private readonly store: Store;
  private readonly options: EvaluatorOptions;
  private readonly steps = new Map<Subquery, Map<number, Vector>>();
  private query: QueryRange = instantQuery(0);

  constructor(store: Store, options: EvaluatorOptions = {}) {
    this.store = store;
    this.options = options;
  }

  /** `query`: the range query that this time is a step of. @throws EvaluationError */
  evaluate(expression: Expression, atMs: number, query = instantQuery(atMs)): Value {
    this.query = query;
    const value = this.valueOf(expression, atMs);
    return Array.isArray(value) && this.options.delaysNameRemoval === true ? finished(value) : value;
  }

  /** A number counts as one element without labels. @throws EvaluationError */
  vector(expression: Expression, atMs: number): Vector {
    const value = this.evaluate(expression, atMs);
    if (typeof value === "number") return [{ labels: noLabels, value }];
    if (Array.isArray(value)) return value;
    throw new EvaluationError("expected an instant vector or a number as the result");
  }

  private valueOf(expression: Expression, atMs: number): Value {
    const value = this.calculate(expression, atMs);
    const isFinal = !Array.isArray(value) || expression.kind === "selector" || this.options.delaysNameRemoval === true;
    return isFinal ? value : finished(value as Vector);
  }

  private calculate(expression: Expression, atMs: number): Value {
    switch (expression.kind) {
      case "number":
      case "string":
        return expression.value;
      case "selector":
        return expression.range === undefined ? this.instant(expression, atMs, false) : this.range(expression, atMs);
      case "subquery":
        return this.subquery(expression, atMs);
      case "negation": {
        const of = this.valueOf(expression.of, atMs) as number | Vector;
        return typeof of === "number" ? -of : of.map(({ labels, value }) => ({ labels, value: -value, dropsName: true }));
      }
      case "binary": {
        const [left, right] = [this.valueOf(expression.left, atMs), this.valueOf(expression.right, atMs)];
        return applyBinary(expression, left as number | Vector, right as number | Vector);
      }
      case "aggregation": {
        const args = expression.args.map((arg) => this.valueOf(arg, atMs));
        return aggregate(expression, args.pop() as Vector, args[0] as number | string | undefined);
      }
      case "call": {
        const { name, args: written } = expression;
        if (name === "timestamp" && written[0]!.kind === "selector") return this.instant(written[0]!, atMs, true);
        const args = written.map((arg) => this.valueOf(arg, atMs));
        return functions[name]!.apply(args, { atMs, written });
      }
    }
  }

  private shifted({ at, offset }: Shift, atMs: number): number {
    return (at?.(this.query) ?? atMs) - (offset?.(this.query) ?? 0);
  }

  private instant(selector: Selector, atMs: number, givesTimes: boolean): Vector {
    const toMs = this.shifted(selector, atMs);
    const { lookbackMs = 300_000 } = this.options;
    const found: Element[] = [];
    for (const series of this.store.select(selector.matchers)) {
      const last = countUntil(series, toMs) - 1;
      const [time, value] = [series.times[last], series.values[last]];
      if (time === undefined || typeof value !== "number" || time <= toMs - lookbackMs) continue;
      found.push(givesTimes ? { labels: series.labels, value: time / 1_000, dropsName: true } : { labels: series.labels, value });
    }
    return found;
  }

  private range(selector: Selector, atMs: number): Matrix {
    const toMs = this.shifted(selector, atMs);
    const fromMs = toMs - selector.range!(this.query);
    const series = this.store.select(selector.matchers).flatMap((one) => {
      const [times, values]: [number[], number[]] = [[], []];
      for (let i = countUntil(one, fromMs); i < one.times.length && one.times[i]! <= toMs; i++) {
        if (one.values[i] === null) continue;
        times.push(one.times[i]!);
        values.push(one.values[i]!);
      }
      return times.length === 0 ? [] : [{ labels: one.labels, times, values }];
    });
    return { series, fromMs, toMs };
  }

  /** Its steps are the multiples of the step's length, whenever the query is made. */
  private subquery(subquery: Subquery, atMs: number): Matrix {
    const toMs = this.shifted(subquery, atMs);
    const fromMs = toMs - subquery.range(this.query);
    const stepMs = subquery.step?.(this.query) || (this.options.stepMs ?? 60_000);
    if ((toMs - fromMs) / stepMs > maxSteps) throw new EvaluationError(`a subquery has more than ${maxSteps} steps`);
    const known = this.steps.get(subquery) ?? new Map<number, Vector>();
    this.steps.set(subquery, known);
    const series = new Map<string, { labels: Labels; times: number[]; values: number[]; dropsName: boolean | undefined }>();
    for (let time = (Math.floor(fromMs / stepMs) + 1) * stepMs; time <= toMs; time += stepMs) {
      const vector = known.get(time) ?? (this.valueOf(subquery.of, time) as Vector);
      if (time < this.settledMs) known.set(time, vector);
      for (const { labels, value, dropsName } of vector) {
        const key = formatLabels(labels);
        const points = series.get(key) ?? { labels, times: [], values: [], dropsName };
        series.set(key, points);
        points.times.push(time);
        points.values.push(value);
      }
    }
    return { series: [...series.values()], fromMs, toMs };
  }
}

/** Drops the names that are to be dropped. @throws EvaluationError if two elements are then alike. */
function finished(vector: Vector): Vector {
  const seen = new Set<string>();
  return vector.map((element) => {
    const labels = element.dropsName === true ? withoutName(element.labels) : element.labels;
    const key = formatLabels(labels);
    if (seen.has(key)) throw new EvaluationError(`two series of a vector have the same labels, ${key}`);
    seen.add(key);
    return { labels, value: element.value };
  });
}
