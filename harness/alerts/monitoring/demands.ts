/** Holds the times in which one alert fired against what is demanded of it. Times are milliseconds from the start of the run. */

import type { FaultPeriod } from "../../check/checkers/recording.ts";
import { type Attempt, type Episode, episodesOf, exceedances, isBad, isNamedIn, periodsOf, scaled } from "./harm.ts";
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
  /** The time between two scrapes. */
  readonly scrapeMs: number;
}

export interface Conduct {
  /** The times in which any alert of this name fired, in order and without overlap. */
  readonly firings: readonly Interval[];
  /** How far its rule looks back, and its `keep_firing_for`. */
  readonly reachMs: number;
  readonly keptMs: number;
  /** Until then the rule lacks the samples that a monitor which had run for long would have. */
  readonly warmMs: number;
  /** Until then it cannot be expected to notice anything. */
  readonly blindMs: number;
  /** When rules of the same name fired that the run proves nothing about. They may have done the work. */
  readonly standIns: readonly Interval[];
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
  /** Half the duration, and how long each of `must` lasts at least. */
  readonly leastMs: number;
  readonly mustMs: number;
}

const lasting = (episodes: readonly Episode[], leastMs: number): readonly Episode[] =>
  episodes.filter(({ fromMs, toMs }) => toMs - fromMs >= leastMs);

const common = (some: readonly Episode[], others: readonly Episode[]): readonly Episode[] =>
  some.flatMap((one) =>
    others.map((other) => ({ ...(one.fromMs > other.fromMs ? one : other), toMs: Math.min(one.toMs, other.toMs) })),
  );

export function groundsOf({ when, firesWithinMs }: Demand, { attempts, faults, scrapeMs }: Truth): Grounds {
  const leastMs = (when.forMs ?? 0) / 2;
  const mustMs = when.forMs === undefined ? firesWithinMs : 2 * when.forMs;
  if (!("faults" in when)) {
    const twice = scaled(when, 2);
    const heavy = episodesOf(attempts, twice, when.forMs, faults);
    // A rule with a short window must not see it dip below its threshold. The samples in a window span one scrape less.
    const steady = episodesOf(attempts, { ...twice, share: when.share }, Math.max(leastMs / 2, leastMs - scrapeMs), faults);
    const must = lasting(common(lasting(heavy, mustMs), lasting(steady, mustMs)), mustMs);
    return { must, traces: episodesOf(attempts, scaled(when, 1 / 2), leastMs), leastMs, mustMs };
  }
  const named = faults.filter((fault) => isNamedIn(when, fault));
  const effective = named.filter(({ hadEffect }) => hadEffect);
  // Only brief faults of one target make a loop. A longer one is a cause of its own, and its alert may clear after it.
  const brief = effective.filter(({ fromMs, toMs }) => toMs - fromMs < leastMs);
  const targets = [...new Set(brief.map(({ what }) => what))];
  const loops = targets.map((target) => brief.filter(({ what }) => what === target));
  const all = [...effective.map((fault) => [fault]), ...loops].flatMap((one) => periodsOf(one, leastMs));
  return { must: lasting(all, mustMs), traces: periodsOf(named, leastMs), leastMs, mustMs };
}

export function judgeDemand(demand: Demand, conduct: Conduct, truth: Truth, grounds = groundsOf(demand, truth)): Outcome {
  const { firesWithinMs } = demand;
  const clearsWithinMs = clearingMs(demand, conduct);
  const { firings, warmMs, blindMs, standIns } = conduct;
  const { untilMs } = truth;
  const breaches: Breach[] = [];
  const delaysMs: number[] = [];
  let due = 0;
  for (const whole of grounds.must) {
    const episode = { ...whole, fromMs: Math.max(whole.fromMs, blindMs) };
    const { fromMs: beginMs, toMs: endMs } = episode;
    const deadlineMs = beginMs + firesWithinMs;
    const isAbout = ({ fromMs, toMs }: Interval): boolean =>
      // What still fires from an earlier harm may clear before this one makes it fire again.
      (fromMs >= whole.sinceMs ? toMs > whole.fromMs : toMs > Math.min(beginMs + grounds.mustMs, endMs) - grounds.leastMs) &&
      fromMs <= Math.max(deadlineMs, endMs + clearsWithinMs);
    if (endMs - beginMs < grounds.mustMs || standIns.some(isAbout)) continue;
    const own = firings.filter(isAbout);
    const [first] = own;
    if (first === undefined && deadlineMs > untilMs) continue;
    due++;
    if (first === undefined) {
      breaches.push({ code: "alert-missed", atMs: deadlineMs, episode });
      continue;
    }
    delaysMs.push(Math.max(0, first.fromMs - beginMs));
    if (first.fromMs > deadlineMs && deadlineMs <= untilMs)
      breaches.push({ code: "alert-late", atMs: first.fromMs, episode, firing: first });
    const again = own.find(({ fromMs }, i) => i > 0 && fromMs <= endMs && own[i - 1]!.toMs > beginMs);
    if (again !== undefined) breaches.push({ code: "alert-flapping", atMs: again.fromMs, episode, firing: again });
  }
  for (const firing of firings) {
    const fromMs = Math.max(firing.fromMs, warmMs);
    if (fromMs >= Math.min(firing.toMs, untilMs)) continue;
    if (![fromMs, firing.fromMs].some((atMs) => isJustified(demand, conduct, truth, grounds, { ...firing, fromMs: atMs }))) {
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

/** How soon it must clear. Unless the scenario says so, no rule must clear before the harm has left its window. */
export function clearingMs({ clearsWithinMs }: Demand, { reachMs, keptMs }: Conduct): number {
  return clearsWithinMs ?? Math.max(900_000, reachMs + keptMs + 300_000);
}

function isJustified(
  demand: Demand,
  conduct: Conduct,
  { attempts, untilMs }: Truth,
  grounds: Grounds,
  firing: Interval,
): boolean {
  const { when, firesWithinMs } = demand;
  const { traces, leastMs } = grounds;
  const atMs = firing.fromMs;
  const graceMs = Math.max(firesWithinMs, clearingMs(demand, conduct));
  // A harm that the end of the run cut short might have lasted.
  const lasts = ({ sinceMs, overMs }: Episode): boolean => overMs - sinceMs >= leastMs || overMs >= untilMs;
  // An alert may warn of a harm that follows at once.
  const latestMs = "faults" in when ? atMs : Math.min(firing.toMs, atMs + leastMs);
  if (traces.some((episode) => lasts(episode) && episode.sinceMs <= latestMs && atMs <= episode.overMs + graceMs)) return true;
  if ("faults" in when) return false;
  // A rule that averages over a longer window sees a short, heavy harm as a long, light one. It is right if it has waited.
  const half = scaled(when, 1 / 2);
  const windows = exceedances(attempts, half, Math.max(conduct.reachMs, leastMs));
  let sinceMs: number | undefined;
  for (const [i, attempt] of attempts.entries()) {
    if (attempt.atMs > atMs) break;
    sinceMs = windows[i]!.exceeds ? (sinceMs ?? (isBad(half, attempt) ? attempt.atMs : undefined)) : undefined;
    const heldMs = Math.min(atMs, attempts[i + 1]?.atMs ?? atMs);
    if (sinceMs !== undefined && heldMs - sinceMs >= leastMs && atMs - heldMs <= graceMs) return true;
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
