/**
 * Waits for jobs that are not done yet, so that one which is merely late is not called lost.
 *
 * The problem: after a kill, a job may wait for a lease of several hours, and a workflow may sleep for days. No single timeout fits,
 * and virtual time is free only while nothing happens. Nothing but waiting tells a lost job from one behind a stored deadline. So the wait is
 * bounded by events, fast polls are slowed to make the events last, and a job is lost only if they have lasted long enough.
 * The wait ends in one of these ways:
 * - The jobs are done.
 * - *idle*: no event is left, so they never will be.
 * - *overdue*: the events are used up after a long wait, or a year has passed. A wait is long if it has lasted for `settle`, an hour, and twice
 *   the time of the slowest job. Slowed polls might hinder a job, so it then gets `settle` and that time again at full speed.
 * - *budget*: the events are used up after a short wait. That shows nothing, so the run has no verdict.
 * - *too-costly*: in the dry run, no job is done, or will be, within the events that one may take. They may all sleep, so none is called lost.
 * - *real-time*: real processes have had `settle`.
 *
 * Example: a queue polls every 4 ms, and from the end of `settle` once a second. A job behind a lease of 15 minutes is then done after 810
 * further events. One that is lost is given up after 11 hours.
 */

import type { GivenUp, PendingTimer } from "../../../../check/servers/jobs.ts";
import type { Observation } from "../../../../observations/observation.ts";
import type { Cluster } from "../../../../sim/index.ts";
import { formatUs } from "../../../../text/units.ts";
import type { DriverContext } from "../../../run-driver.ts";

/** A job that needs more events than this is too costly to test. An event of a queue that polls its database takes about a millisecond. */
export const maxEventsOfJob = 20_000;
/** Until so many have passed, a wait is cheap, however long it lasts. */
const cheapEvents = 3_000;
/** A shorter wait does not show that a job is lost, because leases and backoffs of that length are common. */
const longWaitUs = 3_600_000_000;
/** A job that the dry run has finished must fit, even after a restart. */
const usualEvents = 2 * maxEventsOfJob;
/** A wait may take so many while it is still short, or to reach a timer. */
const maxEvents = 10 * maxEventsOfJob;
const longestUs = 400 * 86_400_000_000;
const minStepUs = 100_000;

export interface Progress {
  /** Whether no job is missing any more. It may run the cluster. */
  isDone(): boolean;
  /** The longest time from a submit until its job was done, in µs. Undefined while none is. */
  longestJobUs(): number | undefined;
  /** Each step of the wait is this share of the time so far. */
  readonly stepShare: number;
}

/** A point of the run. */
interface Mark {
  readonly us: number;
  readonly events: number;
}

export class LateJobs {
  givenUp: GivenUp | undefined;
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly healed: Mark;
  /** Since when the current wait has slowed the polls. Its events count from there. */
  private slowed: Mark | undefined;

  /** Create it at the heal. */
  constructor(cluster: Cluster, context: DriverContext) {
    this.cluster = cluster;
    this.context = context;
    this.healed = this.mark();
  }

  /** Runs the cluster until the jobs are done or given up. */
  wait(progress: Progress): void {
    const { cluster, context, healed } = this;
    const reason = this.waitForReason(progress);
    const wasSlowed = this.slowed !== undefined;
    this.slowed = undefined;
    context.slowPolls(false);
    if (reason === undefined) return;
    if (reason === "overdue" && wasSlowed) {
      cluster.linger(context.settleUs + 2 * (progress.longestJobUs() ?? 0));
      if (cluster.stop !== undefined || progress.isDone()) return;
    }
    const [waitedUs, events] = [cluster.nowUs - healed.us, cluster.events - healed.events];
    this.givenUp = { reason, waitedUs, events, timer: this.pendingTimer() };
  }

  private mark(): Mark {
    return { us: this.cluster.nowUs, events: this.cluster.events };
  }

  /** Undefined if the jobs are done, or the run was stopped. */
  private waitForReason(progress: Progress): GivenUp["reason"] | undefined {
    const { cluster } = this;
    const from = this.mark();
    // A read sets timers of its own, so idleness is judged before it.
    let isIdle = false;
    while (cluster.stop === undefined && !progress.isDone()) {
      const reason = isIdle ? "idle" : this.reasonToEnd(progress.longestJobUs(), from);
      if (reason !== undefined) return reason;
      cluster.linger(Math.max(minStepUs, Math.floor((cluster.nowUs - from.us) * progress.stepShare)));
      isIdle = cluster.nextEventUs === Number.POSITIVE_INFINITY && this.context.isRealTime !== true;
    }
    return undefined;
  }

