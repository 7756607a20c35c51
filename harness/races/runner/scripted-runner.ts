/**
 * The runner for the simulation and for live runs. It executes sequences inside scripted runs of the scenario's world, and starts the app
 * as seldom as it can: an experiment need not know whether a sequence followed a start or a rewind.
 */

import { type Capabilities, inSimulation } from "../../check/checkers/instruments.ts";
import type { Reruns } from "../../check/checkers/reruns.ts";
import type { Settings } from "../settings.ts";
import { type AppRunner, type Experiment, overlapsIn, stoppedExecution } from "./runner.ts";
import { RunningApp } from "./running-app.ts";
import { type Execution, responseOf } from "./sequence.ts";

/** A run keeps its history and its disks in memory, so the app is started again after this many events. */
const maxEventsPerStart = 300_000;
/** An attempt of a small app has about this many events. */
const eventsPerTry = 150;
/** On real processes this much work of the app counts as one attempt, and a start counts as this many. */
const realTime = { workMsPerTry: 50, startCost: 50 } as const;

export class ScriptedRunner implements AppRunner {
  rewinds: boolean;
  cost = 0;
  can: Capabilities = inSimulation;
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
      let isExecuting = true;
      const { stop } = this.reruns.calm(
        (driver) => {
          this.can = driver.can;
          const app = new RunningApp(driver, this.settings, this.rewinds);
          this.cost += !driver.can.controlTime ? realTime.startCost : (driver.instruments?.startCost ?? 1);
          for (let job = first; ; ) {
            const { events, instruments } = driver;
            const workMs = instruments?.workMs ?? 0;
            isExecuting = true;
            const execution = app.execute(job.sequence, job.options);
            isExecuting = false;
            this.cost += !driver.can.controlTime
              ? Math.max(1, ((instruments?.workMs ?? 0) - workMs) / realTime.workMsPerTry)
              : 0.5 + (driver.events - events) / (2 * eventsPerTry);
            for (const overlap of execution === undefined ? [] : overlapsIn(execution)) this.overlaps.add(overlap);
            if (execution === undefined || this.isRateLimited(execution, job === first)) return [];
            next = experiment.next(execution);
            if (next.done === true || typeof next.value === "function") return [];
            job = next.value;
            const needsStart =
              !this.rewinds || !app.canRewind || job.options.bootSeed !== undefined || driver.events > maxEventsPerStart;
            if (needsStart || this.reruns.isInterrupted()) return [];
          }
        },
        { seed: first.options.bootSeed ?? 1 + (first.options.variation ?? 0) },
      );
      if (!isExecuting) continue;
      const isCrash = stop !== undefined && stop.family !== "budget";
      next = experiment.next(stoppedExecution({ sentence: stop?.sentence ?? "the run ended early", isCrash }));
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
