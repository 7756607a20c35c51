/**
 * Compares the times at which one alert fired with the scenario's requirements. Times are milliseconds from the start of the run.
 *
 * A rule samples and averages, so near its threshold it may either fire or not. The verdict leaves a factor of two on each side:
 *
 *     twice the threshold, for twice the duration    a severe incident: the alert must fire, in time and only once
 *     half the threshold, for half the duration      a minor incident: the alert may fire, and must clear afterwards
 *     less than that                                 the alert must not fire
 */

import type { FaultPeriod } from "../../check/checkers/recording.ts";
import { type Attempt, type Episode, episodesOf, exceedances, isBad, isNamedIn, periodsOf, scaled } from "./harm.ts";
import type { Cause, Demand, Suffering } from "./settings.ts";

export interface Interval {
  readonly fromMs: number;
  /** Infinity if it lasted to the end. */
  readonly toMs: number;
}

export interface AlertViolation {
  readonly code: "alert-missed" | "alert-late" | "alert-false" | "alert-flapping" | "alert-never-cleared";
  /** When the demand was violated. */
  readonly atMs: number;
  /** The incident that it is about. */
  readonly episode?: Episode;
  readonly firing?: Interval;
}

/** What really happened in the run, whatever the metrics showed. */
export interface GroundTruth {
  readonly attempts: readonly Attempt[];
  readonly faults: readonly FaultPeriod[];
  /** When the clients stopped. Nothing later is judged. */
  readonly untilMs: number;
  /** The scrape interval. */
  readonly scrapeMs: number;
}

/** When the rules of one alert name fired, and the timing that their expressions allow. */
export interface AlertTimeline {
  /** In order, and without overlap. */
  readonly firings: readonly Interval[];
  /** How far back the expression reads samples. */
  readonly lookbackMs: number;
  /** The rule's `keep_firing_for`. */
  readonly keepFiringForMs: number;
  /** Before this time the rule's windows are not full yet, so a firing is no false alarm. */
  readonly warmUpEndMs: number;
  /** Before this time the rule has too few samples to detect an incident. */
  readonly canDetectFromMs: number;
  /** Firings of other rules with this name, which the run cannot test. An incident that one of them covers is not judged. */
  readonly untestedFirings: readonly Interval[];
}

export interface DemandResult {
  /** How many incidents the alert had to fire for. */
  readonly due: number;
  /** For each of those that it fired for: the time from the start of the incident to the firing. */
  readonly delaysMs: readonly number[];
  readonly breaches: readonly AlertViolation[];
}

/** The incidents of a run, as measured by the condition of one demand. */
export interface Incidents {
  /** Each lasts at least `minSevereMs`. */
  readonly severe: readonly Episode[];
  /** Every time at half the threshold or above, however short. Only one of `minMinorMs` or more justifies a firing. */
  readonly minor: readonly Episode[];
  readonly minSevereMs: number;
  readonly minMinorMs: number;
}

/** Finds the times at which the alert must fire, and those at which it may. */
export function findIncidents({ when, firesWithinMs }: Demand, truth: GroundTruth): Incidents {
  const minMinorMs = (when.forMs ?? 0) / 2;
  const minSevereMs = when.forMs === undefined ? firesWithinMs : 2 * when.forMs;
  const { severe, minor } =
    "faults" in when ? findFaultIncidents(when, truth, minMinorMs) : findClientIncidents(when, truth, minMinorMs);
  return { severe: severe.filter(({ fromMs, toMs }) => toMs - fromMs >= minSevereMs), minor, minSevereMs, minMinorMs };
}

type Candidates = Pick<Incidents, "severe" | "minor">;

/** For a condition on errors or latency. Severe: twice the threshold on average, and never below the threshold in a short window. */
function findClientIncidents(when: Suffering, { attempts, faults, scrapeMs }: GroundTruth, minMinorMs: number): Candidates {
  const doubled = scaled(when, 2);
  // The samples in a window span one scrape interval less than the window.
  const shortWindowMs = Math.max(minMinorMs / 2, minMinorMs - scrapeMs);
  const highOnAverage = episodesOf(attempts, doubled, when.forMs, faults);
  const withoutDips = episodesOf(attempts, { ...doubled, share: when.share }, shortWindowMs, faults);
  const isLong = ({ fromMs, toMs }: Episode): boolean => toMs - fromMs >= doubled.forMs;
  return {
    severe: intersect(highOnAverage.filter(isLong), withoutDips.filter(isLong)),
    minor: episodesOf(attempts, scaled(when, 1 / 2), minMinorMs),
  };
}

