/** The executor with worker threads: it assigns jobs in order, and a watchdog stops a worker that hangs or uses too much memory. */

import { getHeapStatistics } from "node:v8";
import type { TableProgress } from "../../check/servers/disruptions.ts";
import { cleanUpAtExit } from "../../hosts/common/process-folders.ts";
import { threadData } from "../../hosts/common/thread-data.ts";
import { describeForeignError } from "../../project/foreign-code.ts";
import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import type { OwnFiles } from "../../scenario/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { FirstRunEvent } from "../servers/first-run.ts";
import {
  type Executor,
  type LongRun,
  type OnCosts,
  type ShrinkProgress,
  TaskDroppedError,
  UnfinishedRunError,
} from "./executor.ts";
import { beatAt, positionOf, waitOf } from "./heartbeat.ts";
import { isMemoryShort } from "./memory.ts";
import type { Suspicion } from "./task-observer.ts";
import { type ResultOf, runsSeeds, type Task } from "./tasks.ts";
import { type Thread, takeThread } from "./threads.ts";
import { WaitingTimes } from "./waiting.ts";
import type { Found, WorkerJob, WorkerMessage, WorkerSetting } from "./worker.ts";

export interface PoolOptions {
  readonly workers: number;
  /** At most this many workers start at once, and the others when a task has to wait. */
  readonly expectedTasks?: number | undefined;
  /** URL of the module that exports `protocols`. */
  readonly registry: string;
  /** The user's own files, which scenarios name by path. */
  readonly own?: OwnFiles | undefined;
  /** How long one event may take before its handler counts as one that never returns; default 30 s. */
  readonly watchdogMs?: number;
  /**
   * The same for a task that was asked to end; default 2 s. After `cutShort`, a batch gives up its current run after half of this time, and
   * a task that is still making runs is dropped after one and a half times as long.
   */
  readonly hurriedMs?: number;
  /** Called as soon as a run has a violation, which may be long before its batch ends. */
  readonly onViolation?: ((scenario: Scenario, run: Found) => void) | undefined;
  /** Called as soon as a run of the standard disruptions has ended, whatever the order of the seeds. */
  readonly onMeasured?: ((scenario: Scenario, seed: number, search: SearchFigures) => void) | undefined;
  /** Gets the rows of a service's table while their runs go on. */
  readonly onTableProgress?: ((scenario: Scenario, progress: TableProgress) => void) | undefined;
  /** Called when a search has seen a violation and has yet to confirm it; once, however many workers see it. */
  readonly onSuspicion?: ((scenario: Scenario, suspicion: Suspicion) => void) | undefined;
  /** No later pool will load the same files, so the workers end with this one. */
  readonly endsWorkers?: boolean | undefined;
  /** See `Reruns.showProgress`. */
  readonly onSearchProgress?: ((scenario: Scenario, text: string) => void) | undefined;
  /** Called during the first run that each worker makes of Linux servers. `job` tells those runs apart. */
  readonly onFirstRun?: ((scenario: Scenario, event: FirstRunEvent, job: number) => void) | undefined;
}

interface Job {
  readonly id: number;
  readonly task: Task;
  readonly onCosts: OnCosts | undefined;
  resolve(result: unknown): void;
  reject(error: Error): void;
}

interface WorkerSlot extends Thread {
  /** The pool that it works for. */
  pool: Pool;
  job: Job | undefined;
  /** The result of its job is no longer needed. */
  unneeded: boolean;
  seen: number;
  seenAt: ClockReading;
  /** Which of its runs was seen last, and since when, from `performance.now()`. */
  run?: { readonly nth: number; readonly sinceMs: number };
}

/**
 * Idle workers of closed pools, by what they have loaded. A later pool of this process goes on with them, because loading takes longer
 * than many campaigns. They do not keep the process alive.
 */
const idleWorkers = new Map<WorkerSlot, string>();
const maxIdle = 4;

const minLongRunMs = 5_000;
/** A start counts as stuck when it has taken this long, however little virtual time has passed. */
const minStuckMs = 120_000;

