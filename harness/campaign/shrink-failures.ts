/** Shrinks the failures of a campaign on the pool, and puts those of one bug together. */

import type { FailureTask, FoundFailure } from "../analysis/failure.ts";
import { shrinkBudget, sizes } from "../analysis/shrink/shrink.ts";
import { violationShape } from "../analysis/violation-shape.ts";
import { prepare } from "../run/prepare.ts";
import { asCounterexample, type Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { asExplicit, type Catalogue } from "../scenario/index.ts";
import type { Plan } from "../scenario/scenario.ts";
import type { Failure } from "./campaign.ts";
import { isEndless } from "./endless-handlers.ts";
import { EndlessHandlerError, JobDroppedError, type Pool, type ShrinkProgress } from "./executors/pool.ts";
import { distinctBugs, failuresToShrink, otherSeedsOf } from "./failure-groups.ts";
import type { CampaignTotals } from "./totals.ts";
import { isExpected } from "./verdict.ts";

/** Which failing seeds are shrunk. "first": the lowest of each shape. "unexpected": the same, but skips expected violations. */
export type Shrinking = "first" | "unexpected" | "all" | "none";

export interface ShrinkOptions {
  /** Default: "first". */
  readonly shrink?: Shrinking;
  /** Overrides the number of continuations that are run on each side of a failure's point of no return. */
  readonly futures?: number;
  /** How many runs shrinking one violation may take, instead of the usual number. */
  readonly shrinkRuns?: number;
  readonly onProgress?: (progress: {
    readonly phase: "shrink";
    readonly runs: number;
    readonly of: number;
    readonly violations: number;
    readonly smaller: readonly ShrinkProgress[];
  }) => void;
}

/** The interval between progress reports. */
const progressEveryMs = 250;

export async function shrinkFailures(
  pool: Pool,
  prepared: Prepared,
  catalogue: Catalogue,
  totals: CampaignTotals,
  options: ShrinkOptions,
  interrupted: () => boolean,
): Promise<Failure[]> {
  const { scenario } = prepared;
  const mode = options.shrink ?? "first";
  const wanted: { run: Run | Promise<Run>; others: ReturnType<typeof otherSeedsOf> }[] = [];
  const lowest = mode === "first" || mode === "unexpected";
  for (const kind of lowest ? failuresToShrink(totals.kinds) : totals.kinds.values()) {
    wanted.push({ run: kind.first, others: otherSeedsOf(kind) });
    if (mode === "all")
      for (const seed of kind.others) wanted.push({ run: pool.run(scenario, seed), others: { otherSeeds: [] } });
  }
  let done = 0;
  const say = (): void =>
    options.onProgress?.({
      phase: "shrink",
      runs: done,
      of: wanted.length,
      violations: totals.counts.invalid,
      smaller: pool.smaller(),
    });
  if (wanted.length > 0) say();
  const progressTimer = options.onProgress === undefined ? undefined : setInterval(say, progressEveryMs);
  const futures = options.futures === undefined ? {} : { futures: options.futures };
  const jobs = wanted.map(async ({ run: found, others }): Promise<Failure> => {
    const run = await found;
    const expected = isExpected(scenario, run.violation!);
    const asIs = mode === "none" || (mode === "unexpected" && expected) || interrupted();
    const budget = asIs ? 0 : (options.shrinkRuns ?? shrinkBudget(expected));
    const failure = isEndless(run)
      ? await endlessFailure(pool, prepared, run, catalogue)
      : await shrinkOne(pool, { kind: "failure", scenario, run, budget, ...futures });
    done++;
    say();
    return { ...failure, ...others };
  });
  const failures = (await Promise.all(jobs).finally(() => clearInterval(progressTimer))).sort((a, b) => a.seed - b.seed);
  return lowest ? distinctBugs(failures) : failures;
}

/** A smaller candidate may have an endless handler where the failing run had none: then the failure is reported as it was found. */
async function shrinkOne(pool: Pool, task: FailureTask): Promise<FoundFailure> {
  try {
    return await pool.failure(task);
  } catch (error) {
    if (!(error instanceof EndlessHandlerError || error instanceof JobDroppedError) || task.budget === 0) throw error;
    return pool.failure({ ...task, budget: 0 });
  }
}

/** An endless run has no trace. If not even a dry run of its protocol ends, its plan is the one that needs no dry run. */
async function endlessFailure(pool: Pool, prepared: Prepared, run: Run, catalogue: Catalogue): Promise<FoundFailure> {
  let plan: Plan;
  try {
    plan = await pool.plan(prepared.scenario, run.seed);
  } catch (error) {
    if (!(error instanceof EndlessHandlerError || error instanceof JobDroppedError)) throw error;
    plan = prepare({ ...prepared.scenario, strategy: "random" }, catalogue).plan(run.seed);
  }
  const size = sizes(prepared.scenario, plan, run);
  return {
    seed: run.seed,
    foundDigest: run.digest,
    violation: run.violation!,
    scenario: asCounterexample(prepared, asExplicit(prepared.scenario, run.seed, plan, catalogue), run.violation),
    run: { ...run, plan, history: [], trace: [], samples: [], states: [] },
    before: size,
    after: size,
    shrinkRuns: 0,
    minimal: false,
    signature: violationShape(run.violation!),
  };
}
