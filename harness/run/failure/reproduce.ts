/**
 * The search that reproduces a saved failure. `replay`, regressions and baselines all use it.
 *
 * ## The problem
 *
 * Shrinking leaves a plan at the edge at which it just fails. Another edition of the simulator, a rebuilt executable or an edit of the system
 * can move that edge, and the plan then passes although the bug is still there. So one run that passes does not show a fix.
 *
 * ## The search
 *
 * It ends at the first run that violates the stated check, and has three stages:
 *
 * 1. The saved plan.
 * 2. *Variations*, which have the same operations and faults at other times. See planner/variations.ts.
 * 3. A few seeds of the *origin*, which is the scenario that found the failure. They reach a bug that now needs other operations or faults.
 *
 * The budget is counted, so that the result does not depend on the machine. The more work the run of the saved plan takes, the fewer variations
 * there are.
 *
 * A regression runs its first variations as a campaign of their own, in parallel, and the search goes on after those. A baseline leaves out
 * the third stage, because the gate has just run the seeds of the origin. It also demands the known steps: see `recurrence` in fingerprint.ts.
 *
 * ## An example
 *
 * A counterexample of edition 9 shows a stale read under a lease. In this edition, the lease ends just before that read, and the plan passes.
 * Its run has 900 events, so the budget allows 500 variations. Variation 61 has an earlier read, and violates linearizability. `replay` shows
 * that run, and writes it as a new counterexample.
 */

import { variedPlan } from "../../planner/variations.ts";
import type { Catalogue } from "../../scenario/catalogue.ts";
import { asExplicit } from "../../scenario/explicit.ts";
import { isFromOtherEdition, statedCheck, withViolatedCheck } from "../../scenario/stored/edition.ts";
import { describeChanges } from "../../sim/servers/inputs.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { prepare } from "../prepare.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, Violation } from "../run.ts";
import { rootSeed } from "../seeds.ts";
import { runOnce, runTraced } from "../simulate.ts";
import { preparedFor } from "./shrink/search.ts";

/** By the world's `analysisRuns`. Some saved failures of Raft's leases need nearly 200 variations. */
const maxVariations = { many: 500, few: 50 } as const;
const minVariations = 12;
const maxSeeds = 10;
/** The work of one stage: events, or for a world that counts its work as time, µs of one core. */
const budget = { events: 1_000_000, workUs: 60_000_000 } as const;

export interface ReproduceTask {
  readonly kind: "reproduce";
  /** An explicit scenario. `recorded.search` has the settings of its search. */
  readonly scenario: Scenario;
  /** The run of its own plan, if that has been made. */
  readonly exact?: Run | undefined;
}

export interface Reproduction {
  /** The inputs that have changed. See `describeChanges`. */
  readonly changes: string | undefined;
  /** The verdict on the saved plan itself. */
  readonly exact: Run["verdict"];
  /** How many variations and how many seeds of the origin have run, and how many of all these passed. */
  readonly variations: number;
  readonly seeds: number;
  readonly passed: number;
  readonly found?: Reproduced;
}

/** The run that has violated the check. */
export interface Reproduced {
  readonly stage: "plan" | "variation" | "seed";
  /** The number of the variation, from 1, or else the seed. */
  readonly number: number;
  /** Its explicit scenario. */
  readonly scenario: Scenario;
  readonly violation: Violation;
}

/** What has changed since this counterexample was saved, judged by a run of it. Undefined if nothing has, or it has no `inputs`. */
export function changesSince({ inputs, explicit, from }: Scenario, run: Run): string | undefined {
  // The seeds around a regression are not the saved run.
  const isSavedRun = explicit !== undefined && (from ?? explicit.seed) === explicit.seed;
  return isSavedRun && inputs !== undefined && run.inputs !== undefined ? describeChanges(inputs, run.inputs) : undefined;
}

/** Whether the run violates the check that the saved failure states, or any check if it states none. */
export function showsBug(saved: Scenario, { violation }: Pick<Run, "violation">): boolean {
  return violation !== undefined && violation.check === (statedCheck(saved) ?? violation.check);
}

/** The share of a stage's budget that a run takes. */
function costOf({ activity, events, excessWork = 0 }: Run): number {
  return activity?.workUs === undefined ? (events + excessWork) / budget.events : activity.workUs / budget.workUs;
}

