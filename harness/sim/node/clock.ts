/** The two clocks of a node, in whole microseconds: a wall clock, which drifts and jumps, and a stopwatch, which only drifts. */

/** What every wall clock shows at the start of a run. It is far from zero, so that it cannot be mistaken for the stopwatch. */
export const epochUs = 1_000_000_000_000;

/** What a machine adds to the wall clock of its node, unless the scenario has `date`: 2026-01-01T00:00:00Z. */
export const defaultEpochMs = 1_767_225_600_000;

/** The drift of a clock that stands still, in parts per million. */
export const standsStill = -1_000_000;
/** A time that no run reaches. */
const neverUs = 1e15;

/** Only the drift is scaled. After a week, a million times `us` is no longer exact, and a stopwatch that is off by 1 µs never finds its timer due. */
function progress(us: number, ratePpm: number): number {
  return us + Math.floor((us * ratePpm) / 1_000_000);
}

export class NodeClock {
  /** What the wall clock showed at the last boot. */
  bootWallUs = epochUs;
  private sinceUs = 0;
  private elapsedThenUs = 0;
  private wallAheadUs = epochUs;
  private ratePpm = 0;
  /** Set while the wall clock runs at another rate than the stopwatch. */
  private own: { readonly sinceUs: number; readonly ratePpm: number; thenUs: number } | undefined;

  /** The stopwatch. It runs on during a pause, and starts again from 0 at `boot`. */
  elapsedUs(trueUs: number): number {
    return this.elapsedThenUs + progress(trueUs - this.sinceUs, this.ratePpm);
  }

  wallUs(trueUs: number): number {
    const { own } = this;
    if (own !== undefined) return own.thenUs + progress(trueUs - own.sinceUs, own.ratePpm);
    return this.elapsedUs(trueUs) + this.wallAheadUs;
  }

  /**
   * The true time at which the stopwatch will show `elapsedUs`, if its rate does not change. A stopwatch that stands still never
   * reaches a later value.
   */
  trueAt(elapsedUs: number): number {
    if (this.ratePpm <= standsStill) return elapsedUs <= this.elapsedThenUs ? this.sinceUs : neverUs;
    const aheadUs = elapsedUs - this.elapsedThenUs;
    return this.sinceUs + Math.max(0, aheadUs - Math.floor((aheadUs * this.ratePpm) / (1_000_000 + this.ratePpm)));
  }

  get skewed(): boolean {
    return this.ratePpm !== 0;
  }

  /** How far the wall clock is from true time. */
  offsetUs(trueUs: number): number {
    return this.wallUs(trueUs) - epochUs - trueUs;
  }

  boot(trueUs: number): void {
    // The stopwatch counts from the start of the machine. The wall clock continues.
    const elapsed = this.elapsedUs(trueUs);
    if (this.own === undefined) this.wallAheadUs += elapsed;
    this.elapsedThenUs = 0;
    this.sinceUs = trueUs;
    this.bootWallUs = this.wallUs(trueUs);
  }

  /** Sets the drift of both clocks, or a separate drift for the wall clock. */
  setRate(trueUs: number, ppm: number, wallPpm = ppm): void {
    const wallUs = this.wallUs(trueUs);
    this.elapsedThenUs = this.elapsedUs(trueUs);
    this.sinceUs = trueUs;
    this.ratePpm = ppm;
    this.own = wallPpm === ppm ? undefined : { sinceUs: trueUs, ratePpm: wallPpm, thenUs: wallUs };
    this.wallAheadUs = wallUs - this.elapsedThenUs;
  }

  jump(byUs: number): void {
    if (this.own === undefined) this.wallAheadUs += byUs;
    else this.own.thenUs += byUs;
  }
}
