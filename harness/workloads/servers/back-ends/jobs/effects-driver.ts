/**
 * The driver of `jobs` with `effects`. It collects the effects, and ends a run by them:
 *
 *     wait for the jobs of the plan, final submits, wait for all jobs, watch for late repeats
 *
 * With the ending `requests-first`, the first wait is left out. The watch lasts for `settle`, or only briefly if the plan says so.
 * While that takes few events, it then goes on until a common lease would have expired, and for a day if it takes almost none. If the plan
 * allows it, it goes on for days instead, in rounds that grow.
 */

import type { Settled } from "../../../../check/checkers/recording.ts";
import { isFinalRequest } from "../../../../check/final-requests.ts";
import type { JobEffect } from "../../../../check/servers/jobs.ts";
import type { Observation } from "../../../../observations/observation.ts";
import type { Cluster } from "../../../../sim/index.ts";
import type { DriverContext, RunDriver, SettlePhase } from "../../../run-driver.ts";
import { describeUnnamed, type EffectSettings, nounOf, wrongEffectsOf } from "./effects-checker.ts";
import { LateJobs, lateJob, roughly } from "./late-jobs.ts";
import { isAccepted, type Job, jobIn, jobsOf, missingEffectOf } from "./ledger.ts";
import { dayUs, lingerInRounds, minuteUs, secondUs } from "./rounds.ts";

const shortWatchUs = 2_000_000;
const watchStepUs = 1_000_000;
/** Any watch may take so many events. They suffice to close idle connections, and to reach a retry's timer if nothing polls. */
const freeEvents = 50;
/** A long watch goes on if it will reach its end within so many events. */
const longWatchEvents = 3_000;
/** Many queues take a job back after this time, such as pg-boss by default. */
const commonLeaseUs = 15 * minuteUs;
/** How much longer than `settle` a watch lasts within its free events. */
const freeWatchUs = dayUs;
/** It covers a retry on the next day. */
const daysOfWatchUs = 2 * dayUs;

const doneAtUsOf = ({ effects }: Job): number => effects.at(-1)!.atUs;
const tookUsOf = (job: Job): number => doneAtUsOf(job) - job.submit!.invokedAtUs;
const largest = (values: readonly number[]): number | undefined =>
  values.length === 0 ? undefined : values.reduce((a, b) => Math.max(a, b));

export class EffectsDriver implements Partial<RunDriver> {
  private readonly settings: EffectSettings;
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly effects: JobEffect[] = [];
  private late: LateJobs | undefined;
  private settledAtUs: number | undefined;

  constructor(settings: EffectSettings, cluster: Cluster, context: DriverContext) {
    this.settings = settings;
    this.cluster = cluster;
    this.context = context;
    cluster.observeFacts((name, data) => {
      if (settings.effects.includes(name)) this.effects.push({ name, job: jobIn(data, settings.field), atUs: cluster.nowUs });
    });
  }

  settle(phase: SettlePhase): Settled {
    const { cluster, context } = this;
    const healedUs = cluster.nowUs;
    const late = new LateJobs(cluster, context);
    this.late = late;
    const progress = {
      isDone: () => this.isDecided() || this.jobs().every((job) => !isAccepted(job) || this.isDone(job)),
      longestJobUs: () => largest(this.doneJobs().map(tookUsOf)),
      stepShare: 1 / 16,
    };
    if (context.choices().ending === "quiet-first") late.wait(progress);
    if (this.isOver()) return { waitingClients: [] };
    const settled = phase.sendFinalRequests();
    if (settled.waitingClients.length > 0) return settled;
    late.wait(progress);
    this.watch();
    if (!this.isOver()) this.settledAtUs = cluster.nowUs;
    return { ...settled, observations: [...(settled.observations ?? []), ...this.lateJobs(healedUs)] };
  }