/** One run of the search. */
export interface Attempt {
  readonly number: number;
  readonly prepared: Prepared;
  readonly run: Run;
}

/** The second stage. It runs each variation when it is asked for. `exact` is the run of the saved plan, which sets the budget. */
export function* runVariations(saved: Prepared, exact: Run): Generator<Attempt> {
  const { scenario, faults, system, world } = saved;
  const { seed, plan } = scenario.explicit!;
  // Correct code need not survive a longer fault, unless its scenario says so.
  const asSaved = Object.fromEntries(plan.faults.map(({ id }) => [id, 0]));
  const { longestUs = asSaved, skippedVariations = 0 } = scenario.recorded?.search ?? {};
  const count = Math.min(Math.max(minVariations, 1 / costOf(exact)), maxVariations[world.policy.analysisRuns]);
  const varying: Scenario = { ...scenario, from: seed + 1, runs: 1, variations: { suite: scenario.file, longestUs } };
  const context = {
    scenario: varying,
    faults,
    doesNotTolerate: system.doesNotTolerate ?? [],
    hasStartUp: world.policy.hasProcesses,
  };
  for (let number = skippedVariations + 1; number <= count; number++) {
    const networkSeed = rootSeed(varying, seed + number);
    const prepared = preparedFor(saved, { scenario, plan: variedPlan(context, seed + number), networkSeed });
    yield { number, prepared, run: runOnce(prepared, networkSeed) };
  }
}

/** The third stage. */
function* runSeeds(origin: Scenario | undefined, catalogue: Catalogue): Generator<Attempt> {
  const prepared = origin && prepare(origin, catalogue);
  // A workload with findings makes a whole search of its own before its first seed.
  if (prepared === undefined || prepared.workload.findings !== undefined) return;
  for (let seed = 1, spent = 0; seed <= maxSeeds && spent < 1; seed++) {
    const run = runOnce(prepared, seed);
    spent += costOf(run);
    yield { number: seed, prepared, run };
  }
}

/** Searches for the violation that a saved failure states. It runs only the plan if that is from this edition and its inputs are unchanged. */
export function reproduce(saved: Prepared, catalogue: Catalogue, given?: Run): Reproduction {
  const { scenario, world } = saved;
  const { seed } = scenario.explicit!;
  const exact = given ?? runOnce(saved, seed);
  const result = { changes: changesSince(scenario, exact), exact: exact.verdict, variations: 0, seeds: 0, passed: 0 };
  if (showsBug(scenario, exact))
    return { ...result, found: { stage: "plan", number: seed, scenario, violation: exact.violation! } };
  const isOld = isFromOtherEdition(scenario);
  if ((!isOld && result.changes === undefined) || !world.repeats || exact.unknownCode === "cannot-host") return result;
  // Every commit rebuilds an executable, so changed inputs alone do not justify the cost of whole seeds.
  const origin = isOld ? scenario.recorded?.search?.origin : undefined;
  const stages = [
    ["variation", "variations", runVariations(saved, exact)],
    ["seed", "seeds", runSeeds(origin, catalogue)],
  ] as const;
  for (const [stage, counter, attempts] of stages)
    for (const attempt of attempts) {
      const { number, run } = attempt;
      result[counter]++;
      if (run.verdict === "valid") result.passed++;
      if (!showsBug(scenario, run)) continue;
      // The user's file decides what is expected, also of a run of its origin.
      const explicit = { ...counterexampleOf(attempt, catalogue), expect: scenario.expect };
      return { ...result, found: { stage, number, scenario: explicit, violation: run.violation! } };
    }
  return result;
}

function counterexampleOf({ prepared, run }: Attempt, catalogue: Catalogue): Scenario {
  const { scenario } = prepared;
  // Only a traced run has the plan that a reactive strategy has played.
  const { plan } = scenario.explicit ?? runTraced(prepared, run.seed);
  const explicit = asExplicit(scenario, scenario.explicit?.seed ?? rootSeed(scenario, run.seed), plan, catalogue);
  return { ...withViolatedCheck(explicit, run.violation!.check), inputs: run.inputs };
}
