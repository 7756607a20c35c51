/** Says in words what the strip of a disruption shows of the servers. It states only what was observed. */

import type { Phase, Strip, StripServer } from "../../check/strips.ts";
import { visible } from "./text.ts";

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

/** The time in ms, from the start of the disruption on, for which the phases of the servers pass this test. */
function timeWhile({ servers, span }: Strip, holds: (phases: Phase[]) => boolean): number {
  const changes = servers.flatMap(({ phases }) => phases.map(({ fromMs }) => Math.max(0, fromMs)));
  const times = [...new Set(changes)].sort((a, b) => a - b);
  let sumMs = 0;
  for (const [i, atMs] of times.entries()) {
    const phases = servers.flatMap((server) => phaseAt(server, atMs) ?? []);
    if (holds(phases)) sumMs += (times[i + 1] ?? span[1]) - atMs;
  }
  return sumMs;
}

function describePrimaries(strip: Strip): string[] {
  const before = strip.servers.filter((server) => phaseAt(server, -1)?.isPrimary);
  const others = strip.servers.filter((server) => !before.includes(server));
  const promotions = others.flatMap(({ node, phases }) => {
    const first = phases.find(({ isPrimary, fromMs }) => isPrimary && fromMs >= 0);
    return first === undefined ? [] : { node, atMs: first.fromMs };
  });
  promotions.sort((a, b) => a.atMs - b.atMs);
  const clauses = promotions.map(({ node, atMs }) => `${node} became primary at ${secondsOf(atMs)}`);
  if (before.length === 0 || others.length === 0) return clauses;
  const last = strip.servers.filter(({ phases }) => phases.at(-1)!.isPrimary);
  if (promotions.length > 0 && before.length === 1 && last.length === 1 && last[0] === before[0])
    clauses.push(`${last[0]!.node} was primary again at the end`);
  const overlapMs = timeWhile(strip, (phases) => phases.filter(({ isPrimary }) => isPrimary).length > before.length);
  const surplus = before.length === 1 ? "more than one primary" : `more than ${before.length} primaries`;
  if (overlapMs >= minOverlapMs) clauses.push(`${surplus} for ${secondsOf(overlapMs)}`);
  if (promotions.length > 0) return clauses;
  const struck = before.filter(({ faults }) => faults.length > 0);
  if (struck.length === 0) return [];
  const restarted = struck.filter(({ phases }) => phases.at(-1)!.isPrimary && phases.some(({ state }) => state === "down"));
  return ["no failover", ...restarted.map(({ node }) => `${node} restarted as primary`)];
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
  const unreadyMs = timeWhile(strip, (phases) => phases.length > 0 && phases.every(({ state }) => state !== "ready"));
  const unready = unreadyMs < minOverlapMs ? [] : [`no server was ready for ${secondsOf(unreadyMs)}`];
  return visible([...describePrimaries(strip), ...unready, ...describeLoss(strip)].join("; "));
}
