/** Whether a failure needs a power cut soon after the first start. */

import { sameKind } from "../../failure/shrink/search.ts";
import type { Prepared } from "../../prepared.ts";
import type { TracedRun } from "../../run.ts";
import { runOnce } from "../../simulate.ts";

/** What a power cut leaves is random, and a run of Linux servers is slow. */
const tries = 4;

/** Runs the plan of a failure after a warm start, with other outcomes of its power cuts each time. Sets `needsFirstStart` if none fails. */
export function withFirstStart(prepared: Prepared, run: TracedRun): TracedRun {
  if (run.violation === undefined || run.cutsFirstStart !== true) return run;
  const warm: Prepared = { ...prepared, scenario: { ...prepared.scenario, start: "warm" } };
  for (let diskSalt = 0; diskSalt < tries; diskSalt++) {
    const { violation, unknown } = runOnce(warm, run.seed, { plan: run.plan, diskSalt, reuses: "run" });
    if (unknown !== undefined || sameKind(violation, run.violation)) return run;
  }
  return { ...run, needsFirstStart: true };
}
