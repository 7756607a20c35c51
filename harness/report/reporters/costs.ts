/** Prints one line on the cost of runs in virtual time: response times, time without responses, and the number of messages. */

import type { Campaign } from "../../campaign/campaign.ts";
import type { Quantiles } from "../../run/metrics/histogram.ts";
import type { RunMetrics } from "../../run/metrics/metrics.ts";
import type { CampaignMetrics } from "../../run/metrics/totals.ts";
import { count, percent } from "../words/text.ts";

/** "latency p50 11.2 ms, p95 58 ms, max 1.31 s; longest time without responses 2.4 s; 12.3 messages per response, 2% lost, 1% cut" */
export function campaignCosts({ metrics, operations }: Campaign): string {
  const { sent, lost, cut } = metrics.messages;
  const responseCount = operations.ok + operations.fail;
  const each =
    responseCount === 0 ? count(sent, "message") : `${Math.round((sent * 10) / responseCount) / 10} messages per response`;
  return [...formatDurations(metrics, metrics.unavailable.max), [each, ...formatShares(sent, { lost, cut })].join(", ")].join(
    "; ",
  );
}

/** The costs of one run, including its clients' retries and redirects. An app's clients send only messages. */
export function runCosts(metrics: RunMetrics): string {
  const { sent, lost, cut, doubled } = metrics.messages;
  const { again, redirected } = metrics.requests;
  const asked = [
    count(metrics.requests.sent, "request"),
    ...(again === 0 ? [] : [`${again} retried`]),
    ...(redirected === 0 ? [] : [`${redirected} redirected`]),
  ];
  const posted = [count(sent, "message"), ...formatShares(sent, { lost, cut, doubled })];
  return [
    ...formatDurations(metrics, metrics.unavailable),
    ...(metrics.requests.sent === 0 ? [] : [asked.join(", ")]),
    posted.join(", "),
  ].join("; ");
}

function formatDurations({ latency }: Pick<CampaignMetrics | RunMetrics, "latency">, unavailable: number | undefined): string[] {
  return [
    ...formatLatency(latency),
    ...(unavailable === undefined ? [] : [`longest time without responses ${formatDuration(unavailable)}`]),
  ];
}

function formatLatency({ p50, p95, max }: Quantiles): string[] {
  if (p50 === undefined || p95 === undefined || max === undefined) return [];
  return [`latency p50 ${formatDuration(p50)}, p95 ${formatDuration(p95)}, max ${formatDuration(max)}`];
}

function formatShares(sent: number, parts: Readonly<Record<string, number>>): string[] {
  return Object.entries(parts).flatMap(([name, part]) => (part === 0 || sent === 0 ? [] : [`${percent(part, sent)} ${name}`]));
}

/** Three digits are enough to compare by: 950 us, 11.2 ms, 2.41 s. */
function formatDuration(us: number): string {
  const [value, unit] = us < 1_000 ? [us, "us"] : us < 1_000_000 ? [us / 1_000, "ms"] : [us / 1_000_000, "s"];
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return `${Number(value.toFixed(digits))} ${unit}`;
}
