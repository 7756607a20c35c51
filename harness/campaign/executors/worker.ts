/** A worker thread: receives tasks and sends back their results. */

import { parentPort, workerData } from "node:worker_threads";
import { catalogueFrom } from "../../project/load.ts";
import { writeStacks } from "../../project/written-stacks.ts";
import type { OwnFiles } from "../../scenario/index.ts";
import { ContractError, setGuards } from "../../sim/index.ts";
import { beatAt, beatsOf } from "./heartbeat.ts";
import type { Task } from "./task-runner.ts";
import { ThisThread } from "./this-thread.ts";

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

async function load({ registry, own }: WorkerSetting): Promise<ThisThread> {
  // The host of apps keeps the real clock and timers, so it comes before the traps.
  if (own !== undefined) await import("../../app/host.ts");
  // Before any protocol is loaded: a protocol that saves Math.random or Date.now for later then saves the trap.
  setGuards();
  return new ThisThread(await catalogueFrom(registry, own), { beat, begins, interrupted, progress });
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

async function answer({ id, task }: { readonly id: number; readonly task: Task }, loaded: Promise<ThisThread>): Promise<void> {
  try {
    const executor = await loaded;
    beats[beatAt.shrinkRuns] = 0;
    beats[beatAt.busy] = 1;
    const result = await executor.submit(task);
    if (task.kind === "batch") hooks.afterBatch();
    port.postMessage({ id, result });
  } catch (error) {
    port.postMessage({ id, error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  }
  beats[beatAt.busy] = 0;
}

port.once("message", (setting: WorkerSetting) => {
  const loaded = load(setting);
  port.on("message", (job) => answer(job, loaded));
});
