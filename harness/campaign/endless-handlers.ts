/** Handlers that never return: the watchdog ends their worker, and their runs are reported as violations of the contract. */

import type { FailureTask, FoundFailure } from "../analysis/failure.ts";
import { sizes } from "../analysis/shrink/shrink.ts";
import { violationShape } from "../analysis/violation-shape.ts";
import { prepare } from "../run/prepare.ts";
import { asCounterexample } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { asExplicit, type Catalogue } from "../scenario/index.ts";
import { EndlessHandlerError, type Executor, TaskDroppedError } from "./executors/executor.ts";
import type { BatchTask } from "./executors/task-runner.ts";

/** The runs of a batch. With an endless handler they end at its run; undefined when the batch was dropped. */
export async function runBatch(executor: Executor, task: BatchTask): Promise<Run[] | undefined> {
  try {
    return await executor.submit(task);
  } catch (error) {
    if (error instanceof TaskDroppedError) return undefined;
    if (!(error instanceof EndlessHandlerError)) throw error;
    const before = error.at.run === 0 ? [] : await runBatch(executor, { ...task, count: error.at.run });
    const last = before?.at(-1);
    const ended = last !== undefined && (isEndless(last) || (task.bail === true && last.verdict === "invalid"));
    return before === undefined || ended ? before : [...before, endlessRun(task, error)];
  }
}

export function isEndless({ violation }: Run): boolean {
  return violation?.check === endless;
}

/** The check of a handler that never returns. */
export const endless = "endless";

function endlessRun({ scenario, firstSeed }: BatchTask, { at: { run, event, node } }: EndlessHandlerError): Run {
  const seed = firstSeed + run;
  const names = [...scenario.servers.map(({ id }) => id), ...scenario.clients];
  return {
    seed,
    digest: "0".repeat(16),
    verdict: "invalid",
    violation: {
      family: "contract",
      check: endless,
      sentence: `${names[node] ?? "a node"} did not return from a handler: event ${event} of seed ${seed} never came to an end; look for a loop without an exit`,
      code: "endless",
      data: { node: names[node] ?? "a node", event, seed },
      atUs: 0,
    },
    events: event,
    messages: 0,
    post: { sent: 0, delivered: 0, lost: 0, cut: 0 },
    virtualUs: 0,
    operations: { asked: 0, ok: 0, fail: 0, info: 0 },
    effects: {},
    goals: [],
    figures: { failover: [], unavailable: [], latency: [], messages: [] },
  };
}

/** A smaller candidate may have an endless handler where the failing run had none: then the failure is reported as it was found. */
export async function shrinkFailure(executor: Executor, task: FailureTask, catalogue: Catalogue): Promise<FoundFailure> {
  if (isEndless(task.run)) return endlessFailure(executor, task, catalogue);
  const asFound = (): Promise<FoundFailure> => executor.submit({ ...task, budget: 0 });
  return task.budget === 0 ? asFound() : ((await unlessHung(executor.submit(task))) ?? asFound());
}

/** The result of a task; undefined when it was given up. */
export async function unlessHung<T>(result: Promise<T>): Promise<T | undefined> {
  try {
    return await result;
  } catch (error) {
    if (error instanceof EndlessHandlerError || error instanceof TaskDroppedError) return undefined;
    throw error;
  }
}

/** An endless run has no trace. If not even a dry run of its protocol ends, its plan is the one that needs no dry run. */
async function endlessFailure(executor: Executor, { scenario, run }: FailureTask, catalogue: Catalogue): Promise<FoundFailure> {
  const prepared = prepare(scenario, catalogue);
  const plan =
    (await unlessHung(executor.submit({ kind: "plan", scenario, seed: run.seed }))) ??
    prepare({ ...scenario, strategy: "random" }, catalogue).plan(run.seed);
  const size = sizes(scenario, plan, run);
  return {
    seed: run.seed,
    foundDigest: run.digest,
    violation: run.violation!,
    scenario: asCounterexample(prepared, asExplicit(scenario, run.seed, plan, catalogue), run.violation),
    run: { ...run, plan, history: [], trace: [], samples: [], states: [] },
    before: size,
    after: size,
    shrinkRuns: 0,
    minimal: false,
    signature: violationShape(run.violation!),
  };
}
