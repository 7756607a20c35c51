/** The metrics of a reported run: what the monitor stored or the nodes recorded, and what only the harness knows. */

import { Registry } from "../../alerts/monitoring/registry.ts";
import { exportedStartMs, scrapeMs } from "../../alerts/monitoring/settings.ts";
import { Target } from "../../alerts/monitoring/watch.ts";
import { append, Store } from "../../alerts/promql/store.ts";
import type { TracedRun } from "../../run/run.ts";
import type { Sample } from "../../sim/model/trace.ts";
import { faultBands } from "../html/fault-bands.ts";
import type { ReportedRun } from "../reported-run.ts";

/** Times are milliseconds since 1970; the run begins at `startMs`. */
export interface RunSeries {
  readonly store: Store;
  readonly types: ReadonlyMap<string, string>;
  readonly helps: ReadonlyMap<string, string>;
  readonly startMs: number;
  /** The time between two samples, and the length of the run. */
  readonly stepMs: number;
  readonly lengthMs: number;
}

/** About so many samples are taken of a run without a monitor. */
const samplesInRun = 60;
const roundSteps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 15_000, 30_000, 60_000];

const ownHelps = {
  seedquake_operations_total: "Operations of clients that have ended, by their outcome.",
  seedquake_operation_seconds: "How long the successful operations of clients took.",
  seedquake_fault: "1 while a fault lasts.",
};

const known = new WeakMap<TracedRun, RunSeries>();

export function metricsOfRun(reported: ReportedRun): RunSeries {
  const series = known.get(reported.run) ?? collect(reported);
  known.set(reported.run, series);
  return series;
}

/** A run whose jobs sleep for days gets steps of many minutes. */
function stepMsOf(lengthMs: number): number {
  return roundSteps.find((ms) => ms * samplesInRun >= lengthMs) ?? 60_000 * Math.ceil(lengthMs / samplesInRun / 60_000);
}

function collect({ run, scenario }: ReportedRun): RunSeries {
  const { observe } = scenario;
  const startMs = exportedStartMs(observe);
  const lengthMs = run.virtualUs / 1_000;
  const stepMs = observe === undefined ? stepMsOf(lengthMs) : scrapeMs(observe);
  const store = new Store();
  const [types, helps] = [new Map(run.observed?.types), new Map([...(run.observed?.helps ?? []), ...Object.entries(ownHelps)])];
  for (const { labels, times, values } of run.observed?.series ?? []) {
    const series = store.series(labels);
    for (const [i, time] of times.entries()) append(series, time - observe!.originMs + startMs, values[i]!);
  }
  /** Scrapes a process at every step. A sample without a name is its restart. */
  const scrape = (labels: Record<string, string>, samples: readonly Omit<Sample, "node">[]): void => {
    const target = new Target(store, labels);
    let registry = new Registry();
    for (let atMs = 0, next = 0; atMs < lengthMs + stepMs; atMs += stepMs) {
      for (; next < samples.length && samples[next]!.atUs <= atMs * 1_000; next++) {
        if (samples[next]!.name === "") registry = new Registry();
        else registry.add(samples[next]!);
      }
      target.write(target.reader.read(registry.page()), startMs + atMs);
    }
    for (const [name, type] of target.reader.types) types.set(name, type);
  };
  const inOrder = <T extends { readonly atUs: number }>(samples: readonly T[]): T[] =>
    samples.toSorted((a, b) => a.atUs - b.atUs);
  scrape({}, inOrder(ownSamples(run, stepMs)));
  for (const { id, role } of observe === undefined ? scenario.servers : []) {
    const crashes = run.trace.filter(({ kind, node }) => kind === "crash" && node === id);
    const restarts = crashes.map(({ atUs }) => ({ atUs, kind: "count", name: "", value: 0 }) as const);
    scrape({ job: role, instance: id }, inOrder([...run.samples.filter(({ node }) => node === id), ...restarts]));
  }
  return { store, types, helps, startMs, stepMs, lengthMs };
}

function ownSamples(run: TracedRun, stepMs: number): readonly Omit<Sample, "node">[] {
  const ended = (atUs: number, outcome: string, value: number) =>
    ({ atUs, kind: "count", name: "seedquake_operations_total", value, labels: { outcome } }) as const;
  const lasts = (atUs: number, fault: string, value: number) =>
    ({ atUs, kind: "gauge", name: "seedquake_fault", value, labels: { fault } }) as const;
  return [
    ...["ok", "fail", "info"].map((outcome) => ended(0, outcome, 0)),
    ...run.history.flatMap(({ outcome, invokedAtUs, returnedAtUs, infoAtUs: atUs = returnedAtUs }) => {
      const took = { atUs, kind: "observe", name: "seedquake_operation_seconds", value: (atUs - invokedAtUs) / 1e6 } as const;
      return !Number.isFinite(atUs) ? [] : outcome === "ok" ? [ended(atUs, outcome, 1), took] : [ended(atUs, outcome, 1)];
    }),
    // A brief fault shows in one sample.
    ...faultBands(run).flatMap(({ what, fromUs, toUs }) => [
      lasts(fromUs, what, 1),
      lasts(Math.max(toUs, fromUs + stepMs * 1_000), what, 0),
    ]),
  ];
}
