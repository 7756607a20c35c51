/** The monitoring data that a run keeps for its report. Plain data; times are milliseconds from the start of the run. */

import type { MonitorEntry, Recording } from "../../check/checkers/recording.ts";
import { formatLabels, labelOf, projection } from "../promql/labels.ts";
import type { Series } from "../promql/store.ts";
import type { Assessment } from "./assess.ts";
import { firstViolation } from "./checker.ts";
import { type Interval, mergeIntervals } from "./demands.ts";
import { type AlertStep, storyOf } from "./story.ts";

interface AlertBand extends Interval {
  readonly name: string;
  readonly state: "pending" | "firing" | "paged";
  /** The labels of its alerts. */
  readonly what: string;
}

export interface Observed {
  /** All series that the monitor stored. Their timestamps count from the observation's origin. */
  readonly series: readonly Series[];
  readonly types: readonly (readonly [string, string])[];
  readonly helps: readonly (readonly [string, string])[];
  readonly bands: readonly AlertBand[];
  /** The periods in which the clients saw harm, such as errors or slow responses. */
  readonly suffered: readonly Interval[];
  /** The expressions of the alerts that this run is evidence about. Those of the violated alert come first. */
  readonly rules: readonly { readonly name: string; readonly expr: string }[];
  /** What apps sent to the collector. */
  readonly exports: readonly Extract<MonitorEntry, { kind: "spans" }>[];
  /** The events that led to the first violation of an alert's expectation. Absent if the run has no violation. */
  readonly story?: readonly AlertStep[];
}

const withoutAlertName = projection("all but", ["alertname"]);

export function observedOf(assessment: Assessment, { monitored, endUs }: Recording): Observed {
  const { monitorData, receivedAlerts, observation, alerts, harmEpisodes } = assessment;
  const inRun = (ms = Number.POSITIVE_INFINITY): number => Math.min(endUs / 1_000, ms - observation.originMs);
  const stretches = [
    ...monitorData.rules.alerts.flatMap(({ labels, pendingMs, firingMs, endMs }) => [
      { labels, state: "pending", fromMs: inRun(pendingMs), toMs: inRun(firingMs ?? endMs) },
      { labels, state: "firing", fromMs: inRun(firingMs), toMs: inRun(endMs) },
    ]),
    ...(receivedAlerts ?? []).map(({ labels, pagedMs, toMs }) => ({
      labels,
      state: "paged",
      fromMs: inRun(pagedMs),
      toMs: inRun(toMs),
    })),
  ].filter(({ fromMs, toMs }) => toMs > fromMs);
  const bands = alerts.flatMap(({ name }) =>
    (["pending", "firing", "paged"] as const).flatMap((state) => {
      const own = stretches.filter((one) => one.state === state && labelOf(one.labels, "alertname") === name);
      return mergeIntervals(own).map((interval) => {
        const first = own.find(({ fromMs }) => fromMs === interval.fromMs)!;
        return { ...interval, name, state, what: formatLabels(withoutAlertName(first.labels)) };
      });
    }),
  );
  const found = firstViolation(assessment);
  const rank = (alert: (typeof alerts)[number]): number => (alert === found?.alert ? 0 : alert.firings.length > 0 ? 1 : 2);
  return {
    series: monitorData.store.all,
    types: [...monitorData.types],
    helps: [...monitorData.helps],
    bands,
    suffered: harmEpisodes.map(({ fromMs, toMs }) => ({ fromMs, toMs })),
    rules: alerts
      .filter(({ score }) => score.kind !== "learned")
      .sort((a, b) => rank(a) - rank(b))
      .flatMap(({ name, rules }) => rules.map(({ expr }) => ({ name, expr }))),
    exports: monitored!.log.filter((entry) => entry.kind === "spans"),
    ...(found && { story: storyOf(assessment, found.alert, found.breach) }),
  };
}
