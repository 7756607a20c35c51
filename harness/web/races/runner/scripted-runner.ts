/**
 * The runner for the simulation and for live runs. It executes sequences inside scripted runs of the scenario's world, and starts the app
 * as seldom as it can: an experiment need not know whether a sequence followed a start or a rewind.
 */

import { type Capabilities, inSimulation } from "../../../check/checkers/instruments.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import { CodeLog } from "../coverage/code-log.ts";
import type { Settings } from "../settings.ts";
import { type AppRunner, type Experiment, type Job, overlapsIn, stoppedExecution } from "./runner.ts";
import { RunningApp } from "./running-app.ts";
import { keyOfJob, mayBeginSegment, OutOfTimeError, type Segment, SegmentMismatchError, segmentCostOf } from "./segments.ts";
import { type Execution, responseOf } from "./sequence.ts";

/** A run keeps its history and its disks in memory, so the app is started again after this many events. */
const maxEventsPerStart = 300_000;
/** An attempt of a small app has about this many events. */
const eventsPerTry = 150;
/** On real processes this much work of the app counts as one attempt, and a start counts as this many. */
const realTime = { workMsPerTry: 50, startCost: 50 } as const;

/** An experiment in progress. `job` is what it waits for; undefined once it has ended. */
interface Cursor {
  job(): Job | undefined;
  advance(execution: Execution): void;
}

export class ScriptedRunner implements AppRunner {
  rewinds: boolean;
  cost = 0;
  isConfirming = false;
  /** Once set, the current segment ends at the next start of the app, and the time is then up. No execution is lost or changed. */
  isLastSegment = false;
  can: Capabilities = inSimulation;
  readonly overlaps = new Set<string>();
  readonly code = new CodeLog();
  readonly settings: Settings;
  readonly allow: AppRunner["allow"];
  private readonly reruns: Reruns;
  /** Operations that got 429 after a start too, so that a rate limiter in memory is not the reason. */
  private readonly limited = new Set<string>();
  private startCost = 0;

  constructor(reruns: Reruns, rewinds = true) {
    this.reruns = reruns;
    this.settings = reruns.settings as Settings;
    this.allow = reruns.allow;
    this.rewinds = rewinds;
  }

  /**
   * `cached` returns the segment with this index from an earlier command, or else calls `execute`.
   * @throws OutOfTimeError at the time limit of a search, and SegmentMismatchError if a cached segment does not fit the experiment
   */
  run<Result>(experiment: Experiment<Result>, cached?: (index: number, execute: () => Segment) => Segment): Result {
    let next = experiment.next();
    const cursor: Cursor = {
      job: () => (next.done === true ? undefined : next.value),
      // Every execution passes through here, whether it is new or from the cache.
      advance: (execution) => {
        for (const overlap of overlapsIn(execution)) this.overlaps.add(overlap);
        this.code.add(execution.codeEvents);
        next = experiment.next(execution);
      },
    };
    for (let index = 0; next.done !== true; index++) {
      if (this.isLastSegment) throw new OutOfTimeError();
      const before = next;
      const segment = cached?.(index, () => this.executeSegment(cursor));
      if (segment === undefined) this.startAndExecute(cursor, false);
      else if (next === before) this.replay(segment, cursor);
    }
    return next.value;
  }

  private executeSegment(cursor: Cursor): Segment {
    const executions: Segment["executions"][number][] = [];
    const costBefore = this.cost;
    const advance = (execution: Execution): void => {
      executions.push({ job: keyOfJob(cursor.job()!), execution, cost: this.cost });
      cursor.advance(execution);
    };
    // An interrupt stops the app at an arbitrary point, where no segment may end. The next start then throws.
    const isComplete = (): boolean =>
      (this.isLastSegment || this.cost - costBefore >= segmentCostOf(this.startCost) / 2) && !this.reruns.isInterrupted();
    while (cursor.job() !== undefined && !isComplete()) this.startAndExecute({ ...cursor, advance }, true);
    return { executions, cost: this.cost, can: this.can, limited: [...this.limited] };
  }

  private replay(segment: Segment, cursor: Cursor): void {
    this.can = segment.can;
    for (const { job, execution, cost } of segment.executions) {
      const wanted = cursor.job();
      if (wanted === undefined || keyOfJob(wanted) !== job) throw new SegmentMismatchError();
      this.cost = cost;
      cursor.advance(execution);
    }
    this.cost = segment.cost;
    for (const f of segment.limited) this.limited.add(f);
  }

  private isOutOfTime(): boolean {
    return !this.isConfirming && this.reruns.isOutOfTime();
  }

  /** Starts the app, and executes jobs until one needs another start. */
  private startAndExecute(cursor: Cursor, hasSegments: boolean): void {
    if (this.isOutOfTime()) throw new OutOfTimeError();
    const first = cursor.job()!;
    if (typeof first === "function") {
      cursor.advance(first());
      return;
    }
    let isExecuting = true;
    let isCutShort = false;
    const { stop } = this.reruns.calm(
      (run) => {
        this.can = run.can;
        const app = new RunningApp(run, this.settings, this.rewinds);
        this.startCost = !run.can.controlTime ? realTime.startCost : (run.instruments?.startCost ?? 1);
        this.cost += this.startCost;
        const maxCost =
          hasSegments && run.can.repeatExactly ? this.cost + segmentCostOf(this.startCost) : Number.POSITIVE_INFINITY;
        for (let job = first; ;) {
          const { events, instruments } = run;
          const workMs = instruments?.workMs ?? 0;
          isExecuting = true;
          const execution = app.execute(job.sequence, job.options);
          isExecuting = false;
          this.cost += !run.can.controlTime
            ? Math.max(1, ((instruments?.workMs ?? 0) - workMs) / realTime.workMsPerTry)
            : 0.5 + (run.events - events) / (2 * eventsPerTry);
          if (execution === undefined || this.isRateLimited(execution, job === first)) return [];
          const codeEvents = instruments?.takeCodeEvents?.();
          cursor.advance(codeEvents === undefined ? execution : { ...execution, codeEvents });
          const next = cursor.job();
          if (typeof next !== "object") return [];
          job = next;
          const needsStart =
            !this.rewinds || !app.canRewind || job.options.bootSeed !== undefined || run.events > maxEventsPerStart;
          if (needsStart || this.reruns.isInterrupted()) return [];
          if (this.cost >= maxCost && !this.isConfirming && mayBeginSegment(job)) {
            // The search does not need the next start, so its budget does not pay for it.
            this.cost -= this.startCost;
            return [];
          }
          isCutShort = this.isOutOfTime();
          if (isCutShort) return [];
        }
      },
      { seed: first.options.bootSeed ?? 1 + (first.options.variation ?? 0), measuresCode: hasSegments },
    );
    if (isCutShort) throw new OutOfTimeError();
    const isCrash = stop !== undefined && stop.family !== "budget";
    if (isExecuting) cursor.advance(stoppedExecution({ sentence: stop?.sentence ?? "the run ended early", isCrash }));
  }

  /** Whether the execution must be made again after a start, because earlier ones may have used up a rate limit. */
  private isRateLimited({ attempts }: Execution, isAfterStart: boolean): boolean {
    const refused = [...attempts.values()].filter((one) => responseOf(one)?.status === 429).map(({ input }) => input.f);
    if (isAfterStart) for (const f of refused) this.limited.add(f);
    return refused.some((f) => !this.limited.has(f));
  }
}
