/**
 * Handles runs that cannot finish because the user's code loops, runs out of memory, or throws outside a handler. They are
 * violations of the contract, except for the lack of memory: how much there is depends on the machine, so such a run has no verdict.
 */

import type { FailureTask, FoundFailure } from "../run/failure/failure.ts";
import { emptyRun, isUnfinished, untracedFailure } from "../run/failure/unfinished.ts";
import type { Run } from "../run/run.ts";
import { scenarioOfSeed } from "../run/seeds.ts";
import type { Catalogue, Scenario } from "../scenario/index.ts";
import { formatUs } from "../text/units.ts";
import { type Executor, TaskDroppedError, UnfinishedRunError } from "./executors/executor.ts";
import type { BatchTask } from "./executors/tasks.ts";
import type { SingleRunTask } from "./servers/tasks.ts";

/** The runs of a batch. They end with the first that is unfinished; undefined when the batch was dropped. */
export async function runBatch(executor: Executor, task: BatchTask, isRetry = false): Promise<Run[] | undefined> {
  try {
    return await executor.submit(task);
  } catch (error) {
    if (error instanceof TaskDroppedError) return undefined;
    if (!(error instanceof UnfinishedRunError)) throw error;
    const index = error.at.run;
    const late = { ...task, untilMs: undefined };
    const before = index === 0 ? [] : await runBatch(executor, { ...late, count: index });
    if (before === undefined || before.length < index) return before;
    const last = before.at(-1);
    if (last !== undefined && (isUnfinished(last) || (task.bail === true && last.verdict === "invalid"))) return before;
    if (error.code !== "out-of-memory" || (isRetry && index === 0)) return [...before, unfinishedRun(task, error)];
    // Earlier runs may have filled the worker, so the seed is blamed only if a new worker has no room for it either.
    const rest = await runBatch(executor, { ...late, firstSeed: task.firstSeed + index, count: task.count - index }, true);
    return [...before, ...(rest ?? [])];
  }
}

/** Like `runBatch`, for a task that makes at most one run. */
export async function runSingle(executor: Executor, task: SingleRunTask, isRetry = false): Promise<Run | undefined> {
  try {
    return await executor.submit(task);
  } catch (error) {
    if (error instanceof TaskDroppedError) return undefined;
    if (!(error instanceof UnfinishedRunError)) throw error;
    if (error.code === "out-of-memory" && !isRetry) return runSingle(executor, { ...task, untilMs: undefined }, true);
    return unfinishedRun({ scenario: task.scenario, firstSeed: task.seed }, error);
  }
}

function unfinishedRun(
  { scenario, firstSeed }: Pick<BatchTask, "scenario" | "firstSeed">,
  { code, how, at }: UnfinishedRunError,
): Run {
  const { event, atUs, printed } = at;
  const seed = firstSeed + at.run;
  const { servers, clients } = scenarioOfSeed(scenario, seed);
  const node = [...servers.map(({ id }) => id), ...clients][at.node] ?? "a node";
  const where = `event ${event} of seed ${seed}, at ${formatUs(atUs)},`;
  const advice = { endless: "; look for a loop without an exit", "out-of-memory": "; look for data that grows without limit" };
  const what =
    code === "code-threw"
      ? `your code outside the handlers ${how} in seed ${seed}${event === 0 ? "" : `, at ${formatUs(atUs)}`}`
      : event === 0
        ? `your code outside the handlers ${how} in seed ${seed}: a constructor, a workload, a monitor or a model`
        : `${node} did not return from a handler: ${where} ${how}`;
  const data = {
    ...((event > 0 && code !== "code-threw") || code === "endless" ? { node: event > 0 ? node : "a node" } : {}),
    event,
    seed,
    ...(at.seed === undefined ? {} : { runSeed: at.seed }),
    ...(printed.length === 0 ? {} : { printed: printed.join("\n") }),
  };
  const sentence = `${what}${advice[code as keyof typeof advice] ?? ""}`;
  const run = { ...emptyRun(seed, { family: "contract", check: code, sentence, code, data, atUs }), events: event };
  if (code !== "out-of-memory") return run;
  const { violation: _, ...rest } = run;
  const lastLine = printed.length === 0 ? "" : `; it printed last: ${printed.at(-1)}`;
  return { ...rest, verdict: "unknown", unknown: `${sentence}${lastLine}`, unknownCode: code };
}

/** Its counterexample records the inputs of its run. */
export async function shrinkFailure(executor: Executor, task: FailureTask, catalogue: Catalogue): Promise<FoundFailure> {
  const found = await smallestFailure(executor, task, catalogue);
  const inputs = found.run.inputs ?? task.run.inputs;
  return inputs === undefined ? found : { ...found, scenario: { ...found.scenario, inputs } };
}

/** A smaller candidate may be unfinished where the failing run was not: then the failure is reported as it was found. */
async function smallestFailure(executor: Executor, task: FailureTask, catalogue: Catalogue): Promise<FoundFailure> {
  const { scenario, run, budget } = task;
  if (isUnfinished(run)) return failureOfUnfinished(executor, scenario, run, catalogue);
  return (
    (budget === 0 ? undefined : await unlessHung(executor.submit(task))) ??
    (await unlessHung(executor.submit({ ...task, budget: 0 }))) ??
    (run.slow && { ...untracedFailure(scenario, catalogue, run, run.slow.plan), untraced: true }) ??
    untracedFailure(scenario, catalogue, run, await unlessHung(executor.submit({ kind: "plan", scenario, seed: run.seed })))
  );
}

/** It has the trace up to the handler that did not return. It is not shrunk, as each try could take the watchdog's whole time-out. */
export async function failureOfUnfinished(
  executor: Executor,
  scenario: Scenario,
  run: Run,
  catalogue: Catalogue,
): Promise<FoundFailure> {
  return (await unlessHung(executor.submit({ kind: "unfinished", scenario, run }))) ?? untracedFailure(scenario, catalogue, run);
}

/** The result of a task; undefined when it was given up. */
export async function unlessHung<T>(result: Promise<T>): Promise<T | undefined> {
  try {
    return await result;
  } catch (error) {
    if (error instanceof UnfinishedRunError || error instanceof TaskDroppedError) return undefined;
    throw error;
  }
}
