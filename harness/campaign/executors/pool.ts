/** The executor of worker threads: jobs are handed out in order, and a watchdog ends a worker whose handler does not return. */

import type { OwnFiles } from "../../scenario/index.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { EndlessHandlerError, type Executor, type ShrinkProgress, TaskDroppedError } from "./executor.ts";
import { beatAt } from "./heartbeat.ts";
import type { ResultOf, Task } from "./task-runner.ts";
import { type Thread, takeThread } from "./threads.ts";
import type { WorkerSetting } from "./worker.ts";

export interface PoolOptions {
  readonly workers: number;
  /** URL of the module that exports `protocols`. */
  readonly registry: string;
  /** The user's own files, which scenarios name by path. */
  readonly own?: OwnFiles | undefined;
  /** How long one event may take before its handler counts as one that never returns; default 30 s. */
  readonly watchdogMs?: number;
  /** The same for a task that was asked to end; default 2 s. */
  readonly hurriedMs?: number;
}

interface Job {
  readonly id: number;
  readonly task: Task;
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
}

/**
 * Idle workers of closed pools, by what they have loaded. A later pool of this process goes on with them, because loading takes longer
 * than many campaigns. They do not keep the process alive.
 */
const idleWorkers = new Map<WorkerSlot, string>();
const mostIdle = 4;

/** A handler that uses no processor is given up after this many times as long. */
const mostPatience = 20;

interface ClockReading {
  readonly wallMs: number;
  /** What this process has used of all processors. */
  readonly cpuMs: number;
}

function readClocks(): ClockReading {
  const { user, system } = process.cpuUsage();
  return { wallMs: performance.now(), cpuMs: (user + system) / 1_000 };
}

/** Worker threads that live as long as the pool. Jobs start in the order in which they were given. */
export class Pool implements Executor {
  readonly workers: number;
  private readonly options: PoolOptions & { readonly watchdogMs: number; readonly hurriedMs: number };
  private readonly slots: WorkerSlot[] = [];
  private readonly queue: Job[] = [];
  private next = 0;
  private hurried = false;
  private readonly watch: NodeJS.Timeout;

  constructor(options: PoolOptions) {
    const { watchdogMs = 30_000, hurriedMs = 2_000 } = options;
    this.options = { ...options, watchdogMs, hurriedMs };
    this.workers = Math.max(1, options.workers);
    for (let i = 0; i < this.workers; i++) this.slots.push(this.startWorker());
    this.watch = setInterval(() => this.checkWatchdog(), Math.min(hurriedMs / 2, watchdogMs / 4));
    this.watch.unref();
  }

  submit<T extends Task>(task: T): Promise<ResultOf<T>> {
    return new Promise((resolve, reject) => {
      this.queue.push({ id: this.next++, task, resolve, reject });
      this.assignJobs();
    });
  }

  cutShort(): void {
    this.hurried = true;
    for (const { beats } of this.slots) Atomics.store(beats, beatAt.hurry, 1);
  }

  shrinking(): readonly ShrinkProgress[] {
    return this.slots
      .filter(({ job }) => job?.task.kind === "failure")
      .map(({ beats }) => ({
        runs: beats[beatAt.shrinkRuns]!,
        operations: beats[beatAt.operations]!,
        faults: beats[beatAt.faults]!,
      }))
      .filter(({ runs }) => runs > 0);
  }

  /** Drops the scenario's waiting batches, whose results are no longer needed; those that are running may end, but are not waited for when they hang. */
  dropBatches(scenario: Scenario): void {
    const isOne = ({ task }: Job): boolean => task.kind === "batch" && task.scenario === scenario;
    for (const slot of this.slots) if (slot.job !== undefined && isOne(slot.job)) slot.unneeded = true;
    for (const job of this.queue.filter(isOne)) {
      this.queue.splice(this.queue.indexOf(job), 1);
      job.reject(new TaskDroppedError("its result is no longer needed"));
    }
  }

