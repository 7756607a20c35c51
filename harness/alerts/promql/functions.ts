/** The stable functions of PromQL for float samples, each with the types of its arguments. */

import { requireLabelName, sortedByValue } from "./aggregations.ts";
import { bucketFraction, bucketQuantile, overHistograms } from "./buckets.ts";
import { EvaluationError, type Expression, type Matrix, type Value, type ValueType, type Vector } from "./expression.ts";
import { anchored, expandGroups, type Labels, labelOf, noLabels, withLabels } from "./labels.ts";
import { quantile } from "./numbers.ts";
import { type RangeFunction, rangeFunctions, regression } from "./range-functions.ts";

interface Call {
  readonly atMs: number;
  readonly written: readonly Expression[];
}

export interface PromFunction {
  readonly takes: readonly ValueType[];
  /** How many arguments it needs and allows, if not exactly those of `takes`. Further ones have the last type. */
  readonly least?: number;
  readonly most?: number;
  /** Default: an instant vector. */
  readonly gives?: ValueType;
  readonly apply: (args: readonly Value[], call: Call) => Value;
}

type ValueOf = { scalar: number; string: string; vector: Vector; matrix: Matrix };

function define<const Takes extends readonly ValueType[]>(
  takes: Takes,
  apply: (args: { [I in keyof Takes]: ValueOf[Takes[I]] }, call: Call) => Value,
  more: Pick<PromFunction, "least" | "most" | "gives"> = {},
): PromFunction {
  return { takes, apply: apply as PromFunction["apply"], ...more };
}

function mapValues(vector: Vector, apply: (value: number) => number): Vector {
  return vector.map(({ labels, value }) => ({ labels, value: apply(value), dropsName: true }));
}

function mapRange(matrix: Matrix, apply: RangeFunction, keepsName = false): Vector {
  return matrix.series.flatMap((points) => {
    const value = apply(points, matrix);
    return value === undefined ? [] : [{ labels: points.labels, value, dropsName: !keepsName || points.dropsName }];
  });
}

const mathematics: Readonly<Record<string, (value: number) => number>> = {
  ...Object.fromEntries(
    (["abs", "ceil", "floor", "exp", "sqrt", "log2", "log10"] as const).map((name) => [name, Math[name]] as const),
  ),
  ...Object.fromEntries(
    (["sin", "cos", "tan"] as const)
      .flatMap((name) => [name, `a${name}`, `${name}h`, `a${name}h`] as const)
      .map((name) => [name, Math[name]] as const),
  ),
  ln: Math.log,
  sgn: Math.sign,
  deg: (value) => (value * 180) / Math.PI,
  rad: (value) => (value * Math.PI) / 180,
};

const calendar: Readonly<Record<string, (date: Date) => number>> = {
  minute: (date) => date.getUTCMinutes(),
  hour: (date) => date.getUTCHours(),
  day_of_week: (date) => date.getUTCDay(),
  day_of_month: (date) => date.getUTCDate(),
  day_of_year: (date) => Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear(), 0, 1)) / 86_400_000) + 1,
  days_in_month: (date) => new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0)).getUTCDate(),
  month: (date) => date.getUTCMonth() + 1,
  year: (date) => date.getUTCFullYear(),
};

/** One element with the labels that the selector fixes. */
function absence(written: Expression): Vector {
  const matchers = written.kind === "selector" ? written.matchers.filter(({ name }) => name !== "__name__") : [];
  const fixed = new Map<string, string>();
  const seen = new Set<string>();
  for (const { name, op, value } of matchers) {
    fixed.set(name, op === "=" && !seen.has(name) ? value : "");
    if (op === "=") seen.add(name);
  }
  return [{ labels: withLabels(noLabels, Object.fromEntries(fixed)), value: 1 }];
}

/** `valueFor` gives undefined for an element that stays as it is. */
function relabel(vector: Vector, name: string, valueFor: (labels: Labels) => string | undefined): Vector {
  requireLabelName(name);
  return vector.map((element) => {
    const value = valueFor(element.labels);
    if (value === undefined) return element;
    const labels = withLabels(element.labels, { [name]: value });
    return { labels, value: element.value, dropsName: name !== "__name__" && element.dropsName };
  });
}

