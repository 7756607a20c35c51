/** metrics.om: every sample of a run in OpenMetrics, with virtual timestamps. */

import { formatSeries, plainName } from "../../alerts/promql/exposition.ts";
import { labelOf, projection } from "../../alerts/promql/labels.ts";
import { formatFloat } from "../../alerts/promql/numbers.ts";
import type { Series } from "../../alerts/promql/store.ts";
import type { RunSeries } from "./metrics.ts";

/** The series of one histogram or summary differ only in these. */
const pointOf = projection("all but", ["__name__", "le", "quantile"]);

/** OpenMetrics names a counter without its `_total`, and knows none that lacks it. */
function familyOf(
  name: string,
  types: RunSeries["types"],
): { readonly family: string; readonly type: string; readonly declared: string } {
  const [, base = name, suffix] = /^(.+)_(total|bucket|sum|count|created)$/.exec(name) ?? [];
  const [own, shared = ""] = [types.get(name), types.get(base)];
  if (own === "counter" && suffix === "total") return { family: base, type: own, declared: name };
  if (own === undefined && ["counter", "histogram", "summary"].includes(shared))
    return { family: base, type: shared, declared: base };
  return { family: name, type: own === "gauge" || own === "summary" ? own : "unknown", declared: name };
}

export function openMetrics({ store, types, helps }: RunSeries): string {
  const families = new Map<string, { readonly head: readonly string[]; readonly points: Map<string, Series[]> }>();
  for (const series of store.all) {
    const { family, type, declared } = familyOf(labelOf(series.labels, "__name__"), types);
    const help = helps.get(declared)?.replace(/(?<!\\)"/g, '\\"');
    const head = [`# TYPE ${plainName(family)} ${type}`, ...(help === undefined ? [] : [`# HELP ${plainName(family)} ${help}`])];
    const { points } = families.get(family) ?? families.set(family, { head, points: new Map() }).get(family)!;
    const key = formatSeries(pointOf(series.labels));
    points.set(key, [...(points.get(key) ?? []), series]);
  }
  const lines = [...families.values()].flatMap(({ head, points }) => [...head, ...[...points.values()].flatMap(linesOf)]);
  return [...lines, "# EOF", ""].join("\n");
}

/** All samples of one time stand together. The format has no stale markers. */
function linesOf(all: readonly Series[]): readonly string[] {
  const samples = all.flatMap(({ labels, times, values }) => {
    const series = formatSeries(labels);
    return times.flatMap((atMs, i) =>
      values[i] === null ? [] : [{ atMs, line: `${series} ${formatFloat(values[i]!)} ${atMs / 1_000}` }],
    );
  });
  return samples.sort((a, b) => a.atMs - b.atMs).map(({ line }) => line);
}
