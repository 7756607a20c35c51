/** Words the progress of a start. Probes fail in every start, so only one that is stuck quotes them. */

interface StartState {
  /** The virtual time, in ms. */
  readonly atMs: number;
  readonly up: number;
  readonly of: number;
  /** Whether the servers respond with an error that waiting does not cure. */
  readonly isRefused: boolean;
}

/** A start is stuck if no further server has come up for this share of its time limit. */
const stuckShare = 0.2;

export function describeServersUp(up: number, of: number): string {
  return `${up} of ${of} servers are up`;
}

/** Returns a function that gets each state of one start, and returns its summary. That is empty once the start is stuck. `limitMs` is in virtual time. */
export function startProgress(limitMs: number): (state: StartState) => string {
  let best = { up: 0, atMs: 0 };
  return ({ atMs, up, of, isRefused }) => {
    if (up > best.up) best = { up, atMs };
    const isStuck = isRefused || atMs - best.atMs >= stuckShare * limitMs;
    return isStuck ? "" : describeServersUp(up, of);
  };
}
