/**
 * Waits for jobs that are not done yet, so that one which is merely late is not called lost.
 *
 * The problem: after a kill, a job may wait for a lease of several hours, and a workflow may sleep for days. No single timeout fits,
 * and virtual time is free only while nothing happens. Nothing but waiting tells a lost job from one behind a stored deadline. So the wait is
 * bounded by events, and polls run only once in a *round* (rounds.ts) to make the events last. That distorts a program, so the wait has stages:
 * 1. Full speed, for `settle`, and while that is cheap.
 * 2. Rounds of a second, for an hour, or half an hour if that is costly. Then full speed again, because a job may need a fast heartbeat, or count its polls.
 * 3. One round of minutes. It lets a lease expire that a stuck worker renews forever. Later rounds would do that too, and hide the bug, so
 *    a job that only this round *releases* counts as not done.
 * 4. Rounds of a minute for a day, if that is cheap, and of 15 minutes and more for a month. Then full speed again.
 *
 * The wait ends in one of these ways:
 * - The jobs are done.
 * - *idle*: no event is left, so they never will be.
 * - *overdue*: the time or the events are used up after a long wait, which is one of `settle`, an hour, and twice the time of the slowest job.
 * - *budget*: the wait has ended before it was long. That shows nothing, so the run has no verdict.
 * - *too-costly*: in the dry run, no job is done, or will be, within the events that one may take. They may all sleep, so none is called lost.
 * - *real-time*: real processes have had `settle`.
 *
 * Example: a queue polls once a second. A job behind a lease of 15 minutes is done after 900 polls, and one behind a lease of a day after
 * 4,200. One that is lost is given up after 32 days and 4,500 polls.
 */

import type { GivenUp, PendingTimer } from "../../../../check/servers/jobs.ts";
import type { Observation } from "../../../../observations/observation.ts";
import type { Cluster } from "../../../../sim/index.ts";
import { formatUs } from "../../../../text/units.ts";
import type { DriverContext } from "../../../run-driver.ts";
import { dayUs, hourUs, lingerInRounds, minuteUs, secondUs } from "./rounds.ts";

/** A job that needs more events than this is too costly to test. An event of a queue that polls its database takes about a millisecond. */
export const maxEventsOfJob = 20_000;
/** Until so many have passed, a wait is cheap, however long it lasts. */
const cheapEvents = 3_000;
/** A shorter wait does not show that a job is lost, because leases and backoffs of that length are common. */
const longWaitUs = hourUs;
/** A job that the dry run has finished must fit, even after a restart. */
const usualEvents = 2 * maxEventsOfJob;
/** A wait may take so many while it is still short, or to reach a timer. */
const maxEvents = 10 * maxEventsOfJob;
/** For one period at full speed. */
const maxFullSpeedEvents = 80_000;
/** If the first half hour of the second stage takes more, the stage ends there. */
const eventsOfHalfHour = 12_000;
const longestUs = 400 * dayUs;
const minStepUs = 100_000;
/** The third stage begins this long after a multiple of half an hour, so that no lease of a round length ends in it. */
const offRoundTimeUs = 6 * minuteUs;
const halfHourUs = hourUs / 2;
/** The round of the third stage, unless `settle` is longer. */
const releaseUs = 5 * minuteUs;
/** The rounds of the fourth stage. They meet the usual times of daily, weekly and monthly schedules. */
const longRounds = [
  { untilUs: dayUs + 2 * hourUs, roundUs: 15 * minuteUs },
  { untilUs: 8 * dayUs, roundUs: hourUs },
  { untilUs: 32 * dayUs, roundUs: dayUs },
] as const;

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

/** What a stage does. It goes on until `untilUs`, or until `ends` says so. */
interface Stage {
  readonly untilUs: number;
  readonly ends?: () => boolean;
  /** Undefined for full speed. */
  readonly roundUs?: number;
}

export class LateJobs {
  givenUp: GivenUp | undefined;
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly healed: Mark;

  /** Create it at the heal. */
  constructor(cluster: Cluster, context: DriverContext) {
    this.cluster = cluster;
    this.context = context;
    this.healed = markOf(cluster);
  }

  /** Runs the cluster until the jobs are done or given up. */
  wait(progress: Progress): void {
    this.givenUp = new Wait(this.cluster, this.context, this.healed, progress).run();
  }
}

const markOf = ({ nowUs, events }: Cluster): Mark => ({ us: nowUs, events });

/** One wait. Once the jobs are done or nothing is left to happen, its remaining stages do nothing. */
class Wait {
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly healed: Mark;
  private readonly progress: Progress;
  private readonly from: Mark;
  /** "done" includes a run that was stopped. */
  private state: "waiting" | "done" | "idle" = "waiting";
  private hasPolls = false;

  constructor(cluster: Cluster, context: DriverContext, healed: Mark, progress: Progress) {
    this.cluster = cluster;
    this.context = context;
    this.healed = healed;
    this.progress = progress;
    this.from = markOf(cluster);
  }

