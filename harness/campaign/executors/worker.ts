/** A worker thread: receives tasks and sends back their results. */

import { parentPort, workerData } from "node:worker_threads";
import { inMacrotask } from "../../app/drain.ts";
import { catalogueFrom } from "../../project/load.ts";
import { writeStacks } from "../../project/written-stacks.ts";
import type { Run } from "../../run/run.ts";
import type { OwnFiles } from "../../scenario/index.ts";
import { type Breach, ContractError, lateBreaches, setGuards } from "../../sim/index.ts";
import { beatAt, beatsOf } from "./heartbeat.ts";
import { type Task, TaskRunner } from "./task-runner.ts";

/** The first message to a worker. */
export interface WorkerSetting {
  /** URL of the module that exports `protocols`. */
  readonly registry: string;
  /** What scenarios name by path: the same bundle in every worker. */
  readonly own: OwnFiles | undefined;
}

/** The bundle's entry file uses this to keep the compiled code. */
export const hooks = { afterBatch(): void {} };

const port = parentPort!;
// Before any protocol is loaded: traces and errors name the lines that somebody wrote.
writeStacks();
/** Shared with the pool and its watchdog. */
const beats = beatsOf(workerData as SharedArrayBuffer);

async function load({ registry, own }: WorkerSetting): Promise<TaskRunner> {
  // The host of apps keeps the real clock and timers, so it comes before the traps.
  if (own !== undefined) await import("../../app/host.ts");
  // Before any protocol is loaded: a protocol that saves Math.random or Date.now for later then saves the trap.
  setGuards();
  return new TaskRunner(await catalogueFrom(registry, own));
}

// A protocol that leaves promises running breaks the contract. This is reported as a violation and does not end the process.
process.on("unhandledRejection", (error) => {
  if (!(error instanceof ContractError)) throw error;
});

const beat = (event: number, node: number): void => {
  beats[beatAt.event] = event;
  beats[beatAt.node] = node;
};
const begins = (index: number): void => {
  beats[beatAt.run] = index;
};
const progress = (runs: number, operations: number, faults: number): void => {
  beats[beatAt.shrinkRuns] = runs;
  beats[beatAt.operations] = operations;
  beats[beatAt.faults] = faults;
};
const interrupted = (): boolean => Atomics.load(beats, beatAt.hurry) === 1;

/** A batch whose protocol used ctx after the end of a run is run again one seed at a time, to find out which. */
async function work(task: Task, tasks: TaskRunner): Promise<unknown> {
  // Behind an `await`, Node would run no promise of an app.
  const result = await inMacrotask(() => tasks.do(task, { beat, begins, interrupted, progress }));
  if (task.kind !== "batch") return result;
  hooks.afterBatch();
  await turn();
  if (lateBreaches().length === 0) return result;
  const runs: Run[] = [];
  for (let i = 0; i < task.count; i++) {
    begins(i);
    const [one] = await inMacrotask(() => tasks.do({ ...task, firstSeed: task.firstSeed + i, count: 1 }, { beat }) as Run[]);
    await turn();
    const [breach] = lateBreaches();
    runs.push(breach === undefined ? one! : addBreach(one!, breach));
    if (task.bail && runs.at(-1)!.verdict === "invalid") break;
  }
  return runs;
}

/** Everything that waits for nothing but its turn has had it. */
function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
}

function addBreach(run: Run, { sentence, code, data }: Breach): Run {
  const violation = { family: "contract", check: "async", sentence, code, data, atUs: run.virtualUs } as const;
  return { ...run, verdict: "invalid", violation };
}

async function answer({ id, task }: { readonly id: number; readonly task: Task }, runner: Promise<TaskRunner>): Promise<void> {
  try {
    const tasks = await runner;
    beats[beatAt.shrinkRuns] = 0;
    beats[beatAt.busy] = 1;
    port.postMessage({ id, result: await work(task, tasks) });
  } catch (error) {
    port.postMessage({ id, error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  }
  beats[beatAt.busy] = 0;
}

port.once("message", (setting: WorkerSetting) => {
  const runner = load(setting);
  port.on("message", (job) => answer(job, runner));
});
