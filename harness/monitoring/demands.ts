/** Holds the times in which one alert fired against what is demanded of it. Times are milliseconds from the start of the run. */

import type { FaultPeriod } from "../checkers/recording.ts";
import { type Attempt, type Episode, episodesOf, exceedances, isBad, periodsOf, scaled } from "./harm.ts";
import type { Demand } from "./settings.ts";

export interface Interval {
  readonly fromMs: number;
  /** Infinity if it lasted to the end. */
  readonly toMs: number;
}

export interface Breach {
  readonly code: "alert-missed" | "alert-late" | "alert-false" | "alert-flapping" | "alert-never-cleared";
  /** When it became one. */
  readonly atMs: number;
  /** The harm or the fault that it is about. */
  readonly episode?: Episode;
  readonly firing?: Interval;
}

/** What really happened. */
export interface Truth {
  readonly attempts: readonly Attempt[];
  readonly faults: readonly FaultPeriod[];
  /** Until when clients worked. Nothing later is judged. */
  readonly untilMs: number;
}

export interface Conduct {
  /** The times in which any alert of this name fired, in order and without overlap. */
  readonly firings: readonly Interval[];
  /** How far its rule looks back. */
  readonly reachMs: number;
  /** Until then the rule lacks the samples that a monitor which had run for long would have. */
  readonly warmMs: number;
}

export interface Outcome {
  /** How often it had to fire, and for each time that it did, after how long. */
  readonly due: number;
  readonly delaysMs: readonly number[];
  readonly breaches: readonly Breach[];
}

/** `must`: twice the threshold for twice the duration. `traces`: half the threshold, however briefly. */
export interface Grounds {
  readonly must: readonly Episode[];
  readonly traces: readonly Episode[];
  /** Half the duration. */
  readonly leastMs: number;
}

const lasting = (episodes: readonly Episode[], leastMs: number): readonly Episode[] =>
  episodes.filter(({ fromMs, toMs }) => toMs - fromMs >= leastMs);

export function groundsOf({ when, firesWithinMs }: Demand, { attempts, faults }: Truth): Grounds {
  const leastMs = (when.forMs ?? 0) / 2;
  if ("faults" in when) {
    const traces = periodsOf(faults, when, leastMs);
    const effective = periodsOf(
      faults.filter(({ hadEffect }) => hadEffect),
      when,
      leastMs,
    );
    return { must: lasting(effective, when.forMs === undefined ? firesWithinMs : 2 * when.forMs), traces, leastMs };
  }
  const must = lasting(episodesOf(attempts, scaled(when, 2), leastMs), 2 * when.forMs);
  return { must, traces: episodesOf(attempts, scaled(when, 1 / 2), leastMs), leastMs };
}

export function judgeDemand(demand: Demand, conduct: Conduct, truth: Truth, grounds = groundsOf(demand, truth)): Outcome {
  const { firesWithinMs, clearsWithinMs } = demand;
  const { firings, warmMs } = conduct;
  const { untilMs } = truth;
  const breaches: Breach[] = [];
  const delaysMs: number[] = [];
  let due = 0;
  for (const episode of grounds.must) {
    const deadlineMs = episode.fromMs + firesWithinMs;
    const own = firings.filter(
      ({ fromMs, toMs }) => toMs > episode.fromMs && fromMs <= Math.max(deadlineMs, episode.toMs + clearsWithinMs),
    );
    const [first] = own;
    if (first === undefined && deadlineMs > untilMs) continue;
    due++;
    if (first === undefined) {
      breaches.push({ code: "alert-missed", atMs: deadlineMs, episode });
      continue;
    }
    delaysMs.push(Math.max(0, first.fromMs - episode.fromMs));
    if (first.fromMs > deadlineMs && deadlineMs <= untilMs)
      breaches.push({ code: "alert-late", atMs: first.fromMs, episode, firing: first });
    // What still fires from an earlier harm may clear before this one makes it fire again.
    const again = own.find(({ fromMs }, i) => {
      const before = own[i - 1];
      return before !== undefined && fromMs <= episode.toMs && (before.fromMs >= episode.fromMs || before.toMs > deadlineMs);
    });
    if (again !== undefined) breaches.push({ code: "alert-flapping", atMs: again.fromMs, episode, firing: again });
  }
  for (const firing of firings) {
    const fromMs = Math.max(firing.fromMs, warmMs);
    if (fromMs >= Math.min(firing.toMs, untilMs)) continue;
    if (!isJustified(demand, conduct, truth, grounds, fromMs) && !isJustified(demand, conduct, truth, grounds, firing.fromMs)) {
      breaches.push({ code: "alert-false", atMs: fromMs, firing });
      continue;
    }
    const outlasted = grounds.traces.find(({ overMs }, i) => {
      const deadlineMs = overMs + clearsWithinMs;
      const nextMs = grounds.traces[i + 1]?.fromMs ?? Number.POSITIVE_INFINITY;
      return deadlineMs >= fromMs && deadlineMs < Math.min(firing.toMs, untilMs, nextMs);
    });
    if (outlasted !== undefined)
      breaches.push({ code: "alert-never-cleared", atMs: outlasted.overMs + clearsWithinMs, episode: outlasted, firing });
  }
  return { due, delaysMs, breaches: breaches.sort((a, b) => a.atMs - b.atMs) };
}

function isJustified(
  demand: Demand,
  { reachMs }: Conduct,
  { attempts, untilMs }: Truth,
  grounds: Grounds,
  atMs: number,
): boolean {
  const { when, firesWithinMs, clearsWithinMs } = demand;
  const { traces, leastMs } = grounds;
  const graceMs = Math.max(firesWithinMs, clearsWithinMs);
  // A harm that the end of the run cut short might have lasted.
  const lasts = ({ fromMs, toMs, overMs }: Episode): boolean => toMs - fromMs >= leastMs || overMs >= untilMs;
  if (traces.some((episode) => lasts(episode) && episode.fromMs <= atMs && atMs <= episode.overMs + graceMs)) return true;
  if ("faults" in when) return false;
  // A rule that averages over a longer window sees a short, heavy harm as a long, light one. It is right if it has waited.
  const half = scaled(when, 1 / 2);
  const exceeds = exceedances(attempts, half, Math.max(reachMs, leastMs));
  let sinceMs: number | undefined;
  for (const [i, attempt] of attempts.entries()) {
    if (attempt.atMs > atMs) break;
    sinceMs = exceeds[i] ? (sinceMs ?? (isBad(half, attempt) ? attempt.atMs : undefined)) : undefined;
    if (sinceMs !== undefined && attempt.atMs - sinceMs >= leastMs && atMs - attempt.atMs <= leastMs) return true;
  }
  return false;
}

/** The times in which at least one of them lasts. */
export function united(intervals: readonly Interval[]): readonly Interval[] {
  const all: Interval[] = [];
  for (const { fromMs, toMs } of intervals.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const before = all.length > 0 && fromMs <= all.at(-1)!.toMs ? all.pop() : undefined;
    all.push({ fromMs: before?.fromMs ?? fromMs, toMs: Math.max(toMs, before?.toMs ?? 0) });
  }
  return all;
}