  /** `from`: when this wait began. */
  private reasonToEnd(longestJobUs: number | undefined, from: Mark): GivenUp["reason"] | undefined {
    const { cluster, healed } = this;
    const { settleUs, isRealTime, mayEndEarly, measuresWork } = this.context;
    const waitedUs = cluster.nowUs - healed.us;
    if (isRealTime === true) return cluster.nowUs - from.us < settleUs ? undefined : "real-time";
    if (waitedUs < settleUs) return undefined;
    if (waitedUs >= longestUs) return "overdue";
    if (cluster.events - healed.events < cheapEvents) return undefined;
    if (measuresWork === true && longestJobUs === undefined)
      return this.expectedEvents(from.us, cluster.events - from.events) > maxEventsOfJob ? "too-costly" : undefined;
    const spareUs = waitedUs - settleUs - 2 * (longestJobUs ?? 0);
    // A run of shrinking repeats a loss, and its result is checked in full.
    if (mayEndEarly === true && spareUs >= 0) return "overdue";

    this.slowed ??= this.mark();
    // A process that has started since the last step gets it too.
    this.context.slowPolls(true);
    const events = cluster.events - this.slowed.events;
    if (spareUs < longWaitUs) return events > maxEvents ? "budget" : undefined;
    return events > maxEvents || (events > usualEvents && !this.canReachTimer(this.slowed)) ? "overdue" : undefined;
  }

  /** Whether the events last until a timer fires that is pending since the faults, such as that of a daily sweep. */
  private canReachTimer(from: Mark): boolean {
    const { cluster, context } = this;
    const reachUs = from.us + ((cluster.nowUs - from.us) * maxEvents) / (cluster.events - from.events);
    return context.pendingTimers().some(({ setAtUs, dueUs }) => setAtUs <= this.healed.us + context.settleUs && dueUs <= reachUs);
  }

  /** The events of this wait so far, or those until the timer fires that a job seems to wait for. */
  private expectedEvents(fromUs: number, events: number): number {
    const { nowUs } = this.cluster;
    const { dueUs = nowUs } = this.pendingTimer() ?? {};
    return nowUs === fromUs ? events : (events * (dueUs - fromUs)) / (nowUs - fromUs);
  }

  /** The timers of the start, and those of polls, have nothing to do with a job. */
  private pendingTimer(): PendingTimer | undefined {
    const firstSubmitUs = this.cluster.operations[0]?.invokedAtUs ?? 0;
    const halfwayUs = (this.healed.us + this.cluster.nowUs) / 2;
    const timers = this.context.pendingTimers().filter(({ setAtUs }) => firstSubmitUs <= setAtUs && setAtUs <= halfwayUs);
    return timers.sort((a, b) => a.dueUs - b.dueUs)[0];
  }
}

/** A duration in its largest whole unit but one: "90s", "15m", "72h". */
export function roughly(us: number): string {
  if (us >= 2 * 3_600_000_000) return `${Math.round(us / 3_600_000_000)}h`;
  const unitUs = [60_000_000, 1_000_000, 1_000].find((one) => us >= 2 * one) ?? 1;
  return formatUs(Math.round(us / unitUs) * unitUs);
}

/** Says how long a missing job was waited for. */
export function describeWait({ reason, waitedUs, events, timer }: GivenUp): string {
  if (reason === "idle") return "Nothing was left to happen: no server had a timer, and no message was under way.";
  const waited = `The run went on for ${roughly(waitedUs)} after the faults had ended.`;
  if (reason === "real-time") return `${waited} If the job may come even later, raise \`settle\`.`;
  if (reason === "budget") {
    const perSecond = Math.round((events * 1_000_000) / waitedUs);
    return `${waited} That is too short to tell a lost job from a late one, and the servers are too busy for a longer wait, with ${perSecond} events in a simulated second. For the test, shorten their leases, or let them poll less often.`;
  }
  if (timer === undefined) return waited;
  return `${waited} ${timer.node} still had a timer of ${roughly(timer.dueUs - timer.setAtUs)}; if the job waits for that, shorten it for the test.`;
}

/** `example` says how long one has taken. */
export function lateJob(example: string): Observation {
  const text = "a job was done only after `settle` had passed, as it may be behind a lease or a sleep";
  return { code: "late-job", text, example };
}
