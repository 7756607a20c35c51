/** Records which jobs run during an execution and what causes them, and looks for those that need time to pass. */

import type { JobRun, PlannedJob } from "../../../check/checkers/background.ts";
import type { Activity, Instruments } from "../../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { BackgroundDirector } from "./background.ts";
import { deadlinesIn } from "./deadlines.ts";

export interface ObservedJob extends Omit<JobRun, "id">, Pick<PlannedJob, "advance"> {
  readonly activity: Activity;
  /** The operation whose request it followed. Undefined if it ran only when its timer was fired, or the clocks were set ahead. */
  readonly after?: string;
}

/** "timers": the project's timers and delayed jobs, at each deadline. "cron": cron jobs too. "idle": each timer and cron job once. */
export type Survey = "idle" | "timers" | "cron";

/** For deadlines that a query computes from the age of a row: a little more than an hour, a day, a week and a month. */
const agesInSeconds = [3_900, 90_000, 8 * 86_400, 32 * 86_400];
const maxDeadlines = 4;

export class JobLog {
  readonly all: ObservedJob[];
  /** The tables of queue libraries, as a survey has found them. */
  queues: string[] = [];
  private readonly director: BackgroundDirector;
  private readonly instruments: Instruments;
  private taken = 0;

  /** `earlier`: the jobs of a set-up that was restored instead of sent. */
  constructor(director: BackgroundDirector, instruments: Instruments, earlier: readonly ObservedJob[]) {
    this.director = director;
    this.instruments = instruments;
    this.all = [...earlier];
  }

  /** Adds the jobs that have run since the last call. */
  collect(cause: Pick<ObservedJob, "after" | "advance"> = {}): void {
    const { runs } = this.director.control;
    for (const { id, name, node, source, intervalMs } of runs.slice(this.taken))
      this.all.push({ name, node, source, intervalMs, activity: this.instruments.activityOf(id), ...cause });
    this.taken = runs.length;
  }

  /** Adds those, and what the request itself did after its response. */
  collectAfter({ id, input }: RecordedOperation): void {
    const activity = this.instruments.activityOf(id);
    const steps = activity.steps.slice(activity.stepsBeforeResponse ?? activity.steps.length);
    const after = input.f;
    if (steps.length > 0)
      this.all.push({
        name: `AFTER ${after}`,
        node: String(input["host"]),
        source: "response",
        activity: { ...activity, steps },
        after,
      });
    this.collect({ after });
  }

  /** Sets the clocks to ever later times, and runs what is due at each. */
  survey(survey: Survey): void {
    const { director } = this;
    const { control } = director;
    // An idle queue library shows itself only every few seconds.
    if (survey === "idle") director.wakeAll(true);
    const snapshot = this.instruments.snapshot();
    this.queues = Object.keys(snapshot.omitted).filter((table) => control.isQueue(table));
    const stops = [
      ...deadlinesIn(snapshot)
        .slice(0, maxDeadlines)
        .map(({ atMs, ...advance }) => ({ atMs: atMs + 1_000, advance })),
      ...agesInSeconds.map((seconds) => ({ atMs: snapshot.clockMs + seconds * 1_000, advance: { seconds } })),
    ].sort((a, b) => a.atMs - b.atMs);
    for (const { atMs, ...cause } of [{ atMs: 0 }, ...(survey === "idle" ? [] : stops)]) {
      director.advanceTo(atMs);
      if (survey === "timers") director.wakeAll(this.queues.length > 0);
      this.collect(cause);
      const collectCron = (): boolean => {
        this.collect({ advance: { seconds: Math.ceil((control.clockMs - snapshot.clockMs) / 1_000) } });
        return false;
      };
      if (survey === "timers") continue;
      director.fireCron(collectCron);
      director.drain();
      collectCron();
    }
  }
}
