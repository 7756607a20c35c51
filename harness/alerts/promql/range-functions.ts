/** PromQL's functions of the samples of one series in a range. Each gives undefined where there are too few. */

import { reducers } from "./aggregations.ts";
import type { Matrix, Points } from "./expression.ts";
import { sum } from "./numbers.ts";

export type RangeFunction = (points: Points, range: Matrix) => number | undefined;

/**
 * How much the series changed in the whole range, extrapolated from its first and last sample, and divided by `overSeconds`.
 * The arithmetic is in Prometheus' order, as the last digit decides where a value meets its threshold exactly.
 */
function change({ times, values }: Points, { fromMs, toMs }: Matrix, isCounter: boolean, overSeconds = 1): number | undefined {
  const last = values.length - 1;
  if (last < 1) return undefined;
  let difference = values[last]! - values[0]!;
  if (isCounter) for (let i = 1; i <= last; i++) if (values[i]! < values[i - 1]!) difference += values[i - 1]!;
  const span = (times[last]! - times[0]!) / 1_000;
  const interval = span / last;
  // A series that begins or ends inside the range is taken to do so half an interval beyond its samples.
  const gap = (ms: number): number => (ms / 1_000 >= interval * 1.1 ? interval / 2 : ms / 1_000);
  let before = gap(times[0]! - fromMs);
  // A counter was never below zero.
  if (isCounter && difference > 0 && values[0]! >= 0) before = Math.min(before, span * (values[0]! / difference));
  return difference * ((span + before + gap(toMs - times[last]!)) / span / overSeconds);
}

/** The line of least squares: its slope per second, and its value at `originMs`. */
export function regression({ times, values }: Points, originMs: number): { readonly slope: number; readonly value: number } {
  const first = values[0]!;
  if (values.every((value) => value === first))
    return Number.isFinite(first) ? { slope: 0, value: first } : { slope: Number.NaN, value: Number.NaN };
  const xs = times.map((time) => (time - originMs) / 1_000);
  const [n, sumX, sumY] = [xs.length, sum(xs), sum(values)];
  const slope = (sum(xs.map((x, i) => x * values[i]!)) - (sumX * sumY) / n) / (sum(xs.map((x) => x * x)) - (sumX * sumX) / n);
  return { slope, value: sumY / n - (slope * sumX) / n };
}

function countSteps(counts: (value: number, before: number) => boolean): RangeFunction {
  return ({ values }) => values.filter((value, i) => i > 0 && counts(value, values[i - 1]!)).length;
}

export const rangeFunctions: Readonly<Record<string, RangeFunction>> = {
  ...Object.fromEntries(
    Object.entries(reducers).map(([name, reduce]) => [`${name}_over_time`, ({ values }: Points) => reduce(values)]),
  ),
  present_over_time: () => 1,
  first_over_time: ({ values }) => values[0],
  last_over_time: ({ values }) => values.at(-1),
  delta: (points, range) => change(points, range, false),
  increase: (points, range) => change(points, range, true),
  rate: (points, range) => change(points, range, true, (range.toMs - range.fromMs) / 1_000),
  idelta: ({ values }) => (values.length < 2 ? undefined : values.at(-1)! - values.at(-2)!),
  irate({ times, values }) {
    if (values.length < 2) return undefined;
    const [before, last] = [values.at(-2)!, values.at(-1)!];
    return (last < before ? last : last - before) / ((times.at(-1)! - times.at(-2)!) / 1_000);
  },
  deriv: (points) => (points.values.length < 2 ? undefined : regression(points, points.times[0]!).slope),
  resets: countSteps((value, before) => value < before),
  changes: countSteps((value, before) => value !== before && !(Number.isNaN(value) && Number.isNaN(before))),
};
