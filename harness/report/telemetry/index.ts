/** Exports a run for observability tools: metrics, a dashboard and traces. Other folders import them from here. */

import type { RunFile } from "../reporter.ts";
import { wordsOf } from "../reporter.ts";
import { dashboardOf } from "./dashboard.ts";
import { metricsOfRun } from "./metrics.ts";
import { openMetrics } from "./openmetrics.ts";
import { tracesOf } from "./traces.ts";

export const telemetryFiles: readonly RunFile[] = [
  { name: "metrics.om", render: (reported) => openMetrics(metricsOfRun(reported)) },
  { name: "dashboard.json", render: (reported) => `${JSON.stringify(dashboardOf(reported), undefined, 2)}\n` },
  {
    name: "traces.json",
    render: (reported, { words }) => `${JSON.stringify(tracesOf(reported, wordsOf(reported.scenario, { words })))}\n`,
  },
];

export { scoreLines } from "./alerts.ts";
export { correlationLines } from "./correlation.ts";
export { dashboardPart } from "./panels.ts";
