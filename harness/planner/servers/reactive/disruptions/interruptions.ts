/** Measures for how long writes were interrupted. */

/** A write whose client has got a response or given up. Times are in µs. */
export interface Write {
  readonly sentUs: number;
  readonly endedUs: number;
  readonly isOk: boolean;
  /** It went to a server that was out, although clients have others. Its failure says nothing about those. */
  readonly isMisdirected?: boolean;
}

export interface Interruption {
  readonly fromUs: number;
  /** Infinity if writes have not resumed. */
  readonly toUs: number;
}

function wholeLength({ fromUs, toUs }: Interruption): number {
  return toUs - fromUs;
}

/**
 * The length of an interruption in µs, without the time of the faults whose end it has waited for. seedquake has chosen that time.
 * `faults` may overlap.
 */
export function lengthAfterFaults(interruption: Interruption, faults: readonly Interruption[]): number {
  let lengthUs = wholeLength(interruption);
  let coveredUs = interruption.fromUs;
  for (const { fromUs, toUs } of faults.toSorted((a, b) => a.fromUs - b.fromUs)) {
    if (toUs <= coveredUs || toUs > interruption.toUs) continue;
    lengthUs -= toUs - Math.max(fromUs, coveredUs);
    coveredUs = toUs;
  }
  return lengthUs;
}

/**
 * The longest time from sending a write until it, or a later one, succeeded. A later one counts only if the writes after it succeed too,
 * `streak` in all, because the other shards of a store work while one fails over. `writes` are in the order of their sending.
 * It also counts only from when those have ended that took longer than `usualUs`, since their shard was still away.
 */
export function longestInterruption(
  writes: readonly Write[],
  streak: number,
  usualUs = Number.POSITIVE_INFINITY,
  lengthOf: (interruption: Interruption) => number = wholeLength,
): Interruption | undefined {
  let longest: Interruption | undefined;
  let resumedUs = Number.POSITIVE_INFINITY;
  let successes: Write[] = [];
  for (const write of writes.toReversed()) {
    const { sentUs, endedUs, isOk, isMisdirected } = write;
    if (isOk) successes = [write, ...successes].slice(0, streak);
    else if (isMisdirected !== true) successes = [];
    const slow = successes.filter((one) => one.endedUs - one.sentUs > usualUs);
    if (isOk && successes.length === streak)
      resumedUs = Math.min(resumedUs, Math.max(endedUs, ...slow.map((one) => one.endedUs)));
    const toUs = isOk ? Math.min(resumedUs, endedUs) : resumedUs;
    const own = { fromUs: sentUs, toUs };
    if (longest === undefined || lengthOf(own) >= lengthOf(longest)) longest = own;
  }
  return longest;
}

/** Returns the parts of these periods that precede `endUs`. */
export function cutAt(endUs: number, periods: readonly Interruption[]): Interruption[] {
  return periods.flatMap(({ fromUs, toUs }) => (fromUs < endUs ? { fromUs, toUs: Math.min(toUs, endUs) } : []));
}

/**
 * Removes the time for which a request would also have waited without faults, in µs.
 * One that was open when the first fault began, at `faultUs`, counts from then.
 */
export function withoutLatency(write: Write, latencyUs: number, faultUs = 0): Write {
  if (latencyUs === 0) return write;
  const { sentUs, endedUs, isOk } = write;
  const fromUs = endedUs < faultUs ? sentUs : Math.max(sentUs, faultUs);
  const delayUs = endedUs - sentUs - latencyUs;
  if (isOk) return { ...write, sentUs: fromUs, endedUs: fromUs + Math.max(0, delayUs) };
  return { ...write, sentUs: delayUs < 0 ? endedUs : fromUs };
}
