/**
 * Waits for jobs that are not done yet, so that one which is merely late is not called lost.
 *
 * The problem: after a kill, a job may wait for a lease of several hours, and a workflow may sleep for days. No single timeout fits,
 * and virtual time is free only while nothing happens. So the wait is bounded by events, and ends in one of these ways:
 * - The jobs are done.
 * - *idle*: no event is left, so they never will be.
 * - *overdue*: something polls, a long lease would have expired, and another job has needed less than half of the further time. Or a year has passed.
 *   A timer that is pending since the faults, such as that of a daily sweep, counts as a lease if the events suffice to reach it.
 * - *budget*: something polls, and the events are used up. There are more of them until a common lease would have expired.
 * - *too-costly*: in the dry run, no job is done, or will be, within the events that one may take. They may all sleep, so none is called lost.
 *
 * Example: a queue polls every 5 s, and its jobs take 2 s. One that is missing is given up 5 hours and 4 seconds after `settle`, unless the events run out.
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
/** It outlasts the longest default lease that we know of, which is Graphile Worker's four hours. */
const leaseUs = 5 * 3_600_000_000;
/** Many queues take a job back after this time, such as pg-boss by default. */
export const commonLeaseUs = 15 * 60_000_000;
/** A job that the dry run has finished must fit, even after a restart. */
const maxEventsOfWait = 2 * maxEventsOfJob;
/** So many last for a common lease at 200 events per second. */
const maxEventsOfCommonLease = 10 * maxEventsOfJob;
const longestUs = 400 * 86_400_000_000;
const minStepUs = 100_000;

export interface Progress {
  /** Whether no job is missing any more. It may run the cluster. */
  isDone(): boolean;
  /** The longest time from a submit until its job was done, in µs. Undefined while none is. */
  longestJobUs(): number | undefined;
  /** Each step of the wait is this share of the time so far. */
  readonly stepShare: number;
  /** Whether further jobs will be submitted, which may show how long a job takes. The wait then ends without a result if none has yet. */
  readonly hasLaterJobs?: boolean;
}

export class LateJobs {
  givenUp: GivenUp | undefined;
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly healedUs: number;
  private readonly healedEvents: number;
  /** The longest time after the heal for which a lease or a timer may hold a job back. */
  private heldUs = leaseUs;

  /** Create it at the heal. */
  constructor(cluster: Cluster, context: DriverContext) {
    this.cluster = cluster;
    this.context = context;
    this.healedUs = cluster.nowUs;
    this.healedEvents = cluster.events;
  }

  /** Runs the cluster until the jobs are done or given up. */
  wait(progress: Progress): void {
    const { cluster } = this;
    const [fromUs, fromEvents] = [cluster.nowUs, cluster.events];
    // A read sets timers of its own, so idleness is judged before it.
    let isIdle = false;
    while (cluster.stop === undefined && !progress.isDone()) {
      const longestJobUs = progress.longestJobUs();
      const reason = isIdle
        ? "idle"
        : this.reasonToEnd(longestJobUs ?? (progress.hasLaterJobs === true ? 0 : undefined), fromUs, fromEvents);
      // While no job is done, they may all sleep. But a run of shrinking repeats a loss, and its result is checked in full.
      const mayAllSleep = progress.hasLaterJobs === true || this.context.mayEndEarly !== true;
      if (reason === "overdue" && longestJobUs === undefined && mayAllSleep) return;
      if (reason !== undefined) {
        const [waitedUs, events] = [cluster.nowUs - this.healedUs, cluster.events - this.healedEvents];
        this.givenUp = { reason, waitedUs, events, timer: this.pendingTimer() };
        return;
      }
      cluster.linger(Math.max(minStepUs, Math.floor((cluster.nowUs - fromUs) * progress.stepShare)));
      isIdle = cluster.nextEventUs === Number.POSITIVE_INFINITY && this.context.isRealTime !== true;
    }
  }

  /** `fromUs` and `fromEvents`: when this wait began. */
  private reasonToEnd(longestJobUs: number | undefined, fromUs: number, fromEvents: number): GivenUp["reason"] | undefined {
    const { cluster } = this;
    const { settleUs, isRealTime, mayEndEarly, measuresWork } = this.context;
    const [waitedUs, events] = [cluster.nowUs - this.healedUs, cluster.events - fromEvents];
    if (isRealTime === true) return cluster.nowUs - fromUs < settleUs ? undefined : "budget";
    if (waitedUs < settleUs) return undefined;
    if (waitedUs >= longestUs) return "overdue";
    if (cluster.events - this.healedEvents < cheapEvents) return undefined;
    this.heldUs = Math.max(this.heldUs, ...this.reachableTimersUs(fromUs, events));
    const allowedUs = settleUs + (mayEndEarly === true ? 0 : this.heldUs) + 2 * (longestJobUs ?? 0);
    if (measuresWork === true && !longestJobUs)
      return this.expectedEvents(fromUs, events) > maxEventsOfJob ? "too-costly" : undefined;
    if (waitedUs >= allowedUs && (longestJobUs !== undefined || mayEndEarly === true)) return "overdue";
    return events > (waitedUs < settleUs + commonLeaseUs ? maxEventsOfCommonLease : maxEventsOfWait) ? "budget" : undefined;
  }

  /** How long after the heal those timers fire that were set before `settle` had passed, and that this wait can afford. */
  private reachableTimersUs(fromUs: number, events: number): number[] {
    const reachUs = fromUs + ((this.cluster.nowUs - fromUs) * maxEventsOfWait) / Math.max(1, events);
    const timers = this.context.pendingTimers().filter(({ setAtUs }) => setAtUs <= this.healedUs + this.context.settleUs);
    return timers.flatMap(({ dueUs }) => (dueUs <= reachUs ? dueUs - this.healedUs : []));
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
    const halfwayUs = (this.healedUs + this.cluster.nowUs) / 2;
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

/** A sentence on how long a lost job was waited for. */
export function describeWait({ reason, waitedUs, timer }: GivenUp): string {
  if (reason === "idle") return "Nothing was left to happen: no server had a timer, and no message was under way.";
  const waited = `The run went on for ${roughly(waitedUs)} after the faults had ended.`;
  if (timer === undefined) return `${waited} If the job may come even later, raise \`settle\`.`;
  return `${waited} ${timer.node} still had a timer of ${roughly(timer.dueUs - timer.setAtUs)}; if the job waits for that, raise \`settle\`.`;
}

/** `example` says how long one has taken. */
export function lateJob(example: string): Observation {
  const text = "a job was done only after `settle` had passed, as it may be behind a lease or a sleep";
  return { code: "late-job", text, example };
}
