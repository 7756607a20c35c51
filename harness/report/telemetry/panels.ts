/** The panels of a run's dashboard, as queries for Grafana and as points for the report. */

import { signalsOf } from "../../alerts/monitoring/detectors.ts";
import { comparisonIn } from "../../alerts/monitoring/story.ts";
import { formatLabels, projection } from "../../alerts/promql/labels.ts";
import { formatMs } from "../../alerts/promql/numbers.ts";
import { parse } from "../../alerts/promql/parse.ts";
import { RuleEvaluator } from "../../alerts/promql/rules.ts";
import type { PageDashboard } from "../html/model.ts";
import type { ReportedRun } from "../reported-run.ts";
import { scoreColumns, scoreParts } from "./alerts.ts";
import { metricsOfRun } from "./metrics.ts";

export interface Panel {
  readonly title: string;
  readonly expr: string;
  /** The number that an alert compares it with. */
  readonly threshold?: number;
}

const [maxRules, maxSignals] = [6, 12];
/** Of one panel of the report. */
const [maxSeries, maxPoints] = [6, 240];

/** What clients saw, what the alerts compare, and then every metric of the system. */
export function panelsOf(reported: ReportedRun): readonly Panel[] {
  const metrics = metricsOfRun(reported);
  const window = `[${formatMs(4 * metrics.stepMs)}]`;
  const types = new Map([...metrics.types].filter(([name]) => !name.startsWith("seedquake_")));
  const rules = (reported.run.observed?.rules ?? []).slice(0, maxRules).map(({ name, expr }): Panel => {
    const limit = comparisonIn(parse(expr))?.limit;
    const left = /^(.*?)\s*(?:[<>]=?|[=!]=)\s*[\d.e]+\s*$/s.exec(expr)?.[1];
    const isPlain =
      left !== undefined && limit !== undefined && (parse(expr) as { right?: { kind: string } }).right?.kind === "number";
    return isPlain ? { title: name, expr: left, threshold: limit } : { title: name, expr };
  });
  const signals = signalsOf({ ...metrics, types }, metrics.stepMs).slice(0, maxSignals);
  return [
    { title: "operations of clients per second", expr: `rate(seedquake_operations_total${window})` },
    {
      title: "latency of clients, p95 in seconds",
      expr: `histogram_quantile(0.95, rate(seedquake_operation_seconds_bucket${window}))`,
    },
    ...rules,
    ...signals.map((expr) => ({ title: titleOf(expr), expr })),
  ];
}

function titleOf(signal: string): string {
  const name = /^rate\(([^[]+)/.exec(signal)?.[1];
  return name === undefined ? signal : signal.includes(" / ") ? `${name.replace(/_sum$/, "")}, mean` : `${name} per second`;
}

const legendOf = projection("all but", ["__name__", "job"]);

export function dashboardPart(reported: ReportedRun): PageDashboard {
  const { run } = reported;
  const { store, startMs, stepMs: sampleMs, lengthMs } = metricsOfRun(reported);
  const stepMs = sampleMs * Math.ceil(Math.max(1, lengthMs / sampleMs / maxPoints));
  const rules = new RuleEvaluator(store, { stepMs: sampleMs });
  const steps = Math.floor(lengthMs / stepMs) + 1;
  const panels = panelsOf(reported).map((panel) => {
    const series = new Map<string, (number | null)[]>();
    for (let step = 0; step < steps; step++) {
      for (const { labels, value } of rules.tryQuery(parse(panel.expr), startMs + step * stepMs)) {
        const name = formatLabels(legendOf(labels)).replace(/[{}"]/g, "");
        if (!series.has(name)) series.set(name, new Array(steps).fill(null));
        if (Number.isFinite(value)) series.get(name)![step] = Number(value.toPrecision(4));
      }
    }
    const shown = [...series].slice(0, maxSeries).map(([name, values]) => ({ name, values }));
    return { ...panel, series: shown, left: series.size - shown.length };
  });
  const inUs = <T extends { readonly fromMs: number; readonly toMs: number }>({ fromMs, toMs, ...rest }: T) => ({
    ...rest,
    fromUs: Math.round(fromMs * 1_000),
    toUs: Math.round(toMs * 1_000),
  });
  return {
    stepUs: stepMs * 1_000,
    endUs: run.virtualUs,
    panels,
    alerts: run.observed?.bands.map(inUs) ?? [],
    suffered: run.observed?.suffered.map(inUs) ?? [],
    ...(run.alerts && { scores: { columns: scoreColumns, ...scoreParts(run.alerts) } }),
  };
}
