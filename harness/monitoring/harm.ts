/** When clients suffered, from what they really saw. Times are milliseconds from the start of the run. */

import type { FaultPeriod, RecordedOperation } from "../checkers/recording.ts";
import type { Cause, Suffering } from "./settings.ts";

/** An operation that has ended. */
export interface Attempt {
  readonly atMs: number;
  readonly tookMs: number;
  /** Why it failed; undefined if it did not. */
  readonly error: string | undefined;
}

export interface Episode {
  readonly fromMs: number;
  readonly toMs: number;
  /** When it was known to be over: the next operation that went well. Infinity if there was none. */
  readonly overMs: number;
}

/** In the order in which they began. An answer with an HTTP status of 500 or more is an error too. */
export function attemptsOf(history: readonly RecordedOperation[]): readonly Attempt[] {
  return history
    .flatMap(({ outcome, output, reason, invokedAtUs, returnedAtUs, infoAtUs = returnedAtUs }) => {
      if (!Number.isFinite(infoAtUs) || invokedAtUs < 0) return [];
      const status = (output as { readonly status?: unknown } | null | undefined)?.status;
      const isServerError = typeof status === "number" && status >= 500 && status < 600;
      const error = outcome !== "ok" ? (reason ?? outcome) : isServerError ? `status ${status}` : undefined;
      return [{ atMs: invokedAtUs / 1_000, tookMs: (infoAtUs - invokedAtUs) / 1_000, error }];
    })
    .sort((a, b) => a.atMs - b.atMs);
}

/** With every number of the condition multiplied by `times`. */
export function scaled({ share, forMs, countsErrors, slowerThanMs }: Suffering, times: number): Suffering {
  const slow = slowerThanMs === undefined ? {} : { slowerThanMs: slowerThanMs * times };
  return { share: Math.min(1, share * times), forMs: forMs * times, countsErrors, ...slow };
}

export function isBad({ countsErrors, slowerThanMs = Number.POSITIVE_INFINITY }: Suffering, { error, tookMs }: Attempt): boolean {
  return (countsErrors && error !== undefined) || tookMs > slowerThanMs;
}

/** For each attempt: whether the share of bad ones reaches that of the condition in the window that ends with it. */
export function exceedances(attempts: readonly Attempt[], suffering: Suffering, windowMs: number): readonly boolean[] {
  let [first, bad] = [0, 0];
  return attempts.map((attempt, i) => {
    bad += Number(isBad(suffering, attempt));
    for (; attempts[first]!.atMs <= attempt.atMs - windowMs && first < i; first++)
      bad -= Number(isBad(suffering, attempts[first]!));
    return bad > 0 && bad >= suffering.share * (i - first + 1);
  });
}

/**
 * The times in which the share stayed at or above the condition's in every window, however short they were. Each reaches from a bad
 * operation to the end of a bad one. Where clients do nothing, what they saw last still holds.
 */
export function episodesOf(attempts: readonly Attempt[], suffering: Suffering, windowMs: number): readonly Episode[] {
  const exceeds = exceedances(attempts, suffering, windowMs);
  const episodes: Episode[] = [];
  let isOpen = false;
  /** The first of the bad attempts that follow each other up to the present one. */
  let streakMs: number | undefined;
  for (const [i, attempt] of attempts.entries()) {
    streakMs = isBad(suffering, attempt) ? (streakMs ?? attempt.atMs) : undefined;
    if (!exceeds[i]) isOpen = false;
    if (!exceeds[i] || streakMs === undefined) continue;
    const before = isOpen ? episodes.pop() : undefined;
    const toMs = Math.max(before?.toMs ?? 0, attempt.atMs + attempt.tookMs);
    const overMs = Math.max(toMs, attempts[i + 1]?.atMs ?? Number.POSITIVE_INFINITY);
    episodes.push({ fromMs: before?.fromMs ?? streakMs, toMs, overMs });
    isOpen = true;
  }
  return episodes;
}

/** The times of the faults that a condition names. Those that follow each other within `gapMs` are one, as in a crash loop. */
export function periodsOf(faults: readonly FaultPeriod[], { faults: names }: Cause, gapMs: number): readonly Episode[] {
  const episodes: Episode[] = [];
  for (const { id, fault, fromMs, toMs } of faults) {
    if (![id, id.replace(/\.\d+$/, ""), fault].some((name) => names.includes(name))) continue;
    const last = episodes.at(-1);
    const before = last !== undefined && fromMs - last.toMs <= gapMs ? episodes.pop() : undefined;
    const endMs = Math.max(toMs, before?.toMs ?? 0);
    episodes.push({ fromMs: before?.fromMs ?? fromMs, toMs: endMs, overMs: endMs });
  }
  return episodes;
}

/** What scores a rule of which nothing is demanded: operations that fail, or take ten times the median and 100 ms or more. */
export function usualSuffering(attempts: readonly Attempt[], scrapeMs: number): Suffering {
  const times = attempts.flatMap(({ error, tookMs }) => (error === undefined ? [tookMs] : [])).sort((a, b) => a - b);
  const slowerThanMs = Math.max(100, 10 * (times[times.length >> 1] ?? 0));
  return { share: 0.05, forMs: Math.min(60_000, 4 * scrapeMs), countsErrors: true, slowerThanMs };
}
