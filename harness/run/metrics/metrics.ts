/** Computes the metrics of one run from its trace. All times are virtual. */

import type { MessageFates, RecordedOperation } from "../../check/checkers/recording.ts";
import type { Sample, TraceRecord } from "../../sim/model/trace.ts";
import { toSortedRecord } from "../../text/fields.ts";
import { figuresOf } from "./figures.ts";
import { Histogram, type Quantiles } from "./histogram.ts";

/** The metrics of one run. Durations are in µs. */
export interface RunMetrics {
  readonly messages: MessageFates & { readonly doubled: number; readonly held: number };
  /** How many requests the clients sent, how many of them were retries, and how many responses named another server. */
  readonly requests: { readonly sent: number; readonly again: number; readonly redirected: number };
  /** The time from the invocation of an operation to its success. Final requests count too. */
  readonly latency: Quantiles;
  /** The longest time in which operations were open and none got a response. */
  readonly unavailable: number;
  /** How often each fact was recorded. */
  readonly facts: Readonly<Record<string, number>>;
  /** The sums of `ctx.count`, by name and labels, as in `hits{shard=2}`. */
  readonly counters: Readonly<Record<string, number>>;
  /** The values of `ctx.gauge` on each node, as in `queue{node=n1}`. */
  readonly gauges: Readonly<Record<string, { readonly last: number; readonly min: number; readonly max: number }>>;
  /** The values of `ctx.observe`. */
  readonly observed: Readonly<
    Record<string, { readonly count: number; readonly min: number; readonly mean: number; readonly max: number }>
  >;
}

export function metricsOf(
  trace: readonly TraceRecord[],
  history: readonly RecordedOperation[],
  samples: readonly Sample[],
  endUs: number,
): RunMetrics {
  const { latency, unavailable } = figuresOf(history, 0, [], endUs);
  const facts = new Map<string, number>();
  for (const record of trace) if (record.kind === "fact") facts.set(record.name, (facts.get(record.name) ?? 0) + 1);
  return {
    ...countMessages(trace),
    latency: quantiles(latency),
    unavailable: unavailable[0]!,
    facts: toSortedRecord(facts),
    ...summariseSamples(samples),
  };
}

function countMessages(trace: readonly TraceRecord[]): Pick<RunMetrics, "messages" | "requests"> {
  const messages = { sent: 0, delivered: 0, lost: 0, cut: 0, doubled: 0, held: 0 };
  const requestIds: unknown[] = [];
  let redirected = 0;
  for (const record of trace) {
    if (record.kind === "send") {
      messages.sent++;
      if (record.fate !== "sent") messages[record.fate]++;
      if (record.channel === "request") requestIds.push((record.message as { readonly id: unknown }).id);
    } else if (record.kind === "deliver") {
      messages.delivered++;
      if (record.channel === "answer" && (record.message as { readonly kind?: unknown }).kind === "redirect") redirected++;
    } else if (record.kind === "drop") messages.cut++;
  }
  return { messages, requests: { sent: requestIds.length, again: requestIds.length - new Set(requestIds).size, redirected } };
}

function summariseSamples(samples: readonly Sample[]): Pick<RunMetrics, "counters" | "gauges" | "observed"> {
  const counters = new Map<string, number>();
  const gauges = new Map<string, { last: number; min: number; max: number }>();
  const observed = new Map<string, { count: number; sum: number; min: number; max: number }>();
  for (const { kind, name, node, value, labels } of samples) {
    const key = keyOf(name, kind === "gauge" ? { node, ...labels } : labels);
    if (kind === "count") counters.set(key, (counters.get(key) ?? 0) + value);
    else if (kind === "gauge") {
      const { min, max } = gauges.get(key) ?? { min: value, max: value };
      gauges.set(key, { last: value, min: Math.min(min, value), max: Math.max(max, value) });
    } else {
      const { count, sum, min, max } = observed.get(key) ?? { count: 0, sum: 0, min: value, max: value };
      observed.set(key, { count: count + 1, sum: sum + value, min: Math.min(min, value), max: Math.max(max, value) });
    }
  }
  const means = [...observed].map(([key, { count, sum, min, max }]) => [key, { count, min, mean: sum / count, max }] as const);
  return { counters: toSortedRecord(counters), gauges: toSortedRecord(gauges), observed: toSortedRecord(new Map(means)) };
}

/** A name with its sorted labels, such as `hits{shard=2}`. */
function keyOf(name: string, labels: Sample["labels"]): string {
  const pairs = Object.entries(labels ?? {}).map(([label, value]) => `${label}=${value}`);
  return pairs.length === 0 ? name : `${name}{${pairs.sort().join(",")}}`;
}

function quantiles(values: Iterable<number>): Quantiles {
  const histogram = new Histogram();
  for (const value of values) histogram.add(value);
  return histogram.quantiles();
}
