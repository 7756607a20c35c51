/** The entry point of a worker thread. It loads the workloads while the main thread still reads files, and before any guard is set. */

import "./web/workloads.ts";

export { hooks } from "./campaign/executors/worker.ts";
