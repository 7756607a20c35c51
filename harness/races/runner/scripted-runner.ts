/**
 * Runs an experiment: a generator that asks for one execution after another. The lab starts the app as seldom as it can, so an experiment
 * need not know whether a course was executed after a start or after a rewind.
 */

import type { Reruns } from "../../check/checkers/reruns.ts";
import type { Settings } from "../settings.ts";
import { RunningApp } from "./running-app.ts";
import { type Execution, type ExecutionOptions, type RequestSequence, responseOf } from "./sequence.ts";

/** A course to execute, or a function that makes a run of its own. */
type Job = { readonly sequence: RequestSequence; readonly executionOptions: ExecutionOptions } | (() => Execution);

export type Experiment<Result> = Generator<Job, Result, Execution>;

export function* execute(sequence: RequestSequence, executionOptions: ExecutionOptions = {}): Experiment<Execution> {
  return yield { sequence, executionOptions };
}

/** A run keeps its history and its disks in memory, so the app is started again after this many events. */
const maxEventsPerStart = 300_000;
/** A try of a small app has about this many events. */
const eventsPerTry = 150;
/** On real processes this much work of the app counts as one try, and a start counts as this many. */
const realTime = { workMsPerTry: 50, startCost: 50 } as const;

export class ScriptedRunner {
  /** False once it is known that the app keeps state which a rewind does not reach. */
  rewinds: boolean;
  /** The work so far, counted in tries of a small app. */
  cost = 0;
  starts = 0;
  /** Whether the app runs on real processes. Known after its first start. */
  isLive = false;
  /** On real processes: each operation and database in which another request has overlapped it, as in "POST /orders db". */
  readonly overlaps = new Set<string>();
  readonly settings: Settings;
  private readonly reruns: Reruns;
  /** Operations that got 429 after a start too, so that a rate limiter in memory is not the reason. */
  private readonly limited = new Set<string>();

  constructor(reruns: Reruns, rewinds = true) {
    this.reruns = reruns;
    this.settings = reruns.settings as Settings;
    this.rewinds = rewinds;
  }

  run<Result>(experiment: Experiment<Result>): Result {
    let next = experiment.next();
    while (next.done !== true) {
      const first = next.value;
      if (typeof first === "function") {
        next = experiment.next(first());
        continue;
      }
      this.starts++;
      let isExecuting = true;
      const { stop } = this.reruns.calm(
        (driver) => {
          this.isLive = driver.isRealTime;
          const app = new RunningApp(driver, this.settings, this.rewinds);
          this.cost += driver.isRealTime ? realTime.startCost : (driver.instruments?.startCost ?? 1);
          for (let job = first; ; ) {
            const { events, instruments } = driver;
            const workMs = instruments?.workMs ?? 0;
            isExecuting = true;
            const execution = app.execute(job.sequence, job.executionOptions);
            isExecuting = false;
            this.cost += driver.isRealTime
              ? Math.max(1, ((instruments?.workMs ?? 0) - workMs) / realTime.workMsPerTry)
              : 0.5 + (driver.events - events) / (2 * eventsPerTry);
            for (const [id, { overlappedIn = [] }] of execution?.activities ?? [])
              for (const database of overlappedIn) this.overlaps.add(`${execution!.attempts.get(id)!.input.f} ${database}`);
            if (execution === undefined || this.isRateLimited(execution, job === first)) return [];
            next = experiment.next(execution);
            if (next.done === true || typeof next.value === "function") return [];
            job = next.value;
            const needsStart =
              !this.rewinds || !app.canRewind || job.executionOptions.bootSeed !== undefined || driver.events > maxEventsPerStart;
            if (needsStart || this.reruns.isInterrupted()) return [];
          }
        },
        { seed: first.executionOptions.bootSeed ?? 1 + (first.executionOptions.variation ?? 0) },
      );
      if (!isExecuting) continue;
      const ended = {
        sentence: stop?.sentence ?? "the run ended early",
        isCrash: stop !== undefined && stop.family !== "budget",
      };
      next = experiment.next({
        attempts: new Map(),
        activities: new Map(),
        tookMs: 0,
        restarts: [],
        firstFaultUs: Number.POSITIVE_INFINITY,
        stop: ended,
      });
    }
    return next.value;
  }

  /** Whether the execution must be made again after a start, because earlier ones may have used up a rate limit. */
  private isRateLimited({ attempts }: Execution, isAfterStart: boolean): boolean {
    const refused = [...attempts.values()].filter((one) => responseOf(one)?.status === 429).map(({ input }) => input.f);
    if (isAfterStart) for (const f of refused) this.limited.add(f);
    return refused.some((f) => !this.limited.has(f));
  }
}
