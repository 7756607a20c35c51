/** Quantiles and fractions of classic histograms, whose cumulative buckets are series with the label `le`. */

import { groupsOf } from "./aggregations.ts";
import type { Vector } from "./expression.ts";
import { labelOf, projection } from "./labels.ts";
import { readFloat } from "./numbers.ts";

interface Bucket {
  readonly bound: number;
  count: number;
}

const withoutBound = projection("all but", ["le"]);

/** Applies a function to each histogram of a vector. It gets the buckets in order, ending with +Inf. */
export function overHistograms(vector: Vector, apply: (buckets: readonly Bucket[]) => number): Vector {
  const bounded = vector.filter(({ labels }) => readFloat(labelOf(labels, "le")) !== undefined);
  return groupsOf(bounded, withoutBound).map((group) => {
    // "1" and "1.0" are the same bound.
    const counts = new Map<number, number>();
    for (const { labels, value } of group) {
      const bound = readFloat(labels["le"]!)!;
      counts.set(bound, (counts.get(bound) ?? 0) + value);
    }
    const buckets = [...counts].map(([bound, count]) => ({ bound, count })).sort((a, b) => a.bound - b.bound);
    const value = buckets.at(-1)!.bound === Number.POSITIVE_INFINITY ? apply(buckets) : Number.NaN;
    return { labels: withoutBound(group[0]!.labels), value, dropsName: true };
  });
}

export function bucketQuantile(q: number, buckets: readonly Bucket[]): number {
  if (Number.isNaN(q)) return Number.NaN;
  if (q < 0 || q > 1) return q * Number.POSITIVE_INFINITY;
  // Counts that fall, or differ only by rounding, are taken as equal.
  for (const [i, bucket] of buckets.entries()) {
    const before = buckets[i - 1]?.count ?? bucket.count;
    if (bucket.count - before < 1e-12 * (Math.abs(bucket.count) + Math.abs(before))) bucket.count = before;
  }
  const total = buckets.at(-1)!.count;
  if (buckets.length < 2 || total === 0) return Number.NaN;
  const rank = q * total;
  const at = buckets.slice(0, -1).findIndex(({ count }) => count >= rank);
  if (at < 0) return buckets.at(-2)!.bound;
  const { bound, count } = buckets[at]!;
  if (at === 0 && bound <= 0) return bound;
  const below = buckets[at - 1] ?? { bound: 0, count: 0 };
  return below.bound + (bound - below.bound) * ((rank - below.count) / (count - below.count));
}

export function bucketFraction(lower: number, upper: number, buckets: readonly Bucket[]): number {
  const total = buckets.at(-1)!.count;
  if (total === 0 || Number.isNaN(lower) || Number.isNaN(upper)) return Number.NaN;
  if (lower >= upper) return 0;
  const rankOf = (value: number): number => {
    let below: Bucket = { bound: buckets[0]!.bound > 0 ? 0 : Number.NEGATIVE_INFINITY, count: 0 };
    for (const bucket of buckets) {
      if (value <= below.bound) return below.count;
      if (value < bucket.bound) {
        if (below.bound === Number.NEGATIVE_INFINITY) return bucket.count;
        return below.count + ((bucket.count - below.count) * (value - below.bound)) / (bucket.bound - below.bound);
      }
      below = bucket;
    }
    return total;
  };
  return (Math.min(total, rankOf(upper)) - Math.min(total, rankOf(lower))) / total;
}
