/** How wrong the faults of a run have made its clocks, for checks that compare the time of nodes with the true time. */

/** From `atUs` until the next entry. */
export interface ClockError {
  readonly atUs: number;
  /** The total time that the clocks of all nodes have gained or lost so far. A gain and a loss do not cancel out. */
  readonly totalUs: number;
  /** How fast `totalUs` grows, in parts per million. */
  readonly ppm: number;
}

/** The total error at a moment. It bounds how far any duration up to then can be wrong, even if several nodes have measured it. */
export function clockErrorAt(errors: readonly ClockError[], atUs: number): number {
  const last = errors.findLast((error) => error.atUs <= atUs);
  return last === undefined ? 0 : last.totalUs + Math.ceil(((atUs - last.atUs) * last.ppm) / 1e6);
}
