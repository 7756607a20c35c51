/**
 * Directs an app's background work during an execution. Jobs are held while requests run, and afterwards run one at a time until none is
 * left, so that no outcome depends on the phase of a poller or the speed of a worker. A job overlaps something only where a plan says so.
 */

import type { BackgroundControl, IdleTimer, JobRun, PlannedJob } from "../../../check/checkers/background.ts";
import type { ScriptedRun } from "../../../check/checkers/reruns.ts";
import type { Call } from "../call.ts";
import { deadlinesIn } from "./deadlines.ts";

/** Timers up to this delay are pollers, which fire after every request. Longer ones fire where a plan names them. */
const maxPollMs = 10_000;
/** Some pollers take one row in each round, and some write in every round. */
const maxRounds = 5;
const lookEveryUs = 20_000;
const maxBusyUs = 20_000_000;
/** Long enough for the processes to finish starting, and for a queue library to poll once. */
const warmUpUs = 3_000_000;
/** After the clocks have jumped, a queue library needs this long to notice that a delayed job is due. */
const noticeUs = 11_000_000;
/** Requests begin this long before a deadline, and it passes when the job starts. */
const leadMs = 1_000;
const hourMs = 3_600_000;

export const withoutLine = (name: string): string => name.replace(/:\d+$/, "");

/** Whether a job or a timer of this name is the one that the plan means. */
export function isJobOf({ f, job }: Call, name: string): boolean {
  return job!.anyLine === true ? withoutLine(name) === withoutLine(f) : name === f;
}

export class BackgroundDirector {
  readonly control: BackgroundControl;
  private readonly run: ScriptedRun;
  private deadlineMs = 0;
  private isReversed = false;

  constructor(run: ScriptedRun, control: BackgroundControl) {
    this.run = run;
    this.control = control;
  }

  /** Fires the pollers and the intervals of libraries once, which shows those that use a database or call the project's code. */
  warmUp(): void {
    this.control.setMode("serial");
    this.run.wait(warmUpUs);
    this.fireAll(({ kind, delayMs }) => kind === "interval" || (kind === "project" && delayMs <= maxPollMs));
  }

  /** Gives the slow timers the same phase in every execution. `jobs`: those that it plans. */
  begin(jobs: readonly Call[], variation: number): void {
    // Another worker then gets the work, which shows the columns that only record who did it.
    this.isReversed = variation % 2 === 1;
    for (const timer of this.control.timers())
      if (timer.kind === "project" && timer.delayMs > maxPollMs) timer.reschedule(timer.delayMs);
    this.repeat(jobs.filter(({ job }) => job!.source === "cron"));
    this.control.reset();
  }

  /** Runs the waiting jobs and the pollers, until a round changes nothing. */
  drain(): void {
    this.control.setMode("serial");
    this.runWaiting();
    for (let round = 0, commits = -1; round < maxRounds && commits !== this.control.commits; round++) {
      ({ commits } = this.control);
      this.fireAll(({ makesSteps, delayMs }) => makesSteps && delayMs <= maxPollMs);
    }
  }

  /** Sets the clocks ahead as the jobs of a group say, and waits until each is ready to start. `isEnqueued`: its request has been sent. */
  prepare(jobs: readonly Call[], isEnqueued: (job: Call) => boolean): void {
    const { control } = this;
    control.startJob = (id, op) => this.start(id, op as Call);
    const advance = jobs.find(({ job }) => job!.advance !== undefined)?.job?.advance;
    this.deadlineMs = advance === undefined ? 0 : this.timeAfter(advance);
    this.advanceTo(this.deadlineMs - (jobs.every(({ job }) => job!.source === "timer") ? leadMs : 0));
    for (const call of jobs) {
      const isReady = (): boolean => control.waiting().some(({ name }) => isJobOf(call, name));
      if (call.job!.source === "cron") this.fireCron(isReady);
      if (call.job!.source !== "queue" || !isEnqueued(call)) continue;
      if (call.pending === undefined && !isReady()) {
        // No request enqueues it, so a periodic job may.
        for (const timer of control.timers())
          if (timer.kind === "project" && !jobs.some((job) => isJobOf(job, timer.name))) timer.reschedule(0);
        this.fireCron(() => control.waiting().length > 0);
      }
      for (let waitedUs = 0; waitedUs < noticeUs; waitedUs += 1_000_000) {
        this.pollQueues();
        if (isReady()) break;
        // An earlier job may occupy the worker, or be the one that enqueues this one.
        const other = control.waiting().find(({ name }) => !jobs.some((job) => isJobOf(job, name)));
        if (other === undefined) this.run.wait(1_000_000);
        else control.release(other);
      }
    }
  }

  /** Lets the deadline pass that `prepare` has stopped short of. */
  passDeadline(): void {
    if (this.deadlineMs > 0) this.advanceTo(this.deadlineMs);
  }