  /** Undefined if the jobs are done, or the run was stopped. */
  run(): GivenUp | undefined {
    const { cluster, context, healed } = this;
    this.look(false);
    if (context.isRealTime === true) {
      this.pass({ untilUs: this.from.us + context.settleUs });
      return this.giveUp("real-time");
    }
    this.pass({ untilUs: healed.us + context.settleUs });
    this.pass({ untilUs: healed.us + longestUs, ends: () => this.eventsSince(healed) >= cheapEvents });
    const isUnmeasured = (): boolean => context.measuresWork === true && this.progress.longestJobUs() === undefined;
    this.pass({ untilUs: healed.us + longestUs, ends: () => !isUnmeasured() || this.expectedEvents() > maxEventsOfJob });
    if (cluster.nowUs >= healed.us + longestUs) return this.giveUp("overdue");
    if (isUnmeasured()) return this.giveUp("too-costly");
    if (context.mayEndEarly !== true) return this.runSlowed();
    // A run of shrinking repeats a loss, and its result is checked in full.
    this.pass({ untilUs: healed.us + this.graceUs(), roundUs: secondUs });
    return this.giveUp("overdue");
  }

  private runSlowed(): GivenUp | undefined {
    const { cluster, context, healed } = this;
    const slowed = markOf(cluster);
    this.passInSeconds(slowed);
    if (this.eventsSince(slowed) > maxEvents) return this.giveUpByTime();
    const release = this.tryRelease();
    if (release !== undefined) return release;
    this.passInMinutes();
    const held = markOf(cluster);
    const isSpent = (): boolean =>
      this.eventsSince(slowed) > maxEvents ||
      (this.isLong() && this.eventsSince(held) > usualEvents && !this.canReachTimer(held));
    for (const { untilUs, roundUs } of longRounds)
      this.pass({ untilUs: healed.us + this.graceUs() + untilUs, roundUs, ends: isSpent });
    if (this.hasPolls) this.passAtFullSpeed(context.settleUs + 2 * this.longestJobUs());
    return this.giveUpByTime();
  }

  /** The second stage. */
  private passInSeconds(slowed: Mark): void {
    const { cluster, context } = this;
    const toNextHalfHour = (): void => {
      const baseUs = this.from.us + 2 * this.longestJobUs() + offRoundTimeUs;
      const untilUs = baseUs + Math.max(1, Math.ceil((cluster.nowUs + 1 - baseUs) / halfHourUs)) * halfHourUs;
      this.pass({ untilUs, roundUs: secondUs, ends: () => this.eventsSince(slowed) > maxEvents });
    };
    toNextHalfHour();
    if (!this.isLong() && this.eventsSince(slowed) < eventsOfHalfHour) toNextHalfHour();
    if (!this.hasPolls || this.eventsSince(slowed) > maxEvents) return;
    const [slowRate, fast] = [this.rateSince(slowed), markOf(cluster)];
    this.passAtFullSpeed(context.settleUs);
    // If most polls were left out, so was a chore that is due at every 10,000th.
    const fastRate = this.rateSince(fast);
    if (fastRate >= 2 * slowRate && fastRate * halfHourUs <= maxFullSpeedEvents) this.passAtFullSpeed(halfHourUs);
  }

  /** Meets a daily schedule at any minute, such as 03:17, unless the first rounds show that a day of them is too costly. */
  private passInMinutes(): void {
    const from = markOf(this.cluster);
    const isCostly = (): boolean =>
      this.cluster.nowUs - from.us >= 10 * minuteUs && this.rateSince(from) * dayUs > maxEventsOfJob;
    this.pass({ untilUs: from.us + dayUs + minuteUs, roundUs: minuteUs, ends: isCostly });
  }

  /** The third stage. Undefined unless it has released the jobs. */
  private tryRelease(): GivenUp | undefined {
    const { cluster, context } = this;
    const before = this.giveUpByTime();
    if (before === undefined || this.state !== "waiting" || !this.hasPolls) return undefined;
    const release = { atUs: cluster.nowUs, heldUs: Math.max(releaseUs, context.settleUs) };
    context.holdPolls(release.heldUs);
    cluster.linger(release.heldUs);
    context.holdPolls(undefined);
    this.passAtFullSpeed(context.settleUs);
    return this.giveUpByTime() === undefined && cluster.stop === undefined ? { ...before, release } : undefined;
  }

  private passAtFullSpeed(forUs: number): void {
    const from = markOf(this.cluster);
    this.pass({ untilUs: from.us + forUs, ends: () => this.eventsSince(from) > maxFullSpeedEvents });
  }

