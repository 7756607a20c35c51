/** Whether a failure of a scenario with `old` needs both versions. */

import type { Prepared } from "../prepared.ts";
import type { TracedRun } from "../run.ts";
import { runOnce } from "../simulate.ts";
import { withOnly } from "../versions.ts";
import { sameKind } from "./shrink/search.ts";

/** Adds the versions with which the same plan fails even if no node ever changes its version. */
export function withSingleVersions(prepared: Prepared, run: TracedRun): TracedRun {
  if (prepared.scenario.old === undefined || run.violation === undefined || !prepared.world.repeats) return run;
  const failsAlone = (["old", "new"] as const).filter((version) =>
    sameKind(runOnce(withOnly(prepared, version), run.seed, { plan: run.plan }).violation, run.violation),
  );
  return { ...run, failsAlone };
}
