/** Keeps the result of shrinking in the journal, so that `--resume` and `merge` need not shrink that failure again. */

import type { FailureTask, FoundFailure } from "../../run/failure/failure.ts";
import { sameKind } from "../../run/failure/shrink/search.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import { loadSavedRun, savedRunOf } from "../../scenario/saved-runs.ts";
import { withViolatedCheck } from "../../scenario/stored/edition.ts";
import { type Dispatch, type Steps, wait } from "../dispatch.ts";
import type { ShrunkRun } from "../failure-groups.ts";

/** `scenario`: that of the failure's campaign. */
export function shrunkRunOf(found: FoundFailure, scenario: Scenario, catalogue: Catalogue): ShrunkRun {
  const { before, shrinkRuns, minimal, cutShort = false } = found;
  const explicit = withViolatedCheck(found.scenario, found.violation.check);
  return { ...savedRunOf(explicit, scenario, catalogue), before, shrinkRuns, minimal, cutShort };
}

/** The result that `task` had. Undefined if the shrunk run does not fail here, so that the caller shrinks the failure again. */
export function* restoreFailure(dispatch: Dispatch, task: FailureTask, shrunk: ShrunkRun): Steps<FoundFailure | undefined> {
  const { before, shrinkRuns, minimal, cutShort } = shrunk;
  const scenario = dispatch.catalogue && loadSavedRun(shrunk, task.scenario, dispatch.catalogue);
  if (scenario === undefined || "error" in scenario) return undefined;
  const { seed, plan } = scenario.explicit!;
  const [found] = (yield* wait(dispatch.batch({ kind: "batch", scenario, firstSeed: seed, count: 1, once: true }))) ?? [];
  if (found === undefined || !sameKind(found.violation, task.run.violation!)) return undefined;
  const from = { best: { candidate: { scenario, plan, networkSeed: seed }, found }, runs: shrinkRuns };
  const failure = yield* wait(dispatch.failure({ ...task, budget: 0, from }));
  return failure.shrinkRuns === 0 ? failure : { ...failure, before, shrinkRuns, minimal, cutShort };
}
