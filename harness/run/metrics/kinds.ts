/** The metrics that only some kinds of system have. Each is added up if a run has it, since any kind can have a search. */

export type { Traffic } from "../../check/servers/recording.ts";
export {
  type ServerMetrics as KindMetrics,
  type ServerMetricsData as KindMetricsData,
  ServerMetricsTotals as KindMetricsTotals,
  type ServerRunMetrics as KindRunMetrics,
} from "../servers/metrics/totals.ts";