  /** Starts a job as the operation `id` of the current schedule. Returns its node; undefined if there is no such job now. */
  private start(id: string, call: Call): string | undefined {
    const { control } = this;
    const { source, node } = call.job!;
    this.passDeadline();
    if (source === "queue" && !control.waiting().some(({ name }) => isJobOf(call, name))) this.pollQueues();
    const candidates: readonly (JobRun | IdleTimer)[] = source === "timer" ? control.timers() : control.waiting();
    const matching = candidates.filter((one) => isJobOf(call, one.name) && (node === undefined || one.node === node));
    const found = matching.find(({ name }) => name === call.f) ?? matching[0];
    if (found !== undefined) control.adopt(id, found);
    return found?.node;
  }

  /** Runs the periodic ones among these jobs once more, since a round may rightly leave a row to the next. */
  repeat(jobs: readonly Call[]): void {
    for (const call of new Map(jobs.map((job) => [job.f, job])).values()) {
      const { source } = call.job!;
      if (source !== "timer" && source !== "cron") continue;
      const before = this.control.runs.length;
      if (source === "timer") this.fireAll(({ name }) => isJobOf(call, name));
      if (source === "cron") this.fireCron(() => this.control.runs.slice(before).some(({ name }) => isJobOf(call, name)));
      this.drain();
    }
  }

  /** Runs the project's timers, and whatever has become due in a queue. */
  wakeAll(hasQueue: boolean): void {
    this.fireAll(({ kind }) => kind === "project");
    if (hasQueue) this.run.wait(noticeUs);
    this.drain();
  }

  /** Sets the clocks to each time at which a cron library may have work, and fires its timers, until `isDone`. */
  fireCron(isDone: () => boolean): void {
    const { control } = this;
    const ofKind = (wanted: IdleTimer["kind"]): IdleTimer[] => control.timers().filter(({ kind }) => kind === wanted);
    const fireAt = (timeMs: number, timers: readonly IdleTimer[]): void => {
      this.advanceTo(timeMs);
      for (const timer of timers) timer.reschedule(0);
      this.awaitIdle();
    };
    // A library may skip a run that is overdue, and only set its next timer.
    const overdue = ofKind("cron").filter(({ dueAtMs }) => dueAtMs < control.clockMs);
    if (overdue.length > 0 && !isDone()) fireAt(0, overdue);
    const timers = ofKind("cron");
    const secondOf = ({ dueAtMs }: IdleTimer): number => Math.round(dueAtMs / 1_000);
    for (const second of [...new Set(timers.map(secondOf))].sort((a, b) => a - b)) {
      const due = timers.filter((timer) => secondOf(timer) === second);
      if (!isDone()) fireAt(second * 1_000 + 1, due);
    }
    for (let hours = 0; hours < 24 && !isDone() && ofKind("tick").length > 0; hours++)
      fireAt((Math.floor(control.clockMs / hourMs) + 1) * hourMs + 1, ofKind("tick"));
  }

  private timeAfter(advance: NonNullable<PlannedJob["advance"]>): number {
    if ("seconds" in advance) return this.control.clockMs + advance.seconds * 1_000;
    const deadline = deadlinesIn(this.run.instruments!.snapshot()).find(
      ({ table, column }) => table === advance.table && column === advance.column,
    );
    // A column in whole seconds has passed only in the next second.
    return deadline === undefined ? 0 : deadline.atMs + (deadline.atMs % 1_000 === 0 ? 1_000 : 10);
  }

  /** Sets the clocks ahead to a time in ms since 1970, unless it has passed. */
  advanceTo(timeMs: number): void {
    const byMs = Math.ceil(timeMs - this.control.clockMs);
    if (!(byMs > 0)) return;
    this.run.jumpClocks(byMs * 1_000);
    this.control.advancedMs += byMs;
  }

  private pollQueues(): void {
    this.awaitIdle();
    for (const timer of this.control.timers().filter(({ kind }) => kind === "poll")) {
      timer.reschedule(0);
      this.awaitIdle();
    }
  }

  /** In the order of their names and nodes, which unlike the order of their due times is the same in every execution. */
  private fireAll(isWanted: (timer: IdleTimer) => boolean): void {
    const compare = (a: string, b: string): number => Number(a > b) - Number(a < b);
    const timers = this.control.timers().filter(isWanted);
    for (const timer of timers.sort((a, b) => compare(a.name, b.name) || compare(a.node, b.node) * (this.isReversed ? -1 : 1))) {
      timer.reschedule(0);
      this.runWaiting();
    }
  }

  private runWaiting(): void {
    for (const untilUs = this.run.nowUs + maxBusyUs; this.run.nowUs < untilUs;) {
      this.awaitIdle();
      const [next] = this.control.waiting();
      if (next === undefined) return;
      this.control.release(next);
    }
  }

  /** Waits for the work that is running. Jobs that are held stay held. */
  awaitIdle(): void {
    const { run } = this;
    const fromUs = run.nowUs;
    while (run.nowUs < fromUs + (this.control.isBusy ? maxBusyUs : lookEveryUs)) run.wait(lookEveryUs);
  }
}
