/**
 * Aggregates the results of runs in the worker that performs them. Only their totals travel, so one coordinator keeps up with many
 * machines.
 */

import { isUnfinished } from "../run/failure/unfinished.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import type { RunInputs } from "../sim/servers/inputs.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { Executor, Tally } from "./executors/executor.ts";
import type { BatchTask } from "./executors/tasks.ts";
import { endsEnumeration, isFailure } from "./expectation.ts";
import { largestBatch } from "./pace.ts";
import { mergeInputs } from "./servers/journal/inputs.ts";
import { knownStallsAfter } from "./servers/known-stalls.ts";
import { emptyTotals } from "./totals.ts";
import { runBatch } from "./unfinished-runs.ts";

/** Whether no later run counts. A protocol with one endless handler has more of them, and each costs the watchdog's whole time-out. */
export function isLastRun(scenario: Scenario, run: Run, bail: boolean): boolean {
  return (bail && isFailure(scenario, run)) || isUnfinished(run) || endsEnumeration(scenario, run);
}

/** Makes the runs of a task of any length, batch by batch. Undefined when the executor was cut short. */
export async function tallyRuns(executor: Executor, prepared: Prepared, task: BatchTask): Promise<Tally | undefined> {
  const startedAt = performance.now();
  const totals = emptyTotals(prepared);
  let digest: string | undefined;
  let inputs: RunInputs | undefined;
  let ends = false;
  while (!ends && totals.runs < task.count) {
    // Each run depends on the stalls before it.
    const knownStalls = knownStallsAfter(task.knownStalls, totals);
    const count = Math.min(knownStalls === undefined ? largestBatch : 1, task.count - totals.runs);
    const once = task.once === true || totals.runs % largestBatch > 0;
    const runs = (await runBatch(executor, { ...task, firstSeed: task.firstSeed + totals.runs, count, once, knownStalls })) ?? [];
    for (const run of runs) {
      digest ??= run.digest;
      inputs = mergeInputs(inputs, run.inputs);
      totals.add(run);
      ends = isLastRun(task.scenario, run, task.bail === true);
      if (ends) break;
    }
    if (!ends && runs.length < count) return undefined;
  }
  return { ends, digest: digest!, ...(inputs && { inputs }), part: totals.data(), tookMs: performance.now() - startedAt };
}
