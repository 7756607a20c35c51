/** Starts worker threads. One can be started before any scenario is read, so that it loads while the main thread does. */

import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { type Heart, heartOf, makeHeartbeat } from "./heartbeat.ts";

/** A worker that waits for its `WorkerSetting`, which must be its first message. */
export interface Thread extends Heart {
  readonly worker: Worker;
}

const resourceLimits = {
  // Nearly all that a run allocates dies with it. With room for several runs, little of it is copied to the old generation first.
  maxYoungGenerationSizeMb: 192,
  // V8 would reserve 512 MB for each thread. That counts against `ulimit -d`, and the whole process aborts if a thread cannot get it.
  codeRangeSizeMb: 128,
};

let early: Thread | undefined;

function startThread(): Thread {
  const heartbeat = makeHeartbeat();
  return {
    worker: new Worker(new URL("./worker.js", import.meta.url), { workerData: heartbeat, resourceLimits }),
    ...heartOf(heartbeat),
  };
}

/** Starts the thread that `takeThread` returns next. It does not keep the process alive until then. With a single core it would gain nothing. */
export function startThreadEarly(): void {
  if (early !== undefined || availableParallelism() < 2) return;
  early = startThread();
  early.worker.unref();
  // Its replacement fails in the same way, and has a pool that reports it.
  early.worker.once("error", () => {
    early = undefined;
  });
}

/** The thread that was started early, or else a new one. */
export function takeThread(): Thread {
  const thread = early ?? startThread();
  early = undefined;
  thread.worker.ref();
  return thread;
}
