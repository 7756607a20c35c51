/** seedquake mutants --compare: measures every strategy on every mutant in many campaigns. An interrupted comparison can be continued. */

import { join } from "node:path";
import { type Executor, UnfinishedRunError } from "../../campaign/executors/executor.ts";
import type { FindTask } from "../../campaign/executors/tasks.ts";
import { type Cell, type CellName, cellsOf, firstSeedOf, mutantLabel } from "../../campaign/studies/compare.ts";
import type { MutantJob } from "../../campaign/studies/mutants.ts";
import { bundleUserModules } from "../../project/user-modules.ts";
import { plot, table } from "../../report/studies/compare.ts";
import { writePage } from "../../report/write.ts";
import { shrinkBudget } from "../../run/failure/shrink/shrink.ts";
import type { StrategyName } from "../../scenario/index.ts";
import { workloads } from "../../web/workloads.ts";
import { folderToWrite } from "../reports-folder.ts";
import { exit, out } from "../terminal.ts";
import { digestOf, type Study, type StudyFlags } from "./runner.ts";

export interface CompareFlags extends StudyFlags {
  readonly runs: number;
  readonly campaigns?: number;
  readonly strategies?: readonly StrategyName[];
}

export async function compare(study: Study, jobs: readonly MutantJob[], flags: CompareFlags): Promise<number> {
  const { seed, runs, campaigns = 30, strategies = ["random", "mixture"] } = flags;
  const folder = folderToWrite(join(flags.out, "compare"), ["compare"]);
  const [file, tablePath, plotPath] = [join(folder, "cells.jsonl"), join(folder, "table.md"), join(folder, "plot.svg")];
  const scenarios = new Map(jobs.map((job) => [mutantLabel(job), job.scenario]));
  // After a change of the user's files that a scenario names, its campaigns are measured again.
  const code = new Map<string, readonly string[]>();
  for (const path of new Set(jobs.map(({ scenario }) => scenario.file))) {
    const own = await bundleUserModules([path], workloads);
    code.set(path, own === undefined ? [] : [own.sha256]);
  }
  const mutants = [...scenarios.keys()];
  const cells = await study.each<CellName, Cell>(cellsOf(mutants, strategies, campaigns), {
    measure: (cell) => {
      const scenario = { ...scenarios.get(cell.mutant)!, strategy: cell.strategy };
      return measure(study.executor, cell, { kind: "find", scenario, firstSeed: firstSeedOf(cell.campaign, seed), runs });
    },
    progress: () => "campaigns",
    journal: {
      file,
      idOf: ({ mutant, strategy, campaign }) => `${mutant}\n${strategy}\n${campaign}`,
      under: ({ mutant }) => digestOf([seed, runs, scenarios.get(mutant), ...code.get(scenarios.get(mutant)!.file)!]),
      onResume: (done, left) => out(`continuing an earlier comparison: ${done} campaigns are done (${file}), ${left} are left`),
    },
  });
  const comparison = { mutants, strategies, cells, cap: runs };
  const text = table(comparison).join("\n");
  writePage(tablePath, `${text}\n`);
  writePage(plotPath, plot(comparison));
  out(`${text}\n\n${tablePath}, ${plotPath}`);
  return study.interrupted() ? exit.interrupted : exit.asExpected;
}

/** It has one task at a time, so the measured seconds are those of one thread. */
async function measure(executor: Executor, cell: CellName, task: FindTask): Promise<Cell> {
  const startedAt = performance.now();
  const seconds = (): number => Math.round(performance.now() - startedAt) / 1_000;
  try {
    const { runs, run } = await executor.submit(task);
    const measured = { ...cell, runs, seconds: seconds(), ...(run && { check: run.violation!.check }) };
    if (run === undefined || cell.campaign > 0) return measured;
    // A mutant that hangs or does not repeat while it is shrunk was found all the same.
    return await executor.submit({ kind: "failure", scenario: task.scenario, run, budget: shrinkBudget(true), futures: 1 }).then(
      ({ after }) => ({ ...measured, after }),
      () => measured,
    );
  } catch (error) {
    if (!(error instanceof UnfinishedRunError)) throw error;
    return { ...cell, runs: error.at.run + 1, seconds: seconds(), check: error.code };
  }
}
