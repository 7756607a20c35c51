/** Decides whether messages are regular. All times are in µs. */

import type { Message } from "./messages.ts";

export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Traffic with a longer gap is not regular. This allows for polling every 10 s. */
export const maxGapUs = 11_000_000;
/** Regular traffic has been observed for this many times its longest gap. */
export const minGaps = 3;

export const lengthOf = ({ fromUs, toUs }: Period): number => toUs - fromUs;

export function within(messages: readonly Message[], { fromUs, toUs }: Period): Message[] {
  return messages.filter(({ atUs }) => atUs >= fromUs && atUs <= toUs);
}

/** Returns the times without a message, including those at both ends of the period. */
export function gapsIn(messages: readonly Message[], period: Period): number[] {
  const times = [...within(messages, period).map(({ atUs }) => atUs), period.toUs];
  return times.map((atUs, i) => atUs - (times[i - 1] ?? period.fromUs));
}

function longestGapIn(messages: readonly Message[], period: Period): number {
  return gapsIn(messages, period).reduce((a, b) => Math.max(a, b));
}

/** Returns the longest gap, or undefined unless the messages are regular. */
export function regularGapIn(messages: readonly Message[], period: Period, limitUs = maxGapUs): number | undefined {
  const gapUs = longestGapIn(messages, period);
  return gapUs < limitUs && lengthOf(period) > minGaps * gapUs ? gapUs : undefined;
}

/** Returns whether only a longer period can show if they are regular. */
export function isUndecided(messages: readonly Message[], period: Period): boolean {
  const gapUs = longestGapIn(messages, period);
  return gapUs < maxGapUs && lengthOf(period) <= minGaps * gapUs;
}
