/**
 * Computes the periods in which clients were affected, from the responses that they got. Times are milliseconds from the start of
 * the run.
 */

import type { FaultPeriod, RecordedOperation } from "../../check/checkers/recording.ts";
import type { Cause, Suffering } from "./settings.ts";

/** An operation that has ended. */
export interface Attempt {
  readonly atMs: number;
  readonly tookMs: number;
  /** Why it failed; undefined if it did not. */
  readonly error: string | undefined;
}

export interface Episode {
  /** The earliest that it can have begun: the last operation before it. */
  readonly sinceMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** When it was known to be over: the next operation that went well. Infinity if there was none. */
  readonly overMs: number;
}

const isStatus = (value: unknown): value is number => typeof value === "number" && value >= 200 && value < 600;

/** In the order in which they began. A response with an HTTP status of 500 or more is an error too. */
export function attemptsOf(history: readonly RecordedOperation[]): readonly Attempt[] {
  // A bare number is a status only if all are, as a count may pass 500 too.
  const responses = history.flatMap(({ outcome, output }) => (outcome === "ok" && typeof output === "number" ? [output] : []));
  const areStatuses = responses.every(isStatus) && responses.some((status) => status < 300);
  return history
    .flatMap(({ outcome, output, reason, invokedAtUs, returnedAtUs, infoAtUs = returnedAtUs }) => {
      if (!Number.isFinite(infoAtUs) || invokedAtUs < 0) return [];
      const response = output as { readonly status?: unknown; readonly statusCode?: unknown } | null | undefined;
      const status = response?.status ?? response?.statusCode ?? (areStatuses ? output : undefined);
      const isServerError = isStatus(status) && status >= 500;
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

/**
 * For each attempt: whether the share of bad ones reaches that of the condition in the window that ends with it, and whether it had
 * fallen below in the window that ends just before it.
 */
export function exceedances(
  attempts: readonly Attempt[],
  suffering: Suffering,
  windowMs: number,
): readonly { readonly exceeds: boolean; readonly hadFallen: boolean }[] {
  let [first, bad] = [0, 0];
  const reaches = (count: number): boolean => bad > 0 && bad >= suffering.share * count;
  return attempts.map((attempt, i) => {
    for (; attempts[first]!.atMs <= attempt.atMs - windowMs && first < i; first++)
      bad -= Number(isBad(suffering, attempts[first]!));
    const hadFallen = first < i && !reaches(i - first);
    bad += Number(isBad(suffering, attempt));
    return { exceeds: reaches(i - first + 1), hadFallen };
  });
}

/**
 * The times in which the share stayed at or above the condition's in every window, however short they were. Each reaches from a bad
 * operation to the end of a bad one. Where clients do nothing, what they saw last still holds. With `faults`, only what is sure counts:
 * an episode also ends if the share falls between two operations, or a fault ends in a pause that is longer than the window.
 */
export function episodesOf(
  attempts: readonly Attempt[],
  suffering: Suffering,
  windowMs: number,
  faults?: readonly FaultPeriod[],
): readonly Episode[] {
  const windows = exceedances(attempts, suffering, windowMs);
  const episodes: Episode[] = [];
  let isOpen = false;
  /** The first of the bad attempts that follow each other up to the present one. */
  let streak: Pick<Episode, "sinceMs" | "fromMs"> | undefined;
  for (const [i, attempt] of attempts.entries()) {
    const { atMs: lastMs = 0, tookMs = 0 } = attempts[i - 1] ?? {};
    const isPause = attempt.atMs - lastMs - tookMs > windowMs;
    if (isPause && faults?.some(({ toMs }) => toMs > lastMs && toMs < attempt.atMs)) [isOpen, streak] = [false, undefined];
    streak = isBad(suffering, attempt) ? (streak ?? { sinceMs: lastMs, fromMs: attempt.atMs }) : undefined;
    const { exceeds, hadFallen } = windows[i]!;
    if (!exceeds || (hadFallen && faults !== undefined)) isOpen = false;
    if (!exceeds || streak === undefined) continue;
    const before = isOpen ? episodes.pop() : undefined;
    const toMs = Math.max(before?.toMs ?? 0, attempt.atMs + attempt.tookMs);
    const overMs = Math.max(toMs, attempts[i + 1]?.atMs ?? Number.POSITIVE_INFINITY);
    episodes.push({ ...(before ?? streak), toMs, overMs });
    isOpen = true;
  }
  return episodes;
}

export function isNamedIn({ faults: names }: Cause, { id, fault }: FaultPeriod): boolean {
  return [id, id.replace(/\.\d+$/, ""), fault].some((name) => names.includes(name));
}

/** The times of faults. Those that follow each other within `gapMs` are one, as in a crash loop. */
export function periodsOf(faults: readonly FaultPeriod[], gapMs: number): readonly Episode[] {
  const episodes: Episode[] = [];
  for (const { fromMs, toMs } of faults) {
    const last = episodes.at(-1);
    const before = last !== undefined && fromMs - last.toMs <= gapMs ? episodes.pop() : undefined;
    const endMs = Math.max(toMs, before?.toMs ?? 0);
    episodes.push({ ...(before ?? { sinceMs: fromMs, fromMs }), toMs: endMs, overMs: endMs });
  }
  return episodes;
}

/** What scores a rule of which nothing is demanded: operations that fail, or take ten times the median and 100 ms or more. */
export function usualSuffering(attempts: readonly Attempt[], scrapeMs: number): Suffering {
  const times = attempts.flatMap(({ error, tookMs }) => (error === undefined ? [tookMs] : [])).sort((a, b) => a - b);
  const slowerThanMs = Math.max(100, 10 * (times[times.length >> 1] ?? 0));
  return { share: 0.05, forMs: Math.min(60_000, 4 * scrapeMs), countsErrors: true, slowerThanMs };
}