/** The same holds for a start that `--time` is about to end. */
function isStartOverdue(task: Task, elapsedMs: number): boolean {
  const untilMs = (runsSeeds(task) ? task.startUntilMs : undefined) ?? Infinity;
  return elapsedMs >= minStuckMs || performance.timeOrigin + performance.now() + minLongRunMs >= untilMs;
}

function purposeOf(task: Task): LongRun["purpose"] {
  if (!runsSeeds(task)) return "failure";
  if (task.kind === "batch") return "seed";
  return task.kind === "dry-run" ? "plan" : "determinism";
}

const isShrinking = ({ job, beats }: WorkerSlot): boolean => job?.task.kind === "failure" && beats[beatAt.shrinkRuns]! > 0;

/** A handler that uses no processor is given up after this many times as long. */
const maxTimeoutFactor = 20;

/** Outside handlers a checker may be at work on a long history, so the watchdog waits this many times as long. */
const patienceOutside = 4;

/** Buffers lie outside the heap, whose limit ends a worker by itself. One event may take as much again of them, and at least 1 GB. */
const maxBytesOfEvent = (): number => Math.max(1e9, getHeapStatistics().heap_size_limit);

interface ClockReading {
  readonly wallMs: number;
  /** What this process has used of all processors. */
  readonly cpuMs: number;
  /** The memory that it holds. */
  readonly bytes: number;
}

function readClocks(): ClockReading {
  const { user, system } = process.cpuUsage();
  return { wallMs: performance.now(), cpuMs: (user + system) / 1_000, bytes: process.memoryUsage.rss() };
}

/** Worker threads that live as long as the pool. Jobs start in the order in which they were given. */
export class Pool implements Executor {
  readonly workers: number;
  private readonly options: PoolOptions & { readonly watchdogMs: number; readonly hurriedMs: number };
  private readonly slots: WorkerSlot[] = [];
  /** How many retired workers still hold their memory. */
  private endingWorkers = 0;
  private readonly queue: Job[] = [];
  private readonly waiting = new WaitingTimes();
  private next = 0;
  private hurried = false;
  private hurriedAtMs = Number.POSITIVE_INFINITY;
  /** By their sentences. */
  private readonly suspected = new WeakMap<Scenario, Map<string, Suspicion>>();
  private closed = false;
  private readonly watch: NodeJS.Timeout;

  constructor(options: PoolOptions) {
    const { watchdogMs = 30_000, hurriedMs = 2_000 } = options;
    this.options = { ...options, watchdogMs, hurriedMs };
    this.workers = Math.max(1, options.workers);
    for (let i = 0; i < Math.min(this.workers, options.expectedTasks ?? this.workers); i++) this.slots.push(this.startWorker());
    this.watch = setInterval(() => this.checkWatchdog(), Math.min(hurriedMs / 8, watchdogMs / 4));
    this.watch.unref();
  }

  submit<T extends Task>(task: T, onCosts?: OnCosts): Promise<ResultOf<T>> {
    return new Promise((resolve, reject) => {
      this.queue.push({ id: this.next++, task, onCosts, resolve, reject });
      this.assignJobs();
    });
  }

  cutShort(): void {
    this.hurried = true;
    this.hurriedAtMs = Math.min(this.hurriedAtMs, performance.now());
    for (const { beats } of this.slots) Atomics.store(beats, beatAt.hurry, 1);
  }

  async endIdleWorkers(): Promise<void> {
    const idle = this.slots.filter(({ job }) => job === undefined);
    for (const slot of idle) this.slots.splice(this.slots.indexOf(slot), 1);
    await Promise.all(idle.map(({ worker }) => worker.terminate()));
  }

  suspicions(scenario: Scenario): readonly Suspicion[] {
    return [...(this.suspected.get(scenario)?.values() ?? [])];
  }

  private suspect(scenario: Scenario, suspicion: Suspicion): void {
    const known = this.suspected.get(scenario) ?? new Map<string, Suspicion>();
    if (known.has(suspicion.violation.sentence)) return;
    this.suspected.set(scenario, known.set(suspicion.violation.sentence, suspicion));
    this.options.onSuspicion?.(scenario, suspicion);
  }

