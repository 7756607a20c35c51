/** Counts how well each alert did, in one run or in many. Scores of parts add up to those of the whole, in any order. Plain data. */

import type { Monitoring } from "./settings.ts";

export interface AlertScore {
  /** "rule", or the kind of a detector. */
  readonly kind: string;
  /** Whether the scenario demands something of it. */
  readonly isJudged: boolean;
  /** Its condition, if it has one: "errors above 5% for 2m". */
  readonly when?: string;
  /** How often it had to fire. Without a demand: how often clients suffered. */
  readonly due: number;
  readonly missed: number;
  readonly late: number;
  /** The sum and the longest of the delays, in milliseconds, of the `due - missed` times that it fired. */
  readonly delayMs: number;
  readonly longestDelayMs: number;
  readonly fired: number;
  readonly falseAlarms: number;
  /** The runs that prove nothing about it, and why. */
  readonly unproven: number;
  readonly why?: string;
}

/** A time in which clients suffered and nothing fired. */
interface BlindSpot {
  readonly seed: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** "96% of 130 operations failed" */
  readonly harm: string;
  /** The faults of that time. */
  readonly faults: readonly string[];
}

export interface Scores {
  readonly runs: number;
  /** By the name of the alert, in the order of the files. */
  readonly alerts: readonly (readonly [string, AlertScore])[];
  readonly blindSpots: number;
  /** The blind spots of the lowest seeds. */
  readonly firstBlindSpots: readonly BlindSpot[];
  /** Sentences about targets that never responded and rules that failed. */
  readonly notes: readonly string[];
}

const [maxBlindSpots, maxNotes] = [5, 20];

export function addScores(one: Scores | undefined, other: Scores | undefined): Scores | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const others = new Map(other.alerts);
  const spots = [...one.firstBlindSpots, ...other.firstBlindSpots].sort((a, b) => a.seed - b.seed || a.fromMs - b.fromMs);
  return {
    runs: one.runs + other.runs,
    alerts: one.alerts.map(([name, score]) => [name, others.has(name) ? addScore(score, others.get(name)!) : score]),
    blindSpots: one.blindSpots + other.blindSpots,
    firstBlindSpots: spots.slice(0, maxBlindSpots),
    notes: [...new Set([...one.notes, ...other.notes])].sort().slice(0, maxNotes),
  };
}

function addScore(one: AlertScore, other: AlertScore): AlertScore {
  const counts = ["due", "missed", "late", "delayMs", "fired", "falseAlarms", "unproven"] as const;
  const [why] = [one.why, other.why].sort();
  return {
    ...one,
    ...Object.fromEntries(counts.map((key) => [key, one[key] + other[key]])),
    longestDelayMs: Math.max(one.longestDelayMs, other.longestDelayMs),
    ...(why !== undefined && { why }),
  };
}

/** That the runs show nothing about an alert which the scenario names, or about any alert at all. */
export function unprovenSentence(scores: Scores | undefined, observation: Monitoring | undefined): string | undefined {
  const named = Object.entries(observation?.expectations ?? {}).flatMap(([name, one]) => (one === "ignored" ? [] : [name]));
  const unproven = scores?.alerts.filter(([, score]) => score.unproven === scores.runs) ?? [];
  const [first] = unproven.length === scores?.alerts.length ? unproven : unproven.filter(([name]) => named.includes(name));
  return first && `the runs could not test the alert ${first[0]}: ${first[1].why}`;
}
