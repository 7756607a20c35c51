/** When silence becomes suspicious: after a fixed time, or as soon as the usual gaps between heartbeats make it unlikely. */

/** Estimates how long a server may be silent before it is suspected. */
export interface Timeout {
  /** Milliseconds from the latest heartbeat until suspicion. */
  currentMs(): number;
  /** The next heartbeat came after this gap. */
  recordGap(gapMs: number): void;
  /** A heartbeat of the same incarnation came after the server had been suspected. */
  recordFalseAlarm(): void;
}

/** The limits that every timeout keeps to. */
export interface Bounds {
  readonly shortestMs: number;
  readonly longestMs: number;
}

/**
 * Chandra and Toueg's eventually perfect detector (JACM 1996, section 7): the timeout grows after each false alarm, so false alarms end
 * when the network calms down.
 */
export class FixedTimeout implements Timeout {
  private ms: number;
  private readonly bounds: Bounds;

  constructor(bounds: Bounds) {
    this.ms = bounds.shortestMs;
    this.bounds = bounds;
  }

  currentMs(): number {
    return this.ms;
  }

  recordGap(): void {}

  recordFalseAlarm(): void {
    this.ms = Math.min(this.bounds.longestMs, this.ms + this.bounds.shortestMs / 2);
  }
}

/** How many gaps are remembered. */
const windowSize = 50;

/**
 * The phi accrual detector (Hayashibara, Défago, Yared, Katayama, SRDS 2004). Phi is -log10 of the probability that a heartbeat comes even
 * later, if the gaps are normally distributed. Phi reaches its threshold at the mean gap plus a fixed number of standard deviations, which is
 * computed directly: no logarithm, so the result is the same on every machine.
 */
export class AccrualTimeout implements Timeout {
  protected readonly gapsMs: number[] = [];
  protected readonly bounds: Bounds;
  private readonly deviations: number;

  constructor(bounds: Bounds, phi: number) {
    this.bounds = bounds;
    this.deviations = deviationsAt[Math.min(deviationsAt.length, Math.max(1, phi)) - 1]!;
  }

  currentMs(): number {
    const { shortestMs, longestMs } = this.bounds;
    // Too few gaps say nothing yet.
    if (this.gapsMs.length < 5) return longestMs;
    const mean = this.gapsMs.reduce((sum, gap) => sum + gap, 0) / this.gapsMs.length;
    const variance = this.gapsMs.reduce((sum, gap) => sum + (gap - mean) * (gap - mean), 0) / this.gapsMs.length;
    return Math.min(longestMs, Math.max(shortestMs, mean + this.deviations * Math.sqrt(variance)));
  }

  recordGap(gapMs: number): void {
    this.gapsMs.push(gapMs);
    if (this.gapsMs.length > windowSize) this.gapsMs.shift();
  }

  recordFalseAlarm(): void {}
}

/** For phi = 1, 2, 3 ...: how many standard deviations above the mean the probability of a later heartbeat is 10^-phi. */
const deviationsAt = [1.2816, 2.3263, 3.0902, 3.719, 4.2649, 4.7534, 5.1993, 5.612, 5.9978, 6.3613];