  waitedMs(scenario: Scenario): number {
    return this.waiting.totalMs(scenario);
  }

  shrinking(scenario: Scenario): readonly ShrinkProgress[] {
    return this.slots
      .flatMap(({ job, beats }) =>
        job?.task.kind === "failure" && job.task.scenario === scenario ? [{ id: job.id, seed: job.task.run.seed, beats }] : [],
      )
      .sort((a, b) => a.id - b.id)
      .map(({ seed, beats }) => ({
        seed,
        runs: beats[beatAt.shrinkRuns]!,
        operations: beats[beatAt.operations]!,
        faults: beats[beatAt.faults]!,
      }))
      .filter(({ runs }) => runs > 0);
  }

  longRuns(): readonly LongRun[] {
    return this.slots.flatMap((slot): LongRun[] => {
      const { job, run, beats } = slot;
      const { seed, event, atUs } = positionOf(slot);
      if (job === undefined || run === undefined || performance.now() - run.sinceMs < minLongRunMs) return [];
      const elapsedMs = performance.now() - run.sinceMs;
      const wait = waitOf(slot, isStartOverdue(job.task, elapsedMs));
      if (event === 0 && wait.waitsFor === undefined) return [];
      const purpose = beats[beatAt.planning] === 1 ? "plan" : purposeOf(job.task);
      return [{ scenario: job.task.scenario, purpose, seed, event, atUs, elapsedMs, ...wait }];
    });
  }

  /** Drops the scenario's waiting batches, whose results are no longer needed; those that are running give up their current run, and are not waited for when they hang. */
  dropBatches(scenario: Scenario): void {
    const isOne = ({ task }: Job): boolean => runsSeeds(task) && task.scenario === scenario;
    for (const slot of this.slots) {
      if (slot.job === undefined || !isOne(slot.job)) continue;
      slot.unneeded = true;
      Atomics.store(slot.beats, beatAt.hurry, 1);
      Atomics.store(slot.beats, beatAt.abandon, 1);
    }
    for (const job of this.queue.filter(isOne)) {
      this.queue.splice(this.queue.indexOf(job), 1);
      job.reject(new TaskDroppedError("its result is no longer needed"));
    }
    this.updateWaiting();
  }

  async close(): Promise<void> {
    clearInterval(this.watch);
    this.closed = true;
    await Promise.all(
      this.slots.map((slot) => {
        if (this.options.endsWorkers === true) return slot.worker.terminate();
        if (this.hurried || slot.job !== undefined || idleWorkers.size >= maxIdle) return slot.worker.terminate();
        idleWorkers.set(slot, this.describeLoaded());
        slot.worker.unref();
        return undefined;
      }),
    );
  }

  /** What the workers have loaded. */
  private describeLoaded(): string {
    return `${this.options.registry} ${this.options.own?.url} ${this.options.own?.consent}`;
  }

  private idleWorker(): WorkerSlot | undefined {
    const [slot] = [...idleWorkers].find(([, loaded]) => loaded === this.describeLoaded()) ?? [];
    if (slot === undefined) return undefined;
    idleWorkers.delete(slot);
    slot.worker.ref();
    return Object.assign(slot, { pool: this, unneeded: false, seen: -1, seenAt: readClocks() });
  }

  private assignJobs(): void {
    for (const job of this.queue.filter(({ task }) => this.isTooLateFor(task))) {
      this.queue.splice(this.queue.indexOf(job), 1);
      job.reject(new TaskDroppedError("there was no time left for it"));
    }
    const idle = (): number => this.slots.filter(({ job }) => job === undefined).length;
    while (this.queue.length > idle() && this.slots.length < this.workers) this.slots.push(this.startWorker());
    for (const slot of this.slots) {
      const job = slot.job === undefined ? this.queue.shift() : undefined;
      if (job === undefined) continue;
      slot.job = job;
      slot.unneeded = false;
      slot.seen = -1;
      Atomics.store(slot.beats, beatAt.hurry, Number(this.hurried));
      if (!this.hurried) Atomics.store(slot.beats, beatAt.abandon, 0);
      slot.worker.postMessage({ id: job.id, task: job.task, workers: this.workers } satisfies WorkerJob);
    }
    this.updateWaiting();
  }

