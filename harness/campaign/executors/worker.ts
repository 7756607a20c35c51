/** A worker thread: receives tasks and sends back their results. */

import { writeSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import type { TableProgress } from "../../check/servers/disruptions.ts";
import { threadData } from "../../hosts/common/thread-data.ts";
import { shareTapeMemory } from "../../hosts/executables/tape/limits.ts";
import { printing } from "../../hosts/machine/printing.ts";
import type { Observation } from "../../observations/observation.ts";
import { describeForeignError } from "../../project/foreign-code.ts";
import { catalogueFrom } from "../../project/load.ts";
import { writeStacks } from "../../project/written-stacks.ts";
import type { Run } from "../../run/run.ts";
import type { OwnFiles } from "../../scenario/index.ts";
import { recordLateViolation } from "../../sim/contract/violation.ts";
import { ContractError, setGuards } from "../../sim/index.ts";
import type { SimulationCosts } from "../../worlds/reasons.ts";
import { FirstRun, type FirstRunEvent } from "../servers/first-run.ts";
import { beatAt, heartOf, keepLine, keepWait, wideAt } from "./heartbeat.ts";
import type { Suspicion, TaskObserver } from "./task-observer.ts";
import type { Task } from "./tasks.ts";
import { ThisThread } from "./this-thread.ts";

/** The first message to a worker. */
export interface WorkerSetting {
  /** URL of the module that exports `protocols` and `workloads`. */
  readonly registry: string;
  /** What scenarios name by path: the same bundle in every worker. */
  readonly own: OwnFiles | undefined;
  /** The `threadData` of the main thread. */
  readonly shared: ReadonlyMap<string, unknown>;
}

/** Each further message to a worker. */
export interface WorkerJob {
  readonly id: number;
  readonly task: Task;
  /** The size of its pool. */
  readonly workers: number;
}

/** A run with a violation. `isOfServers`: of Linux servers, whose runs are slow to repeat. */
export type Found = Pick<Run, "seed" | "violation" | "coverage" | "disruption" | "writes"> & { readonly isOfServers?: boolean };

/** What a worker says about a job. Only `found`, `measured`, `table`, `suspicion`, `firstRun` and `searchProgress` may come before its last word. */
export interface WorkerMessage {
  readonly id: number;
  readonly result?: unknown;
  readonly costs?: SimulationCosts;
  /** The stack of an error in seedquake. */
  readonly error?: string;
  /** What the user's code threw outside a handler. */
  readonly thrown?: string;
  /** A run of a batch that goes on has a violation. */
  readonly found?: Found;
  readonly measured?: Pick<Run, "seed" | "search">;
  readonly table?: TableProgress;
  readonly suspicion?: Suspicion;
  readonly searchProgress?: string;
  readonly firstRun?: FirstRunEvent;
}

/** The bundle's entry file uses this to keep the compiled code. */
export const hooks = { afterBatch(): void {} };

const port = parentPort!;
// Before any protocol is loaded: traces and errors name the lines that somebody wrote.
writeStacks();
/** Shared with the pool and its watchdog. */
const heart = heartOf(workerData as SharedArrayBuffer);
const { beats, wide } = heart;
const firstRun = new FirstRun((event) => say({ id: job, firstRun: event }));
printing.onLine = (line, node = "") => {
  keepLine(heart, line);
  firstRun.onLine(line, node);
};
printing.onStage = (text) => firstRun.onStage(text);
printing.onWait = (text, summary) => keepWait(heart, text, summary);
printing.onProgress = () => void beats[beatAt.pulse]!++;

/** What the runs of this job have noticed, by `observationKey`. */
const notices = new Map<string, Observation>();

async function load({ registry, own, shared }: WorkerSetting): Promise<ThisThread> {
  for (const [key, value] of shared) threadData.set(key, value);
  // Node.js would colour the message of a failed assertion, which enters digests and signatures. A worker has its own copy of the variables.
  delete process.env["FORCE_COLOR"];
  // The host of apps keeps the real clock and timers, so it comes before the traps.
  if (own !== undefined) await import("../../hosts/apps/host.ts");
  // Before any protocol is loaded: a protocol that saves Math.random or Date.now for later then saves the trap.
  setGuards();
  return new ThisThread(await catalogueFrom(registry, own), observer);
}

// A protocol that leaves promises running breaks the contract. This is reported as a violation and does not end the process.
process.on("unhandledRejection", (error) => {
  if (error instanceof ContractError) return;
  const thrown = describeForeignError(error) ?? String(error);
  recordLateViolation({
    sentence: `a handler left a promise behind, which was rejected with ${thrown}`,
    code: "async",
    data: {},
  });
});

let job = 0;
/** The checks whose violations this job has announced. */
const announced = new Set<string>();

function beat(event: number, node: number, atUs: number): void {
  beats[beatAt.pulse]!++;
  beats[beatAt.event] = event;
  beats[beatAt.node] = node;
  beats[beatAt.lines] = 0;
  wide[wideAt.atUs] = atUs;
}

function begins(index: number): void {
  beat(0, 0, 0);
  beats[beatAt.run] = index;
  wide[wideAt.seed] = Number.NaN;
}

const observer: TaskObserver = {
  watcher: {
    beat,
    begins(prepared, seed) {
      firstRun.begin(prepared);
      keepWait(heart, "");
      beat(0, 0, 0);
      beats[beatAt.begun]!++;
      wide[wideAt.seed] = seed;
    },
    searches: (searchProgress) => say({ id: job, searchProgress }),
    ends: () => beat(0, 0, wide[wideAt.atUs]!),
  },
  begins,
  measured: (measured) => say({ id: job, measured }),
  onTableProgress: (table) => say({ id: job, table }),
  found({ seed, violation, coverage, activity, disruption, writes }) {
    if (announced.has(violation!.check)) return;
    announced.add(violation!.check);
    const details = { ...(coverage && { coverage }), ...(disruption && { disruption }), ...(writes && { writes }) };
    say({ id: job, found: { seed, violation: violation!, ...details, isOfServers: activity !== undefined } });
  },
  suspects: (suspicion) => say({ id: job, suspicion }),
  plans(isPlanning) {
    beats[beatAt.planning] = Number(isPlanning);
  },
  progress(runs, operations, faults) {
    beats[beatAt.shrinkRuns] = runs;
    beats[beatAt.operations] = operations;
    beats[beatAt.faults] = faults;
  },
  notices,
  abandoned: () => beats[beatAt.abandon] === 1,
  interrupted: () => Atomics.load(beats, beatAt.hurry) === 1,
};

function say(message: WorkerMessage): void {
  port.postMessage(message);
}

async function respond({ id, task, workers }: WorkerJob, loaded: Promise<ThisThread>): Promise<void> {
  try {
    const executor = await loaded;
    job = id;
    shareTapeMemory(workers);
    announced.clear();
    notices.clear();
    begins(0);
    beats[beatAt.shrinkRuns] = 0;
    beats[beatAt.planning] = 0;
    beats[beatAt.busy] = 1;
    const costs: SimulationCosts = {};
    const result = await executor.submit(task, (own) => Object.assign(costs, own));
    if (task.kind === "batch") hooks.afterBatch();
    say({ id, result, costs });
  } catch (error) {
    // There will be no report, and a warning may explain the error.
    for (const { text } of notices.values()) writeSync(2, `warning: ${text}\n`);
    const thrown = describeForeignError(error);
    say(thrown === undefined ? { id, error: (error as Error).stack ?? String(error) } : { id, thrown });
  }
  beats[beatAt.busy] = 0;
}

port.once("message", (setting: WorkerSetting) => {
  const loaded = load(setting);
  port.on("message", (next) => respond(next, loaded));
});
