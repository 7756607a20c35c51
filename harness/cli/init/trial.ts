/** Makes single runs of what `init` has written or is about to write. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Executor } from "../../campaign/executors/executor.ts";
import { type ExecutorOptions, withExecutor } from "../../campaign/executors/open.ts";
import { CodedError } from "../../codes.ts";
import { lastLinesOf } from "../../report/servers/failure/last-lines.ts";
import type { TracedRun } from "../../run/run.ts";
import type { Searched } from "../../run/timed-search.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { registry } from "../command.ts";
import { loadNamed } from "../open-scenario.ts";
import { usualSeed } from "../options.ts";
import { isUserError } from "../user-errors.ts";

/** What further runs need. Tasks for the same files get the same worker, which has loaded the app already. */
export interface Loaded {
  readonly own: ExecutorOptions["own"];
  readonly scenario: Scenario;
  /** The requests that were discovered. */
  readonly shared: Searched["shared"] | undefined;
}

/** A run with the files that were loaded for it, or the sentence that says why there was none. */
export type Tried = { readonly run: TracedRun; readonly loaded: Loaded } | { readonly problem: string };

/** The problem of a run that was stopped at its deadline. */
export const timeIsUp = "the time was up";
const maxTimerMs = 2 ** 31 - 1;

/** Lends `work` one worker, and stops that when `performance.now()` reaches the deadline. Returns undefined in that case. */
export async function withWorkerUntil<T>(
  deadlineMs: number,
  own: ExecutorOptions["own"],
  work: (executor: Executor) => Promise<T>,
): Promise<T | undefined> {
  if (performance.now() >= deadlineMs) return undefined;
  let timer: NodeJS.Timeout | undefined;
  const expired = new Promise<undefined>((resolve) => {
    timer = setTimeout(resolve, Math.min(maxTimerMs, deadlineMs - performance.now()), undefined);
  });
  try {
    return await withExecutor({ workers: 1, registry, own }, (executor) => Promise.race([work(executor), expired]));
  } finally {
    clearTimeout(timer);
  }
}

interface TrialOptions {
  /** The name of a case. */
  readonly chosen?: string | undefined;
  readonly isLive?: boolean;
  /** Whether the run sends the workload's requests one at a time. A later search gets their discovery from the cache. */
  readonly isSerial?: boolean;
  /** A value of `performance.now()`. Default: none. */
  readonly deadlineMs?: number;
}

/** One run of a scenario's file, or of one of its cases. */
export async function tryScenario(
  file: string,
  { chosen, isLive = false, isSerial = false, deadlineMs = Number.POSITIVE_INFINITY }: TrialOptions,
): Promise<Tried> {
  if (performance.now() >= deadlineMs) return { problem: timeIsUp };
  try {
    const { catalogue, scenario: written } = await loadNamed(file, chosen, isLive);
    const tried = await withWorkerUntil(deadlineMs, catalogue.own, async (executor) => {
      const discovery = {
        kind: "search",
        scenario: written,
        seed: usualSeed,
        untilMs: Number.POSITIVE_INFINITY,
        onlyDiscovers: true,
      } as const;
      const shared = isSerial ? (await executor.submit(discovery))?.shared : undefined;
      // Other strategies would begin with dry runs. A workload without a search overlaps the requests of its clients.
      const scenario: Scenario = isSerial
        ? { ...written, strategy: "random", clients: shared === undefined ? written.clients.slice(0, 1) : written.clients }
        : written;
      const run = await executor.submit({ kind: "trace", scenario, seed: usualSeed, shared });
      return { run, loaded: { own: catalogue.own, scenario, shared } };
    });
    return tried ?? { problem: timeIsUp };
  } catch (error) {
    if (isUserError(error) || error instanceof CodedError) return { problem: error.message };
    throw error;
  }
}

/** What stopped a run, with the last lines of the process that failed. */
export function problemOf(run: TracedRun): string {
  const printed = lastLinesOf(run).filter((line) => line !== "");
  return [run.violation?.sentence ?? run.unknown ?? "no request got a response", ...printed].join("\n");
}

let trials = 0;

/** Writes an app file and a scenario for it into `folder`, and removes them after `work`, which gets the scenario's path. */
export async function withTrialFiles<T>(
  folder: string,
  app: string,
  scenario: string,
  work: (file: string) => Promise<T>,
): Promise<T> {
  const stem = `.trial-${process.pid}-${++trials}`;
  const [appFile, scenarioFile] = [join(folder, `${stem}.app.ts`), join(folder, `${stem}.yaml`)];
  try {
    writeFileSync(appFile, app, { flag: "wx" });
    writeFileSync(scenarioFile, `app: ./${stem}.app.ts\n${scenario.replace(/^app: .*\n/m, "")}`, { flag: "wx" });
    return await work(scenarioFile);
  } finally {
    for (const file of [appFile, scenarioFile]) rmSync(file, { force: true });
  }
}