  private pass({ untilUs, ends, roundUs }: Stage): void {
    const { cluster, context } = this;
    const fromUs = cluster.nowUs;
    while (this.state === "waiting" && cluster.nowUs < untilUs && ends?.() !== true) {
      const shareUs = Math.floor((cluster.nowUs - this.from.us) * this.progress.stepShare);
      // A stage may be much busier than the one before it, so its own steps begin small.
      const stepUs = Math.min(untilUs - cluster.nowUs, Math.max(minStepUs, Math.min(shareUs, cluster.nowUs - fromUs)));
      if (roundUs === undefined) cluster.linger(stepUs);
      else if (lingerInRounds(cluster, context, stepUs, roundUs)) this.hasPolls = true;
      // A read sets timers of its own, so idleness is judged before it.
      this.look(cluster.nextEventUs === Number.POSITIVE_INFINITY && context.isRealTime !== true);
    }
  }

  private look(isIdle: boolean): void {
    if (this.cluster.stop !== undefined || this.progress.isDone()) this.state = "done";
    else if (isIdle) this.state = "idle";
  }

  /** `reason` applies if the jobs are still awaited. */
  private giveUp(reason: GivenUp["reason"]): GivenUp | undefined {
    const { cluster, healed, state } = this;
    if (state === "done") return undefined;
    const [waitedUs, events] = [cluster.nowUs - healed.us, this.eventsSince(healed)];
    return {
      reason: state === "idle" ? state : reason,
      waitedUs,
      events,
      timer: this.pendingTimer(),
      hasSlowedPolls: this.hasPolls,
    };
  }

  private giveUpByTime(): GivenUp | undefined {
    return this.giveUp(this.isLong() ? "overdue" : "budget");
  }

  private longestJobUs(): number {
    return this.progress.longestJobUs() ?? 0;
  }

  /** How long after the heal a job is not even late. */
  private graceUs(): number {
    return this.context.settleUs + 2 * this.longestJobUs();
  }

  private isLong(): boolean {
    return this.cluster.nowUs - this.healed.us >= this.graceUs() + longWaitUs;
  }

  private eventsSince({ events }: Mark): number {
    return this.cluster.events - events;
  }

  /** In events per µs. */
  private rateSince(mark: Mark): number {
    return this.eventsSince(mark) / (this.cluster.nowUs - mark.us);
  }

  /** Whether the events last until a timer fires that is pending since the faults, such as that of a daily sweep. */
  private canReachTimer(from: Mark): boolean {
    const { context } = this;
    const reachUs = from.us + maxEvents / this.rateSince(from);
    return context.pendingTimers().some(({ setAtUs, dueUs }) => setAtUs <= this.healed.us + context.settleUs && dueUs <= reachUs);
  }

  /** The events of this wait so far, or those until the timer fires that a job seems to wait for. */
  private expectedEvents(): number {
    const [fromUs, events, { nowUs }] = [this.from.us, this.eventsSince(this.from), this.cluster];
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

/** A duration in its largest whole unit but one: "90s", "15m", "72h", "32 days". */
export function roughly(us: number): string {
  if (us >= 4 * dayUs) return `${Math.round(us / dayUs)} days`;
  if (us >= 2 * 3_600_000_000) return `${Math.round(us / 3_600_000_000)}h`;
  const unitUs = [60_000_000, 1_000_000, 1_000].find((one) => us >= 2 * one) ?? 1;
  return formatUs(Math.round(us / unitUs) * unitUs);
}

/** Says how long a missing job was waited for. */
export function describeWait({ reason, waitedUs, events, timer, release, hasSlowedPolls }: GivenUp): string {
  if (reason === "idle") return "Nothing was left to happen: no server had a timer, and no message was under way.";
  const waited = `The run went on for ${roughly(waitedUs)} after the faults had ended.`;
  if (reason === "real-time") return `${waited} If the job may come even later, raise \`settle\`.`;
  if (release !== undefined) {
    const released = `${waited} The job went on only when the servers' polls were then held back for ${roughly(release.heldUs)}.`;
    if (reason === "overdue") return `${released} That happens if a worker is stuck, and keeps renewing its lease.`;
    return `${released} Either a stuck worker kept renewing its lease, or the job was due just then. To tell which, let the servers poll less often.`;
  }
  if (reason === "budget") {
    const perSecond = Math.round((events * 1_000_000) / waitedUs);
    return `${waited} That is too short to tell a lost job from a late one, and the servers are too busy for a longer wait, with ${perSecond} events in a simulated second. For the test, shorten their leases, or let them poll less often.`;
  }
  const slowed = hasSlowedPolls === true ? `${waited} The servers' polls were slowed for most of that time.` : waited;
  if (timer === undefined) return slowed;
  return `${slowed} ${timer.node} still had a timer of ${roughly(timer.dueUs - timer.setAtUs)}; if the job waits for that, shorten it for the test.`;
}

/** `example` says how long one has taken. */
export function lateJob(example: string): Observation {
  const text = "a job was done only after `settle` had passed, as it may be behind a lease or a sleep";
  return { code: "late-job", text, example };
}