  /**
   * Whether the time after `cutShort` is over for this task. A plan is always awaited, as a counterexample needs it. So is the trace of a
   * failing run that was short or never ended, and of one that cuts have made smaller.
   */
  private isTooLateFor(task: Task): boolean {
    const isExempt =
      task.kind === "plan" ||
      task.kind === "unfinished" ||
      (task.kind === "failure" && (task.from !== undefined || (task.budget === 0 && task.run.slow === undefined)));
    return !isExempt && performance.now() - this.hurriedAtMs >= this.options.hurriedMs * 1.5;
  }

  private updateWaiting(): void {
    const queued = this.queue.map(({ task }) => task.scenario);
    const running = this.slots.flatMap(({ job }) => job?.task.scenario ?? []);
    this.waiting.update(performance.now(), queued, running);
  }

  private startWorker(): WorkerSlot {
    const idle = this.idleWorker();
    if (idle !== undefined) return idle;
    cleanUpAtExit();
    const thread = takeThread();
    const { worker } = thread;
    const { registry, own } = this.options;
    worker.postMessage({ registry, own, shared: threadData } satisfies WorkerSetting);
    const slot: WorkerSlot = {
      ...thread,
      pool: this,
      job: undefined,
      unneeded: false,
      seen: -1,
      seenAt: readClocks(),
    };
    worker.on("message", (message: WorkerMessage) => {
      const { id, result, costs, error, thrown, found, measured, table, suspicion, searchProgress, firstRun } = message;
      const { job, pool } = slot;
      if (job === undefined || job.id !== id) return;
      if (firstRun !== undefined) {
        pool.options.onFirstRun?.(job.task.scenario, firstRun, id);
        return;
      }
      if (searchProgress !== undefined) {
        pool.options.onSearchProgress?.(job.task.scenario, searchProgress);
        return;
      }
      if (suspicion !== undefined) {
        pool.suspect(job.task.scenario, suspicion);
        return;
      }
      if (measured !== undefined) {
        if (!slot.unneeded) pool.options.onMeasured?.(job.task.scenario, measured.seed, measured.search!);
        return;
      }
      if (table !== undefined) {
        if (!slot.unneeded) pool.options.onTableProgress?.(job.task.scenario, table);
        return;
      }
      if (found !== undefined) {
        if (!slot.unneeded) pool.options.onViolation?.(job.task.scenario, found);
        return;
      }
      slot.job = undefined;
      if (costs !== undefined) job.onCosts?.(costs);
      if (thrown !== undefined) job.reject(new UnfinishedRunError("code-threw", positionOf(slot), thrown));
      else if (error !== undefined) job.reject(new Error(error));
      else job.resolve(result);
      pool.assignJobs();
    });
    worker.on("error", (error: NodeJS.ErrnoException) => {
      const isFull = error?.code === "ERR_WORKER_OUT_OF_MEMORY";
      const thrown = isFull ? undefined : describeForeignError(error);
      const isTheirs = isFull || thrown !== undefined;
      slot.pool.retire(
        slot,
        isTheirs ? new UnfinishedRunError(isFull ? "out-of-memory" : "code-threw", positionOf(slot), thrown) : error,
      );
    });
    worker.on("exit", (status) => {
      const thrown = `nothing, but ended its thread with status ${status}`;
      slot.pool.retire(slot, new UnfinishedRunError("code-threw", positionOf(slot), thrown));
    });
    return slot;
  }

  /** Ends a worker, and its job with this error. The next job that needs its place starts another. */
  private retire(slot: WorkerSlot, error: Error): void {
    idleWorkers.delete(slot);
    const place = this.slots.indexOf(slot);
    if (place === -1 || this.closed) return;
    this.slots.splice(place, 1);
    const { job } = slot;
    slot.job = undefined;
    this.endingWorkers++;
    void slot.worker.terminate().finally(() => this.endingWorkers--);
    job?.reject(error);
    this.assignJobs();
  }

