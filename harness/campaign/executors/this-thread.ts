/** The executor that works in the calling thread, without a watchdog. Every worker has one too, so all tasks start here. */

import { threadCpuMs } from "../../hosts/live/supervisor/thread-cpu.ts";
import { withoutExit } from "../../project/foreign-code.ts";
import type { Run } from "../../run/run.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { type ContractViolation, lateViolations } from "../../sim/index.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { metering, type SimulationCosts } from "../../worlds/reasons.ts";
import type { Executor, OnCosts } from "./executor.ts";
import type { TaskObserver } from "./task-observer.ts";
import { TaskRunner } from "./task-runner.ts";
import { type BatchTask, type ResultOf, reasonOf, type Task } from "./tasks.ts";

/** The task that was submitted last, to any executor of this thread. Tasks take turns, so that a late violation is blamed on its own task. */
let latest: Promise<unknown> = Promise.resolve();

export class ThisThread implements Executor {
  readonly workers = 0;
  private readonly runner: TaskRunner;
  private readonly observer: TaskObserver;
  /** Of the current task. */
  private costs: SimulationCosts = {};

  constructor(catalogue: Catalogue, observer: TaskObserver = {}) {
    this.runner = new TaskRunner(catalogue);
    this.observer = observer;
  }

  submit<T extends Task>(task: T, onCosts?: OnCosts): Promise<ResultOf<T>> {
    const result = latest.then(async (): Promise<unknown> => {
      this.costs = {};
      const done = await (task.kind === "batch" ? this.batch(task) : this.start(task));
      onCosts?.(this.costs);
      return done;
    });
    latest = result.then(ignore, ignore);
    return result as Promise<ResultOf<T>>;
  }

  async close(): Promise<void> {}

  /** The run of an app must start in a macrotask: behind an `await`, Node would run none of its promises. */
  private start<T extends Task>(task: T, observer = this.observer): Promise<ResultOf<T>> {
    const work = (): ResultOf<T> => withoutExit(() => this.runner.do(task, { ...observer, nowMs }));
    return inMacrotask(() => metering(this.costs, threadCpuMs, reasonOf(task), work));
  }

  /** A batch whose protocol used ctx after the end of a run is run again one seed at a time, to find out which. */
  private async batch(task: BatchTask): Promise<Run[]> {
    const all = await this.start(task);
    if ((await findLateViolation()) === undefined) return all;
    // The check for leaks repeats the first run of the protocol, which may belong to another scenario and leave work behind too.
    this.runner.firstRuns.forget();
    const runs: Run[] = [];
    for (let i = 0; i < all.length; i++) {
      const observer = { ...this.observer, begins: () => this.observer.begins?.(i) };
      const [run] = await this.start({ ...task, firstSeed: task.firstSeed + i, count: 1, untilMs: undefined }, observer);
      const violation = await findLateViolation();
      if (run === undefined) break;
      runs.push(violation === undefined ? run : addViolation(run, violation));
      if (task.bail === true && runs.at(-1)!.verdict === "invalid") break;
    }
    return runs;
  }
}

function ignore(): void {}

/** Taken before the guards are set, which refuse or simulate the clock inside a handler. */
const realClock = { originMs: performance.timeOrigin, now: performance.now.bind(performance) };

/** The time in ms since 1970, the same in every thread. */
function nowMs(): number {
  return realClock.originMs + realClock.now();
}

/** The first violation of the contract by code that a run left behind, once everything that waits only for its turn has had it. */
async function findLateViolation(): Promise<ContractViolation | undefined> {
  await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  return lateViolations()[0];
}

function addViolation(run: Run, { sentence, code, data }: ContractViolation): Run {
  const violation = { family: "contract", check: "async", sentence, code, data, atUs: run.virtualUs } as const;
  return { ...run, verdict: "invalid", violation };
}