/** For a condition that names faults. Severe: a fault that had an effect, or a series of short ones on one target, such as a crash loop. */
function findFaultIncidents(when: Cause, { faults }: GroundTruth, minMinorMs: number): Candidates {
  const named = faults.filter((fault) => isNamedIn(when, fault));
  const effective = named.filter(({ hadEffect }) => hadEffect);
  // A longer fault is an incident of its own and no part of a series, as the alert may clear after it.
  const short = effective.filter(({ fromMs, toMs }) => toMs - fromMs < minMinorMs);
  const targets = [...new Set(short.map(({ what }) => what))];
  const series = targets.map((target) => short.filter(({ what }) => what === target));
  const groups = [...effective.map((fault) => [fault]), ...series];
  return { severe: groups.flatMap((group) => periodsOf(group, minMinorMs)), minor: periodsOf(named, minMinorMs) };
}

/** Everything that one verdict depends on. */
interface Context {
  readonly demand: Demand;
  readonly alert: AlertTimeline;
  readonly truth: GroundTruth;
  readonly incidents: Incidents;
  readonly clearsWithinMs: number;
}

/** Checks that the alert fired for every severe incident, and that every firing had a reason and ended. Violations are in order of time. */
export function judgeDemand(
  demand: Demand,
  alert: AlertTimeline,
  truth: GroundTruth,
  incidents: Incidents = findIncidents(demand, truth),
): DemandResult {
  const context: Context = { demand, alert, truth, incidents, clearsWithinMs: clearingMs(demand, alert) };
  const judged = incidents.severe.flatMap((incident) => judgeIncident(incident, context) ?? []);
  const violations = [
    ...judged.flatMap((result) => result.breaches),
    ...alert.firings.flatMap((firing) => judgeFiring(firing, context) ?? []),
  ];
  return {
    due: judged.length,
    delaysMs: judged.flatMap(({ delayMs }) => delayMs ?? []),
    breaches: violations.sort((a, b) => a.atMs - b.atMs),
  };
}

/** How soon after an incident the alert must clear. The default is 5 minutes after the rule can first clear, and at least 15 minutes. */
export function clearingMs({ clearsWithinMs }: Demand, { lookbackMs, keepFiringForMs }: AlertTimeline): number {
  return clearsWithinMs ?? Math.max(15 * 60_000, lookbackMs + keepFiringForMs + 5 * 60_000);
}

/** Checks one severe incident for a missed, late or flapping alert. Returns undefined if the run cannot show whether the alert works. */
function judgeIncident(
  incident: Episode,
  { demand, alert, truth, incidents, clearsWithinMs }: Context,
): { readonly delayMs?: number; readonly breaches: readonly AlertViolation[] } | undefined {
  // Only the part that the rule could detect counts.
  const episode = { ...incident, fromMs: Math.max(incident.fromMs, alert.canDetectFromMs) };
  if (episode.toMs - episode.fromMs < incidents.minSevereMs) return undefined;
  const deadlineMs = episode.fromMs + demand.firesWithinMs;
  const isDeadlineInRun = deadlineMs <= truth.untilMs;

  const belongsToIncident = (firing: Interval): boolean => {
    if (firing.fromMs > Math.max(deadlineMs, episode.toMs + clearsWithinMs)) return false;
    if (firing.fromMs >= incident.sinceMs) return firing.toMs > incident.fromMs;
    // A firing that is left from an earlier incident may clear, and start again for this one. It counts only if it lasts well into this one.
    return firing.toMs > episode.fromMs + incidents.minSevereMs - incidents.minMinorMs;
  };
  if (alert.untestedFirings.some(belongsToIncident)) return undefined;

  const firings = alert.firings.filter(belongsToIncident);
  const [first] = firings;
  if (first === undefined)
    return isDeadlineInRun ? { breaches: [{ code: "alert-missed", atMs: deadlineMs, episode }] } : undefined;

  const breaches: AlertViolation[] = [];
  if (first.fromMs > deadlineMs && isDeadlineInRun)
    breaches.push({ code: "alert-late", atMs: first.fromMs, episode, firing: first });
  // Flapping: the alert cleared and fired again, both during the incident.
  const again = firings.find((firing, i) => i > 0 && firings[i - 1]!.toMs > episode.fromMs && firing.fromMs <= episode.toMs);
  if (again !== undefined) breaches.push({ code: "alert-flapping", atMs: again.fromMs, episode, firing: again });
  return { delayMs: Math.max(0, first.fromMs - episode.fromMs), breaches };
}