  record(): ReturnType<RunDriver["record"]> {
    const doneAtUs = largest(this.plannedJobs().map(doneAtUsOf));
    const givenUp = this.late?.givenUp;
    const effects = this.effects.filter(({ atUs }) => atUs <= (givenUp?.release?.atUs ?? atUs));
    return { jobWork: { effects, doneAtUs, settledAtUs: this.settledAtUs, givenUp } };
  }

  private watch(): void {
    const { cluster, context } = this;
    const { settleUs } = context;
    const isShort = context.choices().watch === "short";
    const forUs = isShort ? Math.min(shortWatchUs, settleUs) : settleUs;
    const [fromUs, fromEvents, endUs] = [cluster.nowUs, cluster.events, cluster.nowUs + forUs];
    while (cluster.nowUs < endUs && !this.isOver())
      cluster.linger(Math.min(endUs - cluster.nowUs, Math.max(watchStepUs, Math.floor(forUs / 64))));
    // In the dry run, a rare chore of the app would become a step.
    if (context.isRealTime === true || context.measuresWork === true) return;
    if (isShort) this.watchWhileCheap(fromUs, fromEvents, 0);
    else if (context.choices().watch === "days") this.watchForDays();
    else this.watchWhileCheap(cluster.nowUs, cluster.events, longWatchEvents);
  }

  /** A round is short beside the time so far, so that stored deadlines keep their order unless they are close. */
  private watchForDays(): void {
    const { cluster, context } = this;
    const [fromUs, fromEvents] = [cluster.nowUs, cluster.events];
    while (cluster.nowUs - fromUs < daysOfWatchUs && cluster.events - fromEvents < longWatchEvents && !this.isOver()) {
      if (cluster.nextEventUs > fromUs + daysOfWatchUs) return;
      const roundUs = Math.max(watchStepUs, Math.floor((cluster.nowUs - fromUs + context.settleUs) / 4));
      context.holdPolls(roundUs);
      cluster.linger(roundUs);
      context.holdPolls(undefined);
    }
  }

  /** `allowedEvents`: how many a watch for a common lease may take. */
  private watchWhileCheap(fromUs: number, fromEvents: number, allowedEvents: number): void {
    const { cluster } = this;
    const endUs = fromUs + this.context.settleUs + freeWatchUs;
    while (cluster.nextEventUs <= endUs && cluster.nowUs < endUs && !this.isOver()) {
      const [watchedUs, events] = [cluster.nowUs - fromUs, cluster.events - fromEvents];
      if (events > freeEvents && (watchedUs >= commonLeaseUs || events * commonLeaseUs > allowedEvents * watchedUs)) return;
      const stepUs = Math.max(watchStepUs, Math.floor(watchedUs / 16));
      if (allowedEvents === 0) cluster.linger(stepUs);
      else lingerInRounds(cluster, this.context, stepUs, secondUs);
    }
  }

  private lateJobs(healedUs: number): Observation[] {
    const job = this.plannedJobs().find((one) => doneAtUsOf(one) > healedUs + this.context.settleUs);
    return job === undefined ? [] : [lateJob(`${nounOf(this.settings.field)} ${job.id} took ${roughly(tookUsOf(job))}`)];
  }

  private jobs(): Job[] {
    return jobsOf(this.context.history(), this.effects);
  }

  private isDone(job: Job): boolean {
    return missingEffectOf(job, this.settings.effects) === undefined;
  }

  private doneJobs(): Job[] {
    return this.jobs().filter((job) => job.submit !== undefined && this.isDone(job));
  }

  /** Those of the plan that are done. */
  private plannedJobs(): Job[] {
    return this.doneJobs().filter(({ submit }) => !isFinalRequest(submit!));
  }

  /** Whether no further effect can change the result. */
  private isDecided(): boolean {
    const jobs = this.jobs();
    const isWrong = jobs.some((job) => wrongEffectsOf(job, this.settings.effects).length > 0);
    return isWrong || describeUnnamed(jobs, this.effects, this.settings) !== undefined;
  }

  private isOver(): boolean {
    return this.cluster.stop !== undefined || this.late?.givenUp !== undefined || this.isDecided();
  }
}
