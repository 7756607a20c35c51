/** The loop over the seeds of one batch: it plans each seed, runs and judges it, and checks that runs are repeatable. */

import { checkRepetition, excusePackages, runAgain, suspectedPackages, withLeakedState } from "../../run/failure/forensics.ts";
import type { FirstRuns } from "../../run/failure/leaked-state.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Corrections, Run } from "../../run/run.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import { endsEnumeration, isFailure } from "../expectation.ts";
import { fruitlessEnd } from "../fruitless.ts";
import { campaignKindOf, type RunSteps } from "../kinds.ts";
import { isPast, type TaskObserver } from "./task-observer.ts";
import type { BatchTask } from "./tasks.ts";

/** After an interrupt there may be no time to repeat a run that took this long. */
const minSlowMs = 500;

export class SeedLoop {
  private readonly prepared: Prepared;
  private readonly task: BatchTask;
  private readonly outside: TaskObserver;
  private readonly firstRuns: FirstRuns;
  private readonly steps: RunSteps;
  private readonly isFruitlessEnd = fruitlessEnd();
  private firstRunMs = 0;
  private hasLeaked: boolean | undefined;

  constructor(prepared: Prepared, task: BatchTask, outside: TaskObserver, firstRuns: FirstRuns) {
    this.prepared = prepared;
    this.task = task;
    this.outside = outside;
    this.firstRuns = firstRuns;
    this.steps = campaignKindOf(prepared).runSteps;
  }

  /** Adds each run to `runs` as soon as it has ended, because the batch may be stopped at any time. */
  addRunsTo(runs: Run[]): void {
    const { prepared, task, outside, steps } = this;
    for (let i = 0; i < task.count; i++) {
      const seed = task.firstSeed + i;
      outside.begins?.(i);
      const plan = prepared.plan(seed);
      const failedStart = steps.failedStart(prepared, seed, task.isFirst === true, isPast(task.startUntilMs, outside));
      if (failedStart !== undefined && task.isFirst === true) runs.push(failedStart);
      if (failedStart !== undefined) return;
      const run = this.run(seed, plan);
      runs.push(run);
      if (run.brokenSetUp !== undefined && task.isFirst === true && i === 0) return;
      this.announce(run);
      if (task.twice) runs[i] = this.checkedByRepeating(run);
      if (this.endsBatch(run)) break;
    }
    outside.begins?.(0);
    // State that leaks from one run into the next becomes visible if the first seed runs again after the other seeds.
    if (this.repeatsFirst(runs)) runs[0] = this.checkedByRepeating(runs[0]!);
  }

  /** Runs and judges a plan. A failing run also keeps what its report will need. */
  private run(seed: number, plan: Plan): Run {
    const { prepared, task, steps } = this;
    const { nowMs = (): number => 0 } = this.outside;
    const startMs = nowMs();
    const onRecording = ({ findings = {} }: PlayedRecording): void => prepared.learn?.(seed, findings);
    let corrections: Corrections | undefined;
    const onCorrections = (made: Corrections): void => {
      corrections = made;
    };
    const { onTableProgress } = this.outside;
    const made = steps.run(
      prepared,
      seed,
      { plan, reuses: "boot", onRecording, onCorrections, onTableProgress },
      task.knownStalls,
    );
    const run = steps.review(prepared, this.checkedForLeaks(made));
    const tookMs = nowMs() - startMs;
    if (seed === task.firstSeed) this.firstRunMs = tookMs;
    // A run that is not repeatable has kept its trace.
    if (run.verdict !== "invalid" || !prepared.world.repeats) return run;
    const slow = tookMs >= minSlowMs && { slow: { tookMs, plan: run.playedPlan ?? plan } };
    return { ...run, ...(corrections && { corrections }), ...slow };
  }

  /**
   * Attributes the result to state that earlier runs have left behind, if there is any. The check costs a run, so it is skipped
   * for passing seeds.
   */
  private checkedForLeaks(run: Run): Run {
    if (run.verdict !== "invalid" && this.task.scenario.explicit === undefined) return run;
    this.hasLeaked ??= this.firstRuns.hasLeaked(this.prepared);
    if (this.hasLeaked) return excusePackages(this.prepared, withLeakedState(run));
    // The first run may not have used the package.
    return suspectedPackages(this.prepared).length > 0 ? this.checkedByRepeating(run) : run;
  }

  /** Returns the run, or a determinism violation if its seed gives a different run the second time. */
  private checkedByRepeating(run: Run): Run {
    const { prepared } = this;
    if (!prepared.world.repeats || run.resembles !== undefined) return run;
    return excusePackages(prepared, checkRepetition(prepared, run, runAgain(prepared, run.seed)));
  }

  private announce(run: Run): void {
    if (run.search?.disruptions !== undefined) this.outside.measured?.({ seed: run.seed, search: run.search });
    if (run.verdict === "invalid" && run.brokenSetUp === undefined) this.outside.found?.(run);
  }

  private endsBatch(run: Run): boolean {
    const { scenario, bail, isFirst } = this.task;
    if (bail === true && isFailure(scenario, run)) return true;
    return (isFirst === true && this.isFruitlessEnd(run)) || endsEnumeration(scenario, run);
  }

  private repeatsFirst(runs: readonly Run[]): boolean {
    const { twice, once, isFirst, untilMs, maxRepeatedMs = Number.POSITIVE_INFINITY } = this.task;
    if (twice || once || runs.length === 0 || this.firstRunMs >= maxRepeatedMs || isPast(untilMs, this.outside)) return false;
    return !(isFirst === true && runs.length === 1 && this.steps.isRepeatedLater(this.prepared, runs[0]!));
  }
}
