/** The metrics that one process has recorded with ctx.count, ctx.gauge and ctx.observe, as a client library would serve them. */

import type { Sample } from "../../sim/model/trace.ts";
import { formatSeries, plainName } from "../promql/exposition.ts";
import { formatFloat } from "../promql/numbers.ts";

/** The bounds of every histogram. They serve seconds and milliseconds alike. */
const bounds = [0.001, 0.01, 0.1, 1, 10, 100, 1_000, 10_000].flatMap((decade) =>
  [1, 2.5, 5].map((step) => Number((decade * step).toPrecision(2))),
);

const types = { count: "counter", gauge: "gauge", observe: "histogram" } as const;

interface Values {
  readonly labels: Readonly<Record<string, string>>;
  value: number;
  /** Of a histogram: the observations in each bucket alone. The last is +Inf. */
  readonly counts: number[];
}

export class Registry {
  private readonly metrics = new Map<string, { readonly kind: Sample["kind"]; readonly series: Map<string, Values> }>();

  add({ kind, name, value, labels }: Pick<Sample, "kind" | "name" | "value" | "labels">): void {
    const metric = this.metrics.get(name) ?? { kind, series: new Map<string, Values>() };
    this.metrics.set(name, metric);
    const texts =
      labels === undefined ? {} : Object.fromEntries(Object.entries(labels).map(([key, text]) => [key, String(text)]));
    const key = labels === undefined ? "" : formatSeries(texts);
    const series = metric.series.get(key) ?? { labels: texts, value: 0, counts: [] };
    metric.series.set(key, series);
    series.value = kind === "gauge" ? Number(value) : series.value + Number(value);
    if (kind !== "observe") return;
    const bucket = bounds.filter((bound) => !(value <= bound)).length;
    series.counts[bucket] = (series.counts[bucket] ?? 0) + 1;
  }

  /** In Prometheus' text format. */
  page(): string {
    const lines: string[] = [];
    for (const [given, { kind, series }] of this.metrics) {
      const name = plainName(String(given));
      lines.push(`# TYPE ${name} ${types[kind]}`);
      for (const { labels, value, counts } of series.values()) {
        const add = (suffix: string, number: number, more = {}): void =>
          void lines.push(`${formatSeries({ ...labels, ...more, __name__: name + suffix })} ${formatFloat(number)}`);
        add(kind === "observe" ? "_sum" : "", value);
        if (kind !== "observe") continue;
        let count = 0;
        for (const [i, bound] of [...bounds, Number.POSITIVE_INFINITY].entries()) {
          count += counts[i] ?? 0;
          add("_bucket", count, { le: formatFloat(bound) });
        }
        add("_count", count);
      }
    }
    return lines.map((line) => `${line}\n`).join("");
  }
}
