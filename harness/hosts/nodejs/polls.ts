/**
 * Holds back the polls of a process, as a browser does in a hidden tab, so that days of an idle system take few events.
 *
 * A *poll* is a delay that the process has set often since polls were first held. A poll with jitter shows as many different delays of
 * the same size. The sleeps and timeouts of a job that now runs are rare, so they keep their length. Node.js promises only that a timer
 * does not fire early.
 *
 * A poll that is set during a hold fires when the hold has ended and half of its delay has passed. So polls keep their order, and a tick
 * that looks at the clock once a minute sees the minute in which the hold has ended.
 *
 * Example: a worker blocks on Redis for 5 s, with a timeout of 6 s. In a hold until 03:00:00, Redis responds at 03:00:02.5, and the timeout
 * would fire at 03:00:03.
 */

const timesOfPoll = 20;
/** A program must tolerate a timer that is this late, as after a pause. A watchdog may end it for a later one. */
const longHoldMs = 60_000;
/** A watchdog may first ask its database whether it still has a lease. */
const reactionMs = 1_000;

export class Polls {
  /** When the current hold ends, in ms of the process's stopwatch. Undefined while there is none. */
  heldUntilMs: number | undefined;
  /** Whether any delay counts as a poll. */
  hasAny = false;
  /** How often each delay was set. */
  private readonly times = new Map<number, number>();
  /** How many different delays were set, by their power of two. */
  private readonly variants = new Map<number, number>();
  /** When a timer has last fired after a long hold. */
  private longHoldEndedMs = Number.NEGATIVE_INFINITY;
  private readonly elapsedMs: () => number;

  constructor(elapsedMs: () => number) {
    this.elapsedMs = elapsedMs;
  }

  /** How long a timer waits that is now set for `ms`. */
  delayFor(ms: number): number {
    if (this.heldUntilMs === undefined || ms === 0 || !this.countAsPoll(ms)) return ms;
    this.hasAny = true;
    return Math.max(ms, Math.ceil(this.heldUntilMs - this.elapsedMs() + ms / 2));
  }

  /** A timer fires, for which `delayFor` has added `heldMs`. */
  onTimer(heldMs: number): void {
    if (heldMs > longHoldMs) this.longHoldEndedMs = this.elapsedMs();
  }

  /** Whether the process has just seen its event loop stand still for minutes, which no fault of the scenario has caused. */
  get followsLongHold(): boolean {
    return this.elapsedMs() - this.longHoldEndedMs <= reactionMs;
  }

  private countAsPoll(ms: number): boolean {
    const size = Math.floor(Math.log2(ms));
    const times = (this.times.get(ms) ?? 0) + 1;
    const variants = (this.variants.get(size) ?? 0) + Number(times === 1);
    this.times.set(ms, times);
    this.variants.set(size, variants);
    return Math.max(times, variants) > timesOfPoll;
  }
}
