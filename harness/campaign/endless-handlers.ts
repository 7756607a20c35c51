/** Handlers that never return: the watchdog ends their worker, and their runs are reported as violations of the contract. */

import type { Run } from "../run/run.ts";
import { EndlessHandlerError, JobDroppedError, type Pool } from "./executors/pool.ts";
import type { BatchTask } from "./executors/task-runner.ts";

/**
 * The runs of a batch. With an endless handler they end at its run; undefined when the batch was dropped.
 */
export async function runBatch(pool: Pool, task: BatchTask): Promise<Run[] | undefined> {
  try {
    return await pool.batch(task);
  } catch (error) {
    if (error instanceof JobDroppedError) return undefined;
    if (!(error instanceof EndlessHandlerError)) throw error;
    const before = error.run === 0 ? [] : await runBatch(pool, { ...task, count: error.run });
    const last = before?.at(-1);
    const ended = last !== undefined && (isEndless(last) || (task.bail && last.verdict === "invalid"));
    return before === undefined || ended ? before : [...before, endlessRun(task, error)];
  }
}

export function isEndless({ violation }: Run): boolean {
  return violation?.check === endless;
}

/** The check of a handler that never returns. */
const endless = "endless";

function endlessRun({ scenario, firstSeed }: BatchTask, { run, event, node }: EndlessHandlerError): Run {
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
