/** A time series database in memory. Times are milliseconds. */

import { formatLabels, type Labels, labelOf, type Matcher, matches } from "./labels.ts";

/** Plain data. A value of null is a stale marker: the series ended there. */
export interface Series {
  readonly labels: Labels;
  readonly times: number[];
  readonly values: (number | null)[];
}

export class Store {
  readonly all: Series[] = [];
  private readonly byText = new Map<string, Series>();
  private readonly byName = new Map<string, Series[]>();
  /** For each list of matchers: its series among the first `seen` candidates. */
  private readonly selected = new WeakMap<readonly Matcher[], { seen: number; readonly found: Series[] }>();

  /** The series with these labels, which is created if there is none. */
  series(labels: Labels): Series {
    const text = formatLabels(labels);
    let series = this.byText.get(text);
    if (series === undefined) {
      series = { labels, times: [], values: [] };
      this.all.push(series);
      this.byText.set(text, series);
      const name = labelOf(labels, "__name__");
      if (!this.byName.has(name)) this.byName.set(name, []);
      this.byName.get(name)!.push(series);
    }
    return series;
  }

  select(matchers: readonly Matcher[]): readonly Series[] {
    const name = nameIn(matchers);
    const candidates = name === undefined ? this.all : (this.byName.get(name) ?? []);
    const known = this.selected.get(matchers) ?? { seen: 0, found: [] };
    this.selected.set(matchers, known);
    for (; known.seen < candidates.length; known.seen++) {
      const series = candidates[known.seen]!;
      if (matchers.every((matcher) => matches(matcher, series.labels))) known.found.push(series);
    }
    return known.found;
  }
}

export function nameIn(matchers: readonly Matcher[]): string | undefined {
  return matchers.find(({ name, op }) => name === "__name__" && op === "=")?.value;
}

/** As in Prometheus, a sample that is not newer than the last one is dropped. */
export function append({ times, values }: Series, atMs: number, value: number | null): void {
  if (times.length > 0 && atMs <= times[times.length - 1]!) return;
  times.push(atMs);
  values.push(value);
}

/** How many samples are not later than a time. */
export function countUntil({ times }: Series, atMs: number): number {
  let [low, high] = [0, times.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (times[middle]! <= atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}