  /**
   * Why a worker whose pulse stands still must end, if it must. An endless handler uses a processor all the time. On a busy machine a worker
   * may also stand still because it gets none, so its share of the process's time counts too; a handler that waits for something else is
   * given up later.
   */
  private troubleOf(slot: WorkerSlot, now: ClockReading): Error | undefined {
    const { seenAt, beats, job } = slot;
    const forMs = now.wallMs - seenAt.wallMs;
    // The trace of a failure is wanted after an interrupt too.
    const mayBeDropped = job!.task.kind === "failure" ? job!.task.budget > 0 : job!.task.kind !== "unfinished";
    const hurriedMs = this.options.hurriedMs * (isShrinking(slot) && beats[beatAt.event] === 0 ? patienceOutside : 1);
    if ((this.hurried || slot.unneeded) && mayBeDropped && forMs >= hurriedMs)
      return new TaskDroppedError("it hung after it was asked to stop");
    const working = this.slots.filter((one) => one.job !== undefined).length;
    if ((now.bytes - seenAt.bytes) / working > maxBytesOfEvent())
      return new UnfinishedRunError("out-of-memory", positionOf(slot));
    const patience = this.options.watchdogMs * (beats[beatAt.event] === 0 ? patienceOutside : 1);
    const usedMs = (now.cpuMs - seenAt.cpuMs) / working;
    const hangs = forMs >= patience && (usedMs >= patience / 2 || forMs >= patience * maxTimeoutFactor);
    return hangs ? new UnfinishedRunError("endless", positionOf(slot)) : undefined;
  }

  /** Which worker holds the memory is unknown, so the one with the oldest run ends. Its seed is blamed only if that happens twice. */
  private checkMemory(now: ClockReading): void {
    if (this.endingWorkers > 0 || !isMemoryShort(now.bytes)) return;
    const busy = this.slots.filter(({ job, beats }) => job !== undefined && beats[beatAt.busy] === 1);
    const [oldest] = busy.sort((a, b) => (a.run?.sinceMs ?? 0) - (b.run?.sinceMs ?? 0));
    if (oldest !== undefined) this.retire(oldest, new UnfinishedRunError("out-of-memory", positionOf(oldest)));
  }

  private checkWatchdog(): void {
    const now = readClocks();
    this.checkMemory(now);
    for (const slot of [...this.slots]) {
      // A search stops between two tries, but a single start of a large app may take much longer.
      const task = slot.job?.task;
      const isPlanning = task !== undefined && (runsSeeds(task) || task.kind === "search") && slot.beats[beatAt.planning] === 1;
      if (isPlanning && now.wallMs - this.hurriedAtMs >= this.options.hurriedMs / 4) {
        this.retire(slot, new TaskDroppedError("it was still planning after it was asked to stop"));
        continue;
      }
      // Shrinking stops at its next candidate. The last runs of its smallest plan give the story, so they are awaited.
      if (slot.job !== undefined && this.isTooLateFor(slot.job.task) && !isShrinking(slot)) {
        this.retire(slot, new TaskDroppedError("it was still running after it was asked to stop"));
        continue;
      }
      if (now.wallMs - this.hurriedAtMs >= this.options.hurriedMs / 2) Atomics.store(slot.beats, beatAt.abandon, 1);
      const nth = slot.beats[beatAt.begun]!;
      if (nth !== slot.run?.nth) slot.run = { nth, sinceMs: now.wallMs };
      const pulse = slot.beats[beatAt.pulse]!;
      if (slot.job === undefined || slot.beats[beatAt.busy] === 0 || pulse !== slot.seen) {
        slot.seen = pulse;
        slot.seenAt = now;
        continue;
      }
      const trouble = this.troubleOf(slot, now);
      if (trouble !== undefined) this.retire(slot, trouble);
    }
  }
}