/** Checks that one firing had a reason, and that it cleared in time. */
function judgeFiring(firing: Interval, context: Context): AlertViolation | undefined {
  const { alert, truth, incidents, clearsWithinMs } = context;
  // Only the part between the warm-up and the end of the run counts.
  const fromMs = Math.max(firing.fromMs, alert.warmUpEndMs);
  const toMs = Math.min(firing.toMs, truth.untilMs);
  if (fromMs >= toMs) return undefined;

  if (!isJustified(firing, context) && !isJustified({ ...firing, fromMs }, context))
    return { code: "alert-false", atMs: fromMs, firing };

  for (const [i, episode] of incidents.minor.entries()) {
    const deadlineMs = episode.overMs + clearsWithinMs;
    const nextIncidentMs = incidents.minor[i + 1]?.fromMs ?? Number.POSITIVE_INFINITY;
    const firesAtDeadline = fromMs <= deadlineMs && deadlineMs < toMs;
    if (firesAtDeadline && deadlineMs < nextIncidentMs) return { code: "alert-never-cleared", atMs: deadlineMs, episode, firing };
  }
  return undefined;
}

/** Whether the alert had a reason to fire at the start of this firing. */
function isJustified(firing: Interval, context: Context): boolean {
  const { demand, truth, incidents, clearsWithinMs } = context;
  const { when } = demand;
  // For this long after an incident, the alert may still start to fire.
  const graceMs = Math.max(demand.firesWithinMs, clearsWithinMs);
  // An alert may warn of errors or latency that follow at once. It cannot foresee a fault.
  const latestStartMs = "faults" in when ? firing.fromMs : Math.min(firing.toMs, firing.fromMs + incidents.minMinorMs);
  const justifies = ({ sinceMs, overMs }: Episode): boolean => {
    // An incident that the end of the run cut short might have lasted long enough.
    const isLongEnough = overMs - sinceMs >= incidents.minMinorMs || overMs >= truth.untilMs;
    return isLongEnough && sinceMs <= latestStartMs && firing.fromMs <= overMs + graceMs;
  };
  if (incidents.minor.some(justifies)) return true;
  return !("faults" in when) && isJustifiedByAverage(when, firing.fromMs, graceMs, context);
}

/**
 * A rule that averages over a long window sees a short, heavy incident as a long, light one: 30 s of errors are 10% of a 5-minute window
 * for 5 minutes. It may fire once the average over its own window has been at half the threshold for half the duration.
 */
function isJustifiedByAverage(when: Suffering, firedMs: number, graceMs: number, { alert, truth, incidents }: Context): boolean {
  const { attempts } = truth;
  const halved = scaled(when, 1 / 2);
  const windows = exceedances(attempts, halved, Math.max(alert.lookbackMs, incidents.minMinorMs));
  let highSinceMs: number | undefined;
  for (const [i, attempt] of attempts.entries()) {
    if (attempt.atMs > firedMs) break;
    if (!windows[i]!.exceeds) highSinceMs = undefined;
    else if (isBad(halved, attempt)) highSinceMs ??= attempt.atMs;
    if (highSinceMs === undefined) continue;
    const highUntilMs = Math.min(firedMs, attempts[i + 1]?.atMs ?? firedMs);
    if (highUntilMs - highSinceMs >= incidents.minMinorMs && firedMs - highUntilMs <= graceMs) return true;
  }
  return false;
}

/** The overlap of each pair. A pair that does not overlap gives a negative length. */
function intersect(left: readonly Episode[], right: readonly Episode[]): readonly Episode[] {
  return left.flatMap((a) => right.map((b) => ({ ...(a.fromMs > b.fromMs ? a : b), toMs: Math.min(a.toMs, b.toMs) })));
}

/** The union of the intervals, in order and without overlap. */
export function mergeIntervals(intervals: readonly Interval[]): readonly Interval[] {
  const merged: Interval[] = [];
  for (const { fromMs, toMs } of intervals.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const previous = merged.length > 0 && fromMs <= merged.at(-1)!.toMs ? merged.pop() : undefined;
    merged.push({ fromMs: previous?.fromMs ?? fromMs, toMs: Math.max(toMs, previous?.toMs ?? 0) });
  }
  return merged;
}
