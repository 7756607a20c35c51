/** A campaign in the calling thread, for tests and for users of the library: the pool's result, without its watchdog. */

import { shrinkBudget } from "../analysis/shrink/shrink.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce } from "../run/simulate.ts";
import type { Catalogue } from "../scenario/index.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { Campaign } from "./campaign.ts";
import { TaskRunner } from "./executors/task-runner.ts";
import { distinctBugs, failuresToShrink, otherSeedsOf } from "./failure-groups.ts";
import { fruitlessEnd } from "./fruitless.ts";
import { emptyTotals } from "./totals.ts";
import { endsEnumeration, extent, isExpected, judgeCampaign } from "./verdict.ts";

export interface InProcessOptions {
  /** Default 1. */
  readonly baseSeed?: number;
  /** Instead of the scenario's own number. */
  readonly runs?: number;
  /** End at the first violation. */
  readonly bail?: boolean;
  /** Runs that shrinking may take for each violation; 0 leaves the plans as they are. */
  readonly shrinkBudget?: number;
}

/** Runs a scenario's seeds one after the other, and shrinks its failures. */
export function runInProcess(scenario: Scenario, catalogue: Catalogue, options: InProcessOptions = {}): Campaign {
  const baseSeed = scenario.from ?? scenario.explicit?.seed ?? options.baseSeed ?? 1;
  const usual = extent(scenario);
  const most = scenario.explicit === undefined && scenario.from === undefined ? (options.runs ?? usual.runs) : usual.runs;
  const bail = usual.bail || options.bail === true;
  const prepared = prepare(scenario, catalogue);
  const totals = emptyTotals(prepared);
  const isFruitlessEnd = fruitlessEnd();
  for (let i = 0; i < most; i++) {
    const run = runOnce(prepared, baseSeed + i);
    totals.add(run);
    if (isFruitlessEnd(run) || (bail && run.verdict === "invalid") || endsEnumeration(scenario, run)) break;
  }
  const tasks = new TaskRunner(catalogue);
  const failures = failuresToShrink(totals.kinds).map((group) => {
    const run = group.first;
    const budget = options.shrinkBudget ?? shrinkBudget(isExpected(scenario, run.violation!));
    return { ...tasks.failure({ kind: "failure", scenario, run, budget }), ...otherSeedsOf(group) };
  });
  const timing = { wallMs: 0, workers: 0 };
  return judgeCampaign(prepared, totals, { baseSeed, failures: distinctBugs(failures), interrupted: false, timing });
}

/** @deprecated Use InProcessOptions. */
export type HereOptions = InProcessOptions;

/** @deprecated Use runInProcess. */
export const runHere = runInProcess;
