/** Says in words what the strip of a disruption shows of the servers. It states only what was observed. */

import type { Phase, Strip, StripServer } from "../../../check/servers/strips.ts";
import { visible } from "../../words/text.ts";

/** Roles are polled, so a shorter overlap of two primaries may not be real. In ms. */
const minOverlapMs = 1_000;

/** "0.4 s", or "12 ms" for less than 0.1 s. */
export function secondsOf(ms: number): string {
  if (Math.abs(ms) < 100) return `${ms} ms`;
  return `${(Math.round(ms / 100) / 10).toFixed(1)} s`;
}

export const stateLabels: Readonly<Record<Phase["state"], string>> = {
  ready: "ready",
  unready: "not ready",
  stopping: "stopping",
  paused: "paused",
  down: "down",
  finished: "finished",
  changing: "too many changes to draw",
};

/** "primary, cut off". */
export function describePhase({ state, isPrimary, isCutOff }: Phase): string {
  const parts = [isPrimary && "primary", isCutOff && "cut off", state !== "ready" && stateLabels[state]];
  return parts.filter(Boolean).join(", ") || stateLabels.ready;
}

function phaseAt({ phases }: StripServer, atMs: number): Phase | undefined {
  return phases.findLast(({ fromMs }) => fromMs <= atMs);
}

type Period = [fromMs: number, toMs: number];

/** The periods, from the start of the disruption on, in which the phases of the servers pass this test. */
function periodsWhile({ servers, span }: Strip, holds: (phases: Phase[]) => boolean): Period[] {
  const changes = servers.flatMap(({ phases }) => phases.map(({ fromMs }) => Math.max(0, fromMs)));
  const times = [...new Set(changes)].sort((a, b) => a - b);
  const periods: Period[] = [];
  for (const [i, atMs] of times.entries()) {
    if (!holds(servers.flatMap((server) => phaseAt(server, atMs) ?? []))) continue;
    const fromMs = periods.at(-1)?.[1] === atMs ? periods.pop()![0] : atMs;
    periods.push([fromMs, times[i + 1] ?? span[1]]);
  }
  return periods;
}

function describePeriods(what: string, periods: readonly Period[]): string[] {
  const totalMs = periods.reduce((sum, [fromMs, toMs]) => sum + toMs - fromMs, 0);
  if (totalMs < minOverlapMs) return [];
  if (periods.length > 2) return [`${what} ${periods.length} times, for ${secondsOf(totalMs)} in total`];
  const lengths = periods.map(([fromMs, toMs]) => secondsOf(toMs - fromMs));
  return [`${what} for ${lengths.join(" and later for ")}`];
}

/** The end of a partition may lie beyond the time axis. */
function describePartitions({ servers }: Strip): string[] {
  return servers.flatMap(({ node, phases }) => {
    const last = phases.findLastIndex(({ isCutOff }) => isCutOff);
    const endMs = phases[last + 1]?.fromMs;
    if (last < 0 || (endMs !== undefined && endMs <= 0)) return [];
    return `${node} was cut off from the other servers until ${endMs === undefined ? "the end" : secondsOf(endMs)}`;
  });
}

/** The label of a row names only its first kill. */
function laterKills({ servers }: Strip): { atMs: number; what: string }[] {
  const kills = servers.flatMap(({ node, faults }) =>
    faults.flatMap(([atMs, fault]) => (fault === "kill" ? { atMs, what: `${node} was killed` } : [])),
  );
  return kills.filter(({ atMs }) => kills.some((other) => other.atMs < atMs));
}

function describePrimaries(strip: Strip): string[] {
  const before = strip.servers.filter((server) => phaseAt(server, -1)?.isPrimary);
  const others = strip.servers.filter((server) => !before.includes(server));
  const promotions = others.flatMap(({ node, phases }) => {
    const first = phases.find(({ isPrimary, fromMs }) => isPrimary && fromMs >= 0);
    return first === undefined ? [] : { atMs: first.fromMs, what: `${node} became primary` };
  });
  const events = [...promotions, ...laterKills(strip)].sort((a, b) => a.atMs - b.atMs);
  const clauses = events.map(({ what, atMs }) => `${what} at ${secondsOf(atMs)}`);
  if (before.length === 0 || others.length === 0) return clauses;
  const last = strip.servers.filter(({ phases }) => phases.at(-1)!.isPrimary);
  if (promotions.length > 0 && before.length === 1 && last.length === 1 && last[0] === before[0])
    clauses.push(`${last[0]!.node} was primary again at the end`);
  const overlaps = periodsWhile(strip, (phases) => phases.filter(({ isPrimary }) => isPrimary).length > before.length);
  const surplus = before.length === 1 ? "more than one primary" : `more than ${before.length} primaries`;
  clauses.push(...describePeriods(surplus, overlaps));
  if (promotions.length > 0) return clauses;
  const struck = before.filter(({ faults }) => faults.length > 0);
  if (struck.length === 0) return clauses;
  const restarted = struck.filter(({ phases }) => phases.at(-1)!.isPrimary && phases.some(({ state }) => state === "down"));
  return ["no failover", ...clauses, ...restarted.map(({ node }) => `${node} restarted as primary`)];
}

function describeLoss({ lost }: Strip): string[] {
  if (lost.length === 0) return [];
  const [firstMs, lastMs] = [lost[0]![0], lost.at(-1)![1]];
  const when =
    lastMs < 0 ? `up to ${secondsOf(-firstMs)} before the fault` : `from ${secondsOf(firstMs)} to ${secondsOf(lastMs)}`;
  return [`lost writes were acknowledged ${when}`];
}

/** "db2 became primary at 5.2 s; more than one primary for 11.0 s". Empty if there is nothing to say. */
export function describeStrip(strip: Strip): string {
  if (strip.servers.some(({ phases }) => phases.at(-1)?.state === "changing")) return describeLoss(strip).join("");
  const periods = periodsWhile(strip, (phases) => phases.length > 0 && phases.every(({ state }) => state !== "ready"));
  const unready = describePeriods("no server was ready", periods);
  return visible([...describePartitions(strip), ...describePrimaries(strip), ...unready, ...describeLoss(strip)].join("; "));
}