  async close(): Promise<void> {
    clearInterval(this.watch);
    await Promise.all(
      this.slots.map((slot) => {
        if (this.hurried || slot.job !== undefined || idleWorkers.size >= mostIdle) return slot.worker.terminate();
        idleWorkers.set(slot, this.describeLoaded());
        slot.worker.unref();
        return undefined;
      }),
    );
  }

  /** What the workers have loaded. */
  private describeLoaded(): string {
    return `${this.options.registry} ${this.options.own?.url}`;
  }

  private idleWorker(): WorkerSlot | undefined {
    const [slot] = [...idleWorkers].find(([, loaded]) => loaded === this.describeLoaded()) ?? [];
    if (slot === undefined) return undefined;
    idleWorkers.delete(slot);
    slot.worker.ref();
    return Object.assign(slot, { pool: this, unneeded: false, seen: -1, seenAt: readClocks() });
  }

  private assignJobs(): void {
    for (const slot of this.slots) {
      if (slot.job !== undefined) continue;
      const job = this.queue.shift();
      if (job === undefined) return;
      slot.job = job;
      slot.unneeded = false;
      slot.seenAt = readClocks();
      slot.worker.postMessage({ id: job.id, task: job.task });
    }
  }

  private startWorker(): WorkerSlot {
    const idle = this.idleWorker();
    if (idle !== undefined) return idle;
    const { worker, beats } = takeThread();
    worker.postMessage({ registry: this.options.registry, own: this.options.own } satisfies WorkerSetting);
    if (this.hurried) Atomics.store(beats, beatAt.hurry, 1);
    const slot: WorkerSlot = {
      worker,
      pool: this,
      beats,
      job: undefined,
      unneeded: false,
      seen: -1,
      seenAt: readClocks(),
    };
    worker.on("message", ({ id, result, error }: { id: number; result?: unknown; error?: string }) => {
      const { job } = slot;
      if (job === undefined || job.id !== id) return;
      slot.job = undefined;
      if (error === undefined) job.resolve(result);
      else job.reject(new Error(error));
      slot.pool.assignJobs();
    });
    worker.on("exit", () => idleWorkers.delete(slot));
    worker.on("error", (error) => slot.job?.reject(error instanceof Error ? error : new Error(String(error))));
    return slot;
  }

  /**
   * An endless handler uses a processor all the time. On a busy machine a worker may also stand still because it gets none, so its share of the
   * process's time counts too; a handler that waits for something else is given up later.
   */
  private hangs({ seenAt }: WorkerSlot, now: ClockReading, patience: number): boolean {
    const forMs = now.wallMs - seenAt.wallMs;
    const working = this.slots.filter(({ job }) => job !== undefined).length;
    const usedMs = (now.cpuMs - seenAt.cpuMs) / working;
    return forMs >= patience && (usedMs >= patience / 2 || forMs >= patience * mostPatience);
  }

  private checkWatchdog(): void {
    const now = readClocks();
    for (const [i, slot] of this.slots.entries()) {
      const event = slot.beats[beatAt.event]!;
      if (slot.job === undefined || slot.beats[beatAt.busy] === 0 || event !== slot.seen) {
        slot.seen = event;
        slot.seenAt = now;
        continue;
      }
      const { watchdogMs: patience, hurriedMs } = this.options;
      const hurried = this.hurried || slot.unneeded;
      const forMs = now.wallMs - slot.seenAt.wallMs;
      const dropped = hurried && forMs < patience;
      if (hurried ? forMs < Math.min(hurriedMs, patience) : !this.hangs(slot, now, patience)) continue;
      const { job } = slot;
      void slot.worker.terminate();
      this.slots[i] = this.startWorker();
      const at = { run: slot.beats[beatAt.run]!, event, node: slot.beats[beatAt.node]! };
      job.reject(dropped ? new TaskDroppedError("it hung after it was asked to stop") : new EndlessHandlerError(at));
      this.assignJobs();
    }
  }
}