function mapTable<T>(table: Readonly<Record<string, T>>, make: (entry: T, name: string) => PromFunction) {
  return Object.fromEntries(Object.entries(table).map(([name, entry]) => [name, make(entry, name)]));
}

export const functions: Readonly<Record<string, PromFunction>> = {
  ...mapTable(mathematics, (apply) => define(["vector"], ([vector]) => mapValues(vector, apply))),
  ...mapTable(rangeFunctions, (apply, name) =>
    define(["matrix"], ([matrix]) => mapRange(matrix, apply, name === "last_over_time" || name === "first_over_time")),
  ),
  ...mapTable(calendar, (part) =>
    define(
      ["vector"],
      ([vector], { atMs }) =>
        mapValues(vector ?? [{ labels: noLabels, value: atMs / 1_000 }], (value) => part(new Date(Math.trunc(value) * 1_000))),
      { least: 0 },
    ),
  ),
  quantile_over_time: define(["scalar", "matrix"], ([q, matrix]) => mapRange(matrix, ({ values }) => quantile(q, values))),
  predict_linear: define(["matrix", "scalar"], ([matrix, seconds], { atMs }) =>
    mapRange(matrix, (points) => {
      if (points.values.length < 2) return undefined;
      const { slope, value } = regression(points, atMs);
      return slope * seconds + value;
    }),
  ),
  absent: define(["vector"], ([vector], { written }) => (vector.length > 0 ? [] : absence(written[0]!))),
  absent_over_time: define(["matrix"], ([{ series }], { written }) => (series.length > 0 ? [] : absence(written[0]!))),
  clamp: define(["vector", "scalar", "scalar"], ([vector, min, max]) =>
    max < min ? [] : mapValues(vector, (value) => Math.max(min, Math.min(max, value))),
  ),
  clamp_min: define(["vector", "scalar"], ([vector, min]) => mapValues(vector, (value) => Math.max(min, value))),
  clamp_max: define(["vector", "scalar"], ([vector, max]) => mapValues(vector, (value) => Math.min(max, value))),
  round: define(
    ["vector", "scalar"],
    ([vector, nearest = 1]) => mapValues(vector, (value) => Math.floor(value * (1 / nearest) + 0.5) / (1 / nearest)),
    { least: 1 },
  ),
  histogram_quantile: define(["scalar", "vector"], ([q, vector]) => overHistograms(vector, (all) => bucketQuantile(q, all))),
  histogram_fraction: define(["scalar", "scalar", "vector"], ([lower, upper, vector]) =>
    overHistograms(vector, (all) => bucketFraction(lower, upper, all)),
  ),
  label_replace: define(["vector", "string", "string", "string", "string"], ([vector, name, replacement, source, pattern]) => {
    let regExp: RegExp;
    try {
      regExp = anchored(pattern);
    } catch {
      throw new EvaluationError(`label_replace expected a regular expression, found ${JSON.stringify(pattern)}`);
    }
    return relabel(vector, name, (labels) => {
      const match = regExp.exec(labelOf(labels, source));
      return match === null ? undefined : expandGroups(replacement, match);
    });
  }),
  label_join: define(
    ["vector", "string", "string", "string"],
    ([vector, name, separator, ...sources]) =>
      relabel(vector, name, (labels) => sources.map((source) => labelOf(labels, source)).join(separator)),
    { least: 3, most: Number.POSITIVE_INFINITY },
  ),
  sort: define(["vector"], ([vector]) => sortedByValue(vector, 1)),
  sort_desc: define(["vector"], ([vector]) => sortedByValue(vector, -1)),
  // For a plain selector the evaluator gives the times of the samples instead.
  timestamp: define(["vector"], ([vector], { atMs }) => mapValues(vector, () => atMs / 1_000)),
  vector: define(["scalar"], ([value]) => [{ labels: noLabels, value }]),
  scalar: define(["vector"], ([vector]) => (vector.length === 1 ? vector[0]!.value : Number.NaN), { gives: "scalar" }),
  time: define([], (_, { atMs }) => atMs / 1_000, { gives: "scalar" }),
  pi: define([], () => Math.PI, { gives: "scalar" }),
};
