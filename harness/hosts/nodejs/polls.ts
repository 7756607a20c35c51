/**
 * Slows the fast polls of a process, as a browser does in a hidden tab, so that hours of an idle system take few events.
 *
 * A *poll* is a delay below a second that has expired often. A timeout is usually cancelled and a sleep is rare, so both keep their length.
 * Node.js promises only that a timer does not fire early.
 *
 * Example: a worker looks for jobs every 20 ms, with a timeout of 500 ms. While it is slowed, it looks once a second, with the same timeout.
 */

const slowMs = 1_000;
const expiriesOfPoll = 100;

export class Polls {
  isSlowed = false;
  /** By delay in ms. */
  private readonly expiries = new Map<number, number>();

  countExpiry(ms: number): void {
    if (ms > 0 && ms < slowMs) this.expiries.set(ms, (this.expiries.get(ms) ?? 0) + 1);
  }

  /** How long a timer waits that is now set for `ms`. */
  delayFor(ms: number): number {
    return this.isSlowed && (this.expiries.get(ms) ?? 0) >= expiriesOfPoll ? slowMs : ms;
  }
}
