/** Anomaly detectors as alerting rules: a fixed threshold, a moving average, and ranges that were learned from healthy runs. */

import type { Element } from "../promql/expression.ts";
import { formatLabels, labelOf, projection } from "../promql/labels.ts";
import { formatMs } from "../promql/numbers.ts";
import { parse } from "../promql/parse.ts";
import type { Rule, RuleGroup } from "../promql/rule-file.ts";
import { resourceFigure } from "./provable.ts";
import { type Detector, type Monitoring, scrapeMs } from "./settings.ts";
import type { Watched } from "./watch.ts";

interface Range {
  readonly least: number;
  readonly most: number;
}

/** By the expression of a signal, and then by the labels of each of its series: the values that healthy runs had. */
export type Ranges = ReadonlyMap<string, ReadonlyMap<string, Range>>;

export interface Detecting {
  readonly group: RuleGroup;
  readonly keeps: (rule: Rule, element: Element, atMs: number) => boolean;
  /** For a rule of a learned detector: what healthy runs had for this series. */
  rangeOf(rule: Rule, element: Element): Range | undefined;
}

/** Rates are taken over this many scrapes. */
const scrapesInWindow = 4;
/** A value is anomalous beyond the healthy range by half its width, and by a tenth of its size. */
const margin = { ofWidth: 0.5, ofSize: 0.1 };
/** A series that no healthy run had, such as the rate of a status 500, was 0 there. */
const never: Range = { least: 0, most: 0 };

/** Which node leads differs from run to run, so a range holds for all nodes of a job. */
const anyNode = projection("all but", ["instance", "__name__"]);

export function detectingOf(observation: Monitoring, learned: (detector: Detector) => Ranges): Detecting {
  const { evaluateMs, originMs } = observation;
  const ranges = new Map<Rule, ReadonlyMap<string, Range>>();
  const rules = observation.detectors.flatMap((detector): Rule[] => {
    const { name, forMs } = detector;
    const ruleOf = (expr: string, labels = {}): Rule => {
      return { kind: "alert", name, expr, forMs, keepFiringForMs: 0, labels, annotations: {}, file: "", line: 0 };
    };
    if (detector.kind === "threshold") {
      const { watch, above, below } = detector;
      const sides = [...(above === undefined ? [] : [`> ${above}`]), ...(below === undefined ? [] : [`< ${below}`])];
      return [ruleOf(sides.map((side) => `(${watch}) ${side}`).join(" or "))];
    }
    if (detector.kind === "moving average") {
      const signal = `(${detector.watch})`;
      // The past ends before the detector began to wait, or a change would soon be its own yardstick. The comparison drops NaN.
      const past = `(${signal} > -Inf)[${formatMs(detector.windowMs)}:] offset ${formatMs(forMs + 2 * evaluateMs)}`;
      const allowed = `${detector.deviations} * stddev_over_time(${past}) + ${margin.ofSize} * abs(avg_over_time(${past}))`;
      return [ruleOf(`${signal} and abs(${signal} - avg_over_time(${past})) > ${allowed}`)];
    }
    return [...learned(detector)].map(([signal, own]) => {
      const rule = ruleOf(signal, { signal });
      ranges.set(rule, own);
      return rule;
    });
  });
  const rangeOf: Detecting["rangeOf"] = (rule, { labels }) => {
    const own = ranges.get(rule);
    return own && (own.get(formatLabels(anyNode(labels))) ?? never);
  };
  return {
    group: { name: "detectors", queryOffsetMs: 0, limit: 0, rules },
    rangeOf,
    keeps(rule, element, atMs) {
      const range = rangeOf(rule, element);
      if (range === undefined) return true;
      const { least, most } = range;
      const slack = margin.ofWidth * (most - least) + margin.ofSize * Math.max(Math.abs(least), Math.abs(most));
      return atMs >= originMs + warmMs(observation) && (element.value > most + slack || element.value < least - slack);
    },
  };
}

function warmMs(observation: Monitoring): number {
  return (scrapesInWindow + 1) * scrapeMs(observation);
}

/** `up`, every gauge, the rate of every counter, and the mean of every histogram and summary. */
export function signalsOf({ types, store }: Pick<Watched, "types" | "store">, everyMs: number): readonly string[] {
  const names = new Set(store.all.map(({ labels }) => labelOf(labels, "__name__")));
  const rate = (name: string): string => `rate(${name}[${formatMs(scrapesInWindow * everyMs)}])`;
  const signals = [...types].flatMap(([name, type]) => {
    if (resourceFigure.test(name) || /^(?:nodejs|process)_|_(?:info|created)$|[^\w:]/.test(name)) return [];
    if (type === "histogram" || type === "summary")
      return [`${rate(`${name}_sum`)} / ${rate(`${name}_count`)}`, rate(`${name}_count`)];
    return [type === "counter" ? rate(names.has(`${name}_total`) ? `${name}_total` : name) : name];
  });
  return [...(names.has("up") ? ["up"] : []), ...signals];
}

/** The least and the greatest value of each signal in these runs, which have no faults. */
export function learn(
  observation: Monitoring,
  detector: Detector,
  healthy: readonly { readonly watched: Watched; readonly untilMs: number }[],
): Ranges {
  const ranges = new Map<string, Map<string, Range>>();
  for (const { watched, untilMs } of healthy) {
    for (const signal of detector.watch === undefined ? signalsOf(watched, scrapeMs(observation)) : [detector.watch]) {
      const own = ranges.get(signal) ?? new Map<string, Range>();
      ranges.set(signal, own);
      for (let atMs = warmMs(observation); atMs <= untilMs; atMs += observation.evaluateMs) {
        for (const { labels, value } of watched.rules.tryQuery(parse(signal), observation.originMs + atMs)) {
          if (!Number.isFinite(value)) continue;
          const key = formatLabels(anyNode(labels));
          const { least = value, most = value } = own.get(key) ?? {};
          own.set(key, { least: Math.min(least, value), most: Math.max(most, value) });
        }
      }
    }
  }
  return ranges;
}
